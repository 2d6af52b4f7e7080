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
export interface ScheduleChoice {
  /** The number of pending messages from which the plan chose. */
  readonly pendingCount: number;
  /**
   * A hash of the messages that each node had received by then, in order. No node can distinguish
   * two runs that have the same hash.
   */
  readonly stateHash: number;
}

interface HeldMessage {
  readonly to: number;
  readonly contentHash: number;
  readonly arrive: () => void;
}

export class DeliveryScheduler {
  readonly choices: ScheduleChoice[] = [];
  readonly #simulation: Simulation;
  readonly #picks: readonly number[];
  readonly #held: HeldMessage[] = [];
  /** For each node index, a hash of the messages that the node has received. */
  readonly #received: number[] = [];
  #remaining: number;
  #isScheduled = false;

  /** Schedules the next `messages` deliveries: by the indexes in `picks`, and then oldest first. */
  constructor(simulation: Simulation, messages: number, picks: readonly number[]) {
    this.#simulation = simulation;
    this.#remaining = messages;
    this.#picks = picks;
  }

  get isActive(): boolean {
    return this.#remaining > 0;
  }

  /** Holds a message until it is chosen. `contentHash` covers its payload and its sender. */
  hold(to: number, contentHash: number, arrive: () => void): void {
    this.#held.push({ to, contentHash, arrive });
    this.#scheduleNext();
  }

  /** Ends the schedule, and lets all held messages arrive at once. */
  flush(): void {
    this.#remaining = 0;
    for (const { arrive } of this.#held.splice(0)) arrive();
  }

  #scheduleNext(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#simulation.schedule(GAP_US, () => this.#deliverNext());
  }

  #deliverNext(): void {
    this.#isScheduled = false;
    const pendingCount = this.#held.length;
    const pick = this.#picks[this.choices.length] ?? 0;
    const [next] = this.#held.splice(pick % pendingCount, 1);
    if (next === undefined) return;
    this.choices.push({ pendingCount, stateHash: this.#received.reduce(mixHash, 0) });
    this.#received[next.to] = mixHash(this.#received[next.to] ?? 0, next.contentHash);
    this.#remaining--;
    next.arrive();
    if (this.#remaining === 0) this.#releaseAll();
    else if (this.#held.length > 0) this.#scheduleNext();
  }

  #releaseAll(): void {
    for (const [i, { arrive }] of this.#held.splice(0).entries()) {
      this.#simulation.schedule((i + 1) * GAP_US, arrive);
    }
  }
}

/** Mixes one number into a hash, in the style of FNV-1a. */
function mixHash(hash: number, value: number | undefined = 0): number {
  return Math.imul((hash ^ value) + 0x9e3779b9, 0x01000193) >>> 0;
}
