/** The contract. CONTRACT.md is generated from it, and each failure takes its wording from it. */
import { defineClauses } from 'faultlab';
import { storeRules } from '../../kit/store-rules.ts';
import { SNAPSHOT_EVERY } from '../contract.ts';
import * as limits from './limits.ts';

const IN_HARDENING = { when: 'In hardening steps', kind: 'contract' } as const;

/** The checker and the kit report some of these rules in their own words. */
export const clauses = defineClauses({
  linearizability: {
    text: 'Histories of gets, puts, appends and compare-and-sets are **linearizable**. So an operation takes effect **once**, whatever was lost or repeated on the way.',
    hint: 'which server gave each of these answers, and from which entries does it follow?',
    rules: { oneClient: storeRules.oneClient },
  },
  rejected: {
    text: 'An operation neither fails nor answers "maybe": a client asks until it knows.',
    rules: { unknownResult: storeRules.unknownResult },
  },
  oneState: {
    text: '**Servers that have applied the same log hold the same keys.** This is checked at every event.',
    headline: 'State machines that have applied the same log hold the same keys.',
    source: 'Raft §2',
    hint: 'what does apply use that is not in the log, and what else changes the state?',
    rules: { backwards: storeRules.backwards },
  },
  notHeld: {
    text: '`dump()` shows what gets show, and leaves out the keys that are empty.',
    kind: 'contract',
    hint: 'do dump and get read the same state?',
  },
  notLogged: {
    text: 'A write is answered once its entry has been applied. It then outlives a power failure of all servers.',
    headline: 'A write is answered once its entry has been applied.',
    hint: 'who decided that it was done, and what had become of its entry by then?',
    rules: {
      notKept: {
        text: 'What was answered is on the disks of a majority, and outlives a power failure.',
        source: 'Raft §5.1, §5.3',
        hint: 'on how many disks was the entry when its client was answered, and what does a boot make of it?',
      },
    },
  },
  minorityAnswered: {
    text: 'A minority of the servers answers no operation.',
    source: 'Raft §8, thesis §6.4',
    hint: 'who decided on this answer, and which other servers had a say in it?',
  },
  snapshotLate: {
    text: `Each server takes a snapshot at least every ${SNAPSHOT_EVERY} applied entries (part C).`,
    kind: 'contract',
    hint: 'what decides that a snapshot is due, and does every entry get that far in apply?',
  },
  readsWrite: {
    text: 'A get adds no entry to the log (part D).',
    kind: 'contract',
    source: 'thesis §6.4',
    hint: 'what has to be known before a read, and how can it be known without an entry?',
  },
  noAnswer: {
    when: 'While a client reaches a connected majority of the servers',
    text: `Its operation ends within ${limits.ANSWER_WITHIN_MS / 1000} s, however long it has waited before. The servers come to one state.`,
    headline: `An operation ends within ${limits.ANSWER_WITHIN_MS / 1000} s once a majority of the servers can be reached.`,
    kind: 'liveness',
    hint: 'does the client get to the leader, and what does its request wait for there?',
    rules: {
      majorityStuck: { text: 'A majority continues without the others.', source: 'Raft §2' },
      noLeader: storeRules.noLeader,
      notConverged: {
        text: 'Connected servers that are asked nothing come to one state.',
        source: 'Raft §2',
        hint: 'what happens to the entries that a server applies while nobody waits for them?',
      },
    },
  },
  slow: {
    ...IN_HARDENING,
    text: `On a calm network, half of all operations take at most ${limits.MEDIAN_LATENCY_MS} ms. A get may add the time of \`readIndex\` (A3, D10).`,
  },
  leaderForgotten: {
    ...IN_HARDENING,
    text: 'While the leader stays, an operation takes at most 1.2 requests on average (A4, D10).',
    hint: 'which server does an operation ask first, and does the leader answer that request?',
  },
  flood: {
    ...IN_HARDENING,
    text: `While no server leads, a client sends at most ${limits.REQUESTS_PER_SECOND_MAX} requests a second (A6).`,
    hint: 'how long does a client wait when every server has said that it does not lead?',
  },
  diskGrows: {
    ...IN_HARDENING,
    text: `The files of a server that holds a few keys have at most ${limits.DISK_BYTES_MAX.toLocaleString('en')} bytes (C1).`,
    hint: 'when does this server take a snapshot, and what is in it that nobody will ask for again?',
  },
});
