/** Rendezvous hashing in place of a circle: each node draws a lot for each key, and the highest comes first. */
import type { NodeId } from 'faultlab/node';
import { hash, type RingLike } from './contract.ts';

export default class Lottery implements RingLike {
  readonly #entrants: readonly NodeId[];

  constructor(nodes: readonly NodeId[]) {
    this.#entrants = [...nodes].sort();
  }

  preferenceList(key: string): readonly NodeId[] {
    return this.#entrants
      .map((id) => ({ id, lot: hash(`${id} ${key}`) }))
      .sort((a, b) => b.lot - a.lot)
      .map(({ id }) => id);
  }
}
