/**
 * What the nodes have told each other, kept to say which step led to a broken rule. It never decides whether
 * a rule was broken: a program may have ways to tell and to learn that it does not know.
 */
import type { Failure, Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { s } from '../kit/words.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  LogEntry,
  LogIndex,
  RaftOutputs,
  RaftState,
  RequestVoteArgs,
  RequestVoteReply,
  Term,
} from './contract.ts';
import { membersOf } from './members.ts';
import { Table } from './table.ts';

/** The last index that a message speaks of. */
export const endOf = ({ prevLogIndex, entries }: AppendEntriesArgs) =>
  prevLogIndex + entries.length;

/** What a node has heard as a follower. */
interface Followed {
  /** The AppendEntries that came last. */
  last?: AppendEntriesArgs;
  /** For each term: up to where this node has confirmed the log of its leader, and since when. */
  readonly confirmed: Map<Term, { readonly end: LogIndex; readonly atMs: number }>;
  /** Up to here, messages that it has confirmed have shown that its log is committed. */
  vouched: LogIndex;
}

/** What a leader has heard: up to where each follower has confirmed the log of this term. */
interface Led {
  readonly term: Term;
  readonly ends: Map<NodeId, LogIndex>;
}

interface Vote {
  readonly voter: NodeId;
  readonly atMs: number;
  readonly args: RequestVoteArgs;
}

/** An entry, as it was applied first. */
export interface Applied {
  readonly index: LogIndex;
  readonly term: Term;
  readonly node: NodeId;
  readonly atMs: number;
  /** The highest term that had a leader then. */
  readonly underTerm: Term;
}

/** The last campaign of a node, and who has refused it. */
export interface Campaign {
  readonly method: 'preVote' | 'requestVote';
  readonly args: RequestVoteArgs;
  readonly atMs: number;
  readonly refusals: Map<NodeId, Term>;
}

/** The last AppendEntries from one node to another whose answer has arrived. */
export interface Exchange {
  readonly args: AppendEntriesArgs;
  readonly reply: AppendEntriesReply;
  readonly atMs: number;
}

const WITNESS = 'raft witness';

export class Witness {
  readonly #states = new Map<NodeId, Partial<RaftState>>();
  readonly #followed = new Map<NodeId, Followed>();
  readonly #led = new Map<NodeId, Led>();
  readonly #crashes = new Map<NodeId, number>();
  readonly #votes = new Map<string, Vote[]>();
  readonly #doubts = new Map<string, Failure>();
  readonly #exchanges = new Table<NodeId, NodeId, Exchange>();
  readonly campaigns = new Map<NodeId, Campaign>();
  /** Each entry that a leader has sent, by the term of that leader and the index. Log matching fills it. */
  readonly sent = new Table<Term, LogIndex, { entry: LogEntry; atMs: number }>();

  /** That of the run, once a node has booted. */
  static of(run: Pick<InvariantContext, 'state'>): Witness | undefined {
    return run.state<{ witness?: Witness }>(WITNESS, () => ({})).witness;
  }

  readonly invariant: Invariant = {
    name: 'witness',
    onBoot: (_node, watch) => {
      watch.state<{ witness?: Witness }>(WITNESS, () => ({})).witness = this;
    },
    onCrash: (node, watch) => {
      this.#crashes.set(node, watch.nowMs);
      this.#led.delete(node);
    },
    onState: (node, state) => void this.#states.set(node, (state ?? {}) as Partial<RaftState>),
    onSend: (m, watch) => this.#onSend(m, watch.nowMs),
    onDeliver: (m, watch) => this.#onDeliver(m, watch.nowMs),
    onEmit: (node, name, value, watch) => {
      if (name === 'apply') this.#onApply(node, value as RaftOutputs['apply'], watch);
    },
  };

  #onSend(m: WireMessage, atMs: number): void {
    if (m.kind === 'request') {
      if (m.method !== 'requestVote' && m.method !== 'preVote') return;
      const args = m.body as RequestVoteArgs;
      const last = this.campaigns.get(m.from);
      if (last?.method === m.method && last.args.term === args.term && last.atMs === atMs) return;
      this.campaigns.set(m.from, { method: m.method, args, atMs, refusals: new Map() });
    } else if (m.method === 'requestVote' && (m.body as RequestVoteReply).voteGranted) {
      const args = m.args as RequestVoteArgs;
      const key = `${args.term} ${m.to}`;
      const votes = this.#votes.get(key) ?? [];
      this.#votes.set(key, votes);
      votes.push({ voter: m.from, atMs, args });
    } else if (m.method === 'appendEntries' && (m.body as AppendEntriesReply).success) {
      const args = m.args as AppendEntriesArgs;
      this.#confirm(m.from, args.term, endOf(args), atMs);
      const followed = this.#follower(m.from);
      followed.vouched = Math.max(followed.vouched, Math.min(args.leaderCommit, endOf(args)));
    } else if (m.method === 'installSnapshot') {
      const { term, lastIncludedIndex } = m.args as InstallSnapshotArgs;
      if ((m.body as InstallSnapshotReply).term === term)
        this.#confirm(m.from, term, lastIncludedIndex, atMs);
    }
  }

  #follower(node: NodeId): Followed {
    let followed = this.#followed.get(node);
    if (followed === undefined) {
      followed = { confirmed: new Map(), vouched: 0 };
      this.#followed.set(node, followed);
    }
    return followed;
  }

  #confirm(node: NodeId, term: Term, end: LogIndex, atMs: number): void {
    const { confirmed } = this.#follower(node);
    if (end > (confirmed.get(term)?.end ?? -1)) confirmed.set(term, { end, atMs });
  }

  #onDeliver(m: WireMessage, atMs: number): void {
    if (m.kind === 'request') {
      if (m.method === 'appendEntries') this.#follower(m.to).last = m.body as AppendEntriesArgs;
      if (m.method !== 'installSnapshot') return;
      const followed = this.#follower(m.to);
      const { lastIncludedIndex } = m.body as InstallSnapshotArgs;
      followed.vouched = Math.max(followed.vouched, lastIncludedIndex);
    } else if (m.method === 'appendEntries') {
      const args = m.args as AppendEntriesArgs;
      const reply = m.body as AppendEntriesReply;
      this.#exchanges.set(m.to, m.from, { args, reply, atMs });
      if (reply.success) this.#lead(m.to, m.from, args);
    } else if (m.method === 'requestVote' || m.method === 'preVote') {
      const reply = m.body as RequestVoteReply;
      const campaign = this.campaigns.get(m.to);
      const isOfIt =
        campaign?.method === m.method && campaign.args.term === (m.args as RequestVoteArgs).term;
      if (isOfIt && !reply.voteGranted) campaign.refusals.set(m.from, reply.term);
    }
  }

  #lead(leader: NodeId, follower: NodeId, args: AppendEntriesArgs): void {
    let led = this.#led.get(leader);
    if (led === undefined || led.term < args.term) {
      led = { term: args.term, ends: new Map() };
      this.#led.set(leader, led);
    }
    if (led.term === args.term)
      led.ends.set(follower, Math.max(led.ends.get(follower) ?? 0, endOf(args)));
  }

  /** Notes whether what is known of the wire explains why this node takes the entry for committed. */
  #onApply(node: NodeId, applied: RaftOutputs['apply'], watch: InvariantContext): void {
    const { role, term = 0 } = this.#states.get(node) ?? {};
    // Its state is from before this event, which may have deposed it.
    const isLeader = role === 'leader' && (this.#followed.get(node)?.last?.term ?? 0) <= term;
    const doubt = isLeader
      ? this.#doubtLeader(node, applied, watch)
      : this.#doubtFollower(node, applied, watch.nowMs);
    if (doubt !== undefined) this.#doubts.set(`${node} ${applied.index}`, doubt);
  }

  #doubtLeader(
    node: NodeId,
    { index }: RaftOutputs['apply'],
    watch: InvariantContext,
  ): Failure | undefined {
    const holders: NodeId[] = [];
    for (const [id, end] of this.#led.get(node)?.ends ?? []) if (end >= index) holders.push(id);
    const members = membersOf(watch).length;
    if (2 * (holders.length + 1) > members) return undefined;
    const who = holders.length === 0 ? 'nobody' : `only ${holders.join(', ')}`;
    return {
      kind: 'safety',
      ruleId: 'committed-without-majority',
      about: { atMs: watch.nowMs },
      rule: 'Only what a majority holds is committed (Raft §5.3)',
      evidence: `${node}, the leader, applied index ${index} at ${s(watch.nowMs)}; by then ${who} had confirmed it, in a cluster of ${members}`,
      lookAt: 'what exactly does the leader count before it moves commitIndex?',
    };
  }

  #doubtFollower(
    node: NodeId,
    { index, term, command }: RaftOutputs['apply'],
    atMs: number,
  ): Failure | undefined {
    const { last, confirmed, vouched } = this.#followed.get(node) ?? {};
    if (last === undefined || vouched === undefined || index <= vouched) return undefined;
    const end = Math.max(endOf(last), confirmed?.get(last.term)?.end ?? 0);
    if (index > Math.min(last.leaderCommit, end)) {
      return {
        kind: 'safety',
        ruleId: 'commits-too-far',
        about: { nodes: [node], atMs },
        rule: 'A follower commits no further than its leader has shown their logs to agree (Raft Figure 2, AppendEntries, 5)',
        evidence: `${node} applied index ${index} at ${s(atMs)}; the last AppendEntries had leaderCommit ${last.leaderCommit}, prevLogIndex ${last.prevLogIndex} and ${last.entries.length || 'no'} entries`,
        lookAt: 'up to which entry has this AppendEntries shown that the logs agree?',
      };
    }
    const own = this.sent.get(last.term, index)?.entry.term;
    if (own === undefined || own === term) return undefined;
    return {
      kind: 'safety',
      ruleId: 'conflict-kept',
      about: { nodes: [node], atMs },
      rule: 'A follower replaces entries that conflict with those of its leader (Raft Figure 2, AppendEntries, 2 and 3)',
      evidence: `${node} applied ${command ?? 'a no-op'} (term ${term}) at index ${index} at ${s(atMs)}; its leader ${last.leaderId} has an entry of term ${own} there`,
      lookAt: 'what does a follower compare before it says success, and what does it then replace?',
    };
  }

  /** Why one of `nodes` should not have applied `index`; undefined if nothing speaks against it. */
  doubt(index: LogIndex, nodes: readonly NodeId[]): Failure | undefined {
    for (const node of nodes) {
      const doubt = this.#doubts.get(`${node} ${index}`);
      if (doubt !== undefined) return doubt;
    }
    return undefined;
  }

  /**
   * How `leader` could be elected in `term` without an entry that had been applied: a voter held it, and voted all
   * the same. Undefined if all votes were right: then the entry should not have been applied.
   */
  wrongVote(leader: NodeId, term: Term, entry: Applied): Failure | undefined {
    for (const { voter, atMs, args } of this.#votes.get(`${term} ${leader}`) ?? []) {
      const heldMs = this.#heldMs(voter, entry);
      if (heldMs === undefined || heldMs > atMs) continue;
      const { lastLogIndex, lastLogTerm } = args;
      const isOlder =
        lastLogTerm < entry.term || (lastLogTerm === entry.term && lastLogIndex < entry.index);
      if (!isOlder) continue;
      const had = `${voter} had index ${entry.index} (term ${entry.term}) by ${s(heldMs)}`;
      const voted = `at ${s(atMs)} it voted for ${leader}, whose log ended at index ${lastLogIndex} (term ${lastLogTerm})`;
      const crashedMs = this.#crashes.get(voter) ?? 0;
      if (crashedMs >= heldMs && crashedMs <= atMs) {
        return {
          kind: 'safety',
          ruleId: 'durability',
          about: { nodes: [voter], atMs },
          rule: 'Durability: what was committed is there after any crash (Raft §5.4, Figure 2)',
          evidence: `${had}, and crashed at ${s(crashedMs)}; ${voted}`,
          lookAt: `was this entry on the disk of ${voter} when ${voter} was counted among those that hold it?`,
        };
      }
      return {
        kind: 'safety',
        ruleId: 'vote-for-older-log',
        about: { nodes: [voter], atMs },
        rule: 'A node votes only for a candidate whose log is at least as up to date as its own (Raft §5.4.1)',
        evidence: `${had}; ${voted}`,
        lookAt: 'which of two logs is more up to date, and is it compared before each vote?',
      };
    }
    return undefined;
  }

  /** Since when a node has held an entry that was applied later; undefined if the wire does not show it. */
  #heldMs(node: NodeId, { index, term, underTerm, ...applied }: Applied): number | undefined {
    if (node === applied.node) return applied.atMs;
    for (const [of, { end, atMs }] of this.#followed.get(node)?.confirmed ?? [])
      if (of >= term && of <= underTerm && end >= index) return atMs;
    return undefined;
  }

  /** When a node confirmed to the leader of `term` that it has the log up to `index`, and then crashed. */
  forgotMs(node: NodeId, term: Term, index: LogIndex): number | undefined {
    const confirmed = this.#followed.get(node)?.confirmed.get(term);
    if (confirmed === undefined || confirmed.end < index) return undefined;
    return (this.#crashes.get(node) ?? 0) >= confirmed.atMs ? confirmed.atMs : undefined;
  }

  /** The last AppendEntries of `leader` that `follower` has answered. */
  exchange(leader: NodeId, follower: NodeId): Exchange | undefined {
    return this.#exchanges.get(leader, follower);
  }
}
