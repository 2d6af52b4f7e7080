/** Point-in-time recovery from a base backup and a WAL archive. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import restore from './scenarios/a-restore.ts';
import backup from './scenarios/b-backup.ts';

export default defineLab({
  slug: 'postgres-pitr',
  title: 'Postgres: back in time',
  summary: 'Point-in-time recovery: undo one transaction, keep all others, prove the backup.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: [],
  hours: '4–6',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Restore the right moment', scenarios: restore },
    { id: 'B', title: 'Prove the backup', scenarios: backup },
  ],
});
