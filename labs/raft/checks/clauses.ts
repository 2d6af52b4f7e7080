/** The contract. CONTRACT.md is generated from it, and each failure takes its wording from it. */

import { defineClauses } from 'faultlab';
import { LONGEST_SNAPSHOT_CHARACTERS } from './envelope.ts';
import * as limits from './limits.ts';

const WITH_DISKS = { when: 'In parts C and D, and in hunts' };
const WHILE_CONNECTED = { when: 'While a majority is connected', kind: 'liveness' } as const;
const IN_PART_E = { when: 'In part E' };
const WITHOUT_FAULTS = { when: 'On a calm network' };
const IN_HARDENING = { when: 'In hardening steps', kind: 'contract' } as const;

export const clauses = defineClauses({
  electionSafety: {
    text: 'A term has at most one leader, which has the votes of a majority.',
    source: 'Raft §5.2',
    hint: 'which votes did each of the two count, and in which term was each given?',
    rules: {
      leaderWithoutMajority: {
        text: 'A candidate wins with votes of a majority of the full cluster.',
        hint: 'how many votes make a majority, and whose are counted?',
      },
    },
  },
  oneVotePerTerm: {
    text: 'A node votes once in a term, and `votedFor` stays set for the rest of it.',
    source: 'Raft §5.2, Figure 2',
    hint: 'when may votedFor change, and where must it be when the vote leaves?',
    rules: {
      voteForgotten: {
        text: 'A vote is remembered for the whole of its term.',
        hint: 'what has become of votedFor, though the term has not grown?',
      },
    },
  },
  voteForOlderLog: {
    text: 'A candidate names its last entry. It gets no vote from a log that is more up to date.',
    headline: 'A node votes only for a candidate whose log is at least as up to date as its own.',
    source: 'Raft §5.4.1',
    hint: 'which of two logs is more up to date, and is it compared before each vote?',
    rules: {
      wrongLastEntry: {
        text: 'A candidate names the index and the term of its last entry.',
        hint: 'where are lastLogIndex and lastLogTerm from: an entry, a snapshot, or currentTerm?',
      },
    },
  },
  staleTerm: {
    text: 'Terms only grow. A request of an older term is refused, and a reply has the current term.',
    source: 'Raft §5.1',
    hint: 'what does this handler compare first, and whose term goes into its reply?',
    rules: {
      firstTerm: {
        text: 'The first election is for term 1.',
        kind: 'contract',
        hint: 'in which term does a node begin, and by how much does a candidate raise it?',
      },
    },
  },
  logMatching: {
    text: 'Logs match, and a leader only appends. A follower deletes an entry exactly if it conflicts, or follows one that does.',
    headline: 'Entries with the same index and term are the same, and so are all before them.',
    source: 'Raft §5.3',
    hint: 'how did two different entries get the same index and term?',
    rules: {
      leaderAppendOnly: {
        text: 'A leader never overwrites or deletes entries in its log.',
        hint: 'what has changed the log of this node while it led?',
      },
      confirmedEntryGone: {
        text: 'A follower deletes only entries that conflict with those of its leader.',
        hint: 'what has just cut the log, and what did it conflict with?',
      },
      conflictKept: {
        text: 'A follower says success only if its log agrees with that of its leader.',
        hint: 'what does a follower compare before it says success, and what does it then replace?',
      },
      replacedEntriesKept: {
        text: 'An entry that conflicts is deleted with all that follow it.',
        hint: 'where are the entries at the end of this log from?',
      },
      conflictingRestKept: {
        text: 'A snapshot replaces the whole of a log that conflicts with it.',
        source: 'Raft Figure 13, 7',
        hint: 'what is compared before the entries after a snapshot are kept?',
      },
    },
  },
  committedWithoutMajority: {
    text: 'An entry is applied only when it is committed (§5.3, §5.4.2).',
    headline: 'Only what a majority holds is committed.',
    source: 'Raft §5.3',
    hint: 'what has moved commitIndex, and which copies were counted for it?',
    rules: {
      oldTermCommitted: {
        text: 'A leader commits by counting only entries of its own term.',
        source: 'Raft §5.4.2, Figure 8',
        hint: 'may an entry of an older term be called committed because a majority has it?',
      },
      commitsTooFar: {
        text: 'A follower commits no further than its leader has shown their logs to agree.',
        source: 'Raft Figure 2, AppendEntries, 5',
        hint: 'up to which entry has an AppendEntries shown that the logs agree?',
      },
    },
  },
  stateMachineSafety: {
    text: 'Every later leader has it, and no node applies another at its index.',
    headline: 'No two nodes apply different entries at one index.',
    source: 'Raft §5.4.3',
    hint: 'which of the two entries was committed, and how did the other come to be applied?',
    rules: {
      leaderCompleteness: {
        text: 'A committed entry is in the logs of all later leaders.',
        source: 'Raft §5.4',
        hint: 'on how many nodes was the entry durable when it was called committed, and may any of them vote for this leader? (§5.4.1, §5.4.2)',
      },
    },
  },
  applyInOrder: {
    text: 'In each life, a node applies index after index. A `restore` never goes back.',
    kind: 'contract',
    hint: 'is there one place that applies, and does it await anything in between?',
    rules: {
      restoreGoesBack: {
        text: 'A snapshot is restored only if it is ahead of what was applied.',
        hint: 'with which index is a snapshot compared before it replaces the state machine?',
      },
    },
  },
  wrongPlace: {
    text: 'Only a leader accepts a command. It is applied unchanged, whatever its text, and only where `propose` said.',
    kind: 'contract',
    hint: 'what is the index of the entry that propose has just added?',
    rules: {
      wrongEntryApplied: {
        text: 'What a node applies at an index is the entry that its log has there.',
        kind: 'safety',
        hint: 'from which place in the log does the entry of an index come?',
      },
      commandChanged: {
        text: 'Raft copies a command and never interprets it.',
        kind: 'safety',
        hint: 'what happens to the text of a command between propose, the messages, the files and apply?',
      },
    },
  },
  snapshotContent: {
    text: `A snapshot is restored with its own index, term and data, of up to ${LONGEST_SNAPSHOT_CHARACTERS.toLocaleString('en')} characters.`,
    headline: 'A snapshot is restored with its own index, term and data.',
    source: 'Raft §7',
    hint: 'do the index, the term and the data of a snapshot stay together, in files and in messages?',
  },
  wellFormed: {
    text: 'Messages have the fields of Figure 2, and `inspect()` is never behind them.',
    headline: 'Messages have the fields of Figure 2.',
    kind: 'contract',
    source: 'contract.ts',
    hint: 'which code builds this message, and does each way through it set every field?',
    rules: {
      inspectOutdated: {
        text: '`inspect` returns the state as of now.',
        hint: 'does inspect read the same fields as the code that answers other nodes?',
      },
    },
  },
  noCampaign: {
    text: `A node that does not lead, and hears nobody, asks for votes at least every ${limits.CAMPAIGN_WITHIN_MS / 1000} s.`,
    kind: 'liveness',
    source: 'Raft §5.2',
    hint: 'is the election timer running after every step of a node that does not lead, and how long?',
  },
  endlessWrites: {
    text: `A node does not fsync without end: at most ${limits.FSYNCS_MAX.base} times, plus ${limits.FSYNCS_MAX.perSecond} a second, ${limits.FSYNCS_MAX.perCommand} for each command and one for each message.`,
    headline: 'A node stops writing when it has nothing new to save.',
    kind: 'contract',
    hint: 'which condition ends the loop that writes, and does a write make it false?',
  },
  durability: {
    ...WITH_DISKS,
    text: 'Whatever a reply promises is durable when the reply leaves, and is there after any crash: term, vote, entries and snapshot.',
    headline: 'What a node has confirmed is there after any crash.',
    source: 'Raft Figure 2, persistent state',
    hint: 'was this entry in a file when the reply left, and does start read that file?',
    rules: {
      durableBeforeReply: {
        text: 'What a reply promises is durable before the reply leaves.',
        hint: 'which state does this reply promise to remember, and is its fsync done when the reply leaves?',
      },
      termMonotonic: {
        text: 'Terms only grow, also through a crash.',
        hint: 'was this term in a file when the message left, and does start read that file?',
      },
    },
  },
  committedBeforeDurable: {
    ...WITH_DISKS,
    text: 'A committed entry is durable on a majority. That goes for the copy of the leader, too.',
    source: 'Raft §5.3, thesis §10.2.1',
    hint: 'whose copies does the leader count, and is each of them durable by then, its own too?',
  },
  snapshotForgotten: {
    ...WITH_DISKS,
    text: `A snapshot that is handed to a node whose disk works is durable within ${limits.SNAPSHOT_WITHIN_MS / 1000} s.`,
    hint: 'what becomes of the data that snapshot() is called with?',
  },
  noLeader: {
    ...WHILE_CONNECTED,
    text: `It has a leader within ${limits.ELECTION_WITHIN_MS / 1000} s. Its other nodes follow within ${limits.FOLLOW_WITHIN_MS / 1000} s, and an old leader within 2 s.`,
    headline: 'A connected majority elects a leader.',
    source: 'Raft §5.2, §5.6',
    hint: 'when does each node ask for votes, whom does it ask, and what becomes of these requests?',
    rules: {
      notFollowed: {
        text: 'A leader makes itself known, and all others follow it.',
        source: 'Raft §5.1, §5.2',
        hint: 'what does a new leader send, and what does a node do that sees a higher term, or the leader of its own?',
      },
      twoLeadersStay: {
        text: 'A node that sees a higher term becomes a follower.',
        source: 'Raft §5.1',
        hint: 'what does a leader do when it sees a higher term, in a request or in a reply?',
      },
    },
  },
  noCommit: {
    ...WHILE_CONNECTED,
    text: `All its nodes apply a command within ${limits.COMMIT_WITHIN_MS / 1000} s, without waiting for a further command.`,
    headline: 'A connected majority commits a command.',
    source: 'Raft §5.3',
    hint: 'what is the leader waiting for: a reply, its own disk, or an entry of its own term?',
    rules: {
      notAppliedEverywhere: {
        text: 'All connected nodes apply what is committed.',
        hint: 'how does a follower get an entry, and how does it learn of the commit?',
      },
    },
  },
  needlessElection: {
    ...WITHOUT_FAULTS,
    text: 'The leader stays, also when wall clocks are set.',
    headline: 'On a calm network the leader stays, also when wall clocks are set.',
    kind: 'liveness',
    source: 'Raft §5.2',
    hint: 'what does a follower do when a heartbeat arrives, how often is one sent, and by which clock?',
  },
  logTooLarge: {
    ...WITHOUT_FAULTS,
    text: 'With a snapshot every ten entries, the files of a node hold at most half of the commands (D1, D15).',
    headline: 'The log is cut at the snapshot, in the files too.',
    kind: 'contract',
    hint: 'when is the part of the log that a snapshot replaces cut from the files?',
  },
  disturbed: {
    ...IN_PART_E,
    text: 'A leader that exchanges messages with a majority stays leader, whatever happens to the other nodes. A connected majority commits, whoever else can reach it.',
    headline: 'A leader that exchanges messages with a majority stays leader.',
    kind: 'liveness',
    source: 'thesis §4.2.3, §6.2, §9.6',
    hint: 'why did the leader resign, or who began the next term, and with whose pre-vote?',
  },
  hopelessTerm: {
    ...IN_PART_E,
    text: 'A node begins a new term only after pre-votes of a majority, which compare the logs.',
    source: 'thesis §9.6',
    hint: 'does every way to a new term lead through a majority of pre-votes, also the first after a boot?',
  },
  deafLeader: {
    ...IN_PART_E,
    text: `A leader that does not hear a majority resigns within ${limits.STEP_DOWN_WITHIN_MS / 1000} s.`,
    kind: 'liveness',
    source: 'check-quorum, thesis §6.2',
    hint: 'how does a leader notice that no majority answers it?',
  },
  staleRead: {
    ...IN_PART_E,
    text: 'The index of a read covers all that was committed before the call. A majority has answered the leader since the call: there are no leases.',
    headline: 'A read sees every command committed before it began.',
    source: 'thesis §6.4',
    hint: 'how does this node know, at this moment, that nobody else leads, and what is committed?',
    rules: {
      unconfirmedRead: {
        text: 'A leader answers a read only after a majority has confirmed it since the call.',
        hint: 'which replies count for a read, and could their requests have left before it came?',
      },
    },
  },
  noRead: {
    ...IN_PART_E,
    text: 'A leader with a majority, once it has committed a command of its term, answers a read within 1 s, and applies up to its index within 1 s more. It adds no entry for it. A deposed leader answers within 1.5 s, with null.',
    headline: 'A leader with a majority answers a read within 1 s.',
    kind: 'liveness',
    source: 'thesis §6.4',
    hint: 'what does a read wait for, and can newer reads, commands or a snapshot put that off?',
    rules: {
      readNeverServed: {
        text: 'A state machine gets to the index that a read was answered with.',
        hint: 'which indexes will certainly be applied?',
      },
      readNotAnswered: {
        text: '`readIndex` always resolves, with null if its node does not lead.',
        hint: 'what becomes of a read that waits, when its leader steps down or its round is lost?',
      },
      readWrites: {
        text: '`readIndex` writes nothing to the log.',
        kind: 'contract',
        hint: 'which way through readIndex appends an entry?',
      },
    },
  },
  tooManyMessages: {
    ...IN_HARDENING,
    text: `Three idle nodes send at most ${limits.REQUESTS_PER_SECOND_MAX} requests a second (A14).`,
    hint: 'what starts a heartbeat, and what stops the heartbeats of an earlier term?',
  },
  slowCommit: {
    ...IN_HARDENING,
    text: `The leader commits and applies a command within ${limits.COMMIT_LATENCY_MS_MAX} ms on average (B13).`,
    hint: 'what does a new entry wait for before it is sent, and a commit before it is seen?',
  },
  slowCatchUp: {
    ...IN_HARDENING,
    text: 'A log that is 60 entries astray agrees again after at most 100 AppendEntries (B6).',
    hint: 'by how much does nextIndex go back when a follower refuses? (end of §5.3)',
  },
  tooManyBytes: {
    ...IN_HARDENING,
    text: 'For ten large commands, AppendEntries carry at most 3 × their bytes × the followers (B9).',
    hint: 'what is sent while an earlier AppendEntries has not been answered yet?',
  },
  slowDisk: {
    ...IN_HARDENING,
    text: `With fsyncs of ${limits.SLOW_FSYNC_MS} ms, the cluster keeps up with 25 commands a second (C22).`,
    kind: 'liveness',
    hint: 'how many writes wait when ten changes come during one fsync, and how many are needed?',
  },
  snapshotsSent: {
    ...IN_HARDENING,
    text: `While a snapshot takes ${limits.SLOW_SNAPSHOT_MS} ms to arrive, it is sent at most ${limits.SNAPSHOT_REQUESTS_MAX} times (D2).`,
    hint: 'what makes the leader send a snapshot again while one is on its way?',
  },
  notSilent: {
    ...IN_HARDENING,
    text: `From ${limits.SILENT_WITHIN_MS} ms after an fsync has failed, a node sends nothing until its next boot.`,
    hint: 'what does the code do with the error, and which timers and handlers go on after it?',
  },
});
