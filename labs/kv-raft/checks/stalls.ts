/**
 * Stalls the state machines of servers, while their Raft goes on. The given program of a server
 * carries this fault out, so the grader checks that a stalled server applies nothing.
 */
import type { Cluster, NodeId } from 'faultlab';
import { clauses } from './clauses.ts';
import type { KvRaftContract } from './types.ts';

export function failStall(cluster: Cluster<KvRaftContract>, deed: string): never {
  return cluster.violate(clauses.notLogged, `${deed} while the grader held its entries back`, {
    hint: 'how does this server get entries, other than through the calls of apply?',
  });
}

class Stalls {
  readonly #cluster: Cluster<KvRaftContract>;
  readonly #stalled = new Set<NodeId>();

  constructor(cluster: Cluster<KvRaftContract>) {
    this.#cluster = cluster;
    cluster.onCrash((node) => this.#stalled.delete(node));
    cluster.onEmit((node, _name, { index }) => {
      if (this.#stalled.has(node)) failStall(cluster, `${node} applied index ${index}`);
    });
  }

  stall(node: NodeId): void {
    this.#invoke(node, 'stall', true);
  }

  /** Lets a stalled server apply one entry. */
  applyNext(node: NodeId): void {
    this.#invoke(node, 'applyNext', this.#stalled.has(node));
  }

  unstall(node: NodeId): void {
    this.#invoke(node, 'unstall', false);
  }

  #invoke(node: NodeId, method: 'stall' | 'applyNext' | 'unstall', staysStalled: boolean): void {
    if (!this.#cluster.isUp(node) || this.#cluster.isPaused(node)) return;
    this.#stalled.delete(node);
    this.#cluster.invoke(node, method);
    if (staysStalled && this.#cluster.isUp(node)) this.#stalled.add(node);
  }
}

/** The stalls of a run, created on first use. */
export const stallsOf = (cluster: Cluster<KvRaftContract>) =>
  cluster.state('stalls', () => new Stalls(cluster));
