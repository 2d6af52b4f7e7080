/** Replication lag on real PostgreSQL servers: measure lag, end lag, read in spite of lag. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import measure from './scenarios/a-measure.ts';
import repair from './scenarios/b-repair.ts';
import read from './scenarios/c-read.ts';

export default defineLab({
  slug: 'postgres-lag',
  title: 'Postgres: replication lag',
  summary: 'What a standby has not replayed: measured, ended, and read around.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '4–6',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Measure lag', scenarios: measure },
    { id: 'B', title: 'End lag', scenarios: repair },
    { id: 'C', title: 'Read in spite of lag', scenarios: read },
  ],
});
