/**
 * The workload of part D: the time masters, which set each clock within the uncertainty that they
 * announce, and the clients of the stores.
 */

import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { Interval, Version } from '../contract.ts';
import type { ClocksCluster } from './types.ts';

/** The key that lives on a node: `k2` on `t2`. */
export const keyOn = (node: NodeId) => node.replace(/^t/, 'k');

/** The time by which a commit wait may exceed the width of the clock's uncertainty interval. */
export const SLACK_MS = 10;

interface ClockState {
  /** By how much the wall clock was ahead of the absolute time at `sinceMs`. */
  readonly offsetMs: number;
  readonly sinceMs: number;
  readonly rate: number;
}

export class StoreWorkload {
  readonly #cluster: Cluster;
  readonly #clocks = new Map<NodeId, ClockState>();
  readonly #pending = new Map<string, number>();
  #valueCount = 0;
  #callCount = 0;
  /** The number of calls that have been answered. */
  answeredCount = 0;

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
  }

  #clockOf(node: NodeId): ClockState {
    return this.#clocks.get(node) ?? { offsetMs: 0, sinceMs: 0, rate: 1 };
  }

  #offset(node: NodeId): number {
    const { offsetMs, sinceMs, rate } = this.#clockOf(node);
    return offsetMs + (rate - 1) * (this.#cluster.nowMs - sinceMs);
  }

  /** Sets the rate of a node's clock. The rate must be within 200 ppm of 1. */
  drift(node: NodeId, rate: number): void {
    const offsetMs = this.#offset(node);
    this.#clocks.set(node, { offsetMs, sinceMs: this.#cluster.nowMs, rate });
    this.#cluster.clockRate(node, rate);
  }

  /**
   * Sets a clock to be `offsetMs` ahead, and tells its node that the error is at most
   * `uncertaintyMs`. A paused node is skipped.
   */
  synchronise(node: NodeId, offsetMs: number, uncertaintyMs: number): void {
    if (this.#cluster.isPaused(node)) return;
    const jumpMs = offsetMs - this.#offset(node);
    if (jumpMs !== 0) this.#cluster.jumpClock(node, jumpMs);
    this.#clocks.set(node, { ...this.#clockOf(node), offsetMs, sinceMs: this.#cluster.nowMs });
    this.#cluster.invoke(node, 'synchronised', uncertaintyMs);
  }

  /** Sets the clocks as far apart as allowed: one ahead, one behind, one exact. */
  spreadClocks(uncertaintyMs: number): void {
    const directions = this.#cluster.draw.shuffle([1, -1, 0]);
    this.#cluster.nodes.forEach((node, i) => {
      this.synchronise(
        node,
        uncertaintyMs * (directions[i % directions.length] ?? 0),
        uncertaintyMs,
      );
    });
  }

  now(node: NodeId): Interval {
    return this.#cluster.invoke(node, 'now') as Interval;
  }

  /** Commits a new value. `onDone` runs at the simulated time at which the commit resolves. */
  commit(node: NodeId, key: string, onDone: (at: number) => void = () => {}): void {
    const value = `v${++this.#valueCount}`;
    this.#call(node, 'commit', [key, value], (at) => onDone(at as number));
  }

  read(node: NodeId, key: string, onDone: (version: Version | null) => void = () => {}): void {
    this.#call(node, 'read', [key], (version) => onDone(version as Version | null));
  }

  readAt(node: NodeId, key: string, at: number): void {
    this.#call(node, 'readAt', [key, at], () => {});
  }

  #call(
    node: NodeId,
    method: string,
    args: readonly unknown[],
    onDone: (value: unknown) => void,
  ): void {
    if (this.#cluster.isPaused(node)) {
      this.#cluster.after(20, () => this.#call(node, method, args, onDone));
      return;
    }
    const call = `call ${++this.#callCount}, ${method} ${args.join(' ')} on ${node}`;
    this.#pending.set(call, this.#cluster.nowMs);
    this.#cluster.request(node, method, args, (outcome) => {
      if (!outcome.ok) {
        this.#cluster.fail({
          kind: 'contract',
          ruleId: 'rejected',
          rule: 'commit, read and readAt resolve; they never reject (contract, StoreLike)',
          evidence: `${call}, was rejected with ${outcome.error}${outcome.where}`,
        });
      }
      this.#cluster.after(0, () => {
        this.#pending.delete(call);
        this.answeredCount++;
        onDone(outcome.value);
      });
    });
  }

  /**
   * Makes `length` commits in sequence, each on a random node. With `reads`, each value is read
   * back before the next commit begins.
   */
  commitSequentially(length: number, { reads = false } = {}): void {
    const next = (remaining: number) => {
      if (remaining === 0) return;
      const node = this.#cluster.draw.pick(this.#cluster.nodes);
      const onDone = () => next(remaining - 1);
      this.commit(node, keyOn(node), reads ? () => this.read(node, keyOn(node), onDone) : onDone);
    };
    next(length);
  }

  /** Fails the run unless all pending calls are answered within `withinMs`. */
  expectAnswers(withinMs: number, reason: string): void {
    if (this.#cluster.runUntil(() => this.#pending.size === 0, withinMs)) return;
    const [[call, sinceMs] = ['', 0]] = this.#pending;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'needless-wait',
      rule: 'A call waits as long as it must, and no longer (handout, The contract)',
      evidence: `${call}, made at ${formatSeconds(sinceMs)}, was not answered by ${formatSeconds(this.#cluster.nowMs)}: ${reason}`,
      lookAt: 'for which reading of which clock does this call wait?',
    });
  }

  /** Starts `count` concurrent commits, which must finish in about one uncertainty interval. */
  expectQuickCommits(node: NodeId, count: number): void {
    const { earliestMs, latestMs } = this.now(node);
    const widthMs = latestMs - earliestMs;
    // Commits to two keys of one node share a clock, but must still get distinct timestamps.
    const keys = [keyOn(node), `${keyOn(node)}b`];
    for (let i = 0; i < count; i++) this.commit(node, keys[i % 2] as string);
    const others = count === 1 ? '' : `, and 1 ms more for each of ${count} commits at once`;
    this.expectAnswers(
      widthMs + SLACK_MS + count - 1,
      `the interval of the clock is ${widthMs.toFixed(1)} ms wide; ${SLACK_MS} ms more are allowed${others}`,
    );
  }
}

/** The workload of a run, created on first use. */
export function storeWorkload(cluster: ClocksCluster): StoreWorkload {
  return cluster.state('stores', () => new StoreWorkload(cluster));
}
