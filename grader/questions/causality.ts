/**
 * Happened-before (Lamport 1978): the transitive closure of the order of events on each node and of
 * the order from a send to its delivery. Two events are concurrent if neither happened before the
 * other, whatever their timestamps. Events of the network and the workload belong to no node and
 * are unordered.
 */
import type { CausalOrder } from '../lab/question.ts';

/** The parts of an event that determine its causal order. */
export interface CausalEvent {
  readonly node: string | undefined;
  readonly kind: string;
  readonly message?: number | undefined;
}

/** Vector clocks over a list of events in the order in which they happened. */
export class VectorClocks {
  /** The vector clock of each event; undefined for an event that belongs to no node. */
  readonly #clocks: (Int32Array | undefined)[] = [];
  readonly #nodeIndexes: (number | undefined)[] = [];

  constructor(events: readonly CausalEvent[]) {
    const nodeIds = [...new Set(events.flatMap(({ node }) => node ?? []))];
    const latestClocks = nodeIds.map(() => new Int32Array(nodeIds.length));
    const sendClocks = new Map<number, Int32Array>();
    for (const { node, kind, message } of events) {
      // No node observes the loss of a message.
      const nodeIndex = node === undefined || kind === 'drop' ? -1 : nodeIds.indexOf(node);
      if (nodeIndex === -1) {
        this.#clocks.push(undefined);
        this.#nodeIndexes.push(undefined);
        continue;
      }
      const clock = Int32Array.from(latestClocks[nodeIndex] as Int32Array);
      const sendClock =
        kind === 'deliver' && message !== undefined ? sendClocks.get(message) : undefined;
      sendClock?.forEach((count, i) => {
        clock[i] = Math.max(clock[i] as number, count);
      });
      clock[nodeIndex] = (clock[nodeIndex] as number) + 1;
      if (kind === 'send' && message !== undefined) sendClocks.set(message, clock);
      latestClocks[nodeIndex] = clock;
      this.#clocks.push(clock);
      this.#nodeIndexes.push(nodeIndex);
    }
  }

  /** How the events at indexes `a` and `b` are ordered; undefined if either belongs to no node. */
  order(a: number, b: number): CausalOrder | undefined {
    const [clockA, clockB] = [this.#clocks[a], this.#clocks[b]];
    const [nodeA, nodeB] = [this.#nodeIndexes[a], this.#nodeIndexes[b]];
    if (!clockA || !clockB || nodeA === undefined || nodeB === undefined) return undefined;
    if (a !== b && (clockB[nodeA] as number) >= (clockA[nodeA] as number)) return 'before';
    if (a !== b && (clockA[nodeB] as number) >= (clockB[nodeB] as number)) return 'after';
    return 'concurrent';
  }
}
