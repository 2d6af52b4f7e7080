/**
 * A client that hedges. When a server is slow to answer, it asks the next one too, but keeps
 * listening to the first. The first result from any of them ends the operation.
 */
import { sleep } from 'faultlab/node';
import type { Kv, KvContext, Operation, RequestArgs, Result } from '../../contract.ts';

/** How long a server has for its answer before the next one is asked as well. */
const HEDGE_MS = 250;
/** How long an answer is still listened for. */
const TIMEOUT_MS = 2000;
/** The pause after a refusal. It keeps a client below 50 requests a second. */
const PAUSE_MS = 20;

export default class Client implements Kv {
  readonly #node: KvContext;
  #seq = 0;
  /** The position in `peers` of the server that gave the last result. */
  #leaderIndex = 0;

  constructor(node: KvContext) {
    this.#node = node;
  }

  /** @see Kv.get */
  async get(key: string): Promise<string> {
    return (await this.#submit({ kind: 'get', key })).value ?? '';
  }

  /** @see Kv.put */
  async put(key: string, value: string): Promise<void> {
    await this.#submit({ kind: 'put', key, value });
  }

  /** @see Kv.append */
  async append(key: string, value: string): Promise<void> {
    await this.#submit({ kind: 'append', key, value });
  }

  /** @see Kv.cas */
  async cas(key: string, from: string, to: string): Promise<boolean> {
    return (await this.#submit({ kind: 'cas', key, from, to })).done ?? false;
  }

  #submit(operation: Operation): Promise<Result> {
    const request = { client: this.#node.id, seq: ++this.#seq, operation };
    return new Promise((resolve) => {
      let done = false;
      const tryServers = async () => {
        for (let turn = this.#leaderIndex; !done; turn++) {
          const position = turn % this.#node.peers.length;
          const attempt = this.#tryServer(position, request).then((result) => {
            if (result === undefined) return sleep(PAUSE_MS);
            if (!done) this.#leaderIndex = position;
            done = true;
            return resolve(result);
          });
          await waitAtMost(HEDGE_MS, attempt);
        }
      };
      void tryServers();
    });
  }

  /** One attempt; undefined when the server refuses or does not answer. */
  async #tryServer(position: number, request: RequestArgs): Promise<Result | undefined> {
    const server = this.#node.peers[position] ?? '';
    const reply = await this.#node
      .call(server, 'request', request, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined);
    return reply?.ok ? reply.result : undefined;
  }
}

/** Waits for `work`, but for no more than `ms`. */
function waitAtMost(ms: number, work: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    void work.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
