/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const PROTOCOL = 'In the protocol';
const INVARIANTS = 'Your invariants, which `Lock.cfg` names';

export const clauses = defineClauses({
  givenActions: {
    when: PROTOCOL,
    text: 'Any client can acquire the free lock, and the holder can release it.',
  },
  writes: {
    when: PROTOCOL,
    text: 'A client writes as often as it likes.',
    headline: 'A client that believes to have a lease can write, and write again.',
    rules: {
      holderAlwaysWrites: {
        text: 'A client that believes to have a lease can write, as often as it likes.',
      },
    },
  },
  believersWrite: {
    when: PROTOCOL,
    text: 'It writes while it believes to have a lease, whoever is the holder. It cannot see `holder`, which is on another machine.',
    headline: 'A client writes while it believes to have a lease, whoever is the holder.',
    rules: {
      believersAlwaysWrite: {
        text: 'Where Fenced is FALSE, a client that believes to have a lease can write.',
      },
    },
  },
  appends: { when: PROTOCOL, text: 'A write appends the client’s lease number to `writes`.' },
  newNumber: {
    when: PROTOCOL,
    text: 'Each lease has the next number, and `granted` counts them all. So a number is given once.',
  },
  leaseEnds: {
    when: PROTOCOL,
    text: 'The lock service can end a lease at any time. Its holder may be asleep, and learns of it later or never.',
    rules: {
      alwaysExpires: {
        text: 'The lock service can end a lease at any time, and its holder does not learn of it.',
      },
    },
  },
  noFenceYet: {
    when: PROTOCOL,
    text: 'Where `Fenced` is `FALSE`, the storage accepts every write.',
  },
  noLateWrite: {
    when: PROTOCOL,
    text: 'Where it is `TRUE`, the storage refuses the writes that would do harm. Part B is about what harm is.',
    headline:
      'Where Fenced is TRUE, the storage refuses a lease that is older than one it has seen.',
  },
  refusesLateOnly: {
    when: PROTOCOL,
    text: 'It refuses no others, and it knows only `writes`.',
    headline: 'The fence refuses the writes that would do harm, and no others.',
    rules: {
      nextHolderWrites: { text: 'With a fence, the next holder can write after the last one.' },
      storageDecidesAlone: { text: 'The storage knows only the writes that it has accepted.' },
      holderWritesAgain: { text: 'With a fence, a client can write again with the same lease.' },
    },
  },
  acceptsRight: {
    when: INVARIANTS,
    text: 'They hold in right protocols: those of the grader, and yours with its fence.',
    headline: 'Your invariants hold where a fence refuses all late writes, and nothing else.',
    rules: {
      holdsWithFence: { text: 'Your invariants hold in your own specification with its fence.' },
    },
  },
  findsHarm: {
    when: INVARIANTS,
    text: 'They are violated wherever a write does harm, also in your protocol without its fence.',
    rules: {
      findsLateWrite: {
        text: 'Your invariants find a write that comes after one with a later lease.',
      },
      findsEveryLateWrite: {
        text: 'Your invariants find a late write, however many writes came before, and whoever has the lock by then.',
      },
      failsWithoutFence: {
        text: 'Your invariants find the late write in your own specification without a fence.',
      },
    },
  },
  findsSameNumber: {
    when: INVARIANTS,
    text: 'They are violated where two clients believe to have leases with the same number.',
    headline: 'Your invariants find two clients whose leases have the same number.',
  },
});
