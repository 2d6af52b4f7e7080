/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { storeRules } from '../../kit/store-rules.ts';
import {
  ANSWER_WITHIN_MS,
  DELETED_WITHIN_MS,
  ELECTION_WITHIN_MS,
  IDLE_MESSAGES_PER_SECOND_MAX,
  REQUESTS_PER_SECOND_MAX,
  SETTLE_WITHIN_MS,
} from './limits.ts';

const ONCE_REACHABLE = {
  when: 'Once majorities of the controllers and groups in question can be reached',
  kind: 'liveness',
} as const;
const FROM_PART_E = { when: 'From part E on', source: 'handout, Part E' };
const FROM_PART_F = { when: 'From part F on', source: 'handout, Part F' };
const IN_PART_G = { when: 'In part G', source: 'handout, Part G' };
const HARDENING = { when: 'In hardening steps', kind: 'contract' } as const;

export const clauses = defineClauses({
  linearizability: {
    text: 'Histories of gets, puts, appends and compare-and-sets are **linearizable**, whatever moves meanwhile. So an operation takes effect **once**.',
    hint: 'which group gave each of these answers, and from which entries does it follow?',
    rules: { oneClient: storeRules.oneClient },
  },
  resolves: {
    kind: 'contract',
    source: 'contract.ts',
    text: 'An operation resolves to its result: a client asks until it knows. Only part E has reasons to reject.',
    rules: {
      rejected: storeRules.rejected,
      refused: {
        text: 'While clocks are within `MAX_OFFSET_MS` of each other, no write is refused, and no read at a time less than `HISTORY_MS` old.',
        hint: 'what was compared before this refusal, and how late may the message be?',
      },
      unknownResult: storeRules.unknownResult,
      noConfig: { text: 'A change or a query resolves to a configuration.' },
      noResult: {
        text: 'A transaction resolves to its time and a string for each get, and a get beside it to a string.',
        hint: 'what does the client make of the last answer that it got?',
      },
      noTime: {
        text: 'A write and a snapshot give their time.',
        hint: 'who decides the time of an operation, and how does the client learn it?',
      },
      noValues: { text: 'A snapshot gives a string for each key.' },
    },
  },
  durability: {
    text: 'A write is answered once the owner of its shard has applied its entry. It then outlives a power failure.',
    hint: 'on how many disks was the entry when its client was answered?',
    rules: {
      notLogged: {
        text: 'A write is answered once the owner of its shard has applied its entry.',
        hint: 'who decided that it was done, and what had become of its entry by then?',
      },
      notKept: {
        text: 'What was answered outlives a power failure.',
        hint: 'what does a replica restore after a boot, and what does it apply again?',
      },
      minorityAnswered: {
        text: 'Without a majority nothing is committed, so nothing is answered.',
        source: 'Raft §8',
      },
    },
  },
  oneOwner: {
    text: '**At no time do two groups serve one shard**, and a group serves only what its configuration gives to it. This is checked at every event.',
    rules: {
      twoOwners: {
        text: 'At no time do two groups serve one shard.',
        hint: 'what must the old owner have done before the new one may serve?',
      },
      notOwner: {
        text: 'A group serves only what its configuration gives to it.',
        hint: 'at which entry does a group begin to serve a shard, and at which does it stop?',
      },
      servedWithout: {
        text: 'Nobody answers for a shard between its owners.',
        hint: 'what does a replica look up before it answers for a key?',
      },
      nobodyAnswered: { text: 'Only the owner of a shard answers for its keys.' },
    },
  },
  changes: {
    source: 'contract.ts',
    text: 'A change makes one configuration, and an impossible change makes none. A query for the latest gets it.',
    hint: 'which changes make a configuration, and what is in it?',
    rules: {
      wrongConfig: {
        text: 'A change makes the next configuration, with the groups that have joined and not left. An impossible change makes none.',
      },
      notOnce: {
        text: 'However often it is asked for, a change makes one configuration, and is answered with that.',
        hint: 'how does a controller know that it has made this change before?',
      },
      moveIgnored: { text: 'A move gives one shard to another group, and changes nothing else.' },
      configStale: {
        text: 'A query gets the configuration that it names if that exists, and otherwise the latest.',
        hint: 'how does a controller know that it still leads, and that it has applied everything?',
      },
    },
  },
  balance: {
    source: 'handout, Part A',
    text: 'A join or a leave distributes the shards evenly, and moves none that could have stayed.',
    rules: {
      uneven: {
        text: 'After a join or a leave every shard has an owner that is in, and no group has two more than another.',
        hint: 'which groups share the shards now, and how many must each of them have?',
      },
      movesTooMuch: {
        kind: 'contract',
        text: 'A join or a leave moves no shard that could have stayed.',
        hint: 'which shards may stay where they are?',
      },
    },
  },
  configDiffers: {
    text: 'A configuration that exists never changes.',
    hint: 'from which state is the answer taken, and what has changed that since its entry?',
  },
  configSkipped: {
    text: 'A group goes through all configurations, one after the other.',
    hint: 'what does apply check before it takes a configuration?',
  },
  oneState: {
    text: 'Nodes that have applied the same log are in the same state.',
    source: 'Raft §2',
    hint: 'what does apply use that is not in the log, and what changes the state outside of apply?',
    rules: { backwards: storeRules.backwards },
  },
  wrongDump: {
    kind: 'contract',
    text: '`dump()` shows each key that a replica holds, with the value that a get returns.',
    hint: 'which shards does dump list, which copy of each, and which version of each key?',
  },

  progress: {
    ...ONCE_REACHABLE,
    text: `A group has a leader within ${ELECTION_WITHIN_MS / 1000} s, and an operation ends within ${ANSWER_WITHIN_MS / 1000} s, however long it has waited before.`,
    rules: {
      noLeader: storeRules.noLeader,
      noAnswer: {
        text: `An operation ends within ${ANSWER_WITHIN_MS / 1000} s once majorities of the controllers and of its groups can be reached.`,
        hint: 'what was this client last told, and what does it wait for?',
      },
    },
  },
  notSettled: {
    ...ONCE_REACHABLE,
    text: `Every shard is served by its owner within ${SETTLE_WITHIN_MS / 1000} s.`,
    hint: 'which step is missing before the shard is served, and whose task is it?',
  },
  independence: {
    ...ONCE_REACHABLE,
    text: 'Operations that need nothing that is down or moving take at most 3 times as long as before, plus 1 s.',
    hint: 'whom do these operations ask, and what do they wait for?',
    rules: {
      othersWait: { text: 'Only requests for a shard on its way wait for it.' },
      othersStuck: { text: 'An operation that needs nothing that is down does not wait for it.' },
    },
  },
  garbage: {
    ...ONCE_REACHABLE,
    text: `From part D on, a shard that was given away is deleted within ${DELETED_WITHIN_MS / 1000} s.`,
    rules: {
      notDeleted: {
        kind: 'contract',
        text: `A group that has given a shard away deletes it within ${DELETED_WITHIN_MS / 1000} s.`,
        hint: 'who tells the old owner that it may delete, and until when?',
      },
    },
  },

  snapshots: {
    ...FROM_PART_E,
    text: 'Every version of a key has a **time**. A snapshot at a given time shows, for every key in every shard, the last version up to that time. It shows the same forever, or is refused once the time is `HISTORY_MS` old.',
    rules: {
      snapshotInconsistent: {
        text: 'A snapshot at a time shows all that was written up to then, in all shards, and nothing else.',
        hint: 'at which time did each shard write, and what was the client told?',
      },
      fromTheFuture: {
        text: 'A snapshot at a time shows nothing that came later.',
        hint: 'which version does a read at a time take, and which time does it report?',
      },
      unknownValue: {
        text: 'A read shows what somebody has written.',
        hint: 'where does this value come from?',
      },
      notRepeatable: {
        text: 'What was read at a time stays as it was.',
        hint: 'what has become of the versions up to that time between the two reads?',
      },
    },
  },
  snapshotStale: {
    ...FROM_PART_E,
    text: 'A snapshot shows every write that was acknowledged before it was asked for.',
    hint: 'how far may the clock of the writer be ahead of that of the reader?',
  },
  timeOrder: {
    ...FROM_PART_E,
    text: 'The versions of a key have increasing times. What a client writes has a time after all that it has seen.',
    rules: {
      versionsBackwards: {
        text: 'The versions of a key have increasing times.',
        hint: 'which earlier times does the time of a version depend on, and where are they kept?',
      },
      timeBackwards: {
        text: 'What a client writes has a time after all that it has seen.',
        hint: 'how does a server learn which times its client has seen?',
      },
    },
  },
  farFuture: {
    ...FROM_PART_E,
    text: 'The time of a write is at most 2 × `MAX_OFFSET_MS` in the future.',
    hint: 'where does this time come from, and which clock could have told that it is wrong?',
  },

  serializability: {
    ...FROM_PART_F,
    text: 'Transactions are **serializable**, and the transactions of one client keep their order. A get, put, append or cas counts as a transaction of one step.',
    rules: {
      notSerializable: {
        text: 'Transactions take effect in some serial order that keeps each client’s own in order.',
        hint: 'what did each of these read, and what kept that from changing until it committed?',
      },
      transactionLost: {
        text: 'What a transaction has written stays, and others see it within a second.',
        hint: 'in which log is the decision, and who has told it to this shard, whoever owns it now?',
      },
    },
  },
  halfATransaction: {
    ...FROM_PART_F,
    text: 'A snapshot shows the writes of a transaction as a whole or not at all.',
    hint: 'at which time did each shard promise, at which did it write, and did the read pass a lock?',
  },
  transactionHangs: {
    ...FROM_PART_F,
    kind: 'liveness',
    text: 'Every transaction ends, and no lock outlives it. A client that is cut off in the middle of a transaction holds up nobody else.',
    headline: 'Every transaction ends while majorities can be reached.',
    hint: 'what was this client last told, and what would change that answer?',
  },

  splits: {
    ...IN_PART_G,
    text: 'A split adds a shard with the same owner, and what was split stays split.',
    hint: 'what is in the next configuration, and how much of the one before stays in it?',
    rules: {
      wrongSplit: {
        text: 'A split adds a shard with the next number and the same owner, and changes nothing else.',
      },
      splitForgotten: { text: 'What was split stays split.' },
    },
  },
  halfAShard: {
    ...IN_PART_G,
    text: 'A group that serves a shard when it is split serves both halves from the same entry on. All of the above holds for each key, whichever shard it is in by then.',
    headline:
      'A group that serves a shard when it is split serves both halves from the same entry on.',
    hint: 'who has to be asked for what was in the same log all along?',
  },

  flood: {
    ...HARDENING,
    text: `A client that has to wait sends at most ${REQUESTS_PER_SECOND_MAX} requests a second.`,
    since: 'B5',
    hint: 'how long does a client wait before it asks the same question again?',
  },
  oneRequest: {
    ...HARDENING,
    text: 'While nothing fails or moves, an operation on a key takes at most 1.2 requests on average, and none to a controller (B5).',
    rules: {
      leaderForgotten: {
        text: 'While nothing fails or moves, an operation takes at most 1.2 requests on average.',
        hint: 'what does a client remember from one operation to the next, and of which group?',
      },
      configForgotten: {
        text: 'While nothing fails or moves, an operation on a key asks no controller.',
        hint: 'when is what a client knows about the shards out of date, and how does it notice?',
      },
    },
  },
  diskGrows: {
    ...HARDENING,
    text: 'After many moves, the files of a replica with a few keys have at most 60,000 bytes (D6).',
    headline: 'What moves leave behind does not grow with their number.',
    hint: 'what does a group keep of a move that is over?',
  },
  sentAgain: {
    ...HARDENING,
    text: 'If no message is lost, a moving shard crosses the network once (D7).',
    headline: 'If no message is lost, a moving shard crosses the network once.',
    hint: 'which of the messages of this move carry the shard, and what made each be sent?',
  },
  notQuiet: {
    ...HARDENING,
    text: `At rest, groups and controllers send each other at most ${IDLE_MESSAGES_PER_SECOND_MAX.all} messages a second, at most ${IDLE_MESSAGES_PER_SECOND_MAX.betweenGroups} of them from group to group.`,
    hint: 'which messages are sent although nothing has changed, and what should have ended them?',
  },
  skewUnnoticed: {
    ...HARDENING,
    kind: 'safety',
    text: 'If clocks are further apart than `MAX_OFFSET_MS`, a client is told so (E6, F15).',
    headline: 'If clocks are further apart than `MAX_OFFSET_MS`, a client is told so.',
    hint: 'who compares the two clocks, in which directions, and which refusals does a caller hear of?',
  },
  notRelieved: {
    ...HARDENING,
    kind: 'liveness',
    text: 'Once half of a hot shard has moved, its old group gets at most 75 % of all requests, its keys get 1.3 times as many operations a second, and their old neighbours are 10 % faster (G6).',
    hint: 'where do the requests for the half that has moved go, and what do they wait for?',
  },
});
