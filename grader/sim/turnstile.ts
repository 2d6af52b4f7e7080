/**
 * Delivers messages one at a time, in an order that the plan chooses. While the scheduler is active
 * it holds every message, and releases one at fixed intervals. A schedule is thus a list of
 * numbers, which can be enumerated, stored and shrunk like any other fault.
 */
import type { Simulation } from './simulation.ts';

/**
 * The interval between deliveries, long enough for a reply and its disk writes to join the queue.
 */
const GAP_US = 2000;

/** One delivery that the scheduler has chosen. */
export interface Turn {
  /** The number of pending messages from which the plan chose. */
  readonly waiting: number;
  /**
   * A hash of the messages that each node had received by then, in order. No node can distinguish
   * two runs that have the same hash.
   */
  readonly before: number;
}

interface Waiting {
  readonly to: number;
  readonly content: number;
  readonly arrive: () => void;
}

export class Turnstile {
  readonly choices: Turn[] = [];
  readonly #simulation: Simulation;
  readonly #picks: readonly number[];
  readonly #waiting: Waiting[] = [];
  /** For each node index, a hash of the messages that the node has received. */
  readonly #received: number[] = [];
  #left: number;
  #isTurning = false;

  /** Schedules the next `messages` deliveries: by the indexes in `picks`, and then oldest first. */
  constructor(simulation: Simulation, messages: number, picks: readonly number[]) {
    this.#simulation = simulation;
    this.#left = messages;
    this.#picks = picks;
  }

  get isOpen(): boolean {
    return this.#left > 0;
  }

  /** Holds a message until it is chosen. `contentHash` covers its payload and its sender. */
  hold(to: number, content: number, arrive: () => void): void {
    this.#waiting.push({ to, content, arrive });
    this.#turnLater();
  }

  #turnLater(): void {
    if (this.#isTurning) return;
    this.#isTurning = true;
    this.#simulation.schedule(GAP_US, () => this.#turn());
  }

  #turn(): void {
    this.#isTurning = false;
    const waiting = this.#waiting.length;
    const pick = this.#picks[this.choices.length] ?? 0;
    const [next] = this.#waiting.splice(pick % waiting, 1);
    if (next === undefined) return;
    this.choices.push({ waiting, before: this.#received.reduce(mixed, 0) });
    this.#received[next.to] = mixed(this.#received[next.to] ?? 0, next.content);
    this.#left--;
    next.arrive();
    if (this.#left === 0) this.#letAllThrough();
    else if (this.#waiting.length > 0) this.#turnLater();
  }

  #letAllThrough(): void {
    for (const [i, { arrive }] of this.#waiting.splice(0).entries()) {
      this.#simulation.schedule((i + 1) * GAP_US, arrive);
    }
  }
}

/** FNV-1a, a number at a time. */
function mixed(hash: number, value: number | undefined = 0): number {
  return Math.imul((hash ^ value) + 0x9e3779b9, 0x01000193) >>> 0;
}
