/**
 * A record of the messages of a run, used to name the step that led to a violation. It never
 * decides whether there is a violation, because a submission may exchange information through RPCs
 * of its own.
 */

import type { Failure, Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  LogEntry,
  LogIndex,
  RaftOutputs,
  RaftState,
  RequestVoteArgs,
  Term,
} from '../contract.ts';
import { formatCommand } from './commands.ts';
import { membersOf } from './members.ts';
import { Table } from './table.ts';
import type { RaftContract, RaftMessage } from './types.ts';

/** The last index that an AppendEntries covers. */
export const lastCoveredIndexOf = ({ prevLogIndex, entries }: AppendEntriesArgs) =>
  prevLogIndex + entries.length;

/** What a node has received as a follower. */
interface FollowerRecord {
  /** The AppendEntries that came last. */
  lastAppend?: AppendEntriesArgs;
  /** For each term: the last index that this node has confirmed to the leader, and when. */
  readonly acksByTerm: Map<Term, { readonly endIndex: LogIndex; readonly atMs: number }>;
  /** The highest index that the messages confirmed by this node prove to be committed. */
  provenCommitIndex: LogIndex;
}

/** The last index that each follower has confirmed to a leader in its term. */
interface LeaderRecord {
  readonly term: Term;
  readonly matchIndex: Map<NodeId, LogIndex>;
}

interface Vote {
  readonly voter: NodeId;
  readonly atMs: number;
  readonly args: RequestVoteArgs;
}

/** The first time that any node applied an entry. */
export interface FirstApply {
  readonly index: LogIndex;
  readonly term: Term;
  readonly node: NodeId;
  readonly atMs: number;
  /** The highest term that had a leader then. */
  readonly leaderTerm: Term;
}

/** The last campaign of a node, and who has refused it. */
export interface Campaign {
  readonly method: 'preVote' | 'requestVote';
  readonly args: RequestVoteArgs;
  readonly atMs: number;
  readonly refusals: Map<NodeId, Term>;
}

/** The last AppendEntries from one node to another whose answer has arrived. */
export interface AnsweredAppend {
  readonly args: AppendEntriesArgs;
  readonly reply: AppendEntriesReply;
  readonly atMs: number;
}

const STATE_KEY = 'raft message history';

export class MessageHistory {
  readonly #states = new Map<NodeId, Partial<RaftState>>();
  readonly #followers = new Map<NodeId, FollowerRecord>();
  readonly #leaders = new Map<NodeId, LeaderRecord>();
  readonly #lastCrashMs = new Map<NodeId, number>();
  readonly #votes = new Map<string, Vote[]>();
  readonly #unjustifiedApplies = new Map<string, Failure>();
  readonly #answeredAppends = new Table<NodeId, NodeId, AnsweredAppend>();
  readonly campaigns = new Map<NodeId, Campaign>();
  /** The entries that leaders have sent, by leader's term and index. `logMatching` fills it. */
  readonly sentEntries = new Table<Term, LogIndex, { entry: LogEntry; atMs: number }>();

  /** The history of the run; undefined until a node has booted. */
  static of(run: Pick<InvariantContext, 'state'>): MessageHistory | undefined {
    return run.state<{ history?: MessageHistory }>(STATE_KEY, () => ({})).history;
  }

  readonly invariant: Invariant<RaftContract> = {
    name: 'witness',
    onBoot: (_node, context) => {
      context.state<{ history?: MessageHistory }>(STATE_KEY, () => ({})).history = this;
    },
    onCrash: (node, context) => {
      this.#lastCrashMs.set(node, context.nowMs);
      this.#leaders.delete(node);
    },
    onState: (node, state) => void this.#states.set(node, state ?? {}),
    onSend: (m, context) => this.#onSend(m, context.nowMs),
    onDeliver: (m, context) => this.#onDeliver(m, context.nowMs),
    onEmit: (node, name, value, context) => {
      if (name === 'apply') this.#onApply(node, value, context);
    },
  };

  #onSend(m: RaftMessage, atMs: number): void {
    if (m.kind === 'request') {
      if (m.method !== 'requestVote' && m.method !== 'preVote') return;
      const args = m.body;
      const last = this.campaigns.get(m.from);
      if (last?.method === m.method && last.args.term === args.term && last.atMs === atMs) return;
      this.campaigns.set(m.from, { method: m.method, args, atMs, refusals: new Map() });
    } else if (m.method === 'requestVote' && m.body.voteGranted) {
      const args = m.args;
      const key = `${args.term} ${m.to}`;
      const votes = this.#votes.get(key) ?? [];
      this.#votes.set(key, votes);
      votes.push({ voter: m.from, atMs, args });
    } else if (m.method === 'appendEntries' && m.body.success) {
      const args = m.args;
      this.#recordSentAck(m.from, args.term, lastCoveredIndexOf(args), atMs);
      const follower = this.#follower(m.from);
      follower.provenCommitIndex = Math.max(
        follower.provenCommitIndex,
        Math.min(args.leaderCommit, lastCoveredIndexOf(args)),
      );
    } else if (m.method === 'installSnapshot') {
      const { term, lastIncludedIndex } = m.args;
      if (m.body.term === term) this.#recordSentAck(m.from, term, lastIncludedIndex, atMs);
    }
  }

  #follower(node: NodeId): FollowerRecord {
    let follower = this.#followers.get(node);
    if (follower === undefined) {
      follower = { acksByTerm: new Map(), provenCommitIndex: 0 };
      this.#followers.set(node, follower);
    }
    return follower;
  }

  #recordSentAck(node: NodeId, term: Term, endIndex: LogIndex, atMs: number): void {
    const { acksByTerm } = this.#follower(node);
    if (endIndex > (acksByTerm.get(term)?.endIndex ?? -1)) acksByTerm.set(term, { endIndex, atMs });
  }

  #onDeliver(m: RaftMessage, atMs: number): void {
    if (m.kind === 'request') {
      if (m.method === 'appendEntries') this.#follower(m.to).lastAppend = m.body;
      if (m.method !== 'installSnapshot') return;
      const follower = this.#follower(m.to);
      const { lastIncludedIndex } = m.body;
      follower.provenCommitIndex = Math.max(follower.provenCommitIndex, lastIncludedIndex);
    } else if (m.method === 'appendEntries') {
      const args = m.args;
      const reply = m.body;
      this.#answeredAppends.set(m.to, m.from, { args, reply, atMs });
      if (reply.success) this.#recordReceivedAck(m.to, m.from, args);
    } else if (m.method === 'requestVote' || m.method === 'preVote') {
      const reply = m.body;
      const campaign = this.campaigns.get(m.to);
      const isSameCampaign = campaign?.method === m.method && campaign.args.term === m.args.term;
      if (isSameCampaign && !reply.voteGranted) campaign.refusals.set(m.from, reply.term);
    }
  }

  #recordReceivedAck(leader: NodeId, follower: NodeId, args: AppendEntriesArgs): void {
    let leaderRecord = this.#leaders.get(leader);
    if (leaderRecord === undefined || leaderRecord.term < args.term) {
      leaderRecord = { term: args.term, matchIndex: new Map() };
      this.#leaders.set(leader, leaderRecord);
    }
    if (leaderRecord.term === args.term)
      leaderRecord.matchIndex.set(
        follower,
        Math.max(leaderRecord.matchIndex.get(follower) ?? 0, lastCoveredIndexOf(args)),
      );
  }

  /** Records the apply as unjustified if no message shows that the entry is committed. */
  #onApply(node: NodeId, appliedEntry: RaftOutputs['apply'], context: InvariantContext): void {
    const { role, term = 0 } = this.#states.get(node) ?? {};
    // The state is from before this event, which may have deposed the node.
    const isLeader =
      role === 'leader' && (this.#followers.get(node)?.lastAppend?.term ?? 0) <= term;
    const failure = isLeader
      ? this.#checkLeaderApply(node, appliedEntry, context)
      : this.#checkFollowerApply(node, appliedEntry, context.nowMs);
    if (failure !== undefined)
      this.#unjustifiedApplies.set(`${node} ${appliedEntry.index}`, failure);
  }

  #checkLeaderApply(
    node: NodeId,
    { index }: RaftOutputs['apply'],
    context: InvariantContext,
  ): Failure | undefined {
    const holders: NodeId[] = [];
    for (const [id, endIndex] of this.#leaders.get(node)?.matchIndex ?? [])
      if (endIndex >= index) holders.push(id);
    const clusterSize = membersOf(context).length;
    if (2 * (holders.length + 1) > clusterSize) return undefined;
    const holdersText = holders.length === 0 ? 'nobody' : `only ${holders.join(', ')}`;
    return {
      kind: 'safety',
      ruleId: 'committed-without-majority',
      about: { atMs: context.nowMs },
      rule: 'Only what a majority holds is committed (Raft §5.3)',
      evidence: `${node}, the leader, applied index ${index} at ${formatSeconds(context.nowMs)}; by then ${holdersText} had confirmed it, in a cluster of ${clusterSize}`,
      hint: 'what exactly does the leader count before it moves commitIndex?',
    };
  }

  #checkFollowerApply(
    node: NodeId,
    { index, term, command }: RaftOutputs['apply'],
    atMs: number,
  ): Failure | undefined {
    const { lastAppend: last, acksByTerm, provenCommitIndex } = this.#followers.get(node) ?? {};
    if (last === undefined || provenCommitIndex === undefined || index <= provenCommitIndex)
      return undefined;
    const endIndex = Math.max(lastCoveredIndexOf(last), acksByTerm?.get(last.term)?.endIndex ?? 0);
    if (index > Math.min(last.leaderCommit, endIndex)) {
      return {
        kind: 'safety',
        ruleId: 'commits-too-far',
        about: { nodes: [node], atMs },
        rule: 'A follower commits no further than its leader has shown their logs to agree (Raft Figure 2, AppendEntries, 5)',
        evidence: `${node} applied index ${index} at ${formatSeconds(atMs)}; the last AppendEntries had leaderCommit ${last.leaderCommit}, prevLogIndex ${last.prevLogIndex} and ${last.entries.length || 'no'} entries`,
        hint: 'up to which entry has this AppendEntries shown that the logs agree?',
      };
    }
    const leaderEntryTerm = this.sentEntries.get(last.term, index)?.entry.term;
    if (leaderEntryTerm === undefined || leaderEntryTerm === term) return undefined;
    return {
      kind: 'safety',
      ruleId: 'conflict-kept',
      about: { nodes: [node], atMs },
      rule: 'A follower replaces entries that conflict with those of its leader (Raft Figure 2, AppendEntries, 2 and 3)',
      evidence: `${node} applied ${formatCommand(command)} (term ${term}) at index ${index} at ${formatSeconds(atMs)}; its leader ${last.leaderId} has an entry of term ${leaderEntryTerm} there`,
      hint: 'what does a follower compare before it says success, and what does it then replace?',
    };
  }

  /** Why one of `nodes` should not have applied `index`; undefined if all were justified. */
  unjustifiedApply(index: LogIndex, nodes: readonly NodeId[]): Failure | undefined {
    for (const node of nodes) {
      const failure = this.#unjustifiedApplies.get(`${node} ${index}`);
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /**
   * Explains how `leader` won `term` without an applied entry, by finding a voter that held the
   * entry. Returns undefined if all votes were valid; then the entry was applied too early.
   */
  findInvalidVote(leader: NodeId, term: Term, entry: FirstApply): Failure | undefined {
    for (const { voter, atMs, args } of this.#votes.get(`${term} ${leader}`) ?? []) {
      const storedSinceMs = this.#storedSinceMs(voter, entry);
      if (storedSinceMs === undefined || storedSinceMs > atMs) continue;
      const { lastLogIndex, lastLogTerm } = args;
      const isOlder =
        lastLogTerm < entry.term || (lastLogTerm === entry.term && lastLogIndex < entry.index);
      if (!isOlder) continue;
      const storedText = `${voter} had index ${entry.index} (term ${entry.term}) by ${formatSeconds(storedSinceMs)}`;
      const votedText = `at ${formatSeconds(atMs)} it voted for ${leader}, whose log ended at index ${lastLogIndex} (term ${lastLogTerm})`;
      const crashedAtMs = this.#lastCrashMs.get(voter) ?? 0;
      if (crashedAtMs >= storedSinceMs && crashedAtMs <= atMs) {
        return {
          kind: 'safety',
          ruleId: 'durability',
          about: { nodes: [voter], atMs },
          rule: 'Durability: what was committed is there after any crash (Raft §5.4, Figure 2)',
          evidence: `${storedText}, and crashed at ${formatSeconds(crashedAtMs)}; ${votedText}`,
          hint: `was this entry on the disk of ${voter} when ${voter} was counted among those that hold it?`,
        };
      }
      return {
        kind: 'safety',
        ruleId: 'vote-for-older-log',
        about: { nodes: [voter], atMs },
        rule: 'A node votes only for a candidate whose log is at least as up to date as its own (Raft §5.4.1)',
        evidence: `${storedText}; ${votedText}`,
        hint: 'which of two logs is more up to date, and is it compared before each vote?',
      };
    }
    return undefined;
  }

  /**
   * Since when a node has held an entry that was applied later; undefined if the wire does not show
   * it.
   */
  #storedSinceMs(
    node: NodeId,
    { index, term, leaderTerm, ...appliedEntry }: FirstApply,
  ): number | undefined {
    if (node === appliedEntry.node) return appliedEntry.atMs;
    for (const [confirmedTerm, { endIndex, atMs }] of this.#followers.get(node)?.acksByTerm ?? [])
      if (confirmedTerm >= term && confirmedTerm <= leaderTerm && endIndex >= index) return atMs;
    return undefined;
  }

  /**
   * The time at which a node acknowledged the log up to `index` to the leader of `term`; undefined
   * unless the node has crashed since.
   */
  confirmedBeforeCrashMs(node: NodeId, term: Term, index: LogIndex): number | undefined {
    const ack = this.#followers.get(node)?.acksByTerm.get(term);
    if (ack === undefined || ack.endIndex < index) return undefined;
    return (this.#lastCrashMs.get(node) ?? 0) >= ack.atMs ? ack.atMs : undefined;
  }

  /** The last AppendEntries of `leader` that `follower` has answered. */
  lastAnsweredAppend(leader: NodeId, follower: NodeId): AnsweredAppend | undefined {
    return this.#answeredAppends.get(leader, follower);
  }
}
