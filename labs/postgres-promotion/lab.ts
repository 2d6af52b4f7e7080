/** The primary is gone: which standby has the data, and what does a commit guarantee? */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import failover from './scenarios/a-failover.ts';
import outcomes from './scenarios/b-outcomes.ts';
import quorum from './scenarios/c-quorum.ts';

export default defineLab({
  slug: 'postgres-promotion',
  title: 'Postgres: who has the data?',
  summary: 'A failover that loses nothing: positions, timelines, and what a commit promises.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '4–6',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Who has the data?', scenarios: failover },
    { id: 'B', title: 'What is a commit worth?', scenarios: outcomes },
    { id: 'C', title: 'Two of three', scenarios: quorum },
  ],
});
