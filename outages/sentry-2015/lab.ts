/**
 * Sentry, 20 July 2015, on a real server: PostgreSQL stops writes to prevent transaction id
 * wraparound.
 */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import forecast from './scenarios/e-forecast.ts';
import alarm from './scenarios/f-alarm.ts';
import recover from './scenarios/f-recover.ts';
import reproduce from './scenarios/r-reproduce.ts';

export default defineLab({
  slug: 'sentry-2015',
  title: 'No transaction left: Sentry, 20 July 2015',
  summary: 'A database stops taking writes to save what it has, and vacuum does not help.',
  on: 'postgres',
  entry: 'runbook.ts',
  given: ['contract.ts'],
  hours: '3–4',
  clauses: Object.values(clauses),
  parts: [
    { id: 'R', title: 'Reproduce', scenarios: reproduce },
    { id: 'F', title: 'Fix', scenarios: [...recover, ...alarm] },
    { id: 'E', title: 'Explain', scenarios: forecast },
  ],
});
