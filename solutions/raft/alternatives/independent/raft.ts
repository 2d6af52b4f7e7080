/**
 * A pipelined Raft. The leader streams batches without waiting for replies, and writes to its own
 * disk meanwhile. A follower lets a batch that has overtaken another wait for it. Heartbeats are
 * separate from replication. All persistent state, snapshots included, is in one journal: a handler
 * changes memory at once, and holds back its reply until the journal has caught up.
 */
import type { NodeId } from 'faultlab/node';
import { DiskError } from 'faultlab/node';
import type {
  Command,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  LogEntry,
  LogIndex,
  Proposal,
  RaftContext,
  RaftNode,
  RaftState,
  RequestVoteArgs,
  RequestVoteReply,
  Term,
} from '../../contract.ts';
import { Journal } from './journal.ts';
import { Leader } from './leader.ts';
import type { Snapshot } from './log.ts';
import { Log } from './log.ts';
import type { AppendArgs, AppendReply, Context } from './messages.ts';
import { RPC_OPTIONS } from './messages.ts';

/** An election timeout is between this and twice this. */
const ELECTION_MS = 250;
/** For this long after a message of its leader, a node supports no candidate (thesis §4.2.3). */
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
  #log = new Log();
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
  #halted = false;

  constructor(node: RaftContext) {
    this.#node = node;
    this.#journal = new Journal(node.disk, {
      checkpoint: () => ({
        hardState: this.#hardState,
        snapshot: this.#log.snapshot,
        entries: this.#log.entries,
      }),
      onFailure: (error) => this.#halt(error),
    });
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
  }

  /** @see RaftNode.start */
  async start(): Promise<void> {
    try {
      const records = await this.#journal.recover();
      if (records !== undefined) this.#replay(...records);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#halt(error);
      return;
    }
    this.#journal.rewrite();
    if (this.#log.snapshot.index > 0) this.#restore();
    this.#restartTimer();
    this.#markRecovered();
  }

  /** @see RaftNode.propose */
  propose(command: Command): Proposal {
    const { term } = this.#hardState;
    if (this.#leader === undefined) return { isLeader: false, term, index: 0 };
    return { isLeader: true, term, index: this.#appendAsLeader(this.#leader, command) };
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
    };
  }

  /** @see RaftNode.snapshot */
  snapshot(index: LogIndex, data: string): void {
    if (index <= this.#log.snapshot.index) return;
    this.#log.compact({ index, term: this.#log.termAt(index), data });
    this.#journal.rewrite();
  }

  /** @see RaftNode.readIndex */
  readIndex(): Promise<LogIndex | null> {
    return this.#leader?.readIndex() ?? Promise.resolve(null);
  }

  // ── Persistence

  #replay(checkpoint: Checkpoint, ...changes: Change[]): void {
    this.#hardState = checkpoint.hardState;
    this.#log = new Log(checkpoint.snapshot, [...checkpoint.entries]);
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
    if (this.#halted) return new Promise(() => {});
    let reply = handle();
    for (;;) {
      await this.#journal.sync();
      if (reply.term === this.#hardState.term) return reply;
      reply = { ...refusal, term: this.#hardState.term } as Reply;
    }
  }

  #halt(error: DiskError): void {
    this.#node.log(`silent until the next boot: ${error.message}`);
    this.#halted = true;
    this.#stepDown(this.#hardState.term);
    this.#stopTimer();
  }

  // ── Elections

  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timerEpoch++;
  }

  #restartTimer(): void {
    this.#stopTimer();
    if (this.#halted) return;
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

  #preVote(): void {
    this.#restartTimer();
    const epoch = this.#timerEpoch;
    const { term } = this.#hardState;
    this.#requestVotes('preVote', term + 1, () => {
      if (epoch === this.#timerEpoch && term === this.#hardState.term)
        void this.#campaign(term + 1);
    });
  }

  async #campaign(term: Term): Promise<void> {
    const isStillCandidate = () => this.#isCandidate && this.#hardState.term === term;
    this.#setHardState({ term, votedFor: this.#node.id });
    this.#isCandidate = true;
    this.#stopTimer();
    const epoch = this.#timerEpoch;
    await this.#journal.sync();
    // The timeout begins only now, so that a slow disk does not use it up.
    if (epoch === this.#timerEpoch) this.#restartTimer();
    if (!isStillCandidate()) return;
    this.#requestVotes('requestVote', term, () => {
      if (isStillCandidate()) this.#becomeLeader(term);
    });
  }

  /** Asks all peers, and calls `onQuorum` once when a majority, with this node, has said yes. */
  #requestVotes(method: 'preVote' | 'requestVote', term: Term, onQuorum: () => void): void {
    const { id, peers } = this.#node;
    const { lastIndex, lastTerm } = this.#log;
    const args = { term, candidateId: id, lastLogIndex: lastIndex, lastLogTerm: lastTerm };
    let votesNeeded = Math.floor((peers.length + 1) / 2);
    if (votesNeeded === 0) onQuorum();
    for (const peer of peers) {
      this.#node.call(peer, method, args, RPC_OPTIONS).then(
        (reply) => {
          if (reply.term > this.#hardState.term) this.#stepDown(reply.term);
          else if (reply.voteGranted && --votesNeeded === 0) onQuorum();
        },
        () => {}, // no reply is no vote
      );
    }
  }

  #becomeLeader(term: Term): void {
    this.#isCandidate = false;
    this.#stopTimer();
    this.#leader = new Leader(
      {
        node: this.#node,
        log: this.#log,
        commitIndex: () => this.#commitIndex,
        commit: (index) => this.#commit(index),
        stepDown: (newTerm) => this.#stepDown(newTerm),
      },
      term,
    );
    this.#appendAsLeader(this.#leader, null);
  }

  #onPreVote(args: RequestVoteArgs): RequestVoteReply {
    const { term } = this.#hardState;
    return { term, voteGranted: args.term > term && !this.#hasLeader() && this.#isUpToDate(args) };
  }

  #onRequestVote(args: RequestVoteArgs): RequestVoteReply {
    if (this.#hasLeader()) return { term: this.#hardState.term, voteGranted: false };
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

  /** Appends an entry as leader, and sends it while the disk writes it. */
  #appendAsLeader(leader: Leader, command: Command | null): LogIndex {
    const index = this.#log.lastIndex + 1;
    this.#store(index, [{ term: this.#hardState.term, command }]);
    void this.#journal.sync().then(() => leader.onPersisted(index));
    leader.replicate();
    return index;
  }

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
    const { lastIncludedIndex: index, lastIncludedTerm: term, data } = args;
    if (this.#follow(args.term) && index > this.#lastApplied) {
      this.#log.compact({ index, term, data });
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
      const { term, command } = this.#log.at(index);
      this.#node.emit('apply', { index, term, command });
    }
  }
}
