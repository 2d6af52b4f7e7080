/** Isolation levels on a real PostgreSQL: cause anomalies, then prevent them. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import anomalies from './scenarios/a-anomalies.ts';
import edgeCases from './scenarios/b-edge-cases.ts';
import serializable from './scenarios/b-serializable.ts';

export default defineLab({
  slug: 'postgres-isolation',
  title: 'Postgres: isolation',
  summary: 'Lost updates and write skew on demand, and transactions whose history has none.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '3–5',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Cause anomalies', scenarios: anomalies },
    { id: 'B', title: 'Prevent anomalies', scenarios: [...serializable, ...edgeCases] },
  ],
});
