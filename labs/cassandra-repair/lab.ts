/**
 * Leaderless replicas drift apart. The lab covers consistency levels, returning a node without
 * resurrecting deleted rows, and changing the ring.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import levels from './scenarios/a-consistency-levels.ts';
import returningNode from './scenarios/b-returning-node.ts';
import ringChange from './scenarios/c-ring-change.ts';

export default defineLab({
  slug: 'cassandra-repair',
  title: 'Cassandra: the dead rows walk',
  summary:
    'Choose consistency levels, bring a node back without its deleted rows, and add and remove nodes.',
  on: 'cassandra',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '5–8',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Ask enough replicas', scenarios: levels },
    { id: 'B', title: 'A node comes back', scenarios: returningNode },
    { id: 'C', title: 'The ring changes', scenarios: ringChange },
  ],
});
