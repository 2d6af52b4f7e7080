/** GitLab.com, 31 January 2017, on real servers: the wrong host is wiped, and no backup works. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import audit from './scenarios/e-audit.ts';
import backup from './scenarios/f-backup.ts';
import failedCopy from './scenarios/f-failed-copy.ts';
import recover from './scenarios/f-recover.ts';
import resync from './scenarios/f-resync.ts';
import reproduce from './scenarios/r-reproduce.ts';

export default defineLab({
  slug: 'gitlab-2017',
  title: 'The wrong host: GitLab, 31 January 2017',
  summary: 'A primary is wiped by mistake after its standby, and no backup turns out to be one.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts', 'omnibus.ts'],
  hours: '4–6',
  clauses: Object.values(clauses),
  parts: [
    { id: 'R', title: 'Reproduce', scenarios: reproduce },
    { id: 'F', title: 'Fix', scenarios: [...recover, ...backup, ...resync, ...failedCopy] },
    { id: 'E', title: 'Explain', scenarios: audit },
  ],
});
