/** Part C: the fence, in the submission's own specification. */
import type { Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { findsLateWrite } from '../checks/late-write.ts';
import {
  acquireEnabled,
  expiryEnabled,
  leaseNumbersAreUnique,
  releaseEnabled,
  writesNeedLease,
} from '../checks/steps.ts';

const constants = { Fenced: 'TRUE' };

const rejectsLateWrites: SpecificationScenario = {
  id: 'C1',
  title: 'with the fence, no write comes after one with a later lease',
  points: 15,
  hint: 'what does the storage know when a write arrives, and what does it compare?',
  checks: [
    {
      constants,
      properties: ['NeverWritesOfTwoLeases'],
      expect: 'break',
      clause: clauses.nextHolderWrites,
      evidence: 'no behaviour of your specification has writes with two leases',
    },
    {
      constants,
      properties: ['NoLateWrite'],
      expect: 'hold',
      clause: clauses.noLateWrite,
      evidence: 'a late write is accepted',
    },
    ...[writesNeedLease, leaseNumbersAreUnique, expiryEnabled, acquireEnabled, releaseEnabled].map(
      (check) => ({
        ...check,
        constants,
        hint: 'this holds without the fence: what else does Fenced change?',
      }),
    ),
  ],
};

const rejectsOnlyLateWrites: SpecificationScenario = {
  id: 'C2',
  title: 'the fence refuses late writes only, and asks nobody',
  points: 10,
  hint: 'which variables are on the machine of the storage?',
  checks: [
    {
      constants,
      properties: ['NeverWriteOfOldLease'],
      expect: 'break',
      clause: clauses.storageDecidesAlone,
      evidence:
        'your fence refuses the sleeper before the next holder has written, which no storage can know',
    },
    {
      constants,
      properties: ['NeverTwoWritesPerLease'],
      expect: 'break',
      clause: clauses.holderWritesAgain,
      evidence: 'no behaviour of your specification has two writes with one lease',
      hint: 'is a number that the storage has seen before too old?',
    },
    {
      properties: ['AllCanWrite'],
      constants,
      expect: 'allow',
      clause: clauses.refusesLateOnly,
      evidence: 'yours refuses a client whose number is as high as any in writes',
      hint: 'what does the fence demand besides the comparison of numbers?',
    },
  ],
};

const invariantsNeedFence: SpecificationScenario = {
  id: 'C3',
  title: 'your invariants hold with your fence, and fail without it',
  points: 5,
  hint: 'what does the model checker say with Fenced = TRUE, and with FALSE?',
  checks: [
    findsLateWrite,
    {
      constants: { Fenced: 'FALSE' },
      expect: 'break',
      clause: clauses.failsWithoutFence,
      evidence: 'they accept your specification where Fenced is FALSE',
      violatedProperty: 'NoLateWrite',
    },
    {
      constants,
      expect: 'hold',
      clause: clauses.holdsWithFence,
      evidence: 'with Fenced = TRUE, they do not',
    },
  ],
};

export const fence: Part<SpecificationScenario> = {
  id: 'C',
  title: 'Specify the fence',
  needs: ['B'],
  scenarios: [rejectsLateWrites, rejectsOnlyLateWrites, invariantsNeedFence],
};
