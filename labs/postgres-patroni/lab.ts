/** Operate Patroni: what it promises, and what it leaves to its operator. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import durability from './scenarios/a-durability.ts';
import leaderLock from './scenarios/b-leader-lock.ts';
import operations from './scenarios/c-operations.ts';

export default defineLab({
  slug: 'postgres-patroni',
  title: 'Postgres: on call with Patroni',
  summary: 'Make a real Patroni cluster lose nothing, outlast etcd, and restart without an outage.',
  on: 'patroni',
  entry: 'runbook.ts',
  given: [],
  hours: '3–5',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Lose no commit', scenarios: durability },
    { id: 'B', title: 'The leader lock', scenarios: leaderLock },
    { id: 'C', title: 'Patroni waits for you', scenarios: operations },
  ],
});
