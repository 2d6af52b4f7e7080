/** The FIFO queue of operations in flight on one disk. It decides how long each one takes. */
import type { DiskProfile } from './disk.ts';
import { type DiskRequest, isSync } from './disk-request.ts';
import { Choice, keyed } from './prng.ts';
import type { Simulation } from './simulation.ts';

const USUAL: DiskProfile = { writeMs: 0.1, fsyncMs: 1 };

export class DiskQueue {
  profile = USUAL;
  /** Multiplies the latency of every operation. */
  factor = 1;
  readonly #simulation: Simulation;
  readonly #node: number;
  readonly #requests: DiskRequest[] = [];
  #freeUs = 0;
  #ordinal = 0;

  constructor(simulation: Simulation, node: number) {
    this.#simulation = simulation;
    this.#node = node;
  }

  /** Queues an operation, and returns the microseconds until it completes. */
  begin(request: DiskRequest, life: number): number {
    const { seed, nowUs } = this.#simulation;
    const baseMs = isSync(request) ? this.profile.fsyncMs : this.profile.writeMs;
    const spread = keyed(seed, Choice.diskLatency, this.#node, life, this.#ordinal++);
    const tookMs = this.factor * baseMs * (0.6 + 0.8 * spread);
    this.#freeUs = Math.max(this.#freeUs, nowUs) + Math.round(tookMs * 1000);
    this.#requests.push(request);
    return this.#freeUs - nowUs;
  }

  /** Removes the oldest operation, which has completed. */
  end(): void {
    this.#requests.shift();
  }

  /** Empties the queue at a crash, and returns the operations that were in flight. */
  clear(): readonly DiskRequest[] {
    this.#freeUs = 0;
    return this.#requests.splice(0);
  }
}
