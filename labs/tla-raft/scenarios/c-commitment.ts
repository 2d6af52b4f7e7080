/**
 * Part C: commitment. C1 and C2 never show Figure 8, because the student's invariant should find
 * it.
 */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { FOUR_NODES, ONE_TERM } from '../checks/elections.ts';
import { skeletonActionRulesIn } from '../checks/skeleton-actions.ts';

const commitsAnyTerm = { OwnTermOnly: 'FALSE' };
/** The smallest model that has Figure 8. */
const fourTerms = { MaxTerm: '4', MaxLog: '1' };

const commitsByMajority: ModelCheck = {
  properties: ['CommitsByMajority'],
  constants: commitsAnyTerm,
  expect: 'hold',
  clause: clauses.commitsByMajority,
  evidence: 'commit changes in another way',
};

const commitEnabled: ModelCheck = {
  properties: ['CanCommit'],
  constants: commitsAnyTerm,
  expect: 'allow',
  clause: clauses.alwaysCommits,
  evidence: 'your specification has no such step',
};

const findsLostEntry: ModelCheck = {
  protocol: 'LabRaft',
  constants: { ...fourTerms, ...commitsAnyTerm },
  expect: 'break',
  clause: clauses.findsLostEntry,
  evidence: 'they accept leaders that count copies of any entry',
};

const acceptsRaft: ModelCheck = {
  protocol: 'LabRaft',
  constants: fourTerms,
  expect: 'hold',
  clause: clauses.acceptsCommits,
  evidence: 'they call a right protocol wrong',
  hint: 'in which term is this leader, and in which was the entry committed?',
};

export const commitment: Part<SpecificationScenario> = {
  id: 'C',
  title: 'Figure 8',
  needs: ['B'],
  scenarios: [
    {
      id: 'C1',
      title: 'a leader commits what a majority in its term has',
      points: 10,
      hint: 'which nodes would answer this leader with success for entry i?',
      checks: [
        {
          properties: ['NeverCommits'],
          constants: commitsAnyTerm,
          expect: 'break',
          clause: clauses.canCommit,
          evidence: 'yours never does',
        },
        commitsByMajority,
        { ...commitsByMajority, constants: { ...commitsAnyTerm, MaxTerm: '3', MaxLog: '1' } },
        {
          properties: ['LeaderCompleteness'],
          constants: { ...fourTerms, ...commitsAnyTerm },
          expect: 'break',
          clause: clauses.countsAnyTerm,
          evidence: 'your specification is more careful, so the checker has nothing to find',
          hint: 'does the rule of §5.4.2 count only where OwnTermOnly is TRUE?',
        },
        commitEnabled,
        { ...commitEnabled, constants: { ...commitsAnyTerm, ...ONE_TERM } },
        ...skeletonActionRulesIn(commitsAnyTerm),
        {
          ...commitsByMajority,
          constants: { ...commitsAnyTerm, ...FOUR_NODES, MaxLog: '1' },
          hint: 'how many copies are a majority of four nodes?',
        },
      ],
    },
    {
      id: 'C2',
      title: 'your invariants find a committed entry that is lost',
      points: 15,
      hint: 'who must have an entry once some node has committed it?',
      checks: [
        findsLostEntry,
        {
          ...findsLostEntry,
          protocol: 'LabAlwaysTruncates',
          constants: {},
          evidence: 'they accept the loss of entry 2 while entry 1 stays',
          hint: 'which entries has a node committed if its commit is 2?',
        },
        {
          ...findsLostEntry,
          protocol: 'LabLateElection',
          constants: { MaxTerm: '6', MaxLog: '1' },
          evidence: 'they accept a leader of term 6 that lacks what a node in term 1 has committed',
          hint: 'the leaders of which terms must have a committed entry?',
        },
        acceptsRaft,
        // Only in this model can a leader's term lie between an entry's term and the term that
        // commits the entry.
        { ...acceptsRaft, constants: { MaxTerm: '3' } },
      ],
    },
    {
      id: 'C3',
      title: 'an old entry is committed only below one of the current term',
      points: 10,
      hint: 'of which entry does the leader check the term, and what does commit = i say about those before?',
      checks: [
        {
          properties: ['NeverCommitsOld'],
          expect: 'break',
          clause: clauses.commitsOldBelowNew,
          evidence: 'no leader of yours commits an entry of an earlier term that way',
        },
        {
          properties: ['LeaderCompleteness'],
          constants: fourTerms,
          expect: 'hold',
          clause: clauses.leaderCompleteness,
          evidence: 'one lacks it',
        },
        {
          properties: ['CommitsOwnTerm'],
          expect: 'hold',
          clause: clauses.commitsOwnTerm,
          evidence: 'a leader counts the copies of an entry of an older term',
        },
        { ...commitsByMajority, constants: ONE_TERM },
        {
          properties: ['CanCommit'],
          expect: 'allow',
          clause: clauses.alwaysCommitsOwnTerm,
          evidence: 'your specification has no such step',
        },
      ],
    },
  ],
};
