/** The step rules, which hold for all values of the constants. Parts A, C and D share them. */
import type { ModelCheck } from 'faultlab';
import { clauses } from './clauses.ts';

export const preparedAwaitsOutcome: ModelCheck = {
  properties: ['PreparedAwaitsOutcome'],
  expect: 'hold',
  clause: clauses.keepsPromise,
  evidence: 'a participant changes its state although no message in told says so',
};

export const announcesStateChanges: ModelCheck = {
  properties: ['SendsEachStateChange'],
  expect: 'hold',
  clause: clauses.saysItsState,
  evidence: 'state and said do not change together',
  hint: 'does each step of a participant use SetState?',
};

export const votingEnabled: ModelCheck = {
  properties: ['CanVote'],
  expect: 'allow',
  clause: clauses.alwaysVotes,
  evidence: 'a working participant cannot do both',
  hint: 'what does a vote demand besides "working"? Has a message in told always arrived?',
};

export const decidesOnce: ModelCheck = {
  properties: ['DecidesOnce'],
  expect: 'hold',
  clause: clauses.decidesOnce,
  evidence: 'it changes its decision',
  hint: 'what must decision be before the step?',
};

export const decidesByVotes: ModelCheck = {
  properties: ['DecidesByVotes'],
  expect: 'hold',
  clause: clauses.decidesByVotes,
  evidence: 'the coordinator decides without these messages',
};

export const decisionEnabled: ModelCheck = {
  properties: ['CanDecide'],
  expect: 'allow',
  clause: clauses.alwaysDecides,
  evidence: 'yours cannot take a decision that this allows',
};

export const sendsOnlyTheOutcome: ModelCheck = {
  properties: ['SendsOnlyTheOutcome'],
  expect: 'hold',
  clause: clauses.tellsTheOutcome,
  evidence: 'the coordinator tells something that it has not decided in an earlier step',
};

export const sendEnabled: ModelCheck = {
  properties: ['CanTellOne'],
  expect: 'allow',
  clause: clauses.tellsOne,
  evidence: 'a participant waits for the decision, and yours cannot tell just that one',
};

export const crashPreservesState: ModelCheck = {
  properties: ['CrashPreservesState'],
  expect: 'hold',
  clause: clauses.deathKeepsAll,
  evidence: 'more than that changes',
  hint: 'the client may have heard the decision: can a crash undo that?',
};

export const crashedCoordinatorIsSilent: ModelCheck = {
  properties: ['CrashedCoordinatorIsSilent'],
  expect: 'hold',
  clause: clauses.deadIsSilent,
  evidence: 'it acts after its death, or its variables change',
};

export const crashEnabled: ModelCheck = {
  properties: ['CanDie'],
  expect: 'allow',
  clause: clauses.alwaysDies,
  evidence: 'your specification has no such step',
};

export const respectsConstants: ModelCheck = {
  properties: ['RespectsConstants'],
  expect: 'hold',
  clause: clauses.byConstants,
  evidence: 'it happens while that constant is FALSE',
  hint: 'is the constant among the conditions of this action?',
};

export const outcomeIsLocal: ModelCheck = {
  properties: ['OutcomeIsLocal'],
  expect: 'hold',
  clause: clauses.tellsTheOutcome,
  evidence: 'the step that settles it also changes a participant',
};

export const learningEnabled: ModelCheck = {
  properties: ['CanLearn'],
  expect: 'allow',
  clause: clauses.keepsPromise,
  evidence: 'one cannot, although its message is in told',
};

const RULES = [
  respectsConstants,
  crashedCoordinatorIsSilent,
  crashPreservesState,
  preparedAwaitsOutcome,
  announcesStateChanges,
  decidesOnce,
  decidesByVotes,
  sendsOnlyTheOutcome,
  outcomeIsLocal,
  votingEnabled,
  decisionEnabled,
  sendEnabled,
  learningEnabled,
  crashEnabled,
];

/**
 * All rules in one model, where they share a search. A new action or state may break any of them.
 */
export const stepRulesIn = (constants: Record<string, string>): ModelCheck[] =>
  RULES.map((check) => ({
    ...check,
    constants,
    hint:
      check.expect === 'allow'
        ? 'what does the action demand that the contract does not? Can its machine see that?'
        : 'which condition is missing in the last step, and what may its machine change?',
  }));
