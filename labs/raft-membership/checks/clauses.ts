/** The contract. CONTRACT.md is generated from it, and each failure takes its wording from it. */
import { defineClauses } from 'faultlab';
import { clauses as raft } from '../../raft/checks/clauses.ts';
import { LAG_MAX } from '../contract.ts';
import * as limits from './limits.ts';

const ON_CONFIGURATION_APPEND = { when: 'When a leader appends a configuration' };
const WHILE_CONNECTED = { when: 'While a quorum is connected', kind: 'liveness' } as const;
const WHILE_STABLE = {
  when: 'While all servers are connected, members or not, and no change or transfer is under way',
  kind: 'liveness',
} as const;
const PROGRESS_LIMIT_TEXT = `${limits.PROGRESS_WITHIN_MS / 1000} s`;

export const clauses = defineClauses({
  wellFormed: {
    text: 'States, messages and outputs have the fields of `contract.ts`.',
    kind: 'contract',
    hint: 'which code builds this value, and does each way through it set every field?',
  },
  plainRaft: {
    text: 'As in the Raft lab, terms only grow, and a request of an older term is refused. A server votes once in a term, and not for a log that is behind its own. It deletes entries exactly from a conflict on. A vote or an entry is durable before a reply confirms it.',
    rules: {
      staleTerm: raft.staleTerm,
      termMonotonic: raft.termMonotonic,
      oneVotePerTerm: raft.oneVotePerTerm,
      voteForgotten: raft.voteForgotten,
      voteForOlderLog: raft.voteForOlderLog,
      wrongLastEntry: raft.wrongLastEntry,
      conflictKept: raft.conflictKept,
      replacedEntriesKept: raft.replacedEntriesKept,
      confirmedEntryGone: raft.confirmedEntryGone,
      durableBeforeReply: raft.durableBeforeReply,
      durability: raft.durability,
    },
  },
  latestConfiguration: {
    text: 'A server acts on the last configuration in its log, committed or not. That also holds when entries are replaced, after a snapshot and after a restart.',
    headline: 'A server acts on the last configuration in its log, committed or not.',
    source: 'thesis §4.1',
    hint: 'in which ways can the log change, and does the configuration follow each of them?',
  },
  leaderWithoutQuorum: {
    text: 'A candidate wins only with the votes of a quorum of its configuration, and a term has one leader.',
    source: 'thesis §4.1, §4.3',
    hint: 'whose votes count, the candidate’s own included, and in how many majorities?',
    rules: {
      electionSafety: {
        text: 'A term has at most one leader.',
        source: 'Raft §5.2',
        hint: 'which votes did each of the two count, and by which configuration?',
      },
    },
  },
  learnerCampaigns: {
    text: 'A server that has never been a voter asks for no vote.',
    source: 'thesis §4.2.1',
    hint: 'what does a learner or a spare server do when its election timer fires?',
  },
  commitWithoutQuorum: {
    text: 'An entry is committed only when a quorum of the leader’s configuration has confirmed it or a later one, of the leader’s term. The leader’s own copy counts once it is durable.',
    headline: 'An entry is committed by a quorum of the leader’s latest configuration.',
    source: 'thesis §4.1, §4.3',
    hint: 'whose copies count, the leader’s own included, and in how many majorities?',
  },
  agreement: {
    text: 'All servers apply the same entries, configurations included, in order and without gaps.',
    source: 'Raft §5.4.3',
    hint: 'which two quorums had no server in common, or what has changed this entry?',
    rules: {
      inOrder: {
        text: 'A server applies each index once and in order, and a restore never goes back.',
        source: 'contract.ts',
        hint: 'what decides which index the state machine gets next?',
      },
    },
  },
  wrongSnapshot: {
    text: `A snapshot has the last configuration up to its index. A server with a fast disk that crashes ${limits.SNAPSHOT_WITHIN_MS} ms or more after it has taken or received one restores it.`,
    headline: 'A snapshot has the state, the term and the last configuration up to its index.',
    source: 'thesis §5.1',
    hint: 'do the index, the term and the data of a snapshot stay together, in files and in messages?',
    rules: {
      snapshotLost: {
        text: 'A server that restarts begins with its last snapshot.',
        source: 'contract.ts',
        hint: 'what is written when a snapshot is taken or received, and what is read at a boot?',
      },
    },
  },
  wrongAnswer: {
    text: 'Only a leader accepts a change, or a transfer to another voter. An accepted change is in its log, and a refused one is not.',
    kind: 'contract',
    hint: 'what is checked before the answer, and what is changed although it is false?',
    rules: {
      wrongProposal: {
        text: '`propose` returns `isLeader: true` and the index of the command exactly when a leader takes it.',
        hint: 'what does propose return on each of its paths, and what does its index count?',
      },
    },
  },
  oneChangeAtATime: {
    ...ON_CONFIGURATION_APPEND,
    text: 'The configuration before it is committed.',
    headline: 'A leader appends a configuration only when the last one is committed.',
    source: 'thesis §4.1',
    hint: 'how does a leader know that a change is under way, even one of an earlier leader?',
  },
  unsafeStep: {
    ...ON_CONFIGURATION_APPEND,
    text: 'It adds or removes at most one voter, enters joint consensus from the present voters, or leaves it for the new ones.',
    headline:
      'One step adds or removes one voter, enters joint consensus, or leaves it for its new voters.',
    source: 'thesis §4.1, §4.3',
    hint: 'can a quorum of the one and a quorum of the other have no server in common?',
  },
  changeBeforeOwnEntry: {
    ...ON_CONFIGURATION_APPEND,
    text: 'If it adds or removes a voter without joint consensus, an entry of the leader’s term is committed.',
    headline:
      'A leader adds or removes a voter in one step only when an entry of its own term is committed.',
    source: 'handout, Part B',
    hint: 'which change might an earlier leader have begun, of which this one knows nothing?',
  },
  promotedTooEarly: {
    ...ON_CONFIGURATION_APPEND,
    text: `Each new voter is a learner that has accepted entries, a heartbeat or a snapshot from this leader, and lacks at most ${LAG_MAX} of the committed ones.`,
    headline: `Only a learner that lacks at most ${LAG_MAX} committed entries becomes a voter.`,
    source: 'thesis §4.2.1',
    hint: 'what does the leader know of the log of each new voter?',
  },
  noLeader: {
    ...WHILE_CONNECTED,
    text: `Within ${PROGRESS_LIMIT_TEXT} each, there is a leader, a new command is committed, and all connected members have applied it. In B3 an election may take 20 s.`,
    headline: 'A connected quorum elects a leader.',
    hint: 'whose log can win, does that server campaign, and what becomes of its requests?',
    rules: {
      noCommit: {
        text: 'A connected quorum commits commands.',
        hint: 'does the leader take the command, and whose copies is it waiting for?',
      },
      memberBehind: {
        text: 'Every connected member applies what is committed, a learner too.',
        hint: 'to whom does the leader send, and from whom does this server take entries?',
      },
    },
  },
  changeRefused: {
    ...WHILE_CONNECTED,
    text: `Within ${PROGRESS_LIMIT_TEXT} each, a leader accepts a change whose new voters are connected learners, and that change is finished. Neither needs a command, nor the same leader.`,
    headline: 'A leader accepts a change that is allowed.',
    hint: 'which condition of changeMembers stays false, and what would make it true?',
    rules: {
      changeUnfinished: {
        text: 'A change ends by itself, under whichever leader, with the members that were asked for.',
        source: 'thesis §4.3',
        hint: 'what makes a leader commit a configuration and take the next step, even if it has not taken the first?',
      },
    },
  },
  removedLeaderStays: {
    ...WHILE_STABLE,
    text: `Within ${limits.REMOVAL_WITHIN_MS / 1000} s, a leader that is no voter has stepped down, and servers that are no members get no more entries or heartbeats.`,
    headline: 'A leader that is no longer a voter steps down once that is committed.',
    source: 'thesis §4.2.2',
    hint: 'what does a leader look at when its commit index passes a configuration?',
    rules: {
      outsiderServed: {
        text: 'A leader replicates only to the members.',
        kind: 'contract',
        source: 'thesis §4.1',
        hint: 'where does the list of followers come from, and when does it shrink?',
      },
    },
  },
  disturbed: {
    ...WHILE_STABLE,
    text: 'The leader stays, although removed servers campaign and messages of earlier terms arrive.',
    source: 'thesis §4.2.3',
    hint: 'who has begun a new term, and why did the members go along with it? If nobody has, what made the leader step down?',
  },
  transferFails: {
    ...WHILE_STABLE,
    text: `A leader accepts a transfer to another voter. That one is the next leader, within ${limits.TRANSFER_WITHIN_MS / 1000} s, although commands keep coming or it has up to 100 entries to catch up on.`,
    headline: 'The voter to which a leader transfers its leadership is the next leader.',
    source: 'thesis §3.10',
    hint: 'is the target’s log complete when it campaigns, and may the others vote for it?',
  },
});
