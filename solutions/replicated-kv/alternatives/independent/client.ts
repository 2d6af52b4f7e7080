/** A client session. The highest version it has seen gives read-your-writes and monotonic reads. */
import { type NodeId, sleep } from 'faultlab/node';
import type {
  ClientLike,
  LogIndex,
  PutResult,
  ReadResult,
  ReplicaContext,
  View,
} from '../../contract.ts';
import { VIEW_SERVICE } from '../../contract.ts';
import { ignoreTimeout } from './rpc.ts';

/** How long a client looks for a primary before it says that there is none. */
const RETRY_FOR_MS = 2500;
const RETRY_DELAY_MS = 40;
const PUT_TIMEOUT_MS = 800;
const READ_TIMEOUT_MS = 500;
const VIEW_TIMEOUT_MS = 200;

export default class Client implements ClientLike {
  readonly #node: ReplicaContext;
  #view: View | undefined;
  #seenVersion: LogIndex = 0;

  constructor(node: ReplicaContext) {
    this.#node = node;
  }

  /** @see ClientLike.put */
  async put(key: string, value: string): Promise<PutResult> {
    const deadlineMs = performance.now() + RETRY_FOR_MS;
    while (performance.now() < deadlineMs) {
      const view = await this.#currentView();
      if (view) {
        const reply = await ignoreTimeout(
          this.#node.call(view.primary, 'put', { key, value }, { timeoutMs: PUT_TIMEOUT_MS }),
        );
        if (reply?.ok) return this.#observe(reply);
        this.#view = undefined;
        // A put with an unknown outcome is not sent again, or it could be done twice.
        if (!reply || reply.error === 'maybe') return { ok: false, error: 'maybe' };
      }
      await sleep(RETRY_DELAY_MS);
    }
    return { ok: false, error: 'unavailable' };
  }

  /** @see ClientLike.get */
  async get(key: string): Promise<ReadResult> {
    const deadlineMs = performance.now() + RETRY_FOR_MS;
    while (performance.now() < deadlineMs) {
      const view = await this.#currentView();
      if (view) {
        const reply = await ignoreTimeout(
          this.#node.call(view.primary, 'get', { key }, { timeoutMs: READ_TIMEOUT_MS }),
        );
        if (reply?.ok) return this.#observe(reply);
        this.#view = undefined;
      }
      await sleep(RETRY_DELAY_MS);
    }
    return { ok: false, error: 'unavailable' };
  }

  /** @see ClientLike.read */
  async read(key: string, replica: NodeId): Promise<ReadResult> {
    const version = this.#seenVersion;
    const reply = await ignoreTimeout(
      this.#node.call(replica, 'read', { key, version }, { timeoutMs: READ_TIMEOUT_MS }),
    );
    if (!reply) return { ok: false, error: 'unavailable' };
    return reply.ok ? this.#observe(reply) : reply;
  }

  /** Overlapping calls end in any order, so the version is only ever raised. */
  #observe<Reply extends { readonly version: LogIndex }>(reply: Reply): Reply {
    this.#seenVersion = Math.max(this.#seenVersion, reply.version);
    return reply;
  }

  async #currentView(): Promise<View | undefined> {
    if (this.#view) return this.#view;
    const view = await ignoreTimeout(
      this.#node.call(VIEW_SERVICE, 'view', { epoch: 0 }, { timeoutMs: VIEW_TIMEOUT_MS }),
    );
    if (view) this.#view = view;
    return this.#view;
  }
}
