/**
 * Redis answers OK before any replica has a write. The lab asks for a client that accounts for
 * that, and for failovers that lose nothing.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import client from './scenarios/a-client.ts';
import failover from './scenarios/b-failover.ts';

export default defineLab({
  slug: 'redis-sentinel',
  title: 'Redis: OK is not a promise',
  summary:
    'Acknowledged writes that a failover loses: WAIT, min-replicas-to-write, and whom to promote.',
  on: 'redis',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '5–7',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'An honest client', scenarios: client },
    { id: 'B', title: 'Fail over', scenarios: failover },
  ],
});
