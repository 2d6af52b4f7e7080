/**
 * How an edge tells bots from people: as it was on 18 November 2025. You repair it in part F. Part
 * R always runs on this version.
 */
import {
  BOT_SCORE,
  type EdgeDisk,
  FEATURES_MAX,
  type FeatureFile,
  type Request,
} from './contract.ts';

/** Made once, because a stack trace for each of a run's many crashes would slow the tests. */
const TOO_MANY_FEATURES = new RangeError(`more than ${FEATURES_MAX} features do not fit`);

export class Bots {
  readonly disk: EdgeDisk;
  readonly #weights = new Map<string, number>();

  /** A new one is made whenever the edge starts; `disk` survives restarts. */
  constructor(disk: EdgeDisk) {
    this.disk = disk;
  }

  /**
   * Called with each file that arrives, and at startup with the last file received. An error thrown
   * by this method or by `isBot` takes the edge down. It restarts three seconds later.
   */
  load(file: FeatureFile): void {
    if (file.features.length > FEATURES_MAX) throw TOO_MANY_FEATURES;
    this.#weights.clear();
    for (const { name, weight } of file.features) {
      this.#weights.set(name, (this.#weights.get(name) ?? 0) + weight);
    }
  }

  /** Whether a request is a bot's. Before any file is loaded, no visitor is regarded as a bot. */
  isBot({ shows }: Request): boolean {
    let score = 0;
    for (const name of shows) score += this.#weights.get(name) ?? 0;
    return score > BOT_SCORE;
  }
}
