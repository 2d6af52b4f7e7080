/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import {
  ANSWER_WITHIN_MS,
  CALL_WITHIN_MS,
  CONVERGE_WITHIN_MS,
  DISK_BYTES_MAX,
  DISK_RECOVERY_MS,
  IDLE_REQUESTS_PER_SECOND_MAX,
  PUT_WITHIN_MS,
  RECOVERY_WITHIN_MS,
  REPLICATION_LAG_MS,
  RETRY_AFTER_MS,
} from './limits.ts';

const ON_ONE_DISK = { when: 'A store on one disk' };
const REPLICATED = { when: 'Replicas, under all faults', source: 'contract.ts' };
const WHILE_CONNECTED = {
  when: 'While more than half of the replicas (in mode `sync`: all), the view service and a client reach each other, and the view service hears no other replica',
  kind: 'liveness',
} as const;
const WHILE_CALM = { when: 'On a calm network', kind: 'liveness' } as const;

const seconds = (ms: number) => `${ms / 1000} s`;

export const clauses = defineClauses({
  durability: {
    text: 'What was acknowledged outlives any crash. In mode `async` a failover may lose the end of it, and only the end.',
    headline: 'Durability: what was acknowledged is found later, on as many disks as promised.',
    hint: 'where was this value when its put was acknowledged, and where is it looked for now?',
    rules: {
      lostInFailover: {
        text: 'A failover loses nothing that a quorum has acknowledged.',
        hint: 'which replicas had this entry, and what has become of it on each?',
      },
      lostTooMuch: {
        text: 'In mode `async` a failover loses only the end that no follower had.',
        hint: 'how far did the log of each follower reach, and which was promoted?',
      },
    },
  },
  linearizability: {
    text: 'Histories of puts and gets are **linearizable** on one disk, and in the modes `quorum` and `sync`. So a get or read shows only what no crash can take back. A put that was answered with `disk` or `maybe` may be found later, or never.',
    hint: 'which replica gave each of these answers, and what had it committed by then?',
    rules: {
      shownTooEarly: {
        text: 'A get or read shows only what no crash can take back.',
        hint: 'which of the entries in its log may a replica show?',
      },
    },
  },
  types: {
    kind: 'contract',
    source: 'contract.ts',
    text: 'Answers, messages and reports have the types of `contract.ts`.',
    hint: 'which way through the code ends with this?',
    rules: {
      unknownResult: { text: 'A call resolves to a value of its type, and never rejects.' },
      wellFormed: { text: 'What replicas send and report has the fields of its type.' },
    },
  },
  noAnswer: {
    kind: 'liveness',
    text: `A store that is up answers within ${seconds(ANSWER_WITHIN_MS)}. Any call of a client ends within ${seconds(CALL_WITHIN_MS)}, by the client's clock.`,
    hint: 'what does this call wait for, and what ends the wait if that never comes?',
  },
  logGrows: {
    kind: 'contract',
    text: `With 10 short values, the files of a store or replica have at most ${DISK_BYTES_MAX / 1024} KiB, after any number of short puts.`,
    hint: 'what makes a rewrite of the log due, and which files are left after one?',
  },

  rot: {
    ...ON_ONE_DISK,
    text: 'After rot it either serves everything correctly, or answers everything with `corrupt`. A crash alone is never `corrupt`.',
    hint: 'once a boot has found rot, which calls know of it?',
    rules: {
      notCorrupt: {
        text: 'A store whose disk has not rotted never answers `corrupt`.',
        hint: 'which bytes does the boot refuse, and what has put them there?',
      },
      halfCorrupt: { text: 'A store answers everything with `corrupt`, or nothing.' },
      corruptTakesPuts: { text: 'A store that has found rot takes no puts.' },
    },
  },
  noPuts: {
    ...ON_ONE_DISK,
    kind: 'liveness',
    text: `While its disk works it takes puts, without a reboot: as soon as there is room again, ${RETRY_AFTER_MS} ms after an fsync that failed once, and ${seconds(DISK_RECOVERY_MS)} after several.`,
    headline: 'A store whose disk works takes puts.',
    hint: 'which way through put ends with this answer?',
  },
  groupCommit: {
    ...ON_ONE_DISK,
    kind: 'contract',
    text: 'With an fsync of 10 ms, 400 puts by 20 callers take at most 100 fsyncs and 1.2 s. Puts one after another take at most 1.5 fsyncs each.',
    rules: {
      noGroupCommit: {
        text: '400 puts by 20 callers take at most 100 fsyncs.',
        hint: 'ten puts arrive while an fsync is under way: how many fsyncs do they need?',
      },
      slowCommit: {
        kind: 'liveness',
        text: '400 puts by 20 callers, with an fsync of 10 ms, take at most 1.2 s.',
        hint: 'they take few enough fsyncs: what else does a put wait for?',
      },
      needlessFsyncs: {
        text: '50 puts, one after another, take at most 75 fsyncs.',
        hint: 'which files are synced for one put, and what makes each of these due?',
      },
    },
  },

  copies: {
    ...REPLICATED,
    text: 'An entry is acknowledged, applied or called committed only when it has as many durable copies as the mode demands.',
    rules: {
      tooFewCopies: {
        text: 'A put is acknowledged only when it has as many copies as the mode demands.',
        hint: 'which replies say that an entry is on another disk, and how far does each of them go?',
      },
      commitTooEarly: {
        text: 'What is applied or called committed has as many durable copies as the mode demands.',
        hint: 'what told this replica that the entry is committed, and whose copies were counted?',
      },
      notOnDisk: {
        text: 'What a replica says ok to is on its disk.',
        hint: 'where is this written, and which fsync does the answer wait for?',
      },
      copyForgotten: {
        text: 'A follower that has said ok has the log of the primary up to there, durably.',
        hint: 'where was this entry when the follower said ok, and what has become of it since?',
      },
    },
  },
  agreement: {
    ...REPLICATED,
    text: 'A replica applies each index once, in order, without gaps. The entry that was committed at an index is the same everywhere; in mode `async` this holds within each epoch.',
    headline: 'What was committed at an index is the same on all replicas.',
    hint: 'where did each of the two get its entry from, and what told it that this is committed?',
    rules: {
      inOrder: {
        text: 'A replica applies each index once, in order, without gaps.',
        hint: 'what decides which entry is applied next, and is each restore reported?',
      },
      entryEpoch: {
        text: 'Two entries with the same index and epoch are the same.',
        hint: 'in which epoch is this replica primary, since when, and until when?',
      },
    },
  },
  once: {
    ...REPLICATED,
    text: 'A put is in the log at most once, and is acknowledged with the index of its own entry.',
    rules: {
      doneTwice: {
        text: 'A put is in the log at most once.',
        hint: 'how did this put get into the log each time?',
      },
      acknowledged: {
        text: 'A put is acknowledged with the index of its own entry.',
        hint: 'what tells a waiting put that its own entry is committed, and not another?',
      },
    },
  },
  values: {
    ...REPLICATED,
    text: 'A snapshot and `contents()` have exactly the values that the log leads to. `contents()` resolves within 1 s.',
    rules: {
      wrongSnapshot: {
        text: 'A snapshot has the position of an entry, and all values after that entry.',
        hint: 'from what are the index, the epoch and the values taken, and at which moments?',
      },
      wrongContents: {
        text: 'A replica holds the values that its log leads to.',
        hint: 'what became of this key when the log was cut, replaced by a snapshot or read again?',
      },
      noContents: {
        kind: 'liveness',
        text: '`contents()` resolves to the values within 1 s.',
        hint: 'what does contents wait for, and what does it take for granted about the log?',
      },
    },
  },
  promises: {
    ...REPLICATED,
    text: 'A promise to an epoch is durable before it is announced, and is kept. The answer to a fence names the last entry of the log, and `choose` picks an answer with the most data.',
    rules: {
      promiseNotOnDisk: {
        text: 'A promise to a new epoch is durable before it is announced.',
        hint: 'where is this promise written, and which fsync does the answer wait for?',
      },
      promiseForgotten: {
        text: 'A promise to a new epoch is kept.',
        hint: 'where is the promise, and who looks at it before anything is taken?',
      },
      takenAfterPromise: {
        text: 'After a promise to a new epoch, nothing from an earlier one is taken.',
        hint: 'what does a fence do to a replica that is primary, or is just becoming primary?',
      },
      fenceTooLow: {
        text: 'A replica answers a fence with the end of its log, committed or not.',
        hint: 'where does the answer take the end of the log from, and at which moment?',
      },
      fenceNoEntry: {
        text: 'The answer to a fence names an entry of the log.',
        hint: 'which epoch belongs to the end of a log, also when that is the end of a snapshot?',
      },
      wrongPrimary: {
        text: 'Of the replicas that have promised, one with the most data is promoted.',
        hint: 'what does choose compare first, what next, and as which type?',
      },
    },
  },
  sessions: {
    ...REPLICATED,
    text: 'A read returns the committed value at its version, which is not older than what its client has put or seen (part D).',
    rules: {
      session: {
        text: 'A session reads its own writes, and never goes back.',
        hint: 'what does the client remember, and what does the replica do with it?',
      },
      wrongVersion: {
        text: 'A replica answers a read with what is committed up to its version.',
        hint: 'from what are the value and the version taken, and at which moments?',
      },
    },
  },

  progress: {
    ...WHILE_CONNECTED,
    text: `Puts are acknowledged again within ${seconds(RECOVERY_WITHIN_MS)} of any fault. In mode \`async\` a primary that is cut off goes on acknowledging.`,
    rules: {
      noPut: {
        text: 'With enough replicas in reach a put is acknowledged.',
        hint: 'who is primary, what has it sent, and whose durable copies has it counted?',
      },
      noFailover: {
        text: 'More than half of the replicas answer the fence of the view service.',
        hint: 'which replica can promise itself to the new epoch, and does it say so?',
      },
      notAvailable: {
        text: 'In a partition the larger side continues in mode `quorum`, and both sides in mode `async`.',
      },
    },
  },
  noGet: {
    ...WHILE_CONNECTED,
    text: `Once a put is acknowledged, gets are answered within ${seconds(RECOVERY_WITHIN_MS)}.`,
    hint: 'whom does the client ask, and what does that replica wait for before it answers?',
  },
  notCaughtUp: {
    ...WHILE_CONNECTED,
    text: `These replicas hold the same within ${seconds(CONVERGE_WITHIN_MS)}, however long one was away.`,
    headline: 'All replicas in reach of the primary come to hold the same.',
    hint: 'what has the primary last sent to this replica, and what did that do with it?',
  },

  latency: {
    ...WHILE_CALM,
    text: `A put is acknowledged within ${seconds(PUT_WITHIN_MS)}, and soonest in mode \`async\`. That holds also while followers that the mode does not need are down, cut off or behind. A follower writes and applies an entry within ${seconds(REPLICATION_LAG_MS)}.`,
    rules: {
      lags: {
        text: `On a calm network a follower applies an entry within ${REPLICATION_LAG_MS} ms.`,
        hint: 'how does a follower get an entry, and how does it learn of the commit?',
      },
      asyncWaits: { text: 'In mode `async` a put does not wait for the network between replicas.' },
    },
  },
  traffic: {
    ...WHILE_CALM,
    kind: 'contract',
    text: `An idle cluster of three sends at most ${IDLE_REQUESTS_PER_SECOND_MAX} requests a second. A follower that lacks 10 of 40 entries is sent at most 150 entries while it catches up, repeats included.`,
    rules: {
      chatter: {
        since: 'B6',
        text: `An idle cluster of three sends at most ${IDLE_REQUESTS_PER_SECOND_MAX} requests a second.`,
        hint: 'what does each replica send when there is nothing to send, and what ends that?',
      },
      sentAgain: { text: 'A follower that lacks 10 of 40 entries is sent at most 150 entries.' },
    },
  },
  localReads: {
    ...WHILE_CALM,
    text: 'A replica that is up to date answers a read alone, with one request (part D).',
    rules: {
      noRead: {
        text: 'A replica that is up to date answers reads.',
        hint: 'what does the replica or the client wait for, and who tells it?',
      },
      needlessRequests: {
        kind: 'contract',
        text: 'A read from a replica that is up to date takes one request.',
      },
    },
  },
});
