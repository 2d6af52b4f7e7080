/** Part B: log replication and the election restriction. */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { electionRulesIn, ONE_TERM } from '../checks/elections.ts';
import { skeletonActionRulesIn } from '../checks/skeleton-actions.ts';

/** Only in the third term can two logs end in different terms at an election. */
const constants = { MaxTerm: '3' };

const replicationEnabled: ModelCheck = {
  properties: ['CanCopy'],
  expect: 'allow',
  clause: clauses.alwaysCopies,
  evidence: 'your specification has no such step',
};

const followsLeader: ModelCheck = {
  properties: ['FollowsLeader'],
  expect: 'hold',
  clause: clauses.followsLeader,
  evidence: 'a log changes in another way',
  hint: 'are the two in the same term? Do they agree before entry i, and what is left after it?',
};

const findsLogMismatch: ModelCheck = {
  protocol: 'LabNoConsistencyCheck',
  violatedProperty: 'LogMatching',
  expect: 'break',
  clause: clauses.findsMismatch,
  evidence: 'they accept followers that do not look at the entry before',
};

export const logs: Part<SpecificationScenario> = {
  id: 'B',
  title: 'The log',
  needs: ['A'],
  scenarios: [
    {
      id: 'B1',
      title: 'a follower copies its leader, and removes only what conflicts',
      points: 15,
      hint: 'which entry must agree before entry i is taken, and what becomes of those after it?',
      checks: [
        {
          properties: ['NeverCopiesAll'],
          expect: 'break',
          clause: clauses.canCopy,
          evidence: 'in your specification, two entries never reach all nodes',
        },
        {
          properties: ['NeverCopiesLate'],
          expect: 'break',
          clause: clauses.copiesOne,
          evidence: 'yours never does',
          hint: 'the leader has taken another command since it sent this message: can Copy happen for any i?',
        },
        followsLeader,
        {
          properties: ['TruncatesConflictsOnly'],
          expect: 'hold',
          clause: clauses.cutsConflictsOnly,
          evidence: 'a log just gets shorter',
          hint: 'this message is old, and the follower has its entry already: what should change?',
        },
        {
          properties: ['NeverReplaces'],
          expect: 'break',
          clause: clauses.canReplace,
          evidence: 'yours never replaces <<1, 1>> by what the leader of term 2 has',
        },
        replicationEnabled,
        { ...replicationEnabled, constants: { ...constants, MaxLog: '1' } },
        {
          ...replicationEnabled,
          constants: ONE_TERM,
          hint: 'this follower has voted for another node: does that matter?',
        },
        ...electionRulesIn(ONE_TERM).map((check) => ({
          ...check,
          hint: 'which variables may the last action change?',
        })),
        ...skeletonActionRulesIn({}),
      ],
    },
    {
      id: 'B2',
      title: 'a node votes for logs that are at least as up to date as its own',
      points: 10,
      hint: 'which counts first, the last term or the length? (Raft §5.4.1)',
      checks: [
        {
          properties: ['VotesByLog'],
          constants,
          expect: 'hold',
          clause: clauses.votesByLog,
          evidence: 'a candidate that is behind gets a vote',
        },
        {
          properties: ['NeverVotesForLongerLog'],
          expect: 'break',
          clause: clauses.votesForLonger,
          evidence: 'yours never does',
          hint: 'do entries spread (B1)? Whose log has to be at least as long?',
        },
        {
          properties: ['NeverVotesForShorterLog'],
          constants: { MaxTerm: '4' },
          expect: 'break',
          clause: clauses.votesForLater,
          evidence: 'yours never does',
        },
        {
          properties: ['CanVote'],
          constants,
          expect: 'allow',
          clause: clauses.alwaysVotesByLog,
          evidence: 'your specification has no such step',
        },
        // Not in B1: without the election restriction, a three-term model has many more states.
        { ...followsLeader, constants },
      ],
    },
    {
      id: 'B3',
      title: 'your invariants notice logs that agree in an entry and not before it',
      points: 5,
      hint: 'two logs have the same term at one index: what does Raft conclude from that?',
      checks: [
        findsLogMismatch,
        {
          ...findsLogMismatch,
          protocol: 'LabCatchesUp',
          constants: { MaxLog: '3' },
          evidence: 'they accept such logs if their lengths differ',
        },
        {
          ...findsLogMismatch,
          protocol: 'LabChecksFirstEntry',
          constants: { MaxLog: '3' },
          evidence: 'they accept such logs if their first entries agree',
        },
        {
          protocol: 'LabRaft',
          expect: 'hold',
          clause: clauses.acceptsLogs,
          evidence: 'they call a right protocol wrong',
          hint: 'is anything lost here that was committed?',
        },
      ],
    },
  ],
};
