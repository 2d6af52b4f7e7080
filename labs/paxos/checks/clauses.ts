/**
 * The contract: each clause with its wording and its hint. CONTRACT.md is generated from it.
 * Invariants check the clauses without a precondition at every event; `progress.ts` has the checks
 * of the others.
 */
import { defineClauses } from 'faultlab';
import { BACKLOG_MAX, BURST_LATENCY_MS, BURST_MS, BURST_SIZE, DISK_BYTES_MAX } from './envelope.ts';

const WHILE_CALM = { when: 'While the cluster is calm', kind: 'liveness' } as const;
const WITHOUT_FAULTS = { when: 'Without faults', kind: 'liveness' } as const;

export const clauses = defineClauses({
  promiseBroken: {
    text: 'An acceptor refuses exactly the ballots below the highest that it has said ok to. So a repeated request gets an ok again, unless a higher ballot came in between.',
    headline: 'After an ok, an acceptor refuses all lower ballots.',
    source: 'Paxos Made Simple §2.2, P1a',
    hint: 'what does the first ok leave behind, and how is the second ballot compared with that?',
    rules: {
      refusedWithoutReason: {
        kind: 'contract',
        text: 'An acceptor refuses only a ballot below its promise.',
        hint: 'which ballots must an acceptor say ok to, and which one does a refusal name?',
      },
      wellFormed: {
        kind: 'contract',
        text: 'Acceptors get and give only the messages of the contract.',
        source: 'contract, AcceptorRpcs',
        hint: 'how does this message differ from those in contract.ts?',
      },
    },
  },
  acceptedNotReported: {
    text: 'A promise reports what was accepted: for each slot, the one proposal with the highest ballot.',
    source: 'Paxos Made Simple §2.2',
    hint: 'when is an accepted proposal stored, when is it dropped, and which ones does prepare pick?',
    rules: {
      reportInvented: {
        text: 'A promise reports proposals as they were accepted.',
        hint: 'is a proposal stored only with an ok, and with the ballot that it came with?',
      },
      slotReportedTwice: {
        kind: 'contract',
        text: 'A promise reports one proposal for each slot.',
        source: 'contract, Promised',
        hint: 'what becomes of the proposal that a slot had before?',
      },
    },
  },
  lostInCrash: {
    text: 'An acceptor stands by each ok after a crash.',
    source: 'Paxos Made Simple §2.5',
    hint: 'was all that the earlier reply told on the disk when it left, and is it read again?',
  },
  ballotUsedTwice: {
    text: 'A node uses only ballots with its own name. It gives each ballot one value for a slot, over all its lives.',
    headline: 'A ballot has one value for each slot.',
    source: 'Paxos Made Simple §2.5',
    hint: 'how does a node know which rounds it has used, and which slots in them?',
    rules: {
      foreignBallot: {
        kind: 'contract',
        text: 'No two nodes use the same ballot.',
        hint: 'whose name belongs into a ballot?',
      },
    },
  },
  wrongValue: {
    text: 'A proposal follows promises of a majority. It has the value of the highest proposal that they report. If they report none, it has a value that the grader asked for, unchanged, or in a log a no-op.',
    headline: 'A proposal has the value of the highest proposal that a majority reports.',
    source: 'Paxos Made Simple §2.2',
    hint: 'which of the reported values may be chosen already?',
    rules: {
      proposedWithoutMajority: {
        text: 'A proposal needs promises of a majority, for its ballot and slot.',
        hint: 'which replies count as promises: of which ballot, from which slot on, and how often each?',
      },
      valueInvented: {
        text: 'Only a value that somebody asked for is proposed, or a no-op in a log.',
        source: 'Paxos Made Simple §2.1',
        hint: 'where does this value come from?',
      },
    },
  },
  notChosen: {
    text: '`decide` returns, and a replica applies, only what is chosen. In each life, a replica applies slot after slot from 0 on.',
    headline: 'Only a value that a majority has accepted in one ballot is learnt.',
    source: 'Paxos Made Simple §2.3',
    hint: 'which messages made this node believe that this value is chosen for this slot?',
    rules: {
      applyInOrder: {
        kind: 'contract',
        text: 'Each slot is applied once in a life, from slot 0 on, in order.',
        source: 'contract, Outputs',
        hint: 'how does a replica know which slot is due, also in a new life?',
      },
    },
  },
  leaderWithoutMajority: {
    kind: 'contract',
    text: 'A replica says that it leads only after phase 1. `propose` returns true on a leader, and false on any other replica.',
    headline: 'A leader has completed phase 1 of the ballot that it shows.',
    source: 'contract, ReplicaState',
    hint: 'which replies count as promises, and which ballot does inspect show?',
    rules: {
      proposeAnswer: {
        text: '`propose` returns true on a leader, and false on any other replica.',
        source: 'contract, ReplicaLike.propose',
        hint: 'do propose and inspect go by the same role?',
      },
    },
  },
  staleRead: {
    text: '`read` counts every slot that any replica had applied when it was called. Its own replica has applied all the slots that it counts.',
    headline: 'A read covers all that any replica had applied before it.',
    source: 'contract, ReplicaLike.read',
    hint: 'what showed this replica, after the call, that no further slot was chosen?',
    rules: {
      readAhead: {
        text: 'A read gives a number of slots that its replica has applied.',
        hint: 'what does the answer count?',
      },
    },
  },
  rejected: { kind: 'contract', text: '`decide` and `read` never reject.' },
  forgottenTooSoon: {
    text: 'Acceptors are told to forget only slots that every replica has applied, and has on its disk. No such slot gets another value.',
    headline: 'Acceptors forget only what every replica has.',
    source: 'contract, AcceptorRpcs.forget',
    hint: 'if the replica that lacks this slot is the only one left, where does it get it from?',
    rules: {
      choiceOverruled: {
        text: 'Once a value is chosen, every higher proposal has that value.',
        source: 'Paxos Made Simple §2.2, P2b',
      },
    },
  },

  noReply: {
    ...WHILE_CALM,
    text: 'An acceptor answers within 1 s.',
    hint: 'is there a handler, and what is it waiting for?',
  },
  noDecision: {
    ...WHILE_CALM,
    text: '`decide` resolves within 5 s on each connected proposer, even with five at once.',
    hint: 'how does each ballot end, and what does the proposer do next?',
  },
  noLeader: {
    ...WHILE_CALM,
    text: 'A connected replica leads within 5 s. **One replica is enough**: no majority of the replicas is needed for anything.',
    headline: 'A connected replica leads within 5 s.',
    hint: 'when does a replica begin phase 1, with which round, and what if that fails?',
  },
  noTakeover: {
    ...WHILE_CALM,
    text: 'A leader that has lost the acceptors does not prevent that, even if it still reaches the replicas.',
    headline: 'A replica that has lost the acceptors does not keep the others from leading.',
    hint: 'what keeps a follower from campaigning, and does that show that its leader can lead?',
  },
  chosenNotApplied: {
    ...WHILE_CALM,
    text: `Within 5 s more, all connected replicas apply what is chosen, even if no command comes, and even one that is ${BACKLOG_MAX} commands behind.`,
    headline: 'Connected replicas apply what is chosen within 5 s, even if no command comes.',
    hint: 'how was this replica to learn what is chosen?',
  },
  notApplied: {
    ...WHILE_CALM,
    text: 'While a leader stays, all connected replicas apply each of its commands within 5 s.',
    hint: 'how far did this command get, and which step was to come next?',
  },
  readUnanswered: {
    ...WHILE_CALM,
    text: 'A read is answered within 5 s: with a number if the replica stays leader, and with `null` if it stays a follower.',
    hint: 'what does this read wait for, and what ends that wait?',
    rules: {
      followerRead: {
        kind: 'contract',
        text: 'A replica that does not lead answers a read with `null`.',
        source: 'contract, ReplicaLike.read',
        hint: 'what can a follower know of the slots that others have applied?',
      },
    },
  },

  phaseOneAgain: {
    ...WITHOUT_FAULTS,
    text: 'The log settles within 1 s of its first command: exactly one replica leads, and `prepare` is sent only for reads. After faults, it settles again.',
    headline: 'Without faults and reads, no prepare follows those of the leader.',
    source: 'Paxos Made Simple §3',
    rules: {
      notOneLeader: {
        text: 'Without faults, exactly one replica says that it leads.',
        source: 'CONTRACT.md',
        hint: 'what makes a leader step down, and what does its role become?',
      },
    },
  },
  oneAtATime: {
    ...WITHOUT_FAULTS,
    text: `A leader applies ${BURST_SIZE} commands that come together within ${BURST_MS} ms, when a message takes ${BURST_LATENCY_MS} ms.`,
    hint: 'what does a command wait for before its accepts leave, and must it? (§3)',
  },
  notForgotten: {
    ...WITHOUT_FAULTS,
    text: `5 s after all replicas have applied every slot with a proposal, an acceptor has at most ${DISK_BYTES_MAX} bytes on its disk.`,
    hint: 'how does an acceptor learn which slots it may forget?',
  },
  readWrites: {
    ...WITHOUT_FAULTS,
    text: 'From 5 s after the last command, no node writes to its disk, even if there are reads or a replica is down.',
    hint: 'what led to these writes, and did they have to change anything?',
  },
});
