/**
 * A vector clock (Fidge 1988, Mattern 1989): an event's stamp counts, for each node, the events in
 * its causal history, itself included. So event a happened before event b exactly if their stamps
 * differ and no entry of a's is greater than the same entry of b's.
 */
import type { NodeId } from 'faultlab/node';
import type { CausalRelation, VectorClockLike, VectorStamp } from './contract.ts';

export default class VectorClock implements VectorClockLike {
  readonly #node: NodeId;
  #seen: VectorStamp = {};

  constructor(node: NodeId) {
    this.#node = node;
  }

  tick(): VectorStamp {
    this.#seen = { ...this.#seen, [this.#node]: (this.#seen[this.#node] ?? 0) + 1 };
    return this.#seen;
  }

  receive(sent: VectorStamp): VectorStamp {
    this.#seen = mergeVectors(this.#seen, sent);
    return this.tick();
  }
}

/** The entry-wise maximum. */
function mergeVectors(a: VectorStamp, b: VectorStamp): VectorStamp {
  const merged: Record<NodeId, number> = { ...a };
  for (const [node, count] of Object.entries(b)) merged[node] = Math.max(merged[node] ?? 0, count);
  return merged;
}

/** Whether b counts all events that a counts. */
const isCoveredBy = (a: VectorStamp, b: VectorStamp) =>
  Object.entries(a).every(([node, count]) => count <= (b[node] ?? 0));

export function compareVectors(a: VectorStamp, b: VectorStamp): CausalRelation {
  const [isAInB, isBInA] = [isCoveredBy(a, b), isCoveredBy(b, a)];
  if (isAInB && isBInA) return 'same';
  if (isAInB) return 'before';
  return isBInA ? 'after' : 'concurrent';
}
