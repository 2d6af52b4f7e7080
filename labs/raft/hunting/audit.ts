/**
 * Rules that see a broken promise when it is broken. The harm that follows, two leaders or a lost command, takes
 * several more faults in the right order, which chance seldom brings.
 */
import type { Cluster, NodeId, WireMessage } from 'faultlab';
import { s } from '../../kit/words.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  LogIndex,
  RaftOutputs,
  RaftState,
  RequestVoteArgs,
  RequestVoteReply,
  Term,
} from '../contract.ts';
import { raft } from '../workload.ts';

type Applied = RaftOutputs['apply'];

interface Given {
  readonly term: Term;
  readonly to: NodeId;
  readonly atMs: number;
}

/** What the leader of a term has sent: the highest index, and the highest leaderCommit. */
interface Sent {
  end: LogIndex;
  committed: LogIndex;
}

export const audit = (cluster: Cluster) => cluster.state('raft audit', () => new Audit(cluster));

class Audit {
  readonly #cluster: Cluster;
  /** Those that have acted on their logs in this life. Others may still be reading them. */
  readonly #awake = new Set<NodeId>();
  /** In this life. */
  readonly #applied = new Map<NodeId, Applied>();
  readonly #votes = new Map<NodeId, Given>();
  readonly #led = new Map<NodeId, Given>();
  /** No message has left before the audit began. */
  readonly #hasSeenAll: boolean;
  /** Empty unless it has seen all. */
  readonly #sent = new Map<Term, Sent>();
  /** In this life: the last term of which a node has confirmed an entry to the leader of that term. */
  readonly #followed = new Map<NodeId, Term>();
  /** For each request for a pre-vote, what its receiver had applied when the first such was sent, unless it has crashed. */
  readonly #asked = new Map<NodeId, Map<string, Applied | undefined>>();
  #committed: (Applied & { readonly node: NodeId; readonly atMs: number }) | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#hasSeenAll = cluster.count('messages') === 0;
    cluster.onBoot((node) => {
      this.#awake.delete(node);
      this.#applied.delete(node);
      this.#followed.delete(node);
      const asked = this.#asked.get(node);
      for (const key of asked?.keys() ?? []) asked?.set(key, undefined);
    });
    cluster.onEmit((node, name, value) => {
      if (name !== 'apply') return;
      const entry = value as Applied;
      this.#applied.set(node, entry);
      if (entry.index <= (this.#committed?.index ?? 0)) return;
      this.#committed = { ...entry, node, atMs: cluster.nowMs };
      cluster.after(0, () => {
        this.#expectOnMajority();
        this.#expectOfOwnTerm();
      });
    });
  }

  /** To be told of messages as they leave. What it does not see, it does not judge. */
  see(m: WireMessage): void {
    const { from, to, method, kind } = m;
    if (!['preVote', 'requestVote', 'appendEntries', 'installSnapshot'].includes(method)) return;
    const { term } = (kind === 'request' ? m.body : m.args) as { term: Term };
    const given = { term, to, atMs: this.#cluster.nowMs };
    if (kind === 'request') {
      this.#wake(from);
      if (method === 'requestVote' && this.#hasSeenAll && !this.#sent.has(term))
        this.#sent.set(term, { end: 0, committed: 0 });
      if (method === 'appendEntries') this.#led.set(from, given);
      this.#noteSent(m, this.#sent.get(term));
    } else if (method === 'requestVote' && (m.body as RequestVoteReply).voteGranted) {
      this.#votes.set(from, given);
    } else if (method === 'appendEntries' && (m.body as AppendEntriesReply).success) {
      this.#wake(from);
      const { prevLogTerm, entries } = m.args as AppendEntriesArgs;
      const isOfTerm = (entries.at(-1)?.term ?? prevLogTerm) === term;
      if (!isOfTerm || this.#followed.get(from) === term) return;
      this.#followed.set(from, term);
      this.#cluster.after(0, () => this.#expectNoTail(from, term));
    }
  }

  #noteSent({ method, body }: WireMessage, sent: Sent | undefined): void {
    if (sent === undefined || (method !== 'appendEntries' && method !== 'installSnapshot')) return;
    const args = body as Partial<AppendEntriesArgs & InstallSnapshotArgs>;
    const end = args.lastIncludedIndex ?? (args.prevLogIndex ?? 0) + (args.entries?.length ?? 0);
    sent.end = Math.max(sent.end, end);
    sent.committed = Math.max(sent.committed, args.leaderCommit ?? end);
  }

  /** The same, for programs that pass part E: a pre-vote is given only to a log that could get a vote. */
  seePreVote(m: WireMessage): void {
    if (m.method !== 'preVote') return;
    const [voter, candidate] = m.kind === 'request' ? [m.to, m.from] : [m.from, m.to];
    const { lastLogTerm, lastLogIndex } = (
      m.kind === 'request' ? m.body : m.args
    ) as RequestVoteArgs;
    const key = `${candidate} ${lastLogTerm} ${lastLogIndex}`;
    const asked = this.#asked.get(voter) ?? new Map<string, Applied | undefined>();
    this.#asked.set(voter, asked);
    if (m.kind === 'request' && !asked.has(key)) asked.set(key, this.#applied.get(voter));
    const had = asked.get(key);
    if (m.kind === 'request' || !(m.body as RequestVoteReply).voteGranted || !had) return;
    if ((lastLogTerm - had.term || lastLogIndex - had.index) >= 0) return;
    const evidence = `${voter} had applied index ${had.index} (term ${had.term}); at ${s(this.#cluster.nowMs)} it would vote for ${candidate}, whose log ends at index ${lastLogIndex} (term ${lastLogTerm})`;
    this.#cluster.after(0, () =>
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'vote-for-older-log',
        rule: 'A node would vote only for a candidate whose log is at least as up to date as its own (Raft §5.4.1, thesis §9.6)',
        evidence,
        lookAt: 'which of two logs is more up to date, and is it compared before each pre-vote?',
      }),
    );
  }

  #wake(node: NodeId): void {
    if (this.#awake.has(node)) return;
    this.#awake.add(node);
    this.#cluster.after(0, () => {
      this.#expectRemembered(node);
      this.#expectOnMajority();
    });
  }

  #stateOf(node: NodeId): RaftState | undefined {
    const isKnown = this.#awake.has(node) && this.#cluster.isUp(node);
    return isKnown ? raft(this.#cluster).state(node) : undefined;
  }

  #expectRemembered(node: NodeId): void {
    const state = this.#stateOf(node);
    if (state === undefined) return;
    const [led, vote] = [this.#led.get(node), this.#votes.get(node)];
    const now = `at ${s(this.#cluster.nowMs)}, after a crash, it is in term ${state.term}`;
    if (led !== undefined && state.term < led.term)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'term-monotonic',
        rule: 'Terms only grow (Raft §5.1): currentTerm increases monotonically, on stable storage',
        evidence: `${node} led term ${led.term} at ${s(led.atMs)}; ${now}`,
        lookAt: 'a vote for oneself is a vote: where is it when it is counted?',
      });
    if (vote?.term === state.term && state.votedFor === null)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'vote-forgotten',
        rule: 'A vote is remembered for the whole of its term (Raft Figure 2, persistent state)',
        evidence: `${node} voted for ${vote.to} in term ${vote.term} at ${s(vote.atMs)}; ${now} and has voted for nobody`,
        lookAt: 'where is votedFor after a crash, and what does a node write when it boots?',
      });
  }

  /** What follows an entry of a term is of that term or a later one. */
  #expectNoTail(node: NodeId, term: Term): void {
    const [state, sent] = [this.#stateOf(node), this.#sent.get(term)];
    if (state?.term !== term || sent === undefined || state.lastLogIndex <= sent.end) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'replaced-entries-kept',
      rule: 'An entry that conflicts is deleted with all that follow it (Raft Figure 2, AppendEntries, 3; Figure 13, 7)',
      evidence: `${node} has confirmed an entry of term ${term}, whose leader has sent none beyond index ${sent.end}; at ${s(this.#cluster.nowMs)} its log ends at ${state.lastLogIndex}`,
      lookAt:
        'where are the entries at the end of this log from: before a snapshot, or from its files?',
    });
  }

  /** An older entry that every node holds is safe, too (§5.4.2). */
  #expectOfOwnTerm(): void {
    if (this.#committed === undefined || !this.#hasSeenAll) return;
    const { index, term, node, atMs } = this.#committed;
    const state = this.#stateOf(node);
    if (state?.role !== 'leader' || state.term <= term || state.commitIndex !== index) return;
    const wasTold = [...this.#sent].some(
      ([of, sent]) => of < state.term && sent.committed >= index,
    );
    if (wasTold || this.#lacking(index).length === 0) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'old-term-committed',
      about: { nodes: [node], atMs },
      rule: 'A leader commits by counting only entries of its own term (Raft §5.4.2, Figure 8)',
      evidence: `at ${s(atMs)} ${node}, the leader of term ${state.term}, committed up to index ${index}, which is of term ${term}; ${raft(this.#cluster).describe()}`,
      lookAt: 'may a leader call an entry of an older term committed because a majority has it?',
    });
  }

  #lacking(index: LogIndex): NodeId[] {
    return this.#cluster.nodes.filter((id) => (this.#stateOf(id)?.lastLogIndex ?? index) < index);
  }

  #expectOnMajority(): void {
    if (this.#committed === undefined) return;
    const { index, node, atMs } = this.#committed;
    const { nodes, nowMs } = this.#cluster;
    const lacking = this.#lacking(index);
    if (2 * lacking.length < nodes.length) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'committed-without-majority',
      about: { atMs },
      rule: 'Only what a majority holds is committed (Raft §5.3)',
      evidence: `${node} applied index ${index} at ${s(atMs)}; at ${s(nowMs)} the logs of ${lacking.join(',')} end before it: ${raft(this.#cluster).describe()}`,
      lookAt: 'which nodes did the leader count, and did each have this entry on its disk by then?',
    });
  }
}
