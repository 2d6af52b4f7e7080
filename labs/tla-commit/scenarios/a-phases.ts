/**
 * Part A: the protocol without crashes. Each scenario checks both what must and what must not
 * happen.
 */
import type { Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  announcesStateChanges,
  decidesByVotes,
  decidesOnce,
  decisionEnabled,
  learningEnabled,
  outcomeIsLocal,
  preparedAwaitsOutcome,
  sendEnabled,
  sendsOnlyTheOutcome,
  votingEnabled,
} from '../checks/steps.ts';

export const phases: Part<SpecificationScenario> = {
  id: 'A',
  title: 'Two phases',
  scenarios: [
    {
      id: 'A1',
      title: 'a participant may refuse until it has promised',
      points: 5,
      hint: 'in which state may a participant abort without being told to?',
      checks: [
        {
          properties: ['NeverRefuses'],
          expect: 'break',
          clause: clauses.canRefuse,
          evidence: 'nobody in your specification aborts before the coordinator has decided',
        },
        preparedAwaitsOutcome,
        announcesStateChanges,
        votingEnabled,
      ],
    },
    {
      id: 'A2',
      title: 'the coordinator decides once, and commits only if all are prepared',
      points: 10,
      hint: 'which messages does each outcome need, and what does Impatient change?',
      checks: [
        {
          properties: ['NeverCommits'],
          expect: 'break',
          clause: clauses.canCommit,
          evidence: 'your coordinator never commits',
        },
        {
          properties: ['NeverAborts'],
          constants: { Impatient: 'FALSE' },
          expect: 'break',
          clause: clauses.canAbort,
          evidence: 'your coordinator never aborts',
        },
        {
          properties: ['NeverAbortsPrepared'],
          expect: 'break',
          clause: clauses.canTimeOut,
          evidence: 'yours never aborts when all are prepared',
          hint: 'the last vote is in said, but it is slow: what does the coordinator see?',
        },
        decidesOnce,
        { ...decidesByVotes, constants: { Impatient: 'FALSE', Participant: '{"a", "b", "c"}' } },
        {
          properties: ['DecidesByVotes'],
          expect: 'hold',
          clause: clauses.impatienceOnlyAborts,
          evidence: 'the coordinator commits without all votes',
        },
        decisionEnabled,
        {
          properties: ['CanDecide'],
          constants: { Impatient: 'FALSE' },
          expect: 'allow',
          clause: clauses.alwaysDecides,
          evidence: 'yours cannot take a decision that this allows',
        },
      ],
    },
    {
      id: 'A3',
      title: 'the outcome reaches the participants one by one',
      points: 10,
      hint: 'who is told what in one step, and what does a participant do with it?',
      checks: [
        {
          properties: ['NeverPartialBroadcast'],
          expect: 'break',
          clause: clauses.oneByOne,
          evidence: 'that never happens in your specification',
        },
        sendsOnlyTheOutcome,
        {
          properties: ['Ends'],
          expect: 'hold',
          clause: clauses.ends,
          evidence: 'one of them waits',
          hint: 'which step is missing in the last state?',
        },
        sendEnabled,
        outcomeIsLocal,
        learningEnabled,
      ],
    },
  ],
};
