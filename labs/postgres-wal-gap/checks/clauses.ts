/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

/** The limit of the primary's `pg_wal`. */
export const WAL_MB_MAX = 40;
/** How much WAL a standby may miss and still catch up. */
export const MISSED_WAL_MB_MAX = 12;

export const clauses = defineClauses({
  finishes: {
    text: '`repair` finishes within a minute and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  stillBehind: {
    text: 'Within 15 s of `repair`, every running standby follows the primary. No acknowledged write is lost, on any node.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  notLeftAlone: {
    text: 'A node that is away on purpose is left alone: it comes back with the data that it has.',
    hint: 'what does the inventory say about a node that is down?',
  },
  notBack: {
    text: 'When that node is back, the WAL that it has missed is still available.',
    headline: 'A standby that was away on purpose comes back without help.',
    hint: 'is the slot that it asks for still there, with the WAL that it needs?',
  },
  gapAgain: {
    text: `**The next outage needs no operator.** When any of the standbys is away while the primary writes ${MISSED_WAL_MB_MAX} MB, it catches up on its own afterwards.`,
    headline: 'The next outage needs no operator, whichever standby it hits.',
  },
  primaryTouched: {
    text: 'The primary is not stopped, restarted or rebuilt.',
    headline: 'The primary goes on as it is: not stopped, not rebuilt.',
    source: 'GitLab, 31 January 2017',
  },
  bystanderTouched: {
    text: 'A healthy standby is not stopped, restarted or rebuilt either. You may change its settings and reload them.',
    headline: 'A standby that is well is left alone.',
  },
  rawCopy: {
    text: 'The files of a running server are copied as a base backup, never one by one.',
    hint: 'of which moment are the files that you have copied, the first and the last?',
  },
  ghostSlot: {
    text: 'Neither the primary nor a running standby keeps WAL for a node that is not in the inventory. The names of slots are up to you.',
    headline: 'No WAL is kept for a node that no longer exists.',
  },
  walUnbounded: {
    text: `\`pg_wal\` of the primary stays within ${WAL_MB_MAX} MB, whoever is away and for however long. Each running standby has such limits too, since it may be the next primary.`,
    headline: `pg_wal stays within ${WAL_MB_MAX} MB, whoever is away.`,
    hint: 'how much WAL may a slot keep, and what else is in pg_wal?',
  },
  lasts: lastingClause('`repair`'),
});
