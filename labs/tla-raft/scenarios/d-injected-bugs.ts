/** Part D: implementation bugs. Each must violate safety, through that one bug and no other. */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { ONE_TERM } from '../checks/elections.ts';

/** Each property exempts the bug that `Mistake` switches on. */
const ACTION_PROPERTIES = [
  'OneVote',
  'VotesInTerm',
  'WinsByMajority',
  'VotesByLog',
  'FollowsLeader',
  'TruncatesConflictsOnly',
  'CommitsByMajority',
  'CommitsOwnTerm',
];

const VIOLATIONS = {
  ElectionSafety: 'a term has two leaders',
  LeaderCompleteness: 'a later leader lacks a committed entry',
};

const EVIDENCE_BY_CLAIM = {
  CanForgetVote: 'a node that has voted cannot forget its vote',
  CanVoteByLength: 'a node cannot vote for a log that is at least as long as its own',
  CanCut: 'a follower cannot cut its log after an entry that its leader has, too',
};

function checksFor(
  invariant: keyof typeof VIOLATIONS,
  enabledClaim: keyof typeof EVIDENCE_BY_CLAIM,
  constants: Record<string, string>,
): ModelCheck[] {
  // A model with one term can afford longer logs. A bug in voting must not affect them.
  const withCompetingCandidates = {
    ...constants,
    ...ONE_TERM,
    MaxLog: constants.MaxLog === '0' ? '1' : '2',
  };
  return [
    {
      properties: [invariant],
      constants,
      expect: 'break',
      clause: clauses.mistakeDoesHarm,
      evidence: `in your specification it cannot happen that ${VIOLATIONS[invariant]}`,
    },
    ...[constants, withCompetingCandidates].map(
      (model): ModelCheck => ({
        properties: ACTION_PROPERTIES,
        constants: model,
        expect: 'hold',
        clause: clauses.oneMistakeOnly,
        evidence: 'a step is neither right nor this mistake',
        hint: 'which condition is missing in the last step? May its nodes be one and the same?',
      }),
    ),
    {
      properties: [enabledClaim],
      constants,
      expect: 'allow',
      clause: clauses.mistakeDoesHarm,
      evidence: EVIDENCE_BY_CLAIM[enabledClaim],
      hint: 'does your action have a condition that the table of part D does not name?',
    },
  ];
}

const votesByLength = { Mistake: '"votes-by-length"', MaxTerm: '3' };
const alwaysTruncates = { Mistake: '"always-cuts"' };

export const injectedBugs: Part<SpecificationScenario> = {
  id: 'D',
  title: 'Mistakes as actions',
  needs: ['C'],
  scenarios: [
    {
      id: 'D1',
      title: 'a vote that a restart forgets makes two leaders',
      points: 5,
      hint: 'what does a node come back with if its vote was only in memory?',
      checks: checksFor('ElectionSafety', 'CanForgetVote', {
        Mistake: '"forgets-vote"',
        MaxLog: '0',
      }),
    },
    {
      id: 'D2',
      title: 'a vote by the length of the log loses a committed entry',
      points: 5,
      hint: 'can a log of the same length, with an older last term, get a vote?',
      checks: [
        ...checksFor('LeaderCompleteness', 'CanVoteByLength', { ...votesByLength, MaxLog: '1' }),
        {
          properties: ['NeverVotesForLongerOlderLog'],
          constants: votesByLength,
          expect: 'break',
          clause: clauses.mistakeDoesHarm,
          evidence: 'yours never votes for a longer log with an older last term',
          hint: 'how does the mistaken vote compare the lengths?',
        },
      ],
    },
    {
      id: 'D3',
      title: 'a cut without a conflict loses a committed entry',
      points: 5,
      hint: 'can entry 1 arrive once more at a follower that has entry 2?',
      checks: [
        ...checksFor('LeaderCompleteness', 'CanCut', alwaysTruncates),
        // Only in the third term does a vote by length differ from a right one.
        {
          properties: ['VotesByLog'],
          constants: { ...alwaysTruncates, MaxTerm: '3', MaxLog: '1' },
          expect: 'hold',
          clause: clauses.oneMistakeOnly,
          evidence: 'a candidate that is behind gets a vote',
          hint: 'for which values of Mistake does a node vote by length?',
        },
      ],
    },
  ],
};
