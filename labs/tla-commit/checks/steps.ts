/** The step rules, which hold for all values of the constants. Parts A, C and D share them. */
import type { ModelCheck } from 'faultlab';

export const preparedAwaitsOutcome: ModelCheck = {
  properties: ['PreparedAwaitsOutcome'],
  expect: 'hold',
  ruleId: 'keeps-promise',
  rule: 'A prepared participant takes only an outcome that it was told, and an outcome stays (contract)',
  evidence: 'a participant changes its state although no message in told says so',
};

export const announcesStateChanges: ModelCheck = {
  properties: ['SendsEachStateChange'],
  expect: 'hold',
  ruleId: 'says-its-state',
  rule: 'A participant says each new state in the same step, and nothing else changes said (contract)',
  evidence: 'state and said do not change together',
  hint: 'does each step of a participant use SetState?',
};

export const votingEnabled: ModelCheck = {
  properties: ['CanVote'],
  expect: 'allow',
  ruleId: 'always-votes',
  rule: 'A working participant can prepare, or abort by itself (contract)',
  evidence: 'a working participant cannot do both',
  hint: 'what does a vote demand besides "working"? Has a message in told always arrived?',
};

export const decidesOnce: ModelCheck = {
  properties: ['DecidesOnce'],
  expect: 'hold',
  ruleId: 'decides-once',
  rule: 'The coordinator decides once (contract)',
  evidence: 'it changes its decision',
  hint: 'what must decision be before the step?',
};

export const decidesByVotes: ModelCheck = {
  properties: ['DecidesByVotes'],
  expect: 'hold',
  ruleId: 'decides-by-votes',
  rule: 'A commit needs "prepared" from all. An abort needs one "aborted", or impatience (contract)',
  evidence: 'the coordinator decides without these messages',
};

export const decisionEnabled: ModelCheck = {
  properties: ['CanDecide'],
  expect: 'allow',
  ruleId: 'always-decides',
  rule: 'The coordinator can commit when all have said "prepared". It can abort when somebody has said "aborted", or if it is Impatient (contract)',
  evidence: 'yours cannot take a decision that this allows',
};

export const sendsOnlyTheOutcome: ModelCheck = {
  properties: ['SendsOnlyTheOutcome'],
  expect: 'hold',
  ruleId: 'tells-the-outcome',
  rule: 'The coordinator tells only what it has decided in an earlier step (contract)',
  evidence: 'something else is told',
};

export const sendEnabled: ModelCheck = {
  properties: ['CanTellOne'],
  expect: 'allow',
  ruleId: 'tells-one',
  rule: 'The coordinator can tell its decision to one participant at a time, in any order (contract)',
  evidence: 'a participant waits for the decision, and yours cannot tell just that one',
};

export const crashPreservesState: ModelCheck = {
  properties: ['CrashPreservesState'],
  expect: 'hold',
  ruleId: 'death-keeps-all',
  rule: 'Dying changes only alive: disks and messages stay (contract)',
  evidence: 'more than that changes',
  hint: 'the client may have heard the decision: can a crash undo that?',
};

export const crashedCoordinatorIsSilent: ModelCheck = {
  properties: ['CrashedCoordinatorIsSilent'],
  expect: 'hold',
  ruleId: 'dead-is-silent',
  rule: 'A dead coordinator stays dead, decides nothing and tells nothing (contract)',
  evidence: 'it acts after its death, or its variables change',
};

export const crashEnabled: ModelCheck = {
  properties: ['CanDie'],
  expect: 'allow',
  ruleId: 'always-dies',
  rule: 'A mortal coordinator can die at any time (contract)',
  evidence: 'your specification has no such step',
};

export const respectsConstants: ModelCheck = {
  properties: ['RespectsConstants'],
  expect: 'hold',
  ruleId: 'by-constants',
  rule: 'Nobody dies unless Mortal is TRUE, and there is no verdict unless Backup is TRUE (contract)',
  evidence: 'it happens while that constant is FALSE',
  hint: 'is the constant among the conditions of this action?',
};

export const outcomeIsLocal: ModelCheck = {
  properties: ['OutcomeIsLocal'],
  expect: 'hold',
  ruleId: 'tells-the-outcome',
  rule: 'An outcome reaches the participants in later steps, through told (contract)',
  evidence: 'the step that settles it also changes a participant',
};

export const learningEnabled: ModelCheck = {
  properties: ['CanLearn'],
  expect: 'allow',
  ruleId: 'keeps-promise',
  rule: 'A prepared participant can take an outcome that it was told (contract)',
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
