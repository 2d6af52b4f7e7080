/**
 * Extra safety checks for hunts, which fail as soon as a node breaks a promise. The visible harm,
 * two leaders or a lost command, needs several more faults in the right order, which random plans
 * seldom produce.
 */

import type { NodeId, WireMessage } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import type {
  AppendEntriesArgs,
  InstallSnapshotArgs,
  LogIndex,
  RaftOutputs,
  RaftState,
  Term,
} from '../../contract.ts';
import type { RaftCluster, RaftMessage } from '../types.ts';
import { raft } from '../workload.ts';

type AppliedEntry = RaftOutputs['apply'];

interface SentInTerm {
  readonly term: Term;
  readonly to: NodeId;
  readonly atMs: number;
}

/** What the leader of a term has sent: the highest index, and the highest leaderCommit. */
interface LeaderProgress {
  lastIndex: LogIndex;
  commitIndex: LogIndex;
}

export const auditOf = (cluster: RaftCluster) =>
  cluster.state('raft audit', () => new Audit(cluster));

class Audit {
  readonly #cluster: RaftCluster;
  /** Nodes that have used their log since they booted. Others may still be reading it. */
  readonly #recovered = new Set<NodeId>();
  /** The last entry that each node has applied since it booted. */
  readonly #applied = new Map<NodeId, AppliedEntry>();
  readonly #votes = new Map<NodeId, SentInTerm>();
  readonly #lastLeaderMessages = new Map<NodeId, SentInTerm>();
  /** True if the audit began before the first message was sent. */
  readonly #hasFullHistory: boolean;
  /** The progress of each term's leader. It stays empty unless `#hasFullHistory` is true. */
  readonly #progressByTerm = new Map<Term, LeaderProgress>();
  /**
   * The last term in which each node, since it booted, has confirmed an entry of that same term.
   */
  readonly #followedTerm = new Map<NodeId, Term>();
  /**
   * What each voter had applied when a pre-vote request was first sent to it. A crash of the voter
   * clears the values.
   */
  readonly #appliedAtPreVote = new Map<NodeId, Map<string, AppliedEntry | undefined>>();
  #highestCommitted: (AppliedEntry & { readonly node: NodeId; readonly atMs: number }) | undefined;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
    this.#hasFullHistory = cluster.count('messages') === 0;
    cluster.onBoot((node) => {
      this.#recovered.delete(node);
      this.#applied.delete(node);
      this.#followedTerm.delete(node);
      const appliedByRequest = this.#appliedAtPreVote.get(node);
      for (const key of appliedByRequest?.keys() ?? []) appliedByRequest?.set(key, undefined);
    });
    cluster.onEmit((node, name, value) => {
      if (name !== 'apply') return;
      const entry = value;
      this.#applied.set(node, entry);
      if (entry.index <= (this.#highestCommitted?.index ?? 0)) return;
      this.#highestCommitted = { ...entry, node, atMs: cluster.nowMs };
      cluster.after(0, () => {
        this.#expectOnMajority();
        this.#expectCommitOfOwnTerm();
      });
    });
  }

  /** Call this for each message that is sent. Messages that it does not see are not checked. */
  observe(m: RaftMessage): void {
    const { from, to, method, kind } = m;
    if (!['preVote', 'requestVote', 'appendEntries', 'installSnapshot'].includes(method)) return;
    const { term } = m.args;
    const record = { term, to, atMs: this.#cluster.nowMs };
    if (kind === 'request') {
      this.#markRecovered(from);
      if (method === 'requestVote' && this.#hasFullHistory && !this.#progressByTerm.has(term))
        this.#progressByTerm.set(term, { lastIndex: 0, commitIndex: 0 });
      if (method === 'appendEntries') this.#lastLeaderMessages.set(from, record);
      this.#recordProgress(m, this.#progressByTerm.get(term));
    } else if (method === 'requestVote' && m.body.voteGranted) {
      this.#votes.set(from, record);
    } else if (method === 'appendEntries' && m.body.success) {
      this.#markRecovered(from);
      const { prevLogTerm, entries } = m.args;
      const endsInCurrentTerm = (entries.at(-1)?.term ?? prevLogTerm) === term;
      if (!endsInCurrentTerm || this.#followedTerm.get(from) === term) return;
      this.#followedTerm.set(from, term);
      this.#cluster.after(0, () => this.#expectNoStaleSuffix(from, term));
    }
  }

  #recordProgress({ method, body }: WireMessage, progress: LeaderProgress | undefined): void {
    if (progress === undefined || (method !== 'appendEntries' && method !== 'installSnapshot'))
      return;
    const args = body as Partial<AppendEntriesArgs & InstallSnapshotArgs>;
    const lastIndex =
      args.lastIncludedIndex ?? (args.prevLogIndex ?? 0) + (args.entries?.length ?? 0);
    progress.lastIndex = Math.max(progress.lastIndex, lastIndex);
    progress.commitIndex = Math.max(progress.commitIndex, args.leaderCommit ?? lastIndex);
  }

  /** Like `observe`, for part E: a pre-vote may be granted only to a log that could get a vote. */
  observePreVote(m: RaftMessage): void {
    if (m.method !== 'preVote') return;
    const [voter, candidate] = m.kind === 'request' ? [m.to, m.from] : [m.from, m.to];
    const { lastLogTerm, lastLogIndex } = m.args;
    const key = `${candidate} ${lastLogTerm} ${lastLogIndex}`;
    const appliedByRequest =
      this.#appliedAtPreVote.get(voter) ?? new Map<string, AppliedEntry | undefined>();
    this.#appliedAtPreVote.set(voter, appliedByRequest);
    if (m.kind === 'request' && !appliedByRequest.has(key))
      appliedByRequest.set(key, this.#applied.get(voter));
    const applied = appliedByRequest.get(key);
    if (m.kind === 'request' || !m.body.voteGranted || !applied) return;
    if ((lastLogTerm - applied.term || lastLogIndex - applied.index) >= 0) return;
    const evidence = `${voter} had applied index ${applied.index} (term ${applied.term}); at ${formatSeconds(this.#cluster.nowMs)} it would vote for ${candidate}, whose log ends at index ${lastLogIndex} (term ${lastLogTerm})`;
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

  #markRecovered(node: NodeId): void {
    if (this.#recovered.has(node)) return;
    this.#recovered.add(node);
    this.#cluster.after(0, () => {
      this.#expectTermAndVoteKept(node);
      this.#expectOnMajority();
    });
  }

  #stateOf(node: NodeId): RaftState | undefined {
    const isKnown = this.#recovered.has(node) && this.#cluster.isUp(node);
    return isKnown ? raft(this.#cluster).state(node) : undefined;
  }

  #expectTermAndVoteKept(node: NodeId): void {
    const state = this.#stateOf(node);
    if (state === undefined) return;
    const [leaderMessage, vote] = [this.#lastLeaderMessages.get(node), this.#votes.get(node)];
    const now = `at ${formatSeconds(this.#cluster.nowMs)}, after a crash, it is in term ${state.term}`;
    if (leaderMessage !== undefined && state.term < leaderMessage.term)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'term-monotonic',
        rule: 'Terms only grow (Raft §5.1): currentTerm increases monotonically, on stable storage',
        evidence: `${node} led term ${leaderMessage.term} at ${formatSeconds(leaderMessage.atMs)}; ${now}`,
        lookAt: 'a vote for oneself is a vote: where is it when it is counted?',
      });
    if (vote?.term === state.term && state.votedFor === null)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'vote-forgotten',
        rule: 'A vote is remembered for the whole of its term (Raft Figure 2, persistent state)',
        evidence: `${node} voted for ${vote.to} in term ${vote.term} at ${formatSeconds(vote.atMs)}; ${now} and has voted for nobody`,
        lookAt: 'where is votedFor after a crash, and what does a node write when it boots?',
      });
  }

  /** Terms never decrease along a log, so no old entries may follow those of the current leader. */
  #expectNoStaleSuffix(node: NodeId, term: Term): void {
    const [state, progress] = [this.#stateOf(node), this.#progressByTerm.get(term)];
    if (state?.term !== term || progress === undefined || state.lastLogIndex <= progress.lastIndex)
      return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'replaced-entries-kept',
      rule: 'An entry that conflicts is deleted with all that follow it (Raft Figure 2, AppendEntries, 3; Figure 13, 7)',
      evidence: `${node} has confirmed an entry of term ${term}, whose leader has sent none beyond index ${progress.lastIndex}; at ${formatSeconds(this.#cluster.nowMs)} its log ends at ${state.lastLogIndex}`,
      lookAt:
        'where are the entries at the end of this log from: before a snapshot, or from its files?',
    });
  }

  /** Checks Figure 8. Committing an older entry is safe only if every node holds it (§5.4.2). */
  #expectCommitOfOwnTerm(): void {
    if (this.#highestCommitted === undefined || !this.#hasFullHistory) return;
    const { index, term, node, atMs } = this.#highestCommitted;
    const state = this.#stateOf(node);
    if (state?.role !== 'leader' || state.term <= term || state.commitIndex !== index) return;
    const wasCommittedEarlier = [...this.#progressByTerm].some(
      ([earlierTerm, progress]) => earlierTerm < state.term && progress.commitIndex >= index,
    );
    if (wasCommittedEarlier || this.#nodesWithout(index).length === 0) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'old-term-committed',
      about: { nodes: [node], atMs },
      rule: 'A leader commits by counting only entries of its own term (Raft §5.4.2, Figure 8)',
      evidence: `at ${formatSeconds(atMs)} ${node}, the leader of term ${state.term}, committed up to index ${index}, which is of term ${term}; ${raft(this.#cluster).describe()}`,
      lookAt: 'may a leader call an entry of an older term committed because a majority has it?',
    });
  }

  #nodesWithout(index: LogIndex): NodeId[] {
    return this.#cluster.nodes.filter((id) => (this.#stateOf(id)?.lastLogIndex ?? index) < index);
  }

  #expectOnMajority(): void {
    if (this.#highestCommitted === undefined) return;
    const { index, node, atMs } = this.#highestCommitted;
    const { nodes, nowMs } = this.#cluster;
    const lacking = this.#nodesWithout(index);
    if (2 * lacking.length < nodes.length) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'committed-without-majority',
      about: { atMs },
      rule: 'Only what a majority holds is committed (Raft §5.3)',
      evidence: `${node} applied index ${index} at ${formatSeconds(atMs)}; at ${formatSeconds(nowMs)} the logs of ${lacking.join(',')} end before it: ${raft(this.#cluster).describe()}`,
      lookAt: 'which nodes did the leader count, and did each have this entry on its disk by then?',
    });
  }
}
