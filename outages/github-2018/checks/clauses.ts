/** The contract: what a trigger must show, and what a repair must keep. */

import { defineClauses } from 'faultlab';
import { IN_FIX, IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import {
  CROSS_REGION_FAILOVER_MS,
  DIVERGED_WRITES_MIN,
  IN_REGION_FAILOVER_MS,
  LOCAL_LATENCY_MS,
  PARTITION_MS,
  QUARANTINED_WRITES_MAX,
  RECOVERY_MS,
  REJOIN_DEADLINE_MS,
  SPLIT_BRAIN_MIN_MS,
  WRITE_GAP_MAX_MS,
} from './limits.ts';

export const clauses = defineClauses({
  diverged: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'A minute after it, **each side** has 50 or more acknowledged writes that the other does not have. **No database in the East** follows the primary, though all of them run and can be reached. A write in the East takes **ten times** as long as before. Once people have set the writes of the East aside, all databases follow again, and nothing is lost.',
    rules: {
      notParted: {
        text: `The goal: each side has ${DIVERGED_WRITES_MIN} writes or more that the other lacks.`,
        hint: 'who must be promoted, and who must not hear of it for a long time?',
      },
      wayBack: {
        text: 'The goal: a minute after the network is back, no database in the East follows the primary.',
        hint: 'what do databases in the East have that the primary lacks?',
      },
      noWait: {
        text: 'The goal: a write in the East takes ten times as long as before.',
        hint: 'where is the primary now?',
      },
      notRepaired: {
        text: 'The goal: once the writes of the East are set aside, its databases follow again.',
        hint: 'is your trigger over by then?',
      },
    },
  },
  splitBrain: {
    when: IN_REPRODUCTION,
    kind: 'liveness',
    text: 'For 25 s or longer **two primaries** took writes. Only the network has failed.',
    rules: {
      noTwoPrimaries: {
        text: `The goal: two primaries take writes for ${SPLIT_BRAIN_MIN_MS / 1000} s or longer.`,
        hint: 'when does the old primary learn that there is a new one?',
      },
      otherCause: {
        text: 'The goal: the network between the regions failed, and nothing else.',
        hint: 'who could reach whom on 21 October 2018?',
      },
    },
  },
  twoPrimaries: {
    when: IN_FIX,
    text: 'Two primaries never take writes at the same time.',
    hint: 'what stops the old primary before another is promoted, even if nobody reaches it?',
  },
  lostWrites: {
    when: IN_FIX,
    text: 'An acknowledged write is on the primary in the end, or was set aside for people. Only those from the last second of a primary that dies may be gone.',
    hint: 'which databases had these writes, and what became of each?',
  },
  eastStops: {
    when: IN_FIX,
    kind: 'liveness',
    text: `The East continues to write for the first ${PARTITION_MS / 1000} s of a cut.`,
    hint: 'what stops the primary during the cut, and how soon?',
  },
  farPrimary: {
    when: IN_FIX,
    kind: 'liveness',
    text: `Unless the East has died, or was cut off for over 100 s, its writes stay fast: half of them take ${LOCAL_LATENCY_MS} ms or less, from 20 s after a fault on.`,
    hint: 'which database takes the writes of the East now, and since when?',
  },
  replacement: {
    when: IN_FIX,
    kind: 'liveness',
    text: `Writes resume within ${IN_REGION_FAILOVER_MS / 1000} s after a fault if a database in the primary's region runs, and else within ${CROSS_REGION_FAILOVER_MS / 1000} s. In a cut of five minutes the West takes over, and writes stop for at most ${WRITE_GAP_MAX_MS / 1000} s.`,
    rules: {
      noPrimary: {
        text: 'After a fault there is a primary again, and writes resume in time.',
        hint: 'which database could have taken writes, and what kept it from that?',
      },
      westWaits: {
        text: 'In a cut of five minutes the West takes over.',
        hint: 'when is the East gone for good?',
      },
    },
  },
  needlessSetAside: {
    when: IN_FIX,
    text: `If a neighbour of a primary that dies was up to date, at most ${QUARANTINED_WRITES_MAX} writes are set aside.`,
    hint: 'which of the replicas has the most, and who says so?',
  },
  needlessFailover: {
    when: IN_FIX,
    kind: 'liveness',
    text: 'Nobody is promoted in a cut of less than 10 s, or while the neighbours of the primary hear it.',
    hint: 'for how long had the controller not heard the primary, and who still heard it?',
  },
  doesNotFollow: {
    when: IN_FIX,
    kind: 'liveness',
    text: `Every database that runs follows the primary ${RECOVERY_MS / 1000} s after a fault, and ${REJOIN_DEADLINE_MS / 1000} s after a cut of over 100 s.`,
    hint: 'from which database does it fetch, and who told it so?',
  },
});
