/** What a submission must keep: the text of CONTRACT.md, and the wording of each failure. */
import { defineClauses } from 'faultlab';
import {
  DELIVERY_MS,
  FREE_MUTEX_GRANT_MS,
  MAX_OFFSET_MS,
  MESSAGES_PER_ACQUIRE_MAX,
  RECOVERY_MS,
  SLACK_MS,
} from './limits.ts';

const [PART_A, PART_B, PART_C, PART_D] = ['Part A', 'Part B', 'Part C', 'Part D'];

export const clauses = defineClauses({
  results: {
    kind: 'contract',
    text: 'A method returns what its type says, and no promise rejects.',
    rules: {
      noStamp: {
        text: 'tick and receive return a stamp.',
        source: 'contract.ts',
        hint: 'what does this method return on each of its paths?',
      },
      noTimestamp: {
        text: 'commit resolves to a timestamp, a number of milliseconds.',
        source: 'contract, StoreLike',
      },
      rejected: { text: 'A call resolves; it never rejects.', source: 'contract.ts' },
    },
  },
  clockCondition: {
    when: PART_A,
    text: 'An event that happened before another has a smaller time.',
    source: 'Lamport 1978',
    rules: {
      clockConditionNode: {
        text: 'Clock condition: if a happened before b, then C(a) < C(b).',
        hint: 'what does the clock do between two events of one node? (IR1)',
      },
      clockConditionMessage: {
        text: 'Clock condition: if a happened before b, then C(a) < C(b).',
        hint: 'what does a node learn from the stamp that a message carries? (IR2)',
      },
    },
  },
  totalOrder: {
    when: PART_A,
    text: '`compareLamport` is a total order, the same on all nodes, that puts causes first.',
    rules: {
      orderAgainstCausality: {
        text: 'The total order keeps happened-before.',
        source: 'Lamport 1978, the relation ⇒',
        hint: 'what does compareLamport return for these two stamps, and which part of them decides?',
      },
      twoOrders: {
        text: 'All nodes put all events in the same order.',
        source: 'Lamport 1978, the relation ⇒',
        hint: 'what decides between two events with the same time?',
      },
      noOrder: {
        text: 'compareLamport is 0 only for the same stamp, and else puts one of the two first.',
        source: 'contract',
        hint: 'which line of compareLamport returns for these two stamps?',
      },
    },
  },
  mutualExclusion: {
    when: PART_A,
    text: 'At most one node holds the mutex.',
    source: 'Lamport 1978, condition I',
    hint: 'which requests may exist that this node has not heard of yet?',
  },
  requestOrder: {
    when: PART_A,
    text: 'A request that happened before another is granted first.',
    source: 'Lamport 1978, condition II',
    hint: 'how does a node that gets two requests know which was made first?',
  },
  mutexStuck: {
    kind: 'liveness',
    when: PART_A,
    text: `On a calm network up to four nodes that want a free mutex for 10 ms each are served within ${FREE_MUTEX_GRANT_MS / 1000} s. After any faults, the nodes that wait are served within ${RECOVERY_MS / 1000} s.`,
    headline: 'If every holder releases it, every request is granted',
    source: 'Lamport 1978, condition III',
    hint: 'what is this node waiting for, who has to send it, and when does that node do so?',
  },
  tooManyMessages: {
    kind: 'liveness',
    when: PART_A,
    text: `On a calm network a turn costs at most ${MESSAGES_PER_ACQUIRE_MAX} messages to each other node, on average.`,
    hint: 'which of these messages does anybody wait for?',
  },
  vectorRelation: {
    when: PART_B,
    text: '`compareVectors` gives the true relation of any two events.',
    source: 'Mattern 1989',
    rules: {
      vectorBefore: {
        text: 'An event that happened before another is compared as before it.',
        hint: 'which entries do the two stamps have, and what does the comparison make of them?',
      },
      vectorConcurrent: {
        text: 'Events of which neither knew the other are concurrent.',
        hint: 'which entries do the two stamps have, and what does the comparison make of them?',
      },
      vectorSame: {
        text: 'An event is the same as itself.',
        hint: 'how does a stamp compare with itself?',
      },
    },
  },
  stampChanged: {
    when: PART_B,
    text: 'A vector does not change once it has been given out.',
    source: 'contract, VectorClockLike',
    hint: 'who else holds the object that this clock works on?',
  },
  delivery: {
    kind: 'liveness',
    when: PART_B,
    text: `Each broadcast is delivered once at each node, even if its text is empty or not new: at the sender before \`broadcast\` returns, and at the others within ${RECOVERY_MS / 1000} s once the network works.`,
    rules: {
      notDelivered: {
        text: 'Every message is delivered at each node, once its link lets it through.',
        source: 'contract',
        hint: 'what does the message wait for, and who looks at it again when that has arrived?',
      },
      notDeliveredHere: {
        kind: 'contract',
        text: 'A broadcast is delivered here before it returns.',
        source: 'contract, CausalBroadcastLike',
        hint: 'which node already has all that it needs to deliver this message?',
      },
      deliveredTwice: {
        kind: 'safety',
        text: 'A message is delivered once at each node.',
        source: 'contract, CausalBroadcastLike',
        hint: 'how does a node know that a message is done with?',
      },
      deliveredUnsent: {
        kind: 'safety',
        text: 'What is delivered was broadcast, by the node that is named.',
        source: 'contract, CausalBroadcastLike',
      },
    },
  },
  causalDelivery: {
    when: PART_B,
    text: 'No message is delivered before those that its sender had delivered.',
    source: 'Birman, Schiper and Stephenson 1991',
    hint: 'does the message say all that its sender had delivered, and if so, what let it through here?',
  },
  heldBack: {
    kind: 'liveness',
    when: PART_B,
    text: `A message waits for no others: over a calm link, a node that has delivered all it depends on delivers it within ${DELIVERY_MS} ms.`,
    headline: 'A message waits for nothing but what it depends on',
    source: 'contract, CausalBroadcastLike',
    hint: 'for which messages does this one wait, and had its sender delivered them?',
  },
  hlcOrder: {
    when: PART_C,
    text: 'An event that happened before another has a smaller stamp, and `compareHlc` says so.',
    rules: {
      hlcMonotone: {
        text: 'If e happened before f, the stamp of e is smaller.',
        source: 'Kulkarni et al. 2014, Theorem 1',
        hint: 'what must a stamp be above, besides the wall clock?',
      },
      hlcMonotoneBurst: {
        text: 'If e happened before f, the stamp of e is smaller.',
        source: 'Kulkarni et al. 2014, Theorem 1',
      },
      hlcCompared: {
        text: 'Stamps are compared first by wallMs, then by logical.',
        source: 'contract, HlcTimestamp',
        hint: 'which line of compareHlc returns for these two stamps?',
      },
    },
  },
  hlcWall: {
    when: PART_C,
    text: '`wallMs` is the highest wall-clock reading that the event knows of, or higher where `logical` was full.',
    source: 'Kulkarni et al. 2014, Theorems 2, 3',
    rules: {
      hlcBehind: {
        text: '`wallMs` is not below any wall-clock reading that the event knows of.',
        hint: 'which wall-clock readings does this node know of?',
      },
      hlcAhead: {
        text: '`wallMs` is not above the highest wall-clock reading known.',
        hint: 'where did this clock get a time that no wall clock has shown?',
      },
    },
  },
  logicalBound: {
    when: PART_C,
    text: '`logical` is at most the number of earlier events with the same `wallMs`.',
    source: 'Kulkarni, Corollary 2',
    hint: 'whose logical part goes on here, and when does it restart at 0?',
  },
  offset: {
    when: PART_C,
    text: `A stamp is refused exactly if its \`wallMs\` is more than ${MAX_OFFSET_MS} ms ahead of the wall clock.`,
    source: 'contract, HlcLike.receive',
    hint: 'what would one node with a broken clock do to all others?',
    rules: {
      refusedNeedlessly: {
        kind: 'liveness',
        text: 'Only a stamp that is more than the offset ahead is refused.',
        hint: 'what exactly is compared with the offset?',
      },
    },
  },
  externalConsistency: {
    when: PART_D,
    text: 'A commit that begins after another was seen gets a higher timestamp.',
    source: 'Spanner §4.1.2',
    hint: 'when was the first commit seen, and what did the clocks say by then?',
  },
  timestampTwice: {
    when: PART_D,
    text: 'No two commits of one node have the same timestamp.',
    source: 'contract, StoreLike.commit',
    hint: 'from which readings did each of the two commits get its timestamp?',
  },
  read: {
    when: PART_D,
    text: '`read` returns a version that was written, and none older than one that anybody has seen.',
    rules: {
      staleRead: {
        text: 'A read returns the newest version that may be seen.',
        source: 'contract, StoreLike.read',
        hint: 'when may a version first be seen, and when must it be?',
      },
      readUnwritten: {
        text: 'A read returns a version that was written, with its timestamp.',
        source: 'contract, Version',
        hint: 'under which key and timestamp was this result stored, and by what is it looked up?',
      },
    },
  },
  snapshot: {
    when: PART_D,
    text: '`readAt` returns the last version up to its timestamp, however old. No later commit changes that.',
    rules: {
      snapshotIncomplete: {
        text: 'A snapshot at t holds every commit up to t, for good.',
        source: 'Spanner §4.1.3',
        hint: 'which commits could still get a timestamp up to t when the snapshot was taken?',
      },
      snapshotFromTheFuture: {
        text: 'A snapshot at t holds no commit after t.',
        source: 'contract, StoreLike.readAt',
        hint: 'which of the versions of this key is asked for?',
      },
    },
  },
  waits: {
    kind: 'liveness',
    when: PART_D,
    text: `\`read\` does not wait, \`readAt\` waits until its timestamp is past by this node's clock, and a commit for the width of the interval at its start. Each may take ${SLACK_MS} ms longer, and a commit 1 ms more for each commit that waits already. Setting the clock lifts these limits for commits and \`readAt\` until the waiting calls have ended.`,
    rules: {
      needlessWait: {
        text: 'A call waits as long as it must, and no longer.',
        hint: 'for which reading of which clock does this call wait?',
      },
      readWaits: {
        text: 'read resolves at once, even while commits wait.',
        source: 'contract, StoreLike.read',
        hint: 'which version can be returned without waiting?',
      },
    },
  },
});
