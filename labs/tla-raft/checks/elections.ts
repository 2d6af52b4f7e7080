/** The rules of elections, which the actions of later parts must keep too. */
import type { ModelCheck } from 'faultlab';
import { clauses } from './clauses.ts';

/** Only with one term does a model have both logs and rival candidates. */
export const ONE_TERM = { MaxTerm: '1' };

/** The smallest model in which two nodes are no majority. */
export const FOUR_NODES = { ...ONE_TERM, Node: '{"a", "b", "c", "d"}' };

export const winsByMajority: ModelCheck = {
  properties: ['WinsByMajority'],
  expect: 'hold',
  clause: clauses.winsByMajority,
  evidence: 'a node leads without that',
};

const RULES: readonly ModelCheck[] = [
  {
    properties: ['OneVote'],
    expect: 'hold',
    clause: clauses.oneVote,
    evidence: 'a node takes back a vote or a term',
    hint: 'what must votedFor be before a node votes?',
  },
  {
    properties: ['VotesInTerm'],
    expect: 'hold',
    clause: clauses.votesInTerm,
    evidence: 'somebody else gets a vote',
    hint: 'what must be true of c before n votes for it?',
  },
  winsByMajority,
];

export const electionRulesIn = (constants: Record<string, string>): ModelCheck[] =>
  RULES.map((check) => ({ ...check, constants }));
