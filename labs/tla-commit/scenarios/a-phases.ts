/**
 * Part A: the protocol without crashes. Each scenario checks both what must and what must not
 * happen.
 */
import type { Part, SpecificationScenario } from 'faultlab';

export const phases: Part<SpecificationScenario> = {
  id: 'A',
  title: 'Two phases',
  scenarios: [
    {
      id: 'A1',
      title: 'a participant may refuse until it has promised',
      points: 5,
      lookAt: 'in which state may a participant abort without being told to?',
      checks: [
        {
          claims: ['NeverRefuses'],
          expect: 'break',
          ruleId: 'can-refuse',
          rule: 'A working participant can abort by itself (contract)',
          evidence: 'nobody in your specification aborts before the coordinator has decided',
        },
        {
          claims: ['KeepsPromise'],
          expect: 'hold',
          ruleId: 'keeps-promise',
          rule: 'A prepared participant takes only an outcome that it was told, and an outcome stays (contract)',
          evidence: 'a participant changes its state although no message in told says so',
        },
        {
          claims: ['SaysItsState'],
          expect: 'hold',
          ruleId: 'says-its-state',
          rule: 'A participant says each new state in the same step, and nothing else changes said (contract)',
          evidence: 'state and said do not change together',
          lookAt: 'does each step of a participant use Becomes?',
        },
        {
          claims: ['CanVote'],
          expect: 'allow',
          ruleId: 'always-votes',
          rule: 'A working participant can prepare, or abort by itself (contract)',
          evidence: 'a working participant cannot do both',
        },
      ],
    },
    {
      id: 'A2',
      title: 'the coordinator decides once, and commits only if all are prepared',
      points: 10,
      lookAt: 'which messages does each outcome need, and what does Impatient change?',
      checks: [
        {
          claims: ['NeverCommits'],
          expect: 'break',
          ruleId: 'can-commit',
          rule: 'The coordinator can commit when all have said "prepared" (contract)',
          evidence: 'your coordinator never commits',
        },
        {
          claims: ['NeverAborts'],
          constants: { Impatient: 'FALSE' },
          expect: 'break',
          ruleId: 'can-abort',
          rule: 'The coordinator can abort when somebody has said "aborted" (contract)',
          evidence: 'your coordinator never aborts',
        },
        {
          claims: ['NeverAbortsPrepared'],
          expect: 'break',
          ruleId: 'can-time-out',
          rule: 'An impatient coordinator can abort at any time before it has decided (contract)',
          evidence: 'yours never aborts when all are prepared',
          lookAt: 'the last vote is in said, but it is slow: what does the coordinator see?',
        },
        {
          claims: ['DecidesOnce'],
          expect: 'hold',
          ruleId: 'decides-once',
          rule: 'The coordinator decides once (contract)',
          evidence: 'it changes its decision',
          lookAt: 'what must decision be before the step?',
        },
        {
          claims: ['DecidesByVotes'],
          constants: { Impatient: 'FALSE', Participant: '{"a", "b", "c"}' },
          expect: 'hold',
          ruleId: 'decides-by-votes',
          rule: 'A commit needs "prepared" from all. An abort needs one "aborted", or impatience (contract)',
          evidence: 'the coordinator decides without these messages',
        },
        {
          claims: ['DecidesByVotes'],
          expect: 'hold',
          ruleId: 'impatience-only-aborts',
          rule: 'Impatience is a reason to abort, never to commit (contract)',
          evidence: 'the coordinator commits without all votes',
        },
        {
          claims: ['CanDecide'],
          expect: 'allow',
          ruleId: 'always-decides',
          rule: 'The coordinator can commit when all have said "prepared". It can abort when somebody has said "aborted", or if it is Impatient (contract)',
          evidence: 'yours cannot take a decision that this allows',
        },
        {
          claims: ['CanDecide'],
          constants: { Impatient: 'FALSE' },
          expect: 'allow',
          ruleId: 'always-decides',
          rule: 'The coordinator can commit when all have said "prepared". It can abort when somebody has said "aborted" (contract)',
          evidence: 'yours cannot take a decision that this allows',
        },
      ],
    },
    {
      id: 'A3',
      title: 'the outcome reaches the participants one by one',
      points: 10,
      lookAt: 'who is told what in one step, and what does a participant do with it?',
      checks: [
        {
          claims: ['NeverHalfTold'],
          expect: 'break',
          ruleId: 'one-by-one',
          rule: 'One participant can commit before another one is told (contract)',
          evidence: 'that never happens in your specification',
        },
        {
          claims: ['TellsTheOutcome'],
          expect: 'hold',
          ruleId: 'tells-the-outcome',
          rule: 'The coordinator tells only what it has decided in an earlier step (contract)',
          evidence: 'something else is told',
        },
        {
          claims: ['Ends'],
          expect: 'hold',
          ruleId: 'ends',
          rule: 'While nobody dies, every participant reaches an outcome (contract)',
          evidence: 'one of them waits',
          lookAt: 'which step is missing in the last state?',
        },
        {
          claims: ['CanTellOne'],
          expect: 'allow',
          ruleId: 'tells-one',
          rule: 'The coordinator tells its decision to one participant at a time (contract)',
          evidence: 'yours cannot tell just one',
        },
      ],
    },
  ],
};
