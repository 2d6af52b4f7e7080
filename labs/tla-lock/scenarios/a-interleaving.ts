/**
 * Part A: the specification must allow what happens in practice. All checks run without fencing.
 */
import type { Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  acquireEnabled,
  expiryEnabled,
  leaseNumbersAreUnique,
  releaseEnabled,
  writesNeedLease,
} from '../checks/steps.ts';

const repeatedWrites: SpecificationScenario = {
  id: 'A1',
  title: 'a client writes with its lease, as often as it likes',
  points: 10,
  hint: 'in which states can Write(c) happen, and which of the four variables does it change?',
  checks: [
    {
      properties: ['NeverTwoWritesPerLease'],
      expect: 'break',
      clause: clauses.writes,
      evidence: 'no behaviour of your specification has two writes with one lease',
    },
    writesNeedLease,
    {
      properties: ['HolderCanWrite'],
      expect: 'allow',
      clause: clauses.holderAlwaysWrites,
      evidence: 'the holder cannot write and keep its lease',
      hint: 'what does Write(c) demand besides a lease? Is that a limit that belongs in StateConstraint?',
    },
  ],
};

const leaseExpiry: SpecificationScenario = {
  id: 'A2',
  title: 'a lease ends by time, and its holder does not know',
  points: 15,
  hint: 'the holder sleeps: what does the lock service change, and what can it not change?',
  checks: [
    {
      properties: ['NeverStaleHolder'],
      expect: 'break',
      clause: clauses.leaseEnds,
      evidence: 'in your specification, whoever believes to have a lease is the holder',
    },
    leaseNumbersAreUnique,
    expiryEnabled,
    {
      properties: ['CanReleaseAlone'],
      expect: 'allow',
      clause: clauses.leaseEnds,
      evidence: 'the holder cannot release the lock without changing what another client believes',
      hint: 'whose entries of lease does Release(c) change?',
    },
    acquireEnabled,
    releaseEnabled,
  ],
};

const staleHolderWrites: SpecificationScenario = {
  id: 'A3',
  title: 'a client writes as long as it believes to have a lease',
  points: 10,
  hint: 'what does a client look at before it writes? Can it see the books of the lock service?',
  checks: [
    {
      properties: ['NeverWriteOfOldLease'],
      expect: 'break',
      clause: clauses.believersWrite,
      evidence: 'nobody in your specification writes when the next lease has been granted',
    },
    {
      properties: ['NoLateWrite'],
      expect: 'break',
      clause: clauses.noFenceYet,
      evidence: 'your storage takes no lower number after a higher one',
      hint: 'what in Write(c) may refuse a write only where Fenced is TRUE?',
    },
    {
      properties: ['AllCanWrite'],
      expect: 'allow',
      clause: clauses.believersAlwaysWrite,
      evidence: 'such a client cannot write and go on believing',
    },
  ],
};

export const interleaving: Part<SpecificationScenario> = {
  id: 'A',
  title: 'Find the interleaving',
  scenarios: [repeatedWrites, leaseExpiry, staleHolderWrites],
};
