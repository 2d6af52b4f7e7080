/** The database: ten shards, each with a full copy of the current bot-detection features. */
import type { DatabaseContext, Feature } from '../contract.ts';

export const SHARDS = 10;

export class Database {
  #features: readonly Feature[] = [];
  /** How often the query finds each feature in a shard. */
  readonly #copies = new Map<number, number>();

  constructor(node: DatabaseContext) {
    node.serve('features', ({ shard }) => {
      const copies = this.#copies.get(shard) ?? 1;
      return Array.from({ length: copies }, () => this.#features).flat();
    });
  }

  /** Called by the grader: the features by which bots are recognised from now on. */
  write(features: readonly Feature[]): void {
    this.#features = features;
  }

  /** Called by the grader: new permissions make a shard return each feature `copies` times. */
  changePermissions(shard: number, copies: number): void {
    this.#copies.set(shard, copies);
  }
}
