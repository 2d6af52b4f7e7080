/** The FIFO queue of operations in flight on one disk. It decides how long each one takes. */
import type { DiskProfile } from './disk.ts';
import { type DiskRequest, isSync } from './disk-request.ts';
import { ChoiceKind, keyedRandom } from './prng.ts';
import type { Simulation } from './simulation.ts';

export const DEFAULT_DISK_PROFILE: DiskProfile = { writeMs: 0.1, fsyncMs: 1 };

export class DiskQueue {
  profile = DEFAULT_DISK_PROFILE;
  /** Multiplies the latency of every operation. */
  latencyFactor = 1;
  readonly #simulation: Simulation;
  readonly #nodeIndex: number;
  readonly #requests: DiskRequest[] = [];
  #idleAtUs = 0;
  #operationCount = 0;

  constructor(simulation: Simulation, nodeIndex: number) {
    this.#simulation = simulation;
    this.#nodeIndex = nodeIndex;
  }

  /** The time until all queued operations have completed. */
  get backlogMs(): number {
    return Math.max(0, this.#idleAtUs - this.#simulation.nowUs) / 1000;
  }

  get isIdle(): boolean {
    return this.#requests.length === 0;
  }

  /** Queues an operation, and returns the microseconds until it completes. */
  begin(request: DiskRequest, incarnation: number): number {
    const { seed, nowUs } = this.#simulation;
    const baseMs = isSync(request) ? this.profile.fsyncMs : this.profile.writeMs;
    const jitter = keyedRandom(
      seed,
      ChoiceKind.diskLatency,
      this.#nodeIndex,
      incarnation,
      this.#operationCount++,
    );
    const latencyMs = this.latencyFactor * baseMs * (0.6 + 0.8 * jitter);
    this.#idleAtUs = Math.max(this.#idleAtUs, nowUs) + Math.round(latencyMs * 1000);
    this.#requests.push(request);
    return this.#idleAtUs - nowUs;
  }

  /** Removes the oldest operation, which has completed. */
  end(): void {
    this.#requests.shift();
  }

  /** Empties the queue at a crash, and returns the operations that were in flight. */
  clear(): readonly DiskRequest[] {
    this.#idleAtUs = 0;
    return this.#requests.splice(0);
  }
}
