/**
 * The primary of one epoch. It replicates the log to each follower, advances the commit index, and
 * confirms that it is still primary. There is one instance per epoch, which does nothing once
 * closed.
 */
import { type NodeId, sleep } from 'faultlab/node';
import type {
  AppendReply,
  LogIndex,
  LogPosition,
  ReplicaContext,
  Snapshot,
  View,
} from './contract.ts';
import type { Log } from './log.ts';

const HEARTBEAT_MS = 50;
const TIMEOUT_MS = 150;
/** The most entries in one append. */
const BATCH = 100;
/** A get fails if a majority does not confirm this primary within this time. */
const CONFIRM_TIMEOUT_MS = 400;

export interface PrimaryCallbacks {
  commit(index: LogIndex): void;
  applied(): LogIndex;
  deposed(epoch: number): void;
  snapshot(): Snapshot;
}

interface Follower {
  readonly id: NodeId;
  next: LogIndex;
  /** The follower's log durably matches ours up to this index. */
  match: LogIndex;
  /** An entry that the follower committed in mode `async`, but that is not in our log. */
  divergedCommit: LogPosition | undefined;
  /** The last confirmation round in which the follower accepted us as primary. */
  round: number;
  wake: () => void;
}

export class Primary {
  readonly #node: ReplicaContext;
  readonly #view: View;
  readonly #log: Log;
  readonly #callbacks: PrimaryCallbacks;
  readonly #followers: readonly Follower[];
  /** The first entry of this epoch. */
  readonly #firstIndex: LogIndex;
  #durableIndex: LogIndex = 0;
  #round = 0;
  #isOpen = true;
  #waiting: { readonly until: () => boolean; readonly done: (isSatisfied: boolean) => void }[] = [];

  constructor(node: ReplicaContext, view: View, log: Log, callbacks: PrimaryCallbacks) {
    this.#node = node;
    this.#view = view;
    this.#log = log;
    this.#callbacks = callbacks;
    this.#firstIndex = log.last.index;
    this.#followers = view.replicas
      .filter((id) => id !== node.id)
      .map((id) => ({
        id,
        next: this.#firstIndex,
        match: 0,
        divergedCommit: undefined,
        round: 0,
        wake: () => {},
      }));
    for (const follower of this.#followers) void this.#replicate(follower);
  }

  /** Reports that the log is durable on our own disk up to `index`. */
  onDurable(index: LogIndex): void {
    this.#durableIndex = Math.max(this.#durableIndex, index);
    this.#advanceCommit();
  }

  /** Wakes the replication loops, because there is something to send. */
  wakeReplicators(): void {
    for (const { wake } of this.#followers) wake();
  }

  /** Resolves to true once `index` is committed, or to false if the epoch ends first. */
  waitForCommit(index: LogIndex): Promise<boolean> {
    return this.#waitUntil(() => this.#callbacks.applied() >= index);
  }

  /** True if no other primary can have acknowledged anything before this call. */
  async confirmLeadership(): Promise<boolean> {
    const round = ++this.#round;
    const isAsync = this.#view.mode === 'async';
    this.wakeReplicators();
    const hasQuorum = () =>
      1 + this.#followers.filter((follower) => follower.round >= round).length >
      this.#view.replicas.length / 2;
    const canRead = () => this.#callbacks.applied() >= this.#firstIndex && (isAsync || hasQuorum());
    return Promise.race([this.#waitUntil(canRead), sleep(CONFIRM_TIMEOUT_MS).then(() => false)]);
  }

  close(): void {
    this.#isOpen = false;
    for (const { done } of this.#waiting) done(false);
    this.wakeReplicators();
  }

  #waitUntil(until: () => boolean): Promise<boolean> {
    if (!this.#isOpen || until()) return Promise.resolve(this.#isOpen);
    return new Promise((done) => {
      this.#waiting.push({ until, done });
    });
  }

  #advanceCommit(): void {
    if (!this.#isOpen) return;
    const { mode, replicas } = this.#view;
    const others = this.#followers.map(({ match }) => match).sort((a, b) => b - a);
    const needed = { async: 0, quorum: Math.floor(replicas.length / 2), sync: others.length }[mode];
    const replicatedIndex = Math.min(this.#durableIndex, others[needed - 1] ?? this.#durableIndex);
    if (replicatedIndex >= this.#firstIndex && replicatedIndex > this.#callbacks.applied()) {
      this.#callbacks.commit(replicatedIndex);
      this.wakeReplicators(); // tells the followers the new commit index
    }
    const waiting = this.#waiting;
    this.#waiting = waiting.filter(({ until }) => !until());
    for (const waiter of waiting) if (!this.#waiting.includes(waiter)) waiter.done(true);
  }

  async #replicate(follower: Follower): Promise<void> {
    let [ackedCommit, ackedRound] = [-1, -1];
    while (this.#isOpen) {
      const commit = this.#callbacks.applied();
      const isBehind = follower.next <= this.#log.last.index || ackedCommit < commit;
      if (!isBehind && ackedRound >= this.#round) await this.#pause(follower);
      if (!this.#isOpen) return;
      const round = this.#round;
      const sentCommit = this.#callbacks.applied();
      try {
        const reply = await this.#sendTo(follower);
        if (reply.epoch > this.#view.epoch) return this.#callbacks.deposed(reply.epoch);
        [follower.round, ackedRound] = [round, round];
        if (reply.ok) ackedCommit = sentCommit;
        this.#advanceCommit();
      } catch {
        await this.#pause(follower);
      }
    }
  }

  async #sendTo(follower: Follower): Promise<AppendReply> {
    const options = { timeoutMs: TIMEOUT_MS };
    const { epoch } = this.#view;
    if (follower.next <= this.#log.base.index) {
      const snapshot = this.#callbacks.snapshot();
      const args = { epoch, snapshot, divergedCommit: follower.divergedCommit };
      const reply = await this.#node.call(follower.id, 'install', args, options);
      if (reply.ok) this.#recordMatch(follower, snapshot.index);
      return reply;
    }
    const prev = this.#log.positionAt(follower.next - 1);
    const entries = this.#log.from(follower.next, BATCH);
    const commit = this.#callbacks.applied();
    const args = { epoch, prev, entries, commit };
    const reply = await this.#node.call(follower.id, 'append', args, options);
    if (reply.ok) this.#recordMatch(follower, prev.index + entries.length);
    else if (this.#log.has(reply.agreed)) follower.next = reply.agreed.index + 1;
    else {
      follower.next = 0;
      follower.divergedCommit =
        reply.agreed.index < this.#log.base.index ? undefined : reply.agreed;
    }
    return reply;
  }

  #recordMatch(follower: Follower, index: LogIndex): void {
    follower.match = Math.max(follower.match, index);
    follower.next = index + 1;
  }

  /** Sleeps until the next heartbeat is due or there is something to send. */
  #pause(follower: Follower): Promise<void> {
    return new Promise((resolve) => {
      follower.wake = resolve;
      setTimeout(resolve, HEARTBEAT_MS);
    });
  }
}
