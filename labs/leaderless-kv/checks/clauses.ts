/** The contract of the store: each clause with its wording and its hint. CONTRACT.md lists them. */
import { defineClauses } from 'faultlab';

const RING = { when: 'The ring (part A), measured with 1,000 keys', kind: 'contract' } as const;
const FROM_PART_B = { when: 'From part B on' };
const FROM_PART_C = { when: 'From part C on' };
const FROM_PART_D = { when: 'From part D on' };
const IN_PART_E = { when: 'In part E' };

export const clauses = defineClauses({
  notAList: {
    ...RING,
    text: 'The preference list of a key has every node once.',
    source: 'contract, RingLike',
    hint: 'what happens at the end of the ring, and when a node is met again?',
  },
  ringsDiffer: {
    ...RING,
    text: 'A list depends only on the key and the set of nodes.',
    hint: 'what goes into a list besides the key and the names of the nodes?',
  },
  keysMoved: {
    ...RING,
    text: 'A new node only inserts itself into each list.',
    source: 'Dynamo §4.2',
    hint: 'what decides the places of a node on the ring?',
  },
  uneven: {
    ...RING,
    text: 'Each node comes first for some keys. Of ten nodes, none owns more than 1.5 times the mean.',
    headline: 'Of ten nodes, none owns more than 1.5 times the mean.',
    hint: 'how many places has each node on the ring, and how are they spread?',
    rules: {
      unusedNode: {
        text: 'Each node comes first for some keys.',
        hint: 'where on the ring does the list of a key begin, and how much of the ring leads to this node?',
      },
    },
  },
  oneHeir: {
    ...RING,
    text: 'Of ten nodes, none leaves more than two thirds of its keys to a single successor.',
    hint: 'which nodes follow the places of this one on the ring?',
  },

  noAnswer: {
    ...FROM_PART_B,
    kind: 'liveness',
    text: 'A call resolves within 2 s, to a result of its type.',
    source: 'contract, ANSWER_MS',
    hint: 'what does this call wait for, and what ends the wait if that never comes?',
    rules: {
      rejected: {
        kind: 'contract',
        text: 'A call resolves; it never rejects.',
        source: 'contract, ReplicaLike',
        hint: 'what throws there, and which promise does it reject?',
      },
      malformed: {
        kind: 'contract',
        text: 'A get resolves to a `GetResult`, and a put to a `PutResult`.',
        source: 'contract',
        hint: 'which member is missing, or has another type?',
      },
    },
  },
  tooFewDisks: {
    ...FROM_PART_B,
    text: 'A put succeeds only when it is on the disks of W nodes of its level.',
    source: 'contract, Level',
    hint: 'which answers were counted, and what had each of these nodes written by then?',
  },
  tooFewAnswers: {
    ...FROM_PART_B,
    text: 'A get succeeds only when R nodes of its level have answered.',
    source: 'contract, Level',
    hint: 'what was counted as an answer?',
  },
  notPut: {
    ...FROM_PART_B,
    text: 'A get returns values that were put under its key, each once, and none beside one that replaced it.',
    headline: 'A get returns values that were put under its key, each once.',
    hint: 'where does this value come from, and how is a put recognised when it arrives again?',
    rules: {
      falseSibling: {
        text: 'A value is never returned beside one that replaced it.',
        hint: 'what should have shown that the older value is replaced: in the context, and in each merge?',
      },
    },
  },
  lost: {
    ...FROM_PART_B,
    text: 'A get *sees* the puts that succeeded before it began, at the levels in the table above. It returns the value of each, unless a returned value or a delete has replaced it, and nothing that they replaced.',
    headline: 'A value stays until a client that has seen it replaces it.',
    hint: 'which nodes had this value, and what became of it there and on its way to this get?',
    rules: {
      cameBack: {
        text: 'A get that must see a put returns nothing that this put replaced.',
        hint: 'which copy still had the old value, and what should have shown that it is replaced?',
      },
    },
  },
  refused: {
    ...FROM_PART_B,
    kind: 'liveness',
    text: 'A call succeeds if enough nodes for its level answer within 200 ms, even if they were away a moment ago.',
    hint: 'whom does this node ask, how long does it wait, and which answers does it count?',
  },
  notSpread: {
    ...FROM_PART_B,
    kind: 'liveness',
    text: 'Without faults, all owners have a put at any level 300 ms after it.',
    source: 'contract, PROPAGATION_MS',
    hint: 'who is sent this put, and what does each of them do with it?',
  },
  notRepaired: {
    ...FROM_PART_B,
    kind: 'liveness',
    text: '300 ms after a get, the R owners that answered have what it returned.',
    source: 'contract, PROPAGATION_MS',
    hint: 'which of the answers differ from the result, and is the own copy one of them?',
  },
  longContext: {
    ...FROM_PART_B,
    kind: 'contract',
    text: 'After any number of puts on owners, without faults, a context has at most 400 characters.',
    source: 'contract, CONTEXT_MAX',
    hint: 'what does a context gain with each put or delete, and could one number stand for many?',
  },

  standInCounted: {
    ...FROM_PART_C,
    text: 'While all owners can be reached, `sloppy` is the same as `quorum`: only owners count.',
    hint: 'when is a node that is no owner asked, and when does its answer count?',
  },
  standInSilent: {
    ...FROM_PART_C,
    kind: 'liveness',
    text: 'While two nodes reach only each other, their sloppy gets see their sloppy puts.',
    hint: 'where does each of the two keep this put, and does a get look there?',
  },
  notHandedOff: {
    ...FROM_PART_C,
    kind: 'liveness',
    text: '10 s after the faults, a sloppy put that succeeded is on two owners; on one, if a node is gone for good.',
    hint: 'which nodes had this put when it succeeded, and what did each do with it?',
  },
  hintKept: {
    ...FROM_PART_C,
    kind: 'liveness',
    text: '10 s after the faults, with all nodes up, a value occurs only in the tables of its owners, and takes no room elsewhere.',
    hint: 'what wrote this row, and what removes it?',
  },

  notConverged: {
    ...FROM_PART_D,
    kind: 'liveness',
    text: '10 s after the faults, all owners that are up have the same values, and every put that succeeded.',
    hint: 'when did these owners last compare this key, and what did each take from the other?',
  },
  chatty: {
    ...FROM_PART_D,
    kind: 'contract',
    text: 'With 200 keys, and no put for 10 s, a node sends at most 1,000 bytes a second on average.',
    source: 'contract, QUIET_BYTES_PER_SECOND',
    hint: 'what do owners with the same values send each other, and do their hashes agree?',
  },
  listsAll: {
    ...FROM_PART_D,
    kind: 'contract',
    text: 'If one key of 200 differs, messages name at most 50 keys to repair it.',
    hint: 'how do two owners find the keys in which they differ?',
  },

  notForgotten: {
    ...IN_PART_E,
    kind: 'liveness',
    text: '60 s after all owners have deleted its last value, a key occurs in no table of any node.',
    source: 'contract, TOMBSTONE_GC_MS',
    hint: 'when was this row last written, and what removes it?',
  },
  takesRoom: {
    ...IN_PART_E,
    kind: 'liveness',
    text: 'By then, a node has freed three quarters of the room that such keys took, give or take 2 KB.',
    headline: 'What must leave the tables takes no room there, however it is written.',
    hint: 'what is this row for, and what removes it?',
  },
  waitsTooLong: {
    when: 'In part F',
    kind: 'liveness',
    text: 'A call does not wait for an owner that it does not need. It ends before the round trip to that owner would, and within 100 ms if that owner is cut off.',
    headline: 'A call does not wait for more owners than its level needs.',
    hint: 'what did this call wait for: the answer of which owner, or which other call?',
  },
});
