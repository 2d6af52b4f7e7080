/** The client tries the servers in turn until one succeeds, and remembers that one as leader. */
import { sleep } from 'faultlab/node';
import type { Kv, KvContext, Operation, Result } from './contract.ts';

/** Longer than a commit takes, shorter than an election. */
const RPC_TIMEOUT_MS = 300;
/** The pause after a round in which no server was leader. */
const RETRY_BACKOFF_MS = 50;

export default class Client implements Kv {
  readonly #node: KvContext;
  /** The index in `peers` of the last known leader. */
  #leader = 0;
  #seq = 0;

  constructor(node: KvContext) {
    this.#node = node;
  }

  async get(key: string): Promise<string> {
    return (await this.#do({ kind: 'get', key })).value ?? '';
  }

  async put(key: string, value: string): Promise<void> {
    await this.#do({ kind: 'put', key, value });
  }

  async append(key: string, value: string): Promise<void> {
    await this.#do({ kind: 'append', key, value });
  }

  async cas(key: string, from: string, to: string): Promise<boolean> {
    return (await this.#do({ kind: 'cas', key, from, to })).done ?? false;
  }

  /** All attempts carry the same sequence number, so that servers can detect duplicates. */
  async #do(operation: Operation): Promise<Result> {
    const { id, peers } = this.#node;
    const args = { client: id, seq: ++this.#seq, operation };
    for (let attempt = 1; ; attempt++) {
      const server = peers[this.#leader] as string;
      try {
        const reply = await this.#node.call(server, 'request', args, { timeoutMs: RPC_TIMEOUT_MS });
        if (reply.ok) return reply.result;
      } catch {
        // The operation may have taken effect. The sequence number makes a retry safe.
      }
      this.#leader = (this.#leader + 1) % peers.length;
      if (attempt % peers.length === 0) await sleep(RETRY_BACKOFF_MS);
    }
  }
}
