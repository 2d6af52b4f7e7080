/**
 * Part B: checks causal broadcast. Each delivery is checked when it happens: no operation twice,
 * and none before those that its publisher had delivered.
 */

import { type Actions, type NodeId, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { DEGRADED_MS, PROPAGATION_MS } from '../contract.ts';
import { clauses } from './clauses.ts';
import { quoteIfNeeded } from './format.ts';
import { describeGroup, runningNodes } from './groups.ts';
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
  readonly #publications = new Map<string, Publication>();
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
      this.#checkDelivery(node, typeof value === 'string' ? value : JSON.stringify(value));
    });
  }

  /** Publishes an operation and returns its name, or undefined if the node is down or paused. */
  publish(node: NodeId, suffix = ''): string | undefined {
    const cluster = this.#cluster;
    if (!cluster.isUp(node) || cluster.isPaused(node)) return undefined;
    const operation = randomName(cluster, `operation${this.#publications.size + 1}`) + suffix;
    this.publishText(node, operation);
    return operation;
  }

  /** Publishes a string that nobody has published yet, on a running node. */
  publishText(node: NodeId, operation: string): void {
    const cluster = this.#cluster;
    const dependencies = this.#deliveredSincePublish.get(node) ?? [];
    this.#publications.set(operation, { node, atMs: cluster.nowMs, dependencies });
    this.#deliveredSincePublish.set(node, []);
    cluster.invoke(node, 'publish', operation);
    // A node that crashed while sending inside `publish` is exempt, as the call never returned.
    cluster.check(
      this.hasDelivered(node, operation) || !cluster.isUp(node),
      clauses.notHere,
      `${node} published ${quoteIfNeeded(operation)} at ${formatSeconds(cluster.nowMs)}, and has not delivered it`,
    );
  }

  hasDelivered(node: NodeId, operation: string): boolean {
    return this.#delivered.get(node)?.has(operation) ?? false;
  }

  deliveryCountOf(operation: string): number {
    return this.#cluster.nodes.filter((node) => this.hasDelivered(node, operation)).length;
  }

  #checkDelivery(node: NodeId, operation: string): void {
    const delivered = this.#delivered.get(node) ?? new Set();
    const publication = this.#publications.get(operation);
    const summary = () =>
      `${node} delivers ${quoteIfNeeded(operation)} at ${formatSeconds(this.#cluster.nowMs)}`;
    if (publication === undefined) {
      this.#cluster.violate(clauses.invented, `${summary()}; nobody has published that`, {
        about: { values: [operation] },
      });
    }
    const publishedText = () =>
      `${publication.node} published it at ${formatSeconds(publication.atMs)}`;
    if (delivered.has(operation))
      this.#cluster.violate(
        clauses.twice,
        `${summary()}, for the second time; ${publishedText()}`,
        { about: { values: [operation] } },
      );
    const missingDependency = publication.dependencies.find(
      (dependency) => !delivered.has(dependency),
    );
    if (missingDependency !== undefined)
      this.#cluster.violate(
        clauses.tooEarly,
        `${summary()}, without ${quoteIfNeeded(missingDependency)}; ${publishedText()}, after ${quoteIfNeeded(missingDependency)}`,
        { about: { nodes: [node, publication.node], keys: [operation, missingDependency] } },
      );
    delivered.add(operation);
    this.#deliveredSincePublish.get(node)?.push(operation);
  }

  /** Every operation that any running node has must reach all running nodes in time. */
  expectAllDelivered({ hint }: { readonly hint?: string } = {}): void {
    const lack = this.#awaitPropagation(runningNodes(this.#cluster), PROPAGATION_MS);
    if (lack) this.#cluster.violate(clauses.notSpread, lack.evidence, { hint, about: lack.about });
  }

  /** Like `expectAllDelivered`, but retries with delays off, as they may make RPCs time out. */
  expectAllDeliveredAfterDelays(): void {
    if (this.#awaitPropagation(runningNodes(this.#cluster), PROPAGATION_MS) === undefined) return;
    this.#cluster.network({ tailChance: 0 });
    this.expectAllDelivered();
  }

  /** Like `expectAllDelivered`, while each node goes on publishing ten operations a second. */
  expectAllDeliveredUnderLoad(): void {
    let isDone = false;
    const publishOnEach = () => {
      if (isDone) return;
      for (const node of this.#cluster.nodes) this.publish(node);
      this.#cluster.after(100, publishOnEach);
    };
    publishOnEach();
    this.expectAllDelivered({
      hint: 'each node publishes every 100 ms: when does it send what it has?',
    });
    isDone = true;
  }

  /** After the faults, old operations must spread, and then a new one of each node. */
  expectRecovery(): void {
    this.expectAllDelivered();
    for (const node of this.#cluster.nodes) this.publish(node);
    this.expectAllDelivered();
  }

  /**
   * Nodes that reach each other must exchange all operations, however many others are out of reach.
   */
  expectDeliveredAmong(group: readonly NodeId[]): void {
    const lack = this.#awaitPropagation(group, DEGRADED_MS);
    if (lack) this.#cluster.violate(clauses.gossipStalled, lack.evidence, { about: lack.about });
  }

  /** Runs until the whole group has what any member has now. On timeout, says what is lacking. */
  #awaitPropagation(group: readonly NodeId[], withinMs: number) {
    const cluster = this.#cluster;
    const fromMs = cluster.nowMs;
    const operations = [
      ...new Set(group.flatMap((node) => [...(this.#delivered.get(node) ?? [])])),
    ];
    const undelivered = group
      .flatMap((node) => operations.map((operation) => ({ node, operation })))
      .reverse();
    const isFullyDelivered = () => {
      for (let next = undelivered.at(-1); next !== undefined; next = undelivered.at(-1)) {
        if (!this.hasDelivered(next.node, next.operation)) return false;
        undelivered.pop();
      }
      return true;
    };
    if (cluster.runUntil(isFullyDelivered, withinMs)) return undefined;
    const { node = '', operation = '' } = undelivered.at(-1) ?? {};
    const { node: publisher, atMs = 0 } = this.#publications.get(operation) ?? {};
    const count = operations.filter((each) => this.hasDelivered(node, each)).length;
    const holders = group.filter((each) => this.hasDelivered(each, operation));
    const evidence = `${node} has ${count} of ${operations.length} operations at ${formatSeconds(cluster.nowMs)}, and ${describeGroup(cluster, group)} could reach each other since ${formatSeconds(fromMs)}; it lacks ${quoteIfNeeded(operation)}, which ${publisher} published at ${formatSeconds(atMs)} and ${holders.length} of ${group.length} nodes have${cluster.describeSilence(node)}`;
    return { evidence, about: { values: [operation] } };
  }
}

export const gossipChecker = (cluster: CrdtCluster): GossipChecker =>
  cluster.state('deliveries', () => new GossipChecker(cluster));

export const actions = {
  publish: (cluster, { node }: { node: NodeId }) => void gossipChecker(cluster).publish(node),
} satisfies Actions;
