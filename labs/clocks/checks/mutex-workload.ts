/** The workload of the mutex. It checks liveness and cost; safety is left to `invariants/`. */

import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from './clauses.ts';
import { MESSAGES_PER_ACQUIRE_MAX, RECOVERY_MS } from './limits.ts';
import { recentMessagesOf } from './link-messages.ts';
import type { ClocksCluster } from './types.ts';

const CONTENDED_HOLD_MS = 10;

export class MutexWorkload {
  readonly #cluster: ClocksCluster;
  readonly #waitingSinceMs = new Map<NodeId, number>();
  readonly grantCounts = new Map<NodeId, number>();
  holder: NodeId | undefined;

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
    cluster.onEmit((node, name, _value) => {
      if (name === 'wants') this.#waitingSinceMs.set(node, cluster.nowMs);
      if (name === 'enters') this.#onGrant(node);
      if (name === 'leaves') this.holder = undefined;
    });
  }

  get totalGrants(): number {
    return [...this.grantCounts.values()].reduce((a, b) => a + b, 0);
  }

  #onGrant(node: NodeId): void {
    this.#waitingSinceMs.delete(node);
    this.holder = node;
    this.grantCounts.set(node, (this.grantCounts.get(node) ?? 0) + 1);
  }

  /** Does nothing if the node is paused, or already waits for the mutex or holds it. */
  acquire(node: NodeId, onDone: () => void = () => {}): void {
    if (this.#cluster.isPaused(node)) return;
    if (this.#waitingSinceMs.has(node) || this.holder === node) return;
    this.#cluster.request(node, 'acquire', [], (outcome) => {
      this.#cluster.check(
        outcome.ok,
        clauses.rejected,
        `acquire of ${node} was rejected with ${outcome.ok ? '' : `${outcome.error}${outcome.where}`}`,
      );
      this.#cluster.after(0, onDone);
    });
  }

  /** Releases the mutex. If the node is paused, the release waits until it resumes. */
  release(node: NodeId, onDone?: () => void): void {
    if (this.#cluster.isPaused(node)) {
      this.#cluster.after(20, () => this.release(node, onDone));
      return;
    }
    this.#cluster.invoke(node, 'release');
    onDone?.();
  }

  /** Requests the mutex now, and releases it `holdMs` after it is granted. */
  acquireAndRelease(node: NodeId, holdMs: number, onDone?: () => void): void {
    this.acquire(node, () => this.#cluster.after(holdMs, () => this.release(node, onDone)));
  }

  /** Acquires the mutex `turns` times, each time immediately after the previous release. */
  acquireRepeatedly(node: NodeId, { turns, holdMs }: { turns: number; holdMs: number }): void {
    if (turns > 0)
      this.acquireAndRelease(node, holdMs, () =>
        this.acquireRepeatedly(node, { turns: turns - 1, holdMs }),
      );
  }

  /** All of `nodes` request the mutex at once, and each must get it in time. */
  contend(nodes: readonly NodeId[], { withinMs }: { withinMs: number }): void {
    for (const node of nodes) this.acquireAndRelease(node, CONTENDED_HOLD_MS);
    this.expectAllGranted(withinMs);
  }

  /** The others request the mutex while `pausedNode` is paused, and must get it afterwards. */
  contendDuringPause(pausedNode: NodeId, others: readonly NodeId[], pauseMs: number): void {
    this.#cluster.pause(pausedNode);
    for (const node of others) this.acquireAndRelease(node, 30);
    this.#cluster.run(pauseMs);
    this.#cluster.resume(pausedNode);
    this.expectAllGranted(RECOVERY_MS);
  }

  get #isIdle(): boolean {
    return this.#waitingSinceMs.size === 0 && this.holder === undefined;
  }

  /** Runs until every waiting node has had its turn and the mutex is free. */
  expectAllGranted(withinMs: number): void {
    this.#cluster.sometimes(
      'a node has had a turn or waits',
      this.totalGrants + this.#waitingSinceMs.size > 0,
    );
    if (!this.#cluster.runUntil(() => this.#isIdle, withinMs)) this.#failStuck();
  }

  /** Runs until the mutex is idle. Each grant must follow the last within `stallMs`. */
  expectProgress(stallMs: number): void {
    while (!this.#isIdle) {
      const grantsBefore = this.totalGrants;
      if (!this.#cluster.runUntil(() => this.#isIdle || this.totalGrants > grantsBefore, stallMs))
        this.#failStuck();
    }
  }

  /** The messages for each acquisition and peer. Assumes a healthy network so far. */
  get messagesPerAcquire(): number {
    const messages = this.#cluster.count('requests', 'link');
    return messages / Math.max(1, this.totalGrants) / (this.#cluster.nodes.length - 1);
  }

  expectMessageBudget(): void {
    const cluster = this.#cluster;
    const { messagesPerAcquire } = this;
    const messages = cluster.count('requests', 'link');
    cluster.sometimes('a node has had a turn', this.totalGrants > 0);
    cluster.check(
      messagesPerAcquire <= MESSAGES_PER_ACQUIRE_MAX,
      clauses.tooManyMessages,
      `${messages} messages were sent for ${this.totalGrants} turns of ${cluster.nodes.length} nodes: ${messagesPerAcquire.toFixed(1)} per turn to each other node`,
    );
  }

  #failStuck(): never {
    const waiters = [...this.#waitingSinceMs].map(
      ([node, sinceMs]) => `${node} since ${formatSeconds(sinceMs)}`,
    );
    return this.#cluster.violate(
      clauses.mutexStuck,
      `waiting at ${formatSeconds(this.#cluster.nowMs)}: ${waiters.join(', ') || 'none'}; holder: ${this.holder ?? 'none'}`,
      { diagram: recentMessagesOf(this.#cluster, [...this.#waitingSinceMs.keys()][0]) },
    );
  }
}

export function mutexWorkload(cluster: ClocksCluster): MutexWorkload {
  return cluster.state('contenders', () => new MutexWorkload(cluster));
}
