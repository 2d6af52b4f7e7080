/**
 * A pipelined Raft with changing members. "§" cites Ongaro's thesis.
 *
 * The leader streams batches without waiting for replies, and writes to its own disk meanwhile. A
 * follower lets a batch that has overtaken another wait for it. Heartbeats are separate from
 * replication. All persistent state, snapshots included, is in one journal: a handler changes
 * memory at once, and holds back its reply until the journal has caught up.
 */
import type { NodeId } from 'faultlab/node';
import type {
  Command,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  LogEntry,
  LogIndex,
  Members,
  Proposal,
  RaftContext,
  RaftNode,
  RaftState,
  RequestVoteArgs,
  RequestVoteReply,
  Term,
  TimeoutNowArgs,
} from '../../contract.ts';
import { initialConfiguration } from '../../contract.ts';
import { isQuorum, votersOf } from './configuration.ts';
import { Journal } from './journal.ts';
import { Leader } from './leader.ts';
import type { Snapshot } from './log.ts';
import { Log } from './log.ts';
import type { AppendArgs, AppendReply, Context, VoteArgs } from './messages.ts';
import { RPC_OPTIONS } from './messages.ts';

/** An election timeout is between this and twice this. */
const ELECTION_MS = 250;
/** For this long after a message of its leader, a node supports no candidate (§4.2.3). */
const LEADER_LEASE_MS = 200;
/** How long a batch waits for those that it has overtaken. */
const REORDER_MS = 30;

interface HardState {
  readonly term: Term;
  readonly votedFor: NodeId | null;
}

interface Checkpoint {
  readonly hardState: HardState;
  readonly snapshot: Snapshot;
  readonly entries: readonly LogEntry[];
}

type Change = HardState | { readonly first: LogIndex; readonly entries: readonly LogEntry[] };

export default class Raft implements RaftNode {
  readonly #node: Context;
  readonly #journal: Journal<Checkpoint, Change>;
  #hardState: HardState = { term: 0, votedFor: null };
  #log: Log;
  #commitIndex: LogIndex = 0;
  #lastApplied: LogIndex = 0;

  #leader: Leader | undefined;
  #isCandidate = false;
  /** Counts the restarts of the election timer. A pre-vote is void after the next one. */
  #timerEpoch = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #leaderHeardMs = Number.NEGATIVE_INFINITY;
  /** Batches that wait until the log reaches their `prevLogIndex`. */
  readonly #earlyBatches = new Set<{ readonly prev: LogIndex; readonly resume: () => void }>();

  #markRecovered: () => void = () => {};
  readonly #recovered = new Promise<void>((resolve) => {
    this.#markRecovered = resolve;
  });

  constructor(node: RaftContext) {
    this.#node = node;
    this.#log = new Log({ index: 0, term: 0, data: '', configuration: initialConfiguration(node) });
    this.#journal = new Journal(node.disk, () => ({
      hardState: this.#hardState,
      snapshot: this.#log.snapshot,
      entries: this.#log.entries,
    }));
    this.#node.serve('preVote', (args) =>
      this.#respond(() => this.#onPreVote(args), { voteGranted: false }),
    );
    this.#node.serve('requestVote', (args) =>
      this.#respond(() => this.#onRequestVote(args), { voteGranted: false }),
    );
    this.#node.serve('appendEntries', async (args) => {
      if (args.pipelined) await this.#awaitPredecessors(args.prevLogIndex);
      return this.#respond<AppendReply>(() => this.#onAppendEntries(args), { success: false });
    });
    this.#node.serve('installSnapshot', (args) =>
      this.#respond(() => this.#onInstallSnapshot(args), {}),
    );
    this.#node.serve('timeoutNow', (args) => this.#respond(() => this.#onTimeoutNow(args), {}));
  }

  /** @see RaftNode.start */
  async start(): Promise<void> {
    const records = await this.#journal.recover();
    if (records !== undefined) this.#replay(...records);
    this.#journal.rewrite();
    if (this.#log.snapshot.index > 0) this.#restore();
    this.#restartTimer();
    this.#markRecovered();
  }

  /** @see RaftNode.propose */
  propose(command: Command): Proposal {
    const { term } = this.#hardState;
    const leader = this.#leader;
    if (leader === undefined || leader.isTransferring) return { isLeader: false, term, index: 0 };
    return { isLeader: true, term, index: leader.append({ command }) };
  }

  /** @see RaftNode.inspect */
  inspect(): RaftState {
    const nonLeaderRole = this.#isCandidate ? 'candidate' : 'follower';
    return {
      role: this.#leader === undefined ? nonLeaderRole : 'leader',
      term: this.#hardState.term,
      votedFor: this.#hardState.votedFor,
      commitIndex: this.#commitIndex,
      lastApplied: this.#lastApplied,
      lastLogIndex: this.#log.lastIndex,
      lastLogTerm: this.#log.lastTerm,
      configuration: this.#log.configuration,
    };
  }

  /** @see RaftNode.snapshot */
  snapshot(index: LogIndex, data: string): void {
    if (index <= this.#log.snapshot.index) return;
    const configuration = this.#log.configurationAt(index);
    this.#log.compact({ index, term: this.#log.termAt(index), data, configuration });
    this.#journal.rewrite();
  }

  /** @see RaftNode.changeMembers */
  changeMembers(members: Members): boolean {
    return this.#leader?.changeMembers(members) ?? false;
  }

  /** @see RaftNode.transferLeadership */
  transferLeadership(to: NodeId): boolean {
    return this.#leader?.transferTo(to) ?? false;
  }

  // ── Persistence

  #replay(checkpoint: Checkpoint, ...changes: Change[]): void {
    this.#hardState = checkpoint.hardState;
    this.#log = new Log(checkpoint.snapshot, checkpoint.entries);
    for (const change of changes) {
      if ('first' in change) this.#log.replaceFrom(change.first, change.entries);
      else this.#hardState = change;
    }
  }

  #setHardState(hardState: HardState): void {
    this.#hardState = hardState;
    this.#journal.record(hardState);
  }

  #store(first: LogIndex, entries: readonly LogEntry[]): void {
    this.#log.replaceFrom(first, entries);
    this.#journal.record({ first, entries });
  }

  /** Runs a handler and replies once its effects are durable, or refuses if the term changed. */
  async #respond<Reply extends { readonly term: Term }>(
    handle: () => Reply,
    refusal: Omit<Reply, 'term'>,
  ): Promise<Reply> {
    await this.#recovered;
    let reply = handle();
    for (;;) {
      await this.#journal.sync();
      if (reply.term === this.#hardState.term) return reply;
      reply = { ...refusal, term: this.#hardState.term } as Reply;
    }
  }

  // ── Elections

  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timerEpoch++;
  }

  #restartTimer(): void {
    this.#stopTimer();
    this.#timer = setTimeout(() => this.#preVote(), ELECTION_MS * (1 + Math.random()));
  }

  #stepDown(term: Term): void {
    if (term > this.#hardState.term) this.#setHardState({ term, votedFor: null });
    this.#isCandidate = false;
    if (this.#leader === undefined) return;
    this.#leader.end();
    this.#leader = undefined;
    this.#restartTimer();
  }

  /**
   * A voter that is being removed may have the only log that can win, until that commits (§4.2.2).
   */
  #mayCampaign(): boolean {
    const log = this.#log;
    const isVoterAt = (index: LogIndex) => votersOf(log.configurationAt(index)).has(this.#node.id);
    if (isVoterAt(log.lastIndex)) return true;
    return log.configurationIndex > this.#commitIndex && isVoterAt(log.configurationIndex - 1);
  }

  #preVote(): void {
    this.#restartTimer();
    if (!this.#mayCampaign()) return;
    const epoch = this.#timerEpoch;
    const { term } = this.#hardState;
    this.#requestVotes('preVote', { term: term + 1 }, () => {
      if (epoch === this.#timerEpoch && term === this.#hardState.term)
        void this.#campaign(term + 1);
    });
  }

  /** Skips the pre-vote, which all who hear the leader would refuse. */
  #onTimeoutNow({ term }: TimeoutNowArgs): { readonly term: Term } {
    if (term === this.#hardState.term && this.#mayCampaign()) void this.#campaign(term + 1, true);
    return { term: this.#hardState.term };
  }

  async #campaign(term: Term, transfer = false): Promise<void> {
    const isStillCandidate = () => this.#isCandidate && this.#hardState.term === term;
    this.#setHardState({ term, votedFor: this.#node.id });
    this.#isCandidate = true;
    this.#stopTimer();
    const epoch = this.#timerEpoch;
    await this.#journal.sync();
    // The timeout begins only now, so that a slow disk does not use it up.
    if (epoch === this.#timerEpoch) this.#restartTimer();
    if (!isStillCandidate()) return;
    this.#requestVotes('requestVote', { term, transfer }, () => {
      if (isStillCandidate()) this.#becomeLeader(term);
    });
  }

  /**
   * Asks the voters, and calls `onQuorum` once when a quorum has said yes. This node need not be a
   * voter.
   */
  #requestVotes(
    method: 'preVote' | 'requestVote',
    election: Pick<VoteArgs, 'term' | 'transfer'>,
    onQuorum: () => void,
  ): void {
    const { id } = this.#node;
    const { lastIndex, lastTerm, configuration } = this.#log;
    const args = { ...election, candidateId: id, lastLogIndex: lastIndex, lastLogTerm: lastTerm };
    const votes = new Set<NodeId>();
    const hasWon = () => isQuorum(configuration, (voter) => votes.has(voter));
    const count = (voter: NodeId) => {
      if (hasWon()) return;
      votes.add(voter);
      if (hasWon()) onQuorum();
    };
    for (const peer of votersOf(configuration)) {
      if (peer === id) continue;
      this.#node.call(peer, method, args, RPC_OPTIONS).then(
        (reply) => {
          if (reply.voteGranted) count(peer);
          // A late refusal may be from a server that has been removed since.
          else if (reply.term > this.#hardState.term && !this.#hasLeader())
            this.#stepDown(reply.term);
        },
        () => {}, // no reply is no vote
      );
    }
    count(id);
  }

  #becomeLeader(term: Term): void {
    this.#isCandidate = false;
    this.#stopTimer();
    this.#leader = new Leader(
      {
        node: this.#node,
        log: this.#log,
        store: (entry) => {
          this.#store(this.#log.lastIndex + 1, [entry]);
          return this.#journal.sync();
        },
        commitIndex: () => this.#commitIndex,
        commit: (index) => this.#commit(index),
        stepDown: (newTerm) => this.#stepDown(newTerm),
      },
      term,
    );
    this.#leader.append({ command: null });
  }

  #onPreVote(args: RequestVoteArgs): RequestVoteReply {
    const { term } = this.#hardState;
    return { term, voteGranted: args.term > term && !this.#hasLeader() && this.#isUpToDate(args) };
  }

  /** Asks nothing about membership: the candidate may know a later configuration (§4.1). */
  #onRequestVote(args: VoteArgs): RequestVoteReply {
    // The target of an abandoned transfer may have been removed since. Then its log is behind.
    const isValidTransfer = args.transfer === true && this.#isUpToDate(args);
    if (this.#hasLeader() && !isValidTransfer)
      return { term: this.#hardState.term, voteGranted: false };
    if (args.term > this.#hardState.term) this.#stepDown(args.term);
    const { term, votedFor } = this.#hardState;
    const canVote = votedFor === null || votedFor === args.candidateId;
    const voteGranted = args.term === term && canVote && this.#isUpToDate(args);
    if (voteGranted) {
      if (votedFor === null) this.#setHardState({ term, votedFor: args.candidateId });
      this.#restartTimer();
    }
    return { term, voteGranted };
  }

  #hasLeader(): boolean {
    return this.#leader !== undefined || performance.now() - this.#leaderHeardMs < LEADER_LEASE_MS;
  }

  #isUpToDate({ lastLogIndex, lastLogTerm }: RequestVoteArgs): boolean {
    const { lastIndex, lastTerm } = this.#log;
    return lastLogTerm === lastTerm ? lastLogIndex >= lastIndex : lastLogTerm > lastTerm;
  }

  // ── Replication

  /** Follows the leader of `term`, unless that term is over. */
  #follow(term: Term): boolean {
    if (term < this.#hardState.term) return false;
    this.#stepDown(term);
    this.#leaderHeardMs = performance.now();
    this.#restartTimer();
    return true;
  }

  #awaitPredecessors(prev: LogIndex): Promise<void> | undefined {
    if (prev <= this.#log.lastIndex) return undefined;
    return new Promise((resolve) => {
      const resume = () => {
        clearTimeout(timer);
        this.#earlyBatches.delete(batch);
        resolve();
      };
      const timer = setTimeout(resume, REORDER_MS);
      const batch = { prev, resume };
      this.#earlyBatches.add(batch);
    });
  }

  #onAppendEntries(args: AppendArgs): AppendReply {
    if (!this.#follow(args.term)) return { term: this.#hardState.term, success: false };
    const { term, prevLogIndex, prevLogTerm, entries } = args;
    const log = this.#log;
    if (!log.matches(prevLogIndex, prevLogTerm)) {
      const index = log.lastPossibleMatch(prevLogIndex, prevLogTerm);
      return { term, success: false, hint: { index, term: log.termAt(index) } };
    }
    const firstNew = entries.findIndex(
      (entry, i) => !log.matches(prevLogIndex + 1 + i, entry.term),
    );
    if (firstNew >= 0) this.#store(prevLogIndex + 1 + firstNew, entries.slice(firstNew));
    this.#commit(Math.min(args.leaderCommit, prevLogIndex + entries.length));
    for (const batch of this.#earlyBatches) if (batch.prev <= log.lastIndex) batch.resume();
    return { term, success: true };
  }

  #onInstallSnapshot(args: InstallSnapshotArgs): InstallSnapshotReply {
    const { lastIncludedIndex: index, lastIncludedTerm: term, data, configuration } = args;
    if (this.#follow(args.term) && index > this.#lastApplied) {
      this.#log.compact({ index, term, data, configuration });
      this.#journal.rewrite();
      this.#restore();
    }
    return { term: this.#hardState.term };
  }

  #restore(): void {
    const { snapshot } = this.#log;
    this.#commitIndex = snapshot.index;
    this.#lastApplied = snapshot.index;
    this.#node.emit('restore', snapshot);
  }

  #commit(upTo: LogIndex): void {
    this.#commitIndex = Math.max(this.#commitIndex, upTo);
    while (this.#lastApplied < this.#commitIndex) {
      const index = ++this.#lastApplied;
      this.#node.emit('apply', { ...this.#log.at(index), index });
    }
  }
}
