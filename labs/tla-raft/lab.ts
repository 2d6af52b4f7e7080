/**
 * Raft in TLA+: students specify elections and replication, let the checker find Figure 8, and
 * model implementation bugs as actions.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { elections } from './scenarios/a-elections.ts';
import { logs } from './scenarios/b-logs.ts';
import { commitment } from './scenarios/c-commitment.ts';
import { injectedBugs } from './scenarios/d-injected-bugs.ts';

export default defineLab({
  on: 'specification',
  slug: 'tla-raft',
  title: 'TLA+: Raft',
  summary:
    'Raft on two pages: a checker finds Figure 8, and what each of your mistakes would have cost.',
  entry: 'Raft.tla',
  given: [],
  hours: '3–6',
  variables: ['term', 'votedFor', 'log', 'role', 'commit'],
  constants: {
    Node: '{"a", "b", "c"}',
    MaxTerm: '2',
    MaxLog: '2',
    OwnTermOnly: 'TRUE',
    Mistake: '"none"',
  },
  claims: 'LabClaims',
  constraint: 'StateConstraint',
  clauses: Object.values(clauses),
  parts: [elections, logs, commitment, injectedBugs],
});
