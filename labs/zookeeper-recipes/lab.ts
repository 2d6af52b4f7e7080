/** What ZooKeeper promises about reads, writes and locks, and what its clients must add. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import reads from './scenarios/a-reads.ts';
import lock from './scenarios/b-lock.ts';

export default defineLab({
  slug: 'zookeeper-recipes',
  title: 'ZooKeeper: is it linearizable?',
  summary: 'Catch a stale read, make reads linearizable, and fence a lock of ephemeral znodes.',
  on: 'zookeeper',
  entry: 'reads.ts',
  given: ['contract.ts'],
  hours: '3–4',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Stale reads', scenarios: reads },
    { id: 'B', title: 'A lock and its fence', scenarios: lock },
  ],
});
