/** What nodes have sent since a moment: messages of each, and bytes of all. */
import type { Cluster, NodeId } from 'faultlab';

export class Meter {
  readonly #cluster: Cluster;
  readonly #fromMs: number;
  readonly #bytes: number;
  readonly #messages: ReadonlyMap<NodeId, number>;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#fromMs = cluster.nowMs;
    this.#bytes = cluster.count('bytes');
    this.#messages = new Map(
      cluster.nodes.map((node) => [node, cluster.boundaryCount(node, 'send')]),
    );
  }

  get #passedS(): number {
    return (this.#cluster.nowMs - this.#fromMs) / 1000;
  }

  get bytes(): number {
    return this.#cluster.count('bytes') - this.#bytes;
  }

  /** Of one node, on average. */
  get bytesPerS(): number {
    return this.bytes / this.#messages.size / this.#passedS;
  }

  /** The node that has sent most, requests and replies. */
  get busiest(): { readonly node: NodeId; readonly messagesPerS: number } {
    const rates = [...this.#messages].map(([node, before]) => {
      return {
        node,
        messagesPerS: (this.#cluster.boundaryCount(node, 'send') - before) / this.#passedS,
      };
    });
    return rates.reduce((a, b) => (b.messagesPerS > a.messagesPerS ? b : a));
  }
}
