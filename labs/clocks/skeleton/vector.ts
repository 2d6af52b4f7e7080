/**
 * Your vector clock: Mattern, "Virtual Time and Global States of Distributed Systems" (1989), the
 * sections on vector time.
 */
import type { NodeId } from 'faultlab/node';
import type { CausalRelation, VectorClockLike, VectorStamp } from './contract.ts';

export default class VectorClock implements VectorClockLike {
  readonly #node: NodeId;

  constructor(node: NodeId) {
    this.#node = node;
  }

  /** @see VectorClockLike.tick */
  tick(): VectorStamp {
    // TODO(B): count all events that have happened before this one, and this one.
    return { [this.#node]: 1 };
  }

  /** @see VectorClockLike.receive */
  receive(sent: VectorStamp): VectorStamp {
    // TODO(B): the new stamp must also cover every event that `sent` covers.
    void sent;
    return this.tick();
  }
}

/** How the event of a relates to the event of b. */
export function compareVectors(a: VectorStamp, b: VectorStamp): CausalRelation {
  // TODO(B): return the exact relation for each pair.
  void [a, b];
  return 'concurrent';
}
