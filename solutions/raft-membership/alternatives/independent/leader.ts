/**
 * One term of leadership: replication, commitment, changes of members and the transfer of
 * leadership. The object lasts for that term only, and ignores replies that arrive afterwards.
 */
import type { NodeId } from 'faultlab/node';
import type { LogEntry, LogIndex, Members, Term } from '../../contract.ts';
import { LAG_MAX } from '../../contract.ts';
import {
  isJoint,
  isQuorum,
  isValid,
  membersOf,
  quorumValue,
  transition,
  votersOf,
} from './configuration.ts';
import type { Log } from './log.ts';
import type { Context } from './messages.ts';
import { RPC_OPTIONS } from './messages.ts';
import { Progress } from './progress.ts';

const HEARTBEAT_MS = 50;
/** A leader resigns when it has heard no quorum for this many heartbeats (§6.2). */
const QUORUM_TIMEOUT_TICKS = 16;
/** A transfer is given up after this many heartbeats. The target may have to catch up first. */
const TRANSFER_TIMEOUT_TICKS = 20;
/** Fits into a message even if each character takes six bytes. */
const BATCH_CHARS = 128_000;

/** What a leader needs of its node. */
export interface Replica {
  readonly node: Context;
  readonly log: Log;
  /** Appends to the log, and resolves when the entry is durable. */
  store(entry: LogEntry): Promise<void>;
  commitIndex(): LogIndex;
  commit(index: LogIndex): void;
  /** Ends the leadership, and adopts `term` if it is higher. */
  stepDown(term: Term): void;
}

interface Transfer {
  readonly to: NodeId;
  ticksLeft: number;
}

export class Leader {
  readonly #replica: Replica;
  readonly #log: Log;
  readonly #term: Term;
  /**
   * The index of the first entry of this term. Only from here on may replicas be counted (§3.6.2).
   */
  readonly #firstIndex: LogIndex;
  readonly #followers = new Map<NodeId, Progress>();
  readonly #timer: ReturnType<typeof setInterval>;
  /** The last index on the leader's disk, written in parallel with replication (§10.2.1). */
  #durableIndex: LogIndex = 0;
  #transfer: Transfer | undefined;
  #ended = false;

  constructor(replica: Replica, term: Term) {
    this.#replica = replica;
    this.#log = replica.log;
    this.#term = term;
    this.#firstIndex = replica.log.lastIndex + 1;
    this.#timer = setInterval(() => this.#tick(), HEARTBEAT_MS);
  }

  end(): void {
    this.#ended = true;
    clearInterval(this.#timer);
  }

  /** The log must not grow meanwhile, or the target would lose its election (§3.10). */
  get isTransferring(): boolean {
    return this.#transfer !== undefined;
  }

  /** Appends an entry, and sends it while the disk writes it. */
  append(content: Omit<LogEntry, 'term'>): LogIndex {
    const stored = this.#replica.store({ ...content, term: this.#term });
    const index = this.#log.lastIndex;
    void stored.then(() => {
      this.#durableIndex = Math.max(this.#durableIndex, index);
      this.#advanceCommit();
    });
    this.#trackMembers();
    for (const [peer, progress] of this.#followers) this.#sendPending(peer, progress);
    return index;
  }

  changeMembers(wanted: Members): boolean {
    const { id, peers } = this.#replica.node;
    const current = this.#log.configuration;
    if (this.isTransferring || isJoint(current) || !this.#mayReconfigure()) return false;
    if (!isValid(wanted, [id, ...peers])) return false;
    const mayVote = (voter: NodeId) => current.voters.includes(voter) || this.#isCaughtUp(voter);
    if (!wanted.voters.every(mayVote)) return false;
    this.append({ command: null, configuration: transition(current, wanted) });
    return true;
  }

  transferTo(to: NodeId): boolean {
    const { configuration } = this.#log;
    // Leaving joint consensus would append an entry behind the target's back.
    if (this.isTransferring || isJoint(configuration)) return false;
    if (to === this.#replica.node.id || !configuration.voters.includes(to)) return false;
    this.#transfer = { to, ticksLeft: TRANSFER_TIMEOUT_TICKS };
    this.#sendTimeoutNow();
    return true;
  }

  /**
   * Whether another configuration may follow. The last one must be committed, and so must an entry
   * of this term: until then, a configuration of an earlier leader may still win an election.
   */
  #mayReconfigure(): boolean {
    return this.#replica.commitIndex() >= Math.max(this.#firstIndex, this.#log.configurationIndex);
  }

  /** A voter that lags would hold up commitment (§4.2.1). */
  #isCaughtUp(learner: NodeId): boolean {
    const match = this.#followers.get(learner)?.match ?? 0;
    return match > 0 && this.#replica.commitIndex() - match <= LAG_MAX;
  }

  /** Makes the other members the followers. A new one is probed with the last entry. */
  #trackMembers(): void {
    const members = membersOf(this.#log.configuration);
    members.delete(this.#replica.node.id);
    for (const peer of this.#followers.keys()) if (!members.has(peer)) this.#followers.delete(peer);
    for (const peer of members) {
      if (!this.#followers.has(peer)) this.#followers.set(peer, new Progress(this.#log.lastIndex));
    }
  }

  /** Tells the target to campaign if it has the whole log. Each heartbeat repeats that. */
  #sendTimeoutNow(): void {
    if (this.#transfer === undefined) return;
    const { to } = this.#transfer;
    const progress = this.#followers.get(to);
    if (progress?.match !== this.#log.lastIndex) return;
    const { node } = this.#replica;
    const args = { term: this.#term, leaderId: node.id };
    void this.#awaitReply(to, progress, node.call(to, 'timeoutNow', args, RPC_OPTIONS));
  }

  #tick(): void {
    for (const progress of this.#followers.values()) progress.tick();
    // Only the leader has no `Progress`, and it always counts as active.
    const isActive = (id: NodeId) =>
      (this.#followers.get(id)?.silentTicks ?? 0) < QUORUM_TIMEOUT_TICKS;
    if (!isQuorum(this.#log.configuration, isActive)) {
      this.#replica.stepDown(this.#term);
      return;
    }
    for (const [peer, progress] of this.#followers) {
      this.#heartbeat(peer, progress);
      this.#sendPending(peer, progress);
    }
    if (this.#transfer !== undefined && --this.#transfer.ticksLeft === 0)
      this.#transfer = undefined;
    this.#sendTimeoutNow();
  }

  /** False once the leadership has ended or the follower is removed, even if it is added again. */
  #isLeading(peer: NodeId, progress: Progress): boolean {
    return !this.#ended && this.#followers.get(peer) === progress;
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
    while (
      this.#isLeading(peer, progress) &&
      progress.maySend &&
      progress.next <= this.#log.lastIndex
    ) {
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
    const call = node.call(peer, 'appendEntries', args, RPC_OPTIONS);
    const reply = await this.#awaitReply(peer, progress, call);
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
    const { index, term, data, configuration } = this.#log.snapshot;
    const args = {
      term: this.#term,
      leaderId: node.id,
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      data,
      configuration,
    };
    progress.onSnapshotSent(index);
    const call = node.call(peer, 'installSnapshot', args, RPC_OPTIONS);
    const reply = await this.#awaitReply(peer, progress, call);
    if (reply === undefined || this.#ended) return;
    progress.onAck(index);
    this.#advanceCommit();
    this.#sendPending(peer, progress);
  }

  /** The reply to a call that has just been made, if one comes and accepts this leader. */
  async #awaitReply<Reply extends { readonly term: Term }>(
    peer: NodeId,
    progress: Progress,
    call: Promise<Reply>,
  ): Promise<Reply | undefined> {
    const reply = await call.catch(() => undefined);
    if (reply === undefined || !this.#isLeading(peer, progress)) return undefined;
    if (reply.term > this.#term) {
      this.#replica.stepDown(reply.term);
      return undefined;
    }
    progress.onReply();
    return reply;
  }

  /** Commits what a quorum has, and takes the step that a committed configuration calls for. */
  #advanceCommit(): void {
    if (this.#ended) return;
    const { id } = this.#replica.node;
    const replicated = quorumValue(this.#log.configuration, (voter) =>
      voter === id ? this.#durableIndex : (this.#followers.get(voter)?.match ?? 0),
    );
    if (replicated >= this.#firstIndex) this.#replica.commit(replicated);

    if (!this.#mayReconfigure()) return;
    const { configuration } = this.#log;
    if (isJoint(configuration)) {
      this.append({ command: null, configuration: { ...configuration, oldVoters: [] } });
    } else if (!votersOf(configuration).has(id)) {
      // Not earlier: the others may need this server's log to commit its removal (§4.2.2).
      this.#replica.stepDown(this.#term);
    }
  }
}
