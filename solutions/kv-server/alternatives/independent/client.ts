/**
 * A client that never says `maybe`. Its puts are numbered, and the server gives all copies of one
 * the same reply. So it sends copies at a steady pace, listens to all of them, and takes the first
 * reply.
 */
import type { GetResult, Kv, KvContext, PutResult, Version } from '../../contract.ts';
import { SERVER } from '../../contract.ts';
import type { Context } from './messages.ts';
import { uniqueName } from './messages.ts';

const RESEND_MS = 250;
const CALL_OPTIONS = { timeoutMs: 3000 } as const;

export default class Client implements Kv {
  readonly #node: Context;
  readonly #session: string;
  #seq = 0;
  /** The puts that have not ended. Calls may overlap. */
  readonly #pendingSeqs = new Set<number>();

  constructor(node: KvContext) {
    this.#node = node;
    this.#session = uniqueName(node.id);
  }

  /** @see Kv.get */
  get(key: string): Promise<GetResult> {
    return firstReply(() => this.#node.call(SERVER, 'get', { key }, CALL_OPTIONS));
  }

  /** @see Kv.put */
  async put(key: string, value: string, version: Version): Promise<PutResult> {
    const seq = ++this.#seq;
    this.#pendingSeqs.add(seq);
    const reply = await firstReply(() => {
      const id = {
        session: this.#session,
        seq,
        firstIncompleteSeq: Math.min(...this.#pendingSeqs),
      };
      return this.#node.call(SERVER, 'put', { key, value, version, id }, CALL_OPTIONS);
    });
    this.#pendingSeqs.delete(seq);
    return reply;
  }
}

/** Sends a request again and again, until any of the copies is answered. */
function firstReply<Reply>(send: () => Promise<Reply>): Promise<Reply> {
  return new Promise((resolve) => {
    const attempt = () => {
      send().then(
        (reply) => {
          clearInterval(timer);
          resolve(reply);
        },
        () => {}, // later copies are under way
      );
    };
    const timer = setInterval(attempt, RESEND_MS);
    attempt();
  });
}
