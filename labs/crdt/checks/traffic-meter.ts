/** Measures traffic from its creation on: the messages of each node, and the bytes of all. */
import type { Cluster, NodeId } from 'faultlab';

export class TrafficMeter {
  readonly #cluster: Cluster;
  readonly #fromMs: number;
  readonly #bytesAtStart: number;
  readonly #messagesAtStart: ReadonlyMap<NodeId, number>;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#fromMs = cluster.nowMs;
    this.#bytesAtStart = cluster.count('bytes');
    this.#messagesAtStart = new Map(
      cluster.nodes.map((node) => [node, cluster.boundaryCount(node, 'send')]),
    );
  }

  get #elapsedSeconds(): number {
    return (this.#cluster.nowMs - this.#fromMs) / 1000;
  }

  get bytes(): number {
    return this.#cluster.count('bytes') - this.#bytesAtStart;
  }

  /** The bytes that a node sends per second, averaged over all nodes. */
  get bytesPerS(): number {
    return this.bytes / this.#messagesAtStart.size / this.#elapsedSeconds;
  }

  /** The node that has sent the most messages, counting both requests and replies. */
  get busiestNode(): { readonly node: NodeId; readonly messagesPerS: number } {
    const rates = [...this.#messagesAtStart].map(([node, countAtStart]) => {
      return {
        node,
        messagesPerS:
          (this.#cluster.boundaryCount(node, 'send') - countAtStart) / this.#elapsedSeconds,
      };
    });
    return rates.reduce((a, b) => (b.messagesPerS > a.messagesPerS ? b : a));
  }
}
