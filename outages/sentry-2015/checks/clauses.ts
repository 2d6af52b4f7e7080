/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';
import { IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { lastingClause } from '../../../labs/kit/postgres-next-day.ts';

const REPAIR = 'After `repair(cluster)`, which is called when `n1` refuses writes (F1)';
const ALARMS = 'Each time that `alarms(cluster)` is called (F2)';
const FORECAST = 'For `left(cluster)` (E1)';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'Each function returns within a minute and without an error. The server answers afterwards.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'still-writes',
    when: IN_REPRODUCTION,
    text: 'A write is refused with SQLSTATE `54000`, and every row can be read.',
  },
  {
    id: 'nothing-helps',
    when: IN_REPRODUCTION,
    text: '`VACUUM (FREEZE)` ends without an error, and the age of the database stays what it was. A restart does not help. Once the slot is dropped, and nobody does anything else, writes are taken again.',
    rules: ['vacuum-helps', 'restart-helps', 'not-cured'],
  },
  {
    id: 'frozen',
    when: REPAIR,
    text: 'Writes are taken again, and less than half of the transactions are used up in **every** database of the server. Nothing holds freezing back any more.',
    rules: ['still-refused', 'not-frozen', 'holder-left', 'cause-left'],
  },
  {
    id: 'loses-nothing',
    when: REPAIR,
    text: 'Every row is there.',
    rules: ['events-gone', 'acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  {
    id: 'slot-in-use-gone',
    when: REPAIR,
    text: 'The slot of a standby that will come back stays.',
  },
  { id: 'counter-went-back', when: REPAIR, text: 'The counter has never gone back.' },
  { ...lastingClause('`repair`'), when: REPAIR },
  {
    id: 'false-alarm',
    when: ALARMS,
    text: 'It returns an empty list while the oldest transaction of all databases is less than 2³⁰ transactions old, which is half of the way.',
    rules: ['false-alarm', 'no-list'],
  },
  { id: 'no-alarm', when: ALARMS, text: 'From then on it returns one `Alarm`.' },
  {
    id: 'wrong-holder',
    when: ALARMS,
    text: 'That names all that holds freezing back, and nothing else: a slot with its name, a session with its pid. A slot or a table is old beyond 2³⁰ transactions, whatever `autovacuum_freeze_max_age` says. A session that only reads or writes rows does not keep vacuum from a table, and neither a snapshot that was taken today nor a lock on a new table holds back anything old.',
  },
  { id: 'alarm-acts', when: ALARMS, text: 'It changes nothing.' },
  {
    id: 'wrong-forecast',
    when: FORECAST,
    text: 'It says how many transactions `n1` will take before it refuses writes, to within 2000.',
  },
];
