/** The workload of the causal broadcast. It checks liveness; safety is left to `invariants/`. */

import { type Connectivity, type NodeId, sortNodes } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type BroadcastLog, broadcastLog } from './broadcast-log.ts';
import { clauses } from './clauses.ts';
import { SLOW_LINKS_MS } from './envelope.ts';
import { DELIVERY_MS, RECOVERY_MS } from './limits.ts';
import { messagesCarrying } from './link-messages.ts';
import type { ClocksCluster } from './types.ts';

export class BroadcastWorkload {
  readonly #cluster: ClocksCluster;
  readonly #log: BroadcastLog;
  /** What a node broadcasts once it has delivered a message, keyed by node and message. */
  readonly #pendingReplies = new Map<string, string>();

  constructor(cluster: ClocksCluster) {
    this.#cluster = cluster;
    this.#log = broadcastLog(cluster);
    cluster.onEmit((node, name, value) => {
      if (name !== 'delivers') return;
      const key = `${node} ${value.text}`;
      const answer = this.#pendingReplies.get(key);
      if (answer === undefined) return;
      cluster.after(1, () => {
        this.#pendingReplies.delete(key);
        this.broadcast(node, answer);
      });
    });
  }

  /** Does nothing if the node is paused. */
  broadcast(node: NodeId, text: string): void {
    this.#cluster.invoke(node, 'broadcast', text);
  }

  /** As soon as `node` has delivered `text`, it broadcasts `answer`. */
  answerOnDelivery(node: NodeId, text: string, answer: string): void {
    this.#pendingReplies.set(`${node} ${text}`, answer);
  }

  hasDelivered(node: NodeId, text: string): boolean {
    return this.#log.findByText(text).some((message) => this.#log.deliveredBy(node).has(message));
  }

  /** These nodes must deliver `text` in time, even though other messages are still in flight. */
  expectDeliveredWithin(
    text: string,
    nodes: readonly NodeId[],
    withinMs: number,
    reason: string,
  ): void {
    const pendingNodes = () => nodes.filter((node) => !this.hasDelivered(node, text));
    if (!this.#cluster.runUntil(() => pendingNodes().length === 0, withinMs))
      this.#failHeldBack(text, pendingNodes(), `within ${withinMs} ms; ${reason}`);
  }

  /**
   * While some nodes are paused or partitioned, running nodes must deliver every deliverable
   * message: first the backlog, then one new broadcast from each.
   */
  expectDeliveriesAmong({ running, areConnected }: Connectivity): void {
    const log = this.#log;
    const expectBacklogDelivered = (ms: number) => {
      const findDeliverable = () =>
        running.flatMap((node) =>
          log.sent
            .filter((message) => !log.deliveredBy(node).has(message))
            .filter((message) => areConnected(message.from, node))
            .filter((message) => log.missingDependency(node, message) === undefined)
            .map((message) => ({ node, message })),
        );
      const deliverable = findDeliverable();
      this.#cluster.run(ms);
      const findOverdue = () =>
        deliverable.find(({ node, message }) => !log.deliveredBy(node).has(message));
      // The deadline assumes normal latency, so allow for the links that the swarm leaves slow.
      this.#cluster.runUntil(() => findOverdue() === undefined, Math.max(...SLOW_LINKS_MS));
      const overdue = findOverdue();
      if (overdue === undefined) return;
      const reason = `its link from ${overdue.message.from} works, and it has delivered all that this message depends on`;
      this.#failHeldBack(overdue.message.text, [overdue.node], `within ${ms} ms; ${reason}`);
    };
    expectBacklogDelivered(RECOVERY_MS);
    for (const node of running) this.broadcast(node, `${node} is still here`);
    expectBacklogDelivered(DELIVERY_MS);
  }

  #failHeldBack(text: string, nodes: readonly NodeId[], details: string): never {
    return this.#cluster.violate(
      clauses.heldBack,
      `"${text}" was not delivered by ${sortNodes(nodes).join(', ')} ${details}`,
      { diagram: messagesCarrying(this.#cluster, nodes[0] ?? '', text) },
    );
  }

  /** Every node must deliver every broadcast in time. */
  expectAllDelivered(withinMs: number): void {
    const [cluster, log] = [this.#cluster, this.#log];
    const findLaggingNode = () =>
      cluster.nodes.find((node) => log.deliveredBy(node).size < log.sent.length);
    cluster.runUntil(
      () => this.#pendingReplies.size === 0 && findLaggingNode() === undefined,
      withinMs,
    );
    const node = findLaggingNode();
    if (node === undefined) return;
    const delivered = log.deliveredBy(node);
    const message = log.sent.find((each) => !delivered.has(each));
    const lastTexts = [...delivered].slice(-6).map(({ text }) => `"${text}"`);
    cluster.violate(
      clauses.notDelivered,
      `"${message?.text}", broadcast by ${message?.from} at ${formatSeconds(message?.atMs ?? 0)}, had not been delivered by ${node} at ${formatSeconds(cluster.nowMs)}; delivered there: ${lastTexts.join(', ') || 'nothing'}`,
      { diagram: messagesCarrying(cluster, node, message?.text) },
    );
  }

  /** Each node broadcasts once more, and all deliver that. */
  expectAllCanBroadcast(): void {
    for (const node of this.#cluster.nodes) this.broadcast(node, `${node} is well`);
    this.#cluster.sometimes('something was broadcast', this.#log.sent.length > 0);
    this.expectAllDelivered(RECOVERY_MS);
  }
}

export function broadcastWorkload(cluster: ClocksCluster): BroadcastWorkload {
  return cluster.state('broadcasts', () => new BroadcastWorkload(cluster));
}
