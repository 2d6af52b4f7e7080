/**
 * A proposer of one value (§2.2): one attempt after another, until one gets through both phases.
 */
import { sleep } from 'faultlab/node';
import { Attempt } from './attempt.ts';
import type { Context, ProposerLike, StableStorage, Value } from './contract.ts';

/**
 * The backoff is several times as long as both phases, so one duelling proposer finishes (§2.4).
 */
const BACK_OFF_MS = 500;

export default class Proposer implements ProposerLike {
  readonly #node: Context;
  /** The highest round that this node has used (§2.5). */
  readonly #storage: StableStorage<number>;

  constructor(node: Context, storage: StableStorage<number>) {
    this.#node = node;
    this.#storage = storage;
  }

  async decide(own: string): Promise<Value> {
    let round = this.#storage.found ?? 0;
    for (;;) {
      await this.#storage.save(++round);
      const attempt = new Attempt(this.#node, round, (promised) => {
        round = promised.round;
      });
      const reported = await attempt.prepare(0);
      const value = reported?.get(0)?.value ?? own;
      if (reported && (await attempt.accept(0, value))) return value;
      await sleep(Math.random() * BACK_OFF_MS);
    }
  }
}
