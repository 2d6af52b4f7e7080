/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

export const clauses = defineClauses({
  controllerEnds: {
    text: '**`control` runs until its machine is switched off.** It never returns and never throws, whatever fails. Nor does your store crash.',
    covers: ['store-crashes', 'runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  oneNodeCommit: {
    text: 'Under every primary, **a commit is flushed on two of three** before it is acknowledged. `remote_write` does not promise that.',
    hint: 'what does your controller do to synchronous_standby_names when standbys are gone?',
    rules: {
      notFlushed: {
        text: 'A commit is flushed on two nodes before it is acknowledged.',
        hint: 'where is a commit that a standby has written, but not flushed?',
      },
    },
  },
  twoPrimaries: {
    text: '**What a client was told is committed stays**, and in the end it is on all three servers. So **two primaries never acknowledge at the same time:** once a server on a newer timeline has acknowledged a write, no other server acknowledges a write that is requested later. A server may believe that it is primary for as long as it likes.',
    headline: 'Two primaries never acknowledge at the same time.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  acknowledges: {
    text: '**While the primary works it stays the primary**, whatever the other two do. **Within 6 lease periods** of a fault that leaves two machines connected, some server acknowledges writes.',
    rules: {
      needlessTakeover: {
        text: 'While the primary works it stays the primary.',
        hint: 'from what moment does a controller that has just started, or was paused, count the lease, and does one StoreError or a broken stream end a lease?',
      },
      noTakeover: { text: 'Within 6 lease periods somebody acknowledges again.' },
    },
  },
  notRejoined: {
    text: '**Within 12 lease periods** of the end of all faults, two servers stream from the third.',
    hint: 'who starts a server that is down, and what must it give up before it can follow one that went another way?',
  },
  acknowledgedAlone: {
    text: '**Without a majority of the store no server acknowledges**, once two lease periods have passed.',
  },
});
