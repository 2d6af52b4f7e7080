/** Two primaries: fence one, save what only it has, and make one cluster again. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import oneCluster from './scenarios/a-one-cluster.ts';
import rewind from './scenarios/b-rewind.ts';

export default defineLab({
  slug: 'postgres-split-brain',
  title: 'Postgres: split brain',
  summary: 'Two primaries took writes: fence one, save its rows, rewind it, and make one cluster.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '4–6',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'One cluster again', scenarios: oneCluster },
    { id: 'B', title: 'By copying what differs', scenarios: rewind },
  ],
});
