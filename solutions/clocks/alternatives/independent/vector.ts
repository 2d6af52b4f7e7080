/**
 * A vector clock whose whole state is its last stamp. Stamps are sparse and never changed, and the
 * relation of two events follows from which stamp covers the other.
 */
import type { NodeId } from 'faultlab/node';
import type { CausalRelation, VectorClockLike, VectorStamp } from '../../contract.ts';

export default class VectorClock implements VectorClockLike {
  readonly #node: NodeId;
  #last: VectorStamp = {};

  constructor(node: NodeId) {
    this.#node = node;
  }

  /** @see VectorClockLike.tick */
  tick(): VectorStamp {
    return this.receive({});
  }

  /** @see VectorClockLike.receive */
  receive(sent: VectorStamp): VectorStamp {
    const newer = Object.entries(sent).filter(([node, count]) => count > countOf(this.#last, node));
    const ownCount = countOf(this.#last, this.#node) + 1;
    this.#last = { ...this.#last, ...Object.fromEntries(newer), [this.#node]: ownCount };
    return this.#last;
  }
}

/** How the event of a relates to the event of b. */
export function compareVectors(a: VectorStamp, b: VectorStamp): CausalRelation {
  if (covers(a, b)) return covers(b, a) ? 'same' : 'after';
  return covers(b, a) ? 'before' : 'concurrent';
}

/** Whether a knows of every event that b knows of. */
function covers(a: VectorStamp, b: VectorStamp): boolean {
  return Object.entries(b).every(([node, count]) => countOf(a, node) >= count);
}

function countOf(stamp: VectorStamp, node: NodeId): number {
  return stamp[node] ?? 0;
}
