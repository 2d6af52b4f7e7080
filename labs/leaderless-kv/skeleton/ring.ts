/** Your consistent hashing ring, which maps each key to its nodes (Dynamo §4.2 and §4.3). */
import type { NodeId } from 'faultlab/node';
import { hash, type RingLike } from './contract.ts';

export default class Ring implements RingLike {
  readonly #nodes: readonly NodeId[];

  constructor(nodes: readonly NodeId[]) {
    // A worked example of `hash`: the nodes in the order of their places on a ring.
    this.#nodes = [...nodes].sort((a, b) => hash(a) - hash(b));
  }

  /** @see RingLike.preferenceList */
  preferenceList(key: string): readonly NodeId[] {
    // TODO(A): each node gets a fair share of the keys, and a new node moves only the keys that it
    // takes.
    void key;
    return this.#nodes;
  }
}
