/** The two things that applications do with etcd: hold a lock, and follow changes. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import fence from './scenarios/a-fencing.ts';
import mirror from './scenarios/b-mirror.ts';

export default defineLab({
  slug: 'etcd-lock',
  title: 'etcd: a lock is not a fence',
  summary: 'A lock that stops a holder who has overslept, and a watch that misses nothing.',
  on: 'etcd',
  entry: 'holder.ts',
  given: ['contract.ts'],
  hours: '6–7',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Leases and fences', scenarios: fence },
    { id: 'B', title: 'Miss nothing', scenarios: mirror },
  ],
});
