/** Part A: elections among nodes without logs, in which anybody may campaign at any time. */
import type { ModelCheck, Part, SpecificationScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { electionRulesIn, FOUR_NODES, winsByMajority } from '../checks/elections.ts';
import { skeletonActionRulesIn } from '../checks/skeleton-actions.ts';

const constants = { MaxLog: '0' };

export const elections: Part<SpecificationScenario> = {
  id: 'A',
  title: 'Elections',
  scenarios: [
    {
      id: 'A1',
      title: 'a majority of the votes of one term makes a leader',
      points: 15,
      hint: 'whose votes count for a candidate, and in which term were they given?',
      checks: [
        {
          properties: ['NeverLeads'],
          constants,
          expect: 'break',
          clause: clauses.canWin,
          evidence: 'nobody in your specification does',
          hint: 'are Vote and Win in Next? Does the vote of the candidate itself count?',
        },
        ...electionRulesIn(constants),
        {
          properties: ['CanVote'],
          constants,
          expect: 'allow',
          clause: clauses.alwaysVotes,
          evidence: 'your specification has no such step',
          hint: 'what does Vote demand that the contract does not?',
        },
        {
          properties: ['CanWin'],
          constants,
          expect: 'allow',
          clause: clauses.alwaysWins,
          evidence: 'your specification has no such step',
          hint: 'what does Win demand that the candidate cannot know?',
        },
        {
          properties: ['NeverTwoLeaders'],
          constants,
          expect: 'break',
          clause: clauses.oldLeaderStays,
          evidence: 'your specification never has two leaders at once',
          hint: 'the old leader is cut off: can the winner see or change its role?',
        },
        {
          properties: ['WinIsLocal'],
          constants,
          expect: 'hold',
          clause: clauses.oldLeaderStays,
          evidence: 'a win changes the role of another node',
          hint: 'whose variables can the winner change?',
        },
        {
          ...winsByMajority,
          constants: { ...constants, ...FOUR_NODES },
          hint: 'how many votes are a majority of four nodes?',
        },
        ...skeletonActionRulesIn(constants),
      ],
    },
    {
      id: 'A2',
      title: 'your invariants tell a rival leader from an old one',
      points: 5,
      hint: 'when are two leaders one too many? Does Raft.cfg name the invariant?',
      checks: [
        ...['1', '2'].map(
          (term): ModelCheck => ({
            protocol: 'LabTwoVotes',
            violatedProperty: 'ElectionSafety',
            constants: { ...constants, Term: term },
            expect: 'break',
            clause: clauses.findsTwoLeaders,
            evidence: `they accept nodes that vote twice in term ${term}`,
          }),
        ),
        {
          protocol: 'LabRaft',
          constants,
          expect: 'hold',
          clause: clauses.acceptsElections,
          evidence: 'they call a right protocol wrong',
          hint: 'in which terms are these nodes? Can Raft prevent this state?',
        },
      ],
    },
  ],
};
