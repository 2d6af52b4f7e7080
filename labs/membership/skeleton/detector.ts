/**
 * Your accrual failure detector, which outputs a suspicion level: Hayashibara, Défago, Yared and
 * Katayama, "The φ Accrual Failure Detector" (2004). See `contract.ts` and the handout.
 */
import type { NodeId } from 'faultlab/node';
import type { DetectorLike } from './contract.ts';

export default class Detector implements DetectorLike {
  /** When each node was last heard. */
  readonly #heardMs = new Map<NodeId, number>();
  // TODO(A): what state do you need to tell a crash from a normal gap between heartbeats?

  /** @see DetectorLike.watch */
  watch(of: NodeId): void {
    // A worked example: `performance.now()` is monotonic. The wall clock, `Date.now()`, can jump.
    this.#heardMs.set(of, performance.now());
  }

  /** @see DetectorLike.heartbeat */
  heartbeat(from: NodeId): void {
    console.log(`a heartbeat of ${from}`); // shown by: lab replay
    this.#heardMs.set(from, performance.now());
  }

  /** @see DetectorLike.suspicion */
  suspicion(of: NodeId): number {
    // TODO(A): the same gap between heartbeats can be alarming on one link and normal on another.
    const silentMs = performance.now() - (this.#heardMs.get(of) ?? 0);
    void silentMs;
    return 0;
  }
}
