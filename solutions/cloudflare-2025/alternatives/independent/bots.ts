/** Checks nothing and keeps nothing: the rollout sends only what fits, and rolls back bad files. */
import { BOT_SCORE, type Feature, type FeatureFile, type Request } from './contract.ts';

export class Bots {
  #features: readonly Feature[] = [];

  load({ features }: FeatureFile): void {
    this.#features = features;
  }

  isBot(request: Request): boolean {
    const matches = this.#features.filter(({ name }) => request.shows.has(name));
    return matches.reduce((score, { weight }) => score + weight, 0) > BOT_SCORE;
  }
}
