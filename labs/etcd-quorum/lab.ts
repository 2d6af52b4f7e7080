/**
 * Members die, disks are lost, a database fills up or is corrupted: repair the cluster without
 * losing a write.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import replace from './scenarios/a-replace.ts';
import quorum from './scenarios/b-quorum.ts';
import database from './scenarios/c-database.ts';

export default defineLab({
  slug: 'etcd-quorum',
  title: 'etcd: two of three are gone',
  summary: 'Replace a member, come back from a lost quorum, and heal a full or corrupt database.',
  on: 'etcd',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '7–10',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Replace a member', scenarios: replace },
    { id: 'B', title: 'The quorum is lost', scenarios: quorum },
    { id: 'C', title: 'Full or corrupt', scenarios: database },
  ],
});
