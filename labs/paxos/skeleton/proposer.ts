/** A proposer of one value, for slot 0 (§2.2). */
import { RpcError, sleep } from 'faultlab/node';
import {
  acceptorsIn,
  type Context,
  type ProposerLike,
  type StableStorage,
  type Value,
} from './contract.ts';

export default class Proposer implements ProposerLike {
  readonly #node: Context;

  constructor(node: Context, _storage: StableStorage<unknown>) {
    this.#node = node;
  }

  async decide(value: string): Promise<Value> {
    const ballot = { round: 1, node: this.#node.id };
    // How to call all acceptors in parallel. A call that times out rejects.
    const calls = acceptorsIn(this.#node.peers).map(async (acceptor) => {
      try {
        const reply = await this.#node.call(
          acceptor,
          'prepare',
          { ballot, from: 0 },
          { timeoutMs: 200 },
        );
        this.#node.log(acceptor, reply.ok ? 'has promised' : 'refuses');
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
      }
    });
    await Promise.race([Promise.all(calls), sleep(100)]);
    // TODO(B): return only a chosen value: one that a majority has accepted in the same ballot.
    return value;
  }
}
