/**
 * Slots of a Redis Cluster move while clients use them: follow a slot, move one, and finish moves
 * that others have left half done.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import follow from './scenarios/a-follow.ts';
import move from './scenarios/b-move.ts';

export default defineLab({
  slug: 'redis-slots',
  title: 'Redis Cluster: slots on the move',
  summary: 'Rebalancing under load: a client that follows a slot, and moves that lose no key.',
  on: 'redis-cluster',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '5–7',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Follow a slot', scenarios: follow },
    { id: 'B', title: 'Move a slot', scenarios: move },
  ],
});
