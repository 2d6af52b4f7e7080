/**
 * A Lamport clock that keeps the lowest time it may still give out, so its first event has time 0.
 * Ties go to the node whose name sorts last: any fixed order of the nodes will do.
 */
import type { NodeId } from 'faultlab/node';
import type { LamportClockLike, LamportStamp } from '../../contract.ts';

export default class LamportClock implements LamportClockLike {
  readonly #node: NodeId;
  #next = 0;

  constructor(node: NodeId) {
    this.#node = node;
  }

  /** @see LamportClockLike.tick */
  tick(): LamportStamp {
    return { time: this.#next++, node: this.#node };
  }

  /** @see LamportClockLike.receive */
  receive(sent: LamportStamp): LamportStamp {
    if (sent.time >= this.#next) this.#next = sent.time + 1;
    return this.tick();
  }
}

/**
 * Below 0 if a comes before b in the total order, above 0 if it comes after, 0 for the same stamp.
 */
export function compareLamport(a: LamportStamp, b: LamportStamp): number {
  if (a.time !== b.time) return a.time - b.time;
  if (a.node === b.node) return 0;
  return a.node > b.node ? -1 : 1;
}
