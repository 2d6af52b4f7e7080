/**
 * Part B: tests the submission's claims (its invariants and temporal properties) on the lab's
 * protocols. All these protocols terminate, so they differ only in safety.
 */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';

/** Part of every scenario, because a claim that forbids everything would find every bug. */
const acceptsCorrectProtocol: ModelCheck = {
  protocol: 'LabTwoPhase',
  expect: 'hold',
  clause: clauses.acceptsRight,
  evidence: 'they call a right protocol wrong',
  hint: 'is anybody harmed here, or has the news just not arrived yet?',
};

const findsDisagreement = (protocol: string, bug: string): ModelCheck => ({
  protocol,
  violatedProperty: 'Agreement',
  expect: 'break',
  clause: clauses.findsTwoOutcomes,
  evidence: `they accept ${bug}`,
});

const findsPrematureCommit = (participants: readonly string[]): ModelCheck => ({
  protocol: 'LabCommitsEarly',
  constants: { Participant: `{${participants.map((name) => `"${name}"`).join(', ')}}` },
  violatedProperty: 'Unanimous',
  expect: 'break',
  clause: clauses.findsHastyCommit,
  evidence: `they accept a coordinator that commits with ${participants.length - 1} of ${participants.length} votes`,
});

const findsSecondDecision = (firstDecision: 'committed' | 'aborted'): ModelCheck => ({
  protocol: 'LabChangesDecision',
  constants: { First: `"${firstDecision}"` },
  violatedProperty: 'DecidesOnce',
  expect: 'break',
  clause: clauses.findsSecondDecision,
  evidence: `they accept a coordinator that takes back "${firstDecision}"`,
});

export const properties: Part<SpecificationScenario> = {
  id: 'B',
  title: 'Say what it promises',
  needs: ['A'],
  scenarios: [
    {
      id: 'B1',
      title: 'your claims notice two outcomes',
      points: 10,
      hint: 'which two values must never be there at the same time? Does Commit.cfg name the claim?',
      checks: [
        findsDisagreement('LabGivesUp', 'a prepared participant that gives up waiting'),
        findsDisagreement(
          'LabIgnoresAbort',
          'a participant that commits although the decision is to abort',
        ),
        findsDisagreement(
          'LabUnilateralDecision',
          'participants that disagree while nothing is decided',
        ),
        acceptsCorrectProtocol,
      ],
    },
    {
      id: 'B2',
      title: 'your claims notice a commit that not all have agreed to',
      points: 5,
      hint: 'what must be true of every participant once the decision is "committed"?',
      checks: [
        findsPrematureCommit(['a', 'b']),
        findsPrematureCommit(['a', 'b', 'c']),
        acceptsCorrectProtocol,
        {
          ...acceptsCorrectProtocol,
          constants: { Participant: '{"a", "b", "c"}' },
          hint: 'does your claim fit any number of participants?',
        },
      ],
    },
    {
      id: 'B3',
      title: 'your claims notice a decision that is taken back',
      points: 10,
      hint: 'each of these states is fine: can an invariant see what is wrong with the last step?',
      checks: [
        findsSecondDecision('committed'),
        findsSecondDecision('aborted'),
        {
          ...findsSecondDecision('committed'),
          protocol: 'LabForgets',
          constants: {},
          evidence: 'they accept a coordinator that forgets its decision, and decides again',
        },
        {
          ...findsSecondDecision('committed'),
          protocol: 'LabForgets',
          constants: { Mortal: 'TRUE' },
          evidence: 'they accept a coordinator that loses its decision while it is down',
          hint: 'the client has heard the decision: does it matter whether the coordinator lives?',
        },
        acceptsCorrectProtocol,
      ],
    },
  ],
};
