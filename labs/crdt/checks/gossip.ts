/**
 * Part B: checks causal broadcast. Each delivery is checked when it happens: no operation twice,
 * and none before those that its publisher had delivered.
 */

import { type Actions, type NodeId, randomName } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { SPREAD_MS } from '../contract.ts';
import type { CrdtCluster } from './types.ts';

interface Publication {
  readonly node: NodeId;
  readonly atMs: number;
  /**
   * The direct dependencies: the publisher's previous operation, and what it has delivered since. A
   * node that has these has all transitive dependencies too.
   */
  readonly dependencies: readonly string[];
}

export class GossipChecker {
  readonly #cluster: CrdtCluster;
  readonly #published = new Map<string, Publication>();
  /** The operations that each node has delivered since it booted. */
  readonly #delivered = new Map<NodeId, Set<string>>();
  readonly #deliveredSincePublish = new Map<NodeId, string[]>();

  constructor(cluster: CrdtCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => {
      this.#delivered.set(node, new Set());
      this.#deliveredSincePublish.set(node, []);
    });
    cluster.onEmit((node, name, value) => {
      if (name !== 'delivers') return;
      this.#deliver(node, typeof value === 'string' ? value : JSON.stringify(value));
    });
  }

  /** Publishes an operation and returns its name, or undefined if the node is down or paused. */
  publish(node: NodeId): string | undefined {
    const cluster = this.#cluster;
    if (!cluster.isUp(node) || cluster.isPaused(node)) return undefined;
    const operation = randomName(cluster, `operation${this.#published.size + 1}`);
    const dependencies = this.#deliveredSincePublish.get(node) ?? [];
    this.#published.set(operation, { node, atMs: cluster.nowMs, dependencies });
    this.#deliveredSincePublish.set(node, []);
    cluster.invoke(node, 'publish', operation);
    cluster.expect(this.hasDelivered(node, operation), {
      kind: 'contract',
      ruleId: 'not-here',
      rule: 'A node delivers its own operation before publish returns (contract, GossipLike.publish)',
      evidence: `${node} published ${operation} at ${formatSeconds(cluster.nowMs)}, and has not delivered it`,
      lookAt: 'does your own node get what it publishes, and when?',
    });
    return operation;
  }

  hasDelivered(node: NodeId, operation: string): boolean {
    return this.#delivered.get(node)?.has(operation) ?? false;
  }

  deliveryCountOf(operation: string): number {
    return this.#cluster.nodes.filter((node) => this.hasDelivered(node, operation)).length;
  }

  #deliver(node: NodeId, operation: string): void {
    const delivered = this.#delivered.get(node) as Set<string>;
    const published = this.#published.get(operation);
    const summary = `${node} delivers ${operation} at ${formatSeconds(this.#cluster.nowMs)}`;
    if (published === undefined) {
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'invented',
        rule: 'Only what was published is delivered (contract, GossipLike)',
        evidence: `${summary}; nobody has published that`,
        lookAt: 'which text does this node pass to deliver?',
      });
    }
    const publishedText = `${published.node} published it at ${formatSeconds(published.atMs)}`;
    this.#cluster.expect(!delivered.has(operation), {
      kind: 'safety',
      ruleId: 'twice',
      rule: 'A node delivers each operation once in its life (contract, GossipLike)',
      evidence: `${summary}, for the second time; ${publishedText}`,
      lookAt: 'how does a node tell an old operation from a new one, however late a copy comes?',
    });
    const missing = published.dependencies.find((earlier) => !delivered.has(earlier));
    if (missing !== undefined)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'too-early',
        rule: 'An operation is delivered after all that its publisher had delivered (contract, GossipLike)',
        evidence: `${summary}, without ${missing}; ${publishedText}, after ${missing}`,
        lookAt: 'what does a node know of the operations that a new one depends on?',
        about: { nodes: [node, published.node], keys: [operation, missing] },
      });
    delivered.add(operation);
    this.#deliveredSincePublish.get(node)?.push(operation);
  }

  /** Every operation that any running node has must reach all running nodes in time. */
  expectAllDelivered(withinMs = SPREAD_MS): void {
    const cluster = this.#cluster;
    const running = cluster.nodes.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));
    const deliveredBy = (node: NodeId) => this.#delivered.get(node) as ReadonlySet<string>;
    const all = new Set(running.flatMap((node) => [...deliveredBy(node)]));
    const fromMs = cluster.nowMs;
    cluster.sometimes('something was published', all.size > 0);
    const isFullyDelivered = () => running.every((node) => deliveredBy(node).size >= all.size);
    if (cluster.runUntil(isFullyDelivered, withinMs)) return;
    const laggards = running.filter((node) => deliveredBy(node).size < all.size);
    const [node = ''] = laggards;
    const missing = [...all].find((operation) => !this.hasDelivered(node, operation)) ?? '';
    const { node: publisher, atMs } = this.#published.get(missing) as Publication;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'not-spread',
      rule: `Within ${SPREAD_MS / 1000} s all nodes have what any of them has (contract, SPREAD_MS)`,
      evidence: `${node} has ${deliveredBy(node).size} of ${all.size} operations at ${formatSeconds(cluster.nowMs)}, and all could be reached since ${formatSeconds(fromMs)}; it lacks ${missing}, which ${publisher} published at ${formatSeconds(atMs)} and ${this.deliveryCountOf(missing)} of ${running.length} nodes have${cluster.describeSilence(node)}`,
      picture: recentCallsOf(cluster, node),
    });
  }
}

const recentCallsOf = (cluster: CrdtCluster, node: NodeId) =>
  lastCalls(cluster, {
    title: `from and to ${node}`,
    pick: ({ from, to }) => from === node || to === node,
    rowsMax: 3,
  });

export const gossipChecker = (cluster: CrdtCluster): GossipChecker =>
  cluster.state('deliveries', () => new GossipChecker(cluster));

export const actions = {
  publish: (cluster, { node }: { node: NodeId }) => void gossipChecker(cluster).publish(node),
} satisfies Actions;
