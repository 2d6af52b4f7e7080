/**
 * The lab on automatic failover: a controller on each machine handles the lease, promotion, fencing
 * and rejoining.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import lease from './scenarios/a-lease.ts';
import fence from './scenarios/b-fencing.ts';
import secondFailure from './scenarios/c-second-failure.ts';

export default defineLab({
  slug: 'postgres-failover',
  title: 'Postgres: automatic failover',
  summary:
    'A controller on each machine, a lease in your own Raft, and no acknowledged write lost.',
  on: 'postgres',
  entry: 'controller.ts',
  given: [],
  uses: ['kv-raft', 'raft'],
  store: 'kv-raft',
  hours: '10–16',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'A lease', scenarios: lease },
    { id: 'B', title: 'A fence', scenarios: fence },
    { id: 'C', title: 'A second failure', scenarios: secondFailure },
  ],
});
