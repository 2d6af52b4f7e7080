/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { lastingClause } from '../../../labs/kit/postgres-next-day.ts';

const REPAIR = 'After `repair(cluster)`, which is called when `n1` refuses writes (F1)';
const ALARMS = 'Each time that `alarms(cluster)` is called (F2)';
const FORECAST = 'For `left(cluster)` (E1)';

export const clauses = defineClauses({
  finishes: {
    text: 'Each function returns within a minute and without an error. The server answers afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  stillWrites: {
    when: IN_REPRODUCTION,
    text: 'A write is refused with SQLSTATE `54000`, and every row can be read.',
    headline: 'The goal: the server takes no write, to protect what it has: SQLSTATE 54000.',
    hint: 'how many transactions are there, and how many are behind you?',
  },
  nothingHelps: {
    when: IN_REPRODUCTION,
    text: '`VACUUM (FREEZE)` ends without an error, and the age of the database stays what it was. A restart does not help. Once the slot is dropped, and nobody does anything else, writes are taken again.',
    rules: {
      vacuumHelps: {
        text: 'The goal: VACUUM FREEZE ends without an error, and the age stays the same.',
        hint: 'what keeps vacuum from freezing?',
      },
      restartHelps: {
        text: 'The goal: a restart does not help.',
        hint: 'what is forgotten when a server is restarted?',
      },
      notCured: {
        text: 'The goal: once nothing holds it back any more, the server heals itself.',
        hint: 'who vacuums when nobody does?',
      },
    },
  },
  frozen: {
    when: REPAIR,
    text: 'Writes are taken again, and less than half of the transactions are used up in **every** database of the server. Nothing holds freezing back any more.',
    covers: ['cause-left'],
    rules: {
      stillRefused: {
        text: 'When repair is over, writes are taken.',
        hint: 'what holds freezing back, and in which of the databases?',
      },
      notFrozen: {
        text: 'Less than half of the transactions are used up in every database.',
        hint: 'which databases are there, including those that nobody uses?',
      },
      holderLeft: {
        text: 'Nothing holds freezing back any more.',
        hint: 'what will happen in half a year?',
      },
    },
  },
  eventsGone: {
    when: REPAIR,
    text: 'Every row is there.',
    headline: 'No row is lost.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  slotInUseGone: {
    when: REPAIR,
    text: 'The slot of a standby that will come back stays.',
    hint: 'how old is what each of the slots holds?',
  },
  counterWentBack: {
    when: REPAIR,
    text: 'The counter has never gone back.',
    headline: 'Transactions are never numbered a second time.',
    hint: 'what does a row say that was written by a transaction that is still to come?',
  },
  lasts: { ...lastingClause('`repair`'), when: REPAIR },
  falseAlarm: {
    when: ALARMS,
    text: 'It returns an empty list while the oldest transaction of all databases is less than 2³⁰ transactions old, which is half of the way.',
    headline: 'While less than half of the transactions are used up, nobody is woken.',
    hint: 'what is wrong at this moment?',
    rules: {
      noList: {
        text: 'alarms returns a list.',
        kind: 'contract',
        hint: 'what does alarms return when there is nothing to say?',
      },
    },
  },
  noAlarm: {
    when: ALARMS,
    text: 'From then on it returns one `Alarm`.',
    headline: 'Once half of the transactions are used up, there is one alarm.',
  },
  wrongHolder: {
    when: ALARMS,
    text: 'That names all that holds freezing back, and nothing else: a slot with its name, a session with its pid. A slot or a table is old beyond 2³⁰ transactions, whatever `autovacuum_freeze_max_age` says. A session that only reads or writes rows does not keep vacuum from a table, and neither a snapshot that was taken today nor a lock on a new table holds back anything old.',
    headline: 'An alarm names all that holds freezing back, and nothing else.',
    source: 'contract, Holder',
    hint: 'is xmin or catalog_xmin of a slot more than 2³⁰ transactions old, and which locks keep vacuum from an old table, in any database?',
  },
  alarmActs: { when: ALARMS, text: 'It changes nothing.', headline: 'alarms changes nothing.' },
  wrongForecast: {
    when: FORECAST,
    text: 'It says how many transactions `n1` will take before it refuses writes, to within 2000.',
    headline: 'left is right to within 2000 transactions.',
    hint: 'which database is the oldest, and at which distance does the server stop?',
  },
});
