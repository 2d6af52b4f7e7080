/** The last part of the lab `consistency`: the same experiments and checkers, on a real etcd. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import scenarios from './scenarios/a-serializable-reads.ts';

export default defineLab({
  slug: 'consistency-etcd',
  title: 'etcd: which guarantee does it keep?',
  summary:
    'Your experiments on a real cluster: linearizable reads hold, and serializable reads are caught.',
  on: 'etcd',
  entry: 'experiments.ts',
  given: ['contract.ts'],
  uses: ['consistency'],
  hours: '1–2',
  clauses: Object.values(clauses),
  parts: [{ id: 'A', title: 'Serializable reads', scenarios }],
});
