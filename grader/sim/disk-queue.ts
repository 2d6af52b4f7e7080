/** The operations of one disk that are under way. They are served one after another, in the order of the calls. */
import type { DiskProfile } from './disk.ts';
import { type DiskRequest, isSync } from './disk-request.ts';
import { Choice, keyed } from './prng.ts';
import type { Simulation } from './simulation.ts';

const USUAL: DiskProfile = { writeMs: 0.1, fsyncMs: 1 };

export class DiskQueue {
  profile = USUAL;
  /** Every operation takes this many times as long. */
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

  /** Takes an operation of a life of the node, and says how long it is until its end. */
  begin(request: DiskRequest, life: number): number {
    const { seed, nowUs } = this.#simulation;
    const baseMs = isSync(request) ? this.profile.fsyncMs : this.profile.writeMs;
    const spread = keyed(seed, Choice.diskLatency, this.#node, life, this.#ordinal++);
    const tookMs = this.factor * baseMs * (0.6 + 0.8 * spread);
    this.#freeUs = Math.max(this.#freeUs, nowUs) + Math.round(tookMs * 1000);
    this.#requests.push(request);
    return this.#freeUs - nowUs;
  }

  /** The oldest operation is over. */
  end(): void {
    this.#requests.shift();
  }

  /** As a crash does. Returns the operations that were under way. */
  clear(): readonly DiskRequest[] {
    this.#freeUs = 0;
    return this.#requests.splice(0);
  }
}
