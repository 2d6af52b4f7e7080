/**
 * A Jepsen-style test of a real store: first record an accurate history, then choose faults that
 * expose a flawed client.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import record from './scenarios/a-record.ts';
import expose from './scenarios/b-expose.ts';

export default defineLab({
  slug: 'etcd-history',
  title: 'etcd: is it linearizable?',
  summary:
    'Record what a real store has answered, and design the faults that convict a flawed client.',
  on: 'etcd',
  entry: 'perform.ts',
  given: ['contract.ts'],
  hours: '4–5',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'An honest record', scenarios: record },
    { id: 'B', title: 'Convict the suspect', scenarios: expose },
  ],
});
