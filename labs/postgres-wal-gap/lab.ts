/** WAL that is recycled before a standby has it, and WAL that is retained for nobody. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import missingWal from './scenarios/a-missing-wal.ts';
import retainedWal from './scenarios/b-retained-wal.ts';

export default defineLab({
  slug: 'postgres-wal-gap',
  title: 'Postgres: the WAL is gone',
  summary:
    'A standby that no longer finds its WAL: archive, slot, rebuild, and slots that fill disks.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: [],
  hours: '3–5',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Missing WAL', scenarios: missingWal },
    { id: 'B', title: 'WAL that piles up', scenarios: retainedWal },
  ],
});
