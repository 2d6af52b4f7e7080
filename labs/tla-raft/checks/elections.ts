/** The rules of elections, which the actions of later parts must keep too. */
import type { ModelCheck } from 'faultlab';

/** Only with one term does a model have both logs and rival candidates. */
export const ONE_TERM = { MaxTerm: '1' };

/** The smallest model in which two nodes are no majority. */
export const FOUR_NODES = { ...ONE_TERM, Node: '{"a", "b", "c", "d"}' };

export const winsByMajority: ModelCheck = {
  properties: ['WinsByMajority'],
  expect: 'hold',
  ruleId: 'wins-by-majority',
  rule: 'Only a candidate becomes leader, with a majority of the votes of its term (contract)',
  evidence: 'a node leads without that',
};

const RULES: readonly ModelCheck[] = [
  {
    properties: ['OneVote'],
    expect: 'hold',
    ruleId: 'one-vote',
    rule: 'A term never goes back, and a vote stays for as long as the term (contract)',
    evidence: 'a node takes back a vote or a term',
    hint: 'what must votedFor be before a node votes?',
  },
  {
    properties: ['VotesInTerm'],
    expect: 'hold',
    ruleId: 'votes-in-term',
    rule: 'A node votes only for a candidate of its own term (contract)',
    evidence: 'somebody else gets a vote',
    hint: 'what must be true of c before n votes for it?',
  },
  winsByMajority,
];

export const electionRulesIn = (constants: Record<string, string>): ModelCheck[] =>
  RULES.map((check) => ({ ...check, constants }));
