/** The contract as data. The list of rules in CONTRACT.md is generated from it. */

import { defineClauses } from 'faultlab';
import {
  ACQUIRE_WITHIN_MS,
  ACQUISITIONS_MIN,
  ANSWER_WITHIN_MS,
  CALL_RATE,
  POLLS_PER_S_MAX,
  SLOW_ANSWER_WITHIN_MS,
  TAKEOVER_GRACE_MS,
} from './limits.ts';

const CALLS = 'Gets and puts (parts A and B)';
const LOCK = 'The lock (part C)';
const LEASE = 'The lease (part D)';

export const clauses = defineClauses({
  results: {
    kind: 'contract',
    text: 'A call resolves to what its type says. It never rejects.',
    source: 'contract.ts',
    rules: {
      rejected: { text: 'A call resolves; it never rejects.' },
      unknownResult: {
        text: 'A get and a put resolve to a `GetResult` and a `PutResult`.',
        hint: 'which of the results in the contract was this meant to be, and where was it made?',
      },
      noToken: { text: '`acquire` resolves to a fencing token, a whole number.' },
    },
  },

  noAnswer: {
    when: CALLS,
    kind: 'liveness',
    text: `A call ends within ${ANSWER_WITHIN_MS / 1000} s once its messages get through. While every message takes half a second, it ends within ${SLOW_ANSWER_WITHIN_MS / 1000} s.`,
    headline: 'Every call ends once the network lets messages through',
    hint: 'what does the client do when no reply comes in time?',
  },
  linearizability: {
    when: CALLS,
    text: 'Calls are **linearizable**: each takes effect at one instant between its start and its end. A put that is answered with `maybe` may or may not take effect.',
    source: 'contract, Kv',
    hint: 'which requests did each of these calls send, and what did the server do with each?',
    rules: {
      wrongAnswer: {
        text: 'A call sees what was done before it, by whichever client.',
        hint: 'what did the server get, what did it reply, and what did the client make of that?',
      },
      oneWinner: {
        text: 'Exactly one of the puts that name the same version happens.',
        hint: 'what did the server compare for each of these puts, and when did it write?',
      },
      noPuts: { kind: 'liveness', text: 'A put that names the current version happens.' },
      wronglyDefinite: {
        text: 'An answer is definite only when the outcome is known.',
        hint: 'what could the client know about its attempts when it answered?',
      },
    },
  },
  needlessMaybe: {
    when: CALLS,
    text: '`maybe` is allowed only when the answer cannot be known: not before any reply has come, not when the first attempt was answered in time, and not after a reply that said ok.',
    headline: 'maybe is allowed only when the answer cannot be known',
    source: 'contract, Kv.put',
    hint: 'what did the replies tell the client about its attempts?',
  },
  oneRequest: {
    when: CALLS,
    text: 'On a calm network, a call costs one request.',
    rules: {
      noRequest: { text: 'A client asks the server.' },
      needlessRequests: { kind: 'contract', text: 'On a calm network, a call costs one request.' },
    },
  },
  flood: {
    when: CALLS,
    kind: 'contract',
    text: `A call sends at most ${CALL_RATE.max} requests in ${CALL_RATE.perMs / 1000} s, however long the server is away.`,
    hint: 'how long does a client wait before it tries again, and before the time after that?',
  },

  mutualExclusion: {
    when: LOCK,
    text: 'At most one client holds a lock.',
    source: 'contract, LockLike',
    hint: 'what told each of the two that the lock is its own, and was that still true?',
  },
  notTold: {
    when: LOCK,
    text: 'A client gets a lock or a lease only through an answer of the server. The server must have heard from the previous holder before it gives that answer.',
    headline: 'A client has a lock because the server told it so',
    hint: 'which answer of the server says that the lock is its own?',
  },
  lockStuck: {
    when: LOCK,
    kind: 'liveness',
    text: `While all clients reach the server, a lock that is free and wanted has a holder within ${ACQUIRE_WITHIN_MS / 1000} s.`,
    hint: 'if the key names a holder, who could take that away, and if not, when do those who wait look again?',
  },
  impatient: {
    when: LOCK,
    kind: 'contract',
    text: `A client that waits for a lock or a lease sends at most ${POLLS_PER_S_MAX} requests per second.`,
    hint: 'how often does a client look while the lock is taken?',
  },
  starved: {
    when: LOCK,
    kind: 'liveness',
    text: `Four clients that contend for a lock for 30 s get at least ${ACQUISITIONS_MIN} turns each.`,
    hint: 'what did this client do each time that the lock was free?',
  },

  tokenOrder: {
    when: LEASE,
    text: 'A token is given out once, and is higher than those before it.',
    source: 'contract, LeaseLike',
    hint: 'what grows with each holder, and is known to all?',
  },
  leaseTaken: {
    when: LEASE,
    text: 'A holder keeps its lease until it releases it, or has been silent for the length of the lease. So a lease that is renewed every quarter of its length is not taken away.',
    headline: 'A lease that is renewed in time is not taken away',
    source: 'contract, LeaseLike',
    hint: 'since when has the holder been silent, who sees that, and on which clock?',
  },
  leaseStuck: {
    when: LEASE,
    kind: 'liveness',
    text: `The lease of a silent holder passes to a waiting client within its length + ${TAKEOVER_GRACE_MS / 1000} s. On a calm network, a released one passes within ${ACQUIRE_WITHIN_MS / 1000} s.`,
    headline: 'A lease that is released, or whose holder is silent, passes on in time',
    hint: 'what do those who wait see of the lease, and what ends their wait?',
  },
  renewed: {
    when: LEASE,
    text: '`renew` says false once the lease is released or has a new holder. It says true to a holder that is in time, unless a message of this call is lost or late.',
    headline: 'renew tells whether the lock is still held',
    source: 'contract, LeaseLike',
    hint: 'what did the server hold at this renewal, and what did the client conclude?',
  },
  fence: {
    when: LEASE,
    text: 'The storage refuses a token that is lower than one it has seen. It accepts every other write, and emits `written`.',
    headline: 'Fencing: no write is taken after one with a higher token',
    source: 'contract, StorageLike',
    hint: 'who is able to notice that this writer is late?',
    rules: {
      lateWriteTaken: {
        text: 'The storage refuses a token that is older than one it has seen.',
        hint: 'how does a writer learn that its lease is over?',
      },
      writeRefused: {
        kind: 'liveness',
        text: 'The storage takes the writes of the current holder, and reports them.',
        hint: 'which tokens are too old, and what does the storage do with the others?',
      },
    },
  },
});
