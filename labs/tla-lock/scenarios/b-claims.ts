/**
 * Part B: tests the submission's invariants on the lab's protocols. `Fenced` is TRUE in those
 * with writes, so that an invariant of the form `Fenced => …` is not vacuous.
 */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { findsLateWrite } from '../checks/late-write.ts';

const constants = { Fenced: 'TRUE' };

/** Part of every scenario, because an invariant that forbids everything would find every bug. */
const acceptsCorrectProtocol: ModelCheck = {
  protocol: 'LabFence',
  constants,
  expect: 'hold',
  clause: clauses.acceptsRight,
  evidence: 'they call a right protocol wrong',
  hint: 'is what you see here a harm to anybody, or does it only look untidy?',
};

const lateWrite: SpecificationScenario = {
  id: 'B1',
  title: 'your invariants tell a late write from a harmless one',
  points: 20,
  hint: 'what may the storage never have accepted? Does Lock.cfg name the invariant that says so?',
  checks: [findsLateWrite, acceptsCorrectProtocol],
};

const findsDuplicateToken = (protocol: string, bug: string): ModelCheck => ({
  protocol,
  constants,
  expect: 'break',
  violatedProperty: 'OwnNumber',
  clause: clauses.findsSameNumber,
  evidence: `they accept a lock service that ${bug}`,
});

const duplicateToken: SpecificationScenario = {
  id: 'B2',
  title: 'your invariants notice a lock service that gives a number twice',
  points: 10,
  hint: 'two clients come with the same number: can a storage tell who is late?',
  checks: [
    findsDuplicateToken('LabSameNumber', 'forgets its count in a restart'),
    findsDuplicateToken('LabWrapsAround', 'lets its count wrap around'),
    findsDuplicateToken('LabStaleToken', 'counts a lease, and hands out the number before'),
    {
      ...findsDuplicateToken('LabReusesExpiredToken', 'grants a lease without counting it'),
      constants: { ...constants, NextHolder: '"b"' },
    },
    {
      ...findsDuplicateToken(
        'LabReusesExpiredToken',
        'gives a used number to a third client, with no fence',
      ),
      constants: { Client: '{"a", "b", "c"}', Fenced: 'FALSE', NextHolder: '"c"' },
      hint: 'does your invariant speak of all clients, whatever Fenced is?',
    },
    acceptsCorrectProtocol,
  ],
};

/** The model's write sequences (a lease number per digit) in which only the last write is late. */
const LATE_WRITES = ['21', '31', '32', '121', '131', '132', '221', '231', '232', '331', '332'];

const lateWriteAnywhere: SpecificationScenario = {
  id: 'B3',
  title: 'your invariants find a late write wherever it is in the order',
  points: 5,
  hint: 'which places of writes does your invariant compare?',
  checks: [
    findsLateWrite,
    {
      protocol: 'LabForgetful',
      constants,
      expect: 'break',
      violatedProperty: 'NoLateWrite',
      clause: clauses.findsEveryLateWrite,
      evidence: 'they accept a fence that forgets what it has seen in a restart',
    },
    ...LATE_WRITES.map(
      (writeSequence): ModelCheck => ({
        protocol: 'LabOneLateWrite',
        constants: { ...constants, Late: writeSequence },
        expect: 'break',
        violatedProperty: 'NoLateWrite',
        clause: clauses.findsEveryLateWrite,
        evidence: `they accept the writes <<${[...writeSequence].join(', ')}>>`,
      }),
    ),
    ...[true, false].map(
      (isHeld): ModelCheck => ({
        protocol: 'LabConditionalFence',
        constants: { ...constants, FencesWhileHeld: isHeld ? 'TRUE' : 'FALSE' },
        expect: 'break',
        violatedProperty: 'NoLateWrite',
        clause: clauses.findsEveryLateWrite,
        evidence: `they accept a fence that works only while the lock is ${isHeld ? 'held' : 'free'}`,
        hint: 'does your invariant need any variable but writes?',
      }),
    ),
    {
      protocol: 'LabForgetsReleased',
      constants,
      expect: 'break',
      violatedProperty: 'NoLateWrite',
      clause: clauses.findsEveryLateWrite,
      evidence: 'they accept a fence that forgets a lease once its client has given it up',
      hint: 'does your invariant need any variable but writes?',
    },
    acceptsCorrectProtocol,
  ],
};

export const invariants: Part<SpecificationScenario> = {
  id: 'B',
  title: 'Say what must hold',
  needs: ['A'],
  scenarios: [lateWrite, duplicateToken, lateWriteAnywhere],
};
