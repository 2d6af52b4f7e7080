/**
 * Happened-before (Lamport 1978): the transitive closure of the order of events on each node and of
 * the order from a send to its delivery. Two events are concurrent if neither happened before the
 * other, whatever their timestamps. Events of the network and the workload belong to no node and
 * are unordered.
 */
import type { Order } from '../lab/question.ts';

/** The parts of an event that determine its causal order. */
export interface Happening {
  readonly node: string | undefined;
  readonly kind: string;
  readonly message?: number | undefined;
}

/** Vector clocks over a list of events in the order in which they happened. */
export class Causality {
  /** The vector clock of each event; undefined for an event that belongs to no node. */
  readonly #clocks: (Int32Array | undefined)[] = [];
  readonly #lanes: (number | undefined)[] = [];

  constructor(events: readonly Happening[]) {
    const names = [...new Set(events.flatMap(({ node }) => node ?? []))];
    const last = names.map(() => new Int32Array(names.length));
    const sent = new Map<number, Int32Array>();
    for (const { node, kind, message } of events) {
      // No node observes the loss of a message.
      const lane = node === undefined || kind === 'drop' ? -1 : names.indexOf(node);
      if (lane === -1) {
        this.#clocks.push(undefined);
        this.#lanes.push(undefined);
        continue;
      }
      const clock = Int32Array.from(last[lane] as Int32Array);
      const sending = kind === 'deliver' && message !== undefined ? sent.get(message) : undefined;
      sending?.forEach((count, i) => {
        clock[i] = Math.max(clock[i] as number, count);
      });
      clock[lane] = (clock[lane] as number) + 1;
      if (kind === 'send' && message !== undefined) sent.set(message, clock);
      last[lane] = clock;
      this.#clocks.push(clock);
      this.#lanes.push(lane);
    }
  }

  /** How the events at indexes `a` and `b` are ordered; undefined if either belongs to no node. */
  order(a: number, b: number): Order | undefined {
    const [clockA, clockB] = [this.#clocks[a], this.#clocks[b]];
    const [laneA, laneB] = [this.#lanes[a], this.#lanes[b]];
    if (!clockA || !clockB || laneA === undefined || laneB === undefined) return undefined;
    if (a !== b && (clockB[laneA] as number) >= (clockA[laneA] as number)) return 'before';
    if (a !== b && (clockA[laneB] as number) >= (clockB[laneB] as number)) return 'after';
    return 'concurrent';
  }
}
