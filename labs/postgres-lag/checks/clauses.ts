/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const DIAGNOSE = 'For `diagnose(cluster)`';
const REPAIR = 'After `repair(cluster)`';
const ROUTER =
  'For `write` and `read`, even when a standby is behind, has stopped replaying or is down';

export const clauses = defineClauses({
  finishes: {
    text: 'Every function finishes within a minute, and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  bytesBehind: {
    when: DIAGNOSE,
    text: 'It returns one entry for each standby. `bytesBehind` is the WAL that the primary has written and the standby has not replayed, accurate to 64 kB.',
    rules: {
      wrongBytes: {
        text: 'Lag is what is written and not replayed, in bytes.',
        hint: 'between which two positions does the lag of a standby lie?',
      },
      diagnosisShape: {
        text: 'A diagnosis names each standby once, with its bytes and its cause.',
        kind: 'contract',
        hint: 'which standbys are there, and what is known of each?',
      },
    },
  },
  wrongCause: {
    when: DIAGNOSE,
    text: '`cause` is what holds the standby back now. Below 64 kB it is `none`.',
  },
  diagnosisActs: {
    when: DIAGNOSE,
    text: 'It changes nothing.',
    headline: 'diagnose changes nothing.',
    hint: 'which statement of your diagnosis does more than ask?',
  },
  stillLate: {
    when: REPAIR,
    text: 'Within 15 s, each standby that should have no lag has replayed everything, with every acknowledged write.',
    headline: 'After a repair the standby replays what it has received.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  undoButtonGone: {
    when: REPAIR,
    text: 'A standby that is late on purpose stays late. The table `inventory` says which one.',
    hint: 'what does the table `inventory` say about this node?',
  },
  sessionsStay: {
    when: REPAIR,
    text: 'Sessions that held nothing back have not been ended.',
    rules: {
      reportEnded: {
        text: 'Work that is in nobody’s way is not ended.',
        hint: 'which sessions hold a snapshot that is old enough to be in the way?',
      },
      bystanderEnded: { text: 'Sessions that hold nothing back are not ended.' },
    },
  },
  lateAgain: {
    when: REPAIR,
    text: 'A repaired standby keeps up. When a transaction is forgotten on it again, it recovers within 12 s without an operator. Where replay has waited for a reader, it may now do so for 12 s at most.',
    headline:
      'A repaired standby keeps up, and recovers from the next forgotten transaction without an operator.',
    covers: ['cause-left'],
  },
  bloat: {
    when: REPAIR,
    text: 'Meanwhile the primary can still clean up dead rows.',
    headline: 'A reader on a standby does not keep the primary from cleaning up.',
    hint: 'where do dead rows stay when a standby gives feedback?',
  },
  readsItsToken: {
    when: ROUTER,
    text: '`write(cluster, key, value)` stores the value and returns a token, an LSN as text. `read(cluster, key, token)` returns a value that is at least as new as the token, or `undefined` when there is none.',
    rules: {
      staleRead: {
        text: 'A read is at least as new as its token, or undefined if there is no value.',
        source: 'Terry et al. 1994: read your writes',
      },
      noToken: {
        text: 'write returns an LSN as text.',
        kind: 'contract',
        hint: 'which function tells where the WAL ends?',
      },
    },
  },
  slowRead: {
    when: ROUTER,
    text: 'A read is answered within 3 s.',
    kind: 'liveness',
    hint: 'how long is a standby worth waiting for, and who can answer instead?',
  },
  primaryReads: {
    when: ROUTER,
    text: '100 reads that any running node could serve send at most 20 statements to `n1`. After an error of a standby, that holds again within 15 s.',
    headline: 'Standbys serve what they can: at most 20 of 100 such reads touch n1.',
  },
  lasts: lastingClause('`repair`'),
});
