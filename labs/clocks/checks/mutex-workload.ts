/** The workload of the mutex. It checks liveness and cost; safety is left to `invariants/`. */

import { type Client, driverOf, type NodeId, type Sequence } from 'faultlab';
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

  /** Requests the mutex, and keeps it. */
  acquire(node: NodeId): void {
    this.start(node, (client) => this.take(client));
  }

  release(node: NodeId): void {
    this.#cluster.invoke(node, 'release');
  }

  /** Requests the mutex now, and releases it `holdMs` after it is granted. */
  acquireAndRelease(node: NodeId, holdMs: number): void {
    this.acquireRepeatedly(node, { turns: 1, holdMs });
  }

  /** Acquires the mutex `turns` times, each time immediately after the previous release. */
  acquireRepeatedly(node: NodeId, { turns, holdMs }: { turns: number; holdMs: number }): void {
    this.start(node, (client) => this.#takeTurns(client, turns, holdMs));
  }

  /** Does nothing if the node is paused, or already waits for the mutex or holds it. */
  start(node: NodeId, program: (client: Client) => Sequence): void {
    if (this.#cluster.isPaused(node) || this.#waitingSinceMs.has(node)) return;
    if (this.holder !== node) driverOf(this.#cluster).start(node, program);
  }

  *take(client: Client): Sequence {
    const outcome = yield* client.attempt('acquire');
    if (outcome.ok) return;
    const evidence = `acquire of ${client.node} was rejected with ${outcome.error}${outcome.where}`;
    this.#cluster.violate(clauses.rejected, evidence);
  }

  *#takeTurns(client: Client, turns: number, holdMs: number): Sequence {
    for (let turn = 0; turn < turns; turn++) {
      yield* this.take(client);
      yield* client.sleep(holdMs);
      this.release(client.node);
    }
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
