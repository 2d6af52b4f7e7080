/**
 * How an edge tells bots from people. A file is untrusted input, even from an internal source:
 * invalid features are left out, an unusable file is rejected, and the last good file stays in
 * force, even across a restart.
 */
import {
  BOT_SCORE,
  type EdgeDisk,
  FEATURES_MAX,
  type Feature,
  type FeatureFile,
  type Request,
} from './contract.ts';

export class Bots {
  readonly #disk: EdgeDisk;
  #weights: ReadonlyMap<string, number> = new Map();

  constructor(disk: EdgeDisk) {
    this.#disk = disk;
    if (disk.file !== undefined) this.#weights = weightsOf(disk.file.features);
  }

  load(file: FeatureFile): void {
    const weights = weightsOf(file.features);
    if (weights.size === 0 || weights.size > FEATURES_MAX) return;
    this.#weights = weights;
    this.#disk.save(file);
  }

  isBot({ shows }: Request): boolean {
    let score = 0;
    for (const name of shows) score += this.#weights.get(name) ?? 0;
    return score > BOT_SCORE;
  }
}

/** Counts a duplicate feature once, and drops a feature whose weight is out of range. */
function weightsOf(features: readonly Feature[]): Map<string, number> {
  const valid = features.filter(({ weight }) => weight > 0 && weight <= 100);
  return new Map(valid.map(({ name, weight }) => [name, weight]));
}
