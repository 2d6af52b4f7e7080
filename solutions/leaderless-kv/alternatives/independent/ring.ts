/**
 * Rendezvous hashing instead of a ring: each node has a score for each key, and the highest comes
 * first.
 */
import type { NodeId } from 'faultlab/node';
import { hash, type RingLike } from './contract.ts';

export default class RendezvousRing implements RingLike {
  readonly #nodes: readonly NodeId[];

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = [...nodes].sort();
  }

  preferenceList(key: string): readonly NodeId[] {
    return this.#nodes
      .map((id) => ({ id, score: hash(`${id} ${key}`) }))
      .sort((a, b) => b.score - a.score)
      .map(({ id }) => id);
  }
}
