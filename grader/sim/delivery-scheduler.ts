/**
 * Delivers messages one at a time, in an order that the plan chooses. While the scheduler is active
 * it holds every message, and releases one at fixed intervals. A schedule is thus a list of
 * numbers, which can be enumerated, stored and shrunk like any other fault.
 */
import type { Simulation } from './simulation.ts';

/**
 * The interval between deliveries, long enough for a reply and its disk writes to join the queue.
 */
const DELIVERY_INTERVAL_US = 2000;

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

interface PendingMessage {
  readonly to: number;
  readonly contentHash: number;
  readonly arrive: () => void;
}

export class DeliveryScheduler {
  readonly choices: ScheduleChoice[] = [];
  readonly #simulation: Simulation;
  readonly #picks: readonly number[];
  readonly #pendingMessages: PendingMessage[] = [];
  /** For each node index, a hash of the messages that the node has received. */
  readonly #receivedHashes: number[] = [];
  #remainingDeliveries: number;
  #isScheduled = false;

  /** Schedules the next `messageCount` deliveries: by the indexes in `picks`, then oldest first. */
  constructor(simulation: Simulation, messageCount: number, picks: readonly number[]) {
    this.#simulation = simulation;
    this.#remainingDeliveries = messageCount;
    this.#picks = picks;
  }

  get isActive(): boolean {
    return this.#remainingDeliveries > 0;
  }

  /** Holds a message until it is chosen. `contentHash` covers its sender, call and payload. */
  enqueue(to: number, contentHash: number, arrive: () => void): void {
    this.#pendingMessages.push({ to, contentHash, arrive });
    this.#scheduleNext();
  }

  /** Ends the schedule, and lets all held messages arrive at once. */
  flush(): void {
    this.#remainingDeliveries = 0;
    for (const { arrive } of this.#pendingMessages.splice(0)) arrive();
  }

  #scheduleNext(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#simulation.schedule(DELIVERY_INTERVAL_US, () => this.#deliverNext());
  }

  #deliverNext(): void {
    this.#isScheduled = false;
    const pendingCount = this.#pendingMessages.length;
    const pick = this.#picks[this.choices.length] ?? 0;
    const [next] = this.#pendingMessages.splice(pick % pendingCount, 1);
    if (next === undefined) return;
    // Nodes that have received nothing are holes in the array, which `reduce` alone would skip.
    const stateHash = Array.from(this.#receivedHashes).reduce(mixHash, 0);
    this.choices.push({ pendingCount, stateHash });
    this.#receivedHashes[next.to] = mixHash(this.#receivedHashes[next.to] ?? 0, next.contentHash);
    this.#remainingDeliveries--;
    next.arrive();
    if (this.#remainingDeliveries === 0) this.#releaseAll();
    else if (this.#pendingMessages.length > 0) this.#scheduleNext();
  }

  #releaseAll(): void {
    for (const [i, { arrive }] of this.#pendingMessages.splice(0).entries()) {
      this.#simulation.schedule((i + 1) * DELIVERY_INTERVAL_US, arrive);
    }
  }
}

/** Mixes one number into a hash, in the style of FNV-1a. */
function mixHash(hash: number, value: number | undefined = 0): number {
  return Math.imul((hash ^ value) + 0x9e3779b9, 0x01000193) >>> 0;
}
