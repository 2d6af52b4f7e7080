/**
 * The workload of part D: the time masters, which set each clock within the uncertainty that they
 * announce, and the clients of the stores.
 */

import { type Client, driverOf, type NodeId, type Sequence } from 'faultlab';
import type { Interval, Version } from '../contract.ts';
import { clauses } from './clauses.ts';
import { RECOVERY_MS } from './limits.ts';
import { describeCall, type StoreCall, StoreCalls } from './store-calls.ts';
import type { ClocksCluster } from './types.ts';

/** The key that lives on a node: `k2` on `t2`. */
export const keyOwnedBy = (node: NodeId) => node.replace(/^t/, 'k');

/** Clock rates: no drift, and just inside the drift bound of 200 ppm in each direction. */
export const CLOCK_RATES = { exact: 1, fast: 1.00019, slow: 0.99981 };

interface ClockState {
  /** By how much the wall clock was ahead of the absolute time at `sinceMs`. */
  readonly offsetMs: number;
  readonly sinceMs: number;
  readonly rate: number;
}

type Callback<Value> = (value: Value) => void;

export class StoreWorkload {
  readonly #cluster: ClocksCluster;
  readonly #clocks = new Map<NodeId, ClockState>();
  readonly #calls: StoreCalls;
  #valueCount = 0;
  /** The number of calls that have been answered. */
  completedCount = 0;
  /** The timestamps that commits have resolved to. */
  readonly timestamps: number[] = [];

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
    this.#calls = new StoreCalls(cluster);
  }

  #clockOf(node: NodeId): ClockState {
    return this.#clocks.get(node) ?? { offsetMs: 0, sinceMs: 0, rate: 1 };
  }

  #offsetMsOf(node: NodeId): number {
    const { offsetMs, sinceMs, rate } = this.#clockOf(node);
    return offsetMs + (rate - 1) * (this.#cluster.nowMs - sinceMs);
  }

  /** Sets the rate of a node's clock. The rate must be within 200 ppm of 1. */
  setClockRate(node: NodeId, rate: number): void {
    const offsetMs = this.#offsetMsOf(node);
    this.#clocks.set(node, { offsetMs, sinceMs: this.#cluster.nowMs, rate });
    this.#cluster.clockRate(node, rate);
  }

  /**
   * Sets a clock to be `offsetMs` ahead, and tells its node that the error is at most
   * `uncertaintyMs`. A paused node is skipped.
   */
  synchronise(node: NodeId, offsetMs: number, uncertaintyMs: number): void {
    if (this.#cluster.isPaused(node)) return;
    const jumpMs = offsetMs - this.#offsetMsOf(node);
    if (jumpMs !== 0) this.#cluster.jumpClock(node, jumpMs);
    this.#clocks.set(node, { ...this.#clockOf(node), offsetMs, sinceMs: this.#cluster.nowMs });
    this.#cluster.invoke(node, 'synchronised', uncertaintyMs);
    this.#calls.exemptCallsOn(node);
  }

  /** Sets the clocks as far apart as allowed: one ahead, one behind, one exact. */
  maximizeClockSkew(uncertaintyMs: number): void {
    const directions = this.#cluster.rng.shuffle([1, -1, 0]);
    this.#cluster.nodes.forEach((node, i) => {
      this.synchronise(
        node,
        uncertaintyMs * (directions[i % directions.length] ?? 0),
        uncertaintyMs,
      );
    });
  }

  /** The interval of a node's clock, unless the node is paused. */
  now(node: NodeId): Interval | undefined {
    return this.#cluster.invoke(node, 'now');
  }

  /** Commits a value, by default a new one. `onResult` runs when the commit resolves. */
  commit(
    node: NodeId,
    key: string,
    onResult?: Callback<number>,
    value = `v${++this.#valueCount}`,
  ): void {
    this.#start<number>({ node, key, method: 'commit' }, [key, value], (at) => {
      this.timestamps.push(at);
      onResult?.(at);
    });
  }

  read(node: NodeId, key: string, onResult?: Callback<Version | null>): void {
    this.#start({ node, key, method: 'read' }, [key], onResult);
  }

  readAt(node: NodeId, key: string, at: number, onResult?: Callback<Version | null>): void {
    this.#start({ node, key, method: 'readAt', at }, [key, at], onResult);
  }

  /**
   * Commits on a node whose interval ends just after the absolute time. This commit gets the lowest
   * timestamp that is possible now, and so exposes any version that became visible too early.
   */
  commitOnSlowestClock(node: NodeId): void {
    // The wall clock is rounded down, so its interval ends earliest just before it ticks.
    const uncertaintyMs = ((this.#cluster.epochMs + this.#cluster.nowMs) % 1) + 0.01;
    this.synchronise(node, -uncertaintyMs, uncertaintyMs);
    this.commit(node, keyOwnedBy(node));
  }

  /** What follows a call is a callback, as it is mostly a call on another node. */
  #start<Value>(call: StoreCall, args: readonly unknown[], onResult?: Callback<Value>): void {
    const store = this;
    driverOf(this.#cluster).start(call.node, function* (client: Client): Sequence {
      const endCall = store.#calls.begin(call, store.now(call.node));
      const outcome = yield* client.attempt(call.method, ...args);
      if (!outcome.ok)
        return store.#cluster.violate(
          clauses.rejected,
          `${describeCall(call)} was rejected with ${outcome.error}${outcome.where}`,
        );
      endCall();
      // Calls that were answered in the same event come first.
      yield* client.sleep(0);
      store.completedCount++;
      onResult?.(outcome.value as Value);
    });
  }

  /**
   * Makes `length` commits in sequence, each on a random node. With `reads`, each value is read
   * back before the next commit begins.
   */
  commitSequentially(length: number, { reads = false } = {}): void {
    const commitNext = (remaining: number) => {
      if (remaining === 0) return;
      const node = this.#cluster.rng.pick(this.#cluster.nodes);
      const onDone = () => commitNext(remaining - 1);
      this.commit(
        node,
        keyOwnedBy(node),
        reads ? () => this.read(node, keyOwnedBy(node), onDone) : onDone,
      );
    };
    commitNext(length);
  }

  /** Fails the run unless all pending calls are answered within `withinMs`. */
  expectCallsComplete(withinMs: number, reason: string): void {
    const isIdle = () => driverOf(this.#cluster).tasks.length === 0;
    if (!this.#cluster.runUntil(isIdle, withinMs)) this.#calls.failOldest(reason);
  }

  /** Waits for all pending calls. Most have a shorter limit of their own. */
  drainCalls(): void {
    this.expectCallsComplete(RECOVERY_MS, 'every timestamp is long past');
  }

  /** Starts `count` concurrent commits, and waits for them. */
  commitConcurrently(node: NodeId, count: number): void {
    // Commits to two keys of one node share a clock, but must still get distinct timestamps.
    for (let i = 0; i < count; i++)
      this.commit(node, i % 2 === 0 ? keyOwnedBy(node) : `${keyOwnedBy(node)}b`);
    this.drainCalls();
  }

  /** Reads a key at each of these timestamps, and just before each. */
  readAtAndJustBefore(node: NodeId, key: string, timestamps: readonly number[]): void {
    for (const at of timestamps) for (const ms of [0, 0.001]) this.readAt(node, key, at - ms);
    this.drainCalls();
  }

  /** After all faults, the calls end, and each node commits and reads normally. */
  expectRecovery(): void {
    this.expectCallsComplete(RECOVERY_MS, 'nobody is silent any more');
    for (const node of this.#cluster.nodes) {
      this.read(node, keyOwnedBy(node));
      this.commit(node, keyOwnedBy(node), () => this.read(node, keyOwnedBy(node)));
      this.readAtAndJustBefore(node, keyOwnedBy(node), this.timestamps.slice(-5));
    }
    this.#cluster.sometimes('a commit was answered', this.timestamps.length > 0);
  }
}

/** The workload of a run, created on first use. */
export function storeWorkload(cluster: ClocksCluster): StoreWorkload {
  return cluster.state('stores', () => new StoreWorkload(cluster));
}
