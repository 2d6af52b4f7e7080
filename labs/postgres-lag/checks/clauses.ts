/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const DIAGNOSE = 'For `diagnose(cluster)`';
const REPAIR = 'After `repair(cluster)`';
const ROUTER =
  'For `write` and `read`, even when a standby is behind, has stopped replaying or is down';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'Every function finishes within a minute, and without an error. The servers answer afterwards.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  {
    id: 'bytes-behind',
    when: DIAGNOSE,
    text: 'It returns one entry for each standby. `bytesBehind` is the WAL that the primary has written and the standby has not replayed, accurate to 64 kB.',
    rules: ['wrong-bytes', 'diagnosis-shape'],
  },
  {
    id: 'wrong-cause',
    when: DIAGNOSE,
    text: '`cause` is what holds the standby back now. Below 64 kB it is `none`.',
  },
  { id: 'diagnosis-acts', when: DIAGNOSE, text: 'It changes nothing.' },
  {
    id: 'caught-up',
    when: REPAIR,
    text: 'Within 15 s, each standby that should have no lag has replayed everything, with every acknowledged write.',
    rules: ['still-late', 'acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  {
    id: 'undo-button-gone',
    when: REPAIR,
    text: 'A standby that is late on purpose stays late. The table `inventory` says which one.',
  },
  {
    id: 'sessions-stay',
    when: REPAIR,
    text: 'Sessions that held nothing back have not been ended.',
    rules: ['report-ended', 'bystander-ended'],
  },
  {
    id: 'late-again',
    when: REPAIR,
    text: 'A repaired standby keeps up. When a transaction is forgotten on it again, it recovers within 12 s without an operator. Where replay has waited for a reader, it may now do so for 12 s at most.',
    rules: ['late-again', 'cause-left'],
  },
  { id: 'bloat', when: REPAIR, text: 'Meanwhile the primary can still clean up dead rows.' },
  {
    id: 'reads-its-token',
    when: ROUTER,
    text: '`write(cluster, key, value)` stores the value and returns a token, an LSN as text. `read(cluster, key, token)` returns a value that is at least as new as the token, or `undefined` when there is none.',
    rules: ['stale-read', 'no-token'],
  },
  { id: 'slow-read', when: ROUTER, text: 'A read is answered within 3 s.' },
  {
    id: 'primary-reads',
    when: ROUTER,
    text: '100 reads that any running node could serve send at most 20 statements to `n1`. After an error of a standby, that holds again within 15 s.',
  },
  lastingClause('`repair`'),
];
