/** The disk is full: recover without deleting WAL, and raise an alarm in time for the next one. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import recovery from './scenarios/a-recovery.ts';
import timelyAlarm from './scenarios/b-alarm.ts';
import slotLimit from './scenarios/b-slot-limit.ts';

export default defineLab({
  slug: 'postgres-disk-full',
  title: 'Postgres: the disk is full',
  summary:
    'A primary that is down because its disk is full: back with every row, and an alarm in time.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '3–5',
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Repair a full disk', scenarios: recovery },
    { id: 'B', title: 'An alarm in time', scenarios: [slotLimit, timelyAlarm] },
  ],
});
