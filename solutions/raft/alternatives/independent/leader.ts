/**
 * One term of leadership: replication, commitment and reads. The object lasts for that term only,
 * and ignores replies that arrive afterwards.
 */
import type { NodeId } from 'faultlab/node';
import type { LogIndex, Term } from '../../contract.ts';
import type { Log } from './log.ts';
import type { Context } from './messages.ts';
import { quorumValue, RPC_OPTIONS } from './messages.ts';
import { Progress } from './progress.ts';

const HEARTBEAT_MS = 50;
/** A leader resigns when a majority has been silent for this many heartbeats (thesis §6.2). */
const QUORUM_TIMEOUT_TICKS = 16;
/** Fits into a message even if each character takes six bytes. */
const BATCH_CHARS = 128_000;

/** What a leader needs of its node. */
export interface Replica {
  readonly node: Context;
  readonly log: Log;
  commitIndex(): LogIndex;
  commit(index: LogIndex): void;
  /** Ends the leadership, and adopts `term` if it is higher. */
  stepDown(term: Term): void;
}

interface Read {
  readonly round: number;
  readonly resolve: (index: LogIndex | null) => void;
}

export class Leader {
  readonly #replica: Replica;
  readonly #log: Log;
  readonly #term: Term;
  /**
   * The index of the first entry of this term. Only from here on may replicas be counted (§5.4.2).
   */
  readonly #firstIndex: LogIndex;
  readonly #followers = new Map<NodeId, Progress>();
  readonly #timer: ReturnType<typeof setInterval>;
  /** The last index on the leader's disk, written in parallel with replication (thesis §10.2.1). */
  #durableIndex: LogIndex = 0;
  #round = 0;
  #reads: Read[] = [];
  #ended = false;

  constructor(replica: Replica, term: Term) {
    this.#replica = replica;
    this.#log = replica.log;
    this.#term = term;
    this.#firstIndex = replica.log.lastIndex + 1;
    for (const peer of replica.node.peers)
      this.#followers.set(peer, new Progress(this.#firstIndex));
    this.#timer = setInterval(() => this.#tick(), HEARTBEAT_MS);
  }

  end(): void {
    this.#ended = true;
    clearInterval(this.#timer);
    for (const read of this.#reads.splice(0)) read.resolve(null);
  }

  /** Sends newly appended entries to the followers. */
  replicate(): void {
    for (const [peer, progress] of this.#followers) this.#sendPending(peer, progress);
  }

  onPersisted(index: LogIndex): void {
    if (this.#ended) return;
    this.#durableIndex = Math.max(this.#durableIndex, index);
    this.#advanceCommit();
  }

  readIndex(): Promise<LogIndex | null> {
    return new Promise((resolve) => {
      this.#reads.push({ round: ++this.#round, resolve });
      for (const [peer, progress] of this.#followers) this.#heartbeat(peer, progress);
      this.#advanceCommit();
    });
  }

  #tick(): void {
    for (const progress of this.#followers.values()) progress.tick();
    if (this.#quorum(0, ({ silentTicks }) => -silentTicks) <= -QUORUM_TIMEOUT_TICKS) {
      this.#replica.stepDown(this.#term);
      return;
    }
    for (const [peer, progress] of this.#followers) {
      this.#heartbeat(peer, progress);
      this.#sendPending(peer, progress);
    }
  }

  /** Bases `prevLogIndex` on the match index, so it does not disturb the batches in flight. */
  #heartbeat(peer: NodeId, progress: Progress): void {
    void this.#sendEntries(
      peer,
      progress,
      Math.max(progress.match, this.#log.snapshot.index),
      false,
    );
  }

  #sendPending(peer: NodeId, progress: Progress): void {
    while (!this.#ended && progress.maySend && progress.next <= this.#log.lastIndex) {
      if (progress.next <= this.#log.snapshot.index) void this.#sendSnapshot(peer, progress);
      else void this.#sendEntries(peer, progress, progress.next - 1, true);
    }
  }

  async #sendEntries(
    peer: NodeId,
    progress: Progress,
    prevLogIndex: LogIndex,
    withEntries: boolean,
  ): Promise<void> {
    const { node } = this.#replica;
    const entries = withEntries ? this.#log.batch(prevLogIndex + 1, BATCH_CHARS) : [];
    const last = prevLogIndex + entries.length;
    const args = {
      term: this.#term,
      leaderId: node.id,
      prevLogIndex,
      prevLogTerm: this.#log.termAt(prevLogIndex),
      entries,
      leaderCommit: this.#replica.commitIndex(),
      pipelined: withEntries && !progress.idle,
    };
    if (withEntries) progress.onBatchSent(last);
    const reply = await this.#awaitReply(
      progress,
      node.call(peer, 'appendEntries', args, RPC_OPTIONS),
    );
    if (reply === undefined || this.#ended) return;
    if (reply.success) progress.onAck(last);
    else if (withEntries) {
      const { index, term } = reply.hint ?? { index: prevLogIndex - 1, term: this.#term };
      progress.onReject(prevLogIndex, this.#log.lastPossibleMatch(index, term));
    }
    this.#advanceCommit();
    this.#sendPending(peer, progress);
  }

  async #sendSnapshot(peer: NodeId, progress: Progress): Promise<void> {
    const { node } = this.#replica;
    const { index, term, data } = this.#log.snapshot;
    const args = {
      term: this.#term,
      leaderId: node.id,
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      data,
    };
    progress.onSnapshotSent(index);
    const reply = await this.#awaitReply(
      progress,
      node.call(peer, 'installSnapshot', args, RPC_OPTIONS),
    );
    if (reply === undefined || this.#ended) return;
    progress.onAck(index);
    this.#advanceCommit();
    this.#sendPending(peer, progress);
  }

  /** The reply to a call that has just been made, if one comes and accepts this leader. */
  async #awaitReply<Reply extends { readonly term: Term }>(
    progress: Progress,
    call: Promise<Reply>,
  ): Promise<Reply | undefined> {
    const round = this.#round;
    const reply = await call.catch(() => undefined);
    if (reply === undefined || this.#ended) return undefined;
    if (reply.term > this.#term) {
      this.#replica.stepDown(reply.term);
      return undefined;
    }
    progress.onReply(round);
    return reply;
  }

  /** Commits what a majority has, and answers the reads that a majority has confirmed. */
  #advanceCommit(): void {
    const replicated = this.#quorum(this.#durableIndex, ({ match }) => match);
    if (replicated >= this.#firstIndex) this.#replica.commit(replicated);

    const commitIndex = this.#replica.commitIndex();
    if (this.#reads.length === 0 || commitIndex < this.#firstIndex) return;
    const confirmed = this.#quorum(this.#round, ({ round }) => round);
    for (const read of this.#reads) if (read.round <= confirmed) read.resolve(commitIndex);
    this.#reads = this.#reads.filter((read) => read.round > confirmed);
  }

  #quorum(own: number, getValue: (progress: Progress) => number): number {
    return quorumValue([own, ...[...this.#followers.values()].map(getValue)]);
  }
}
