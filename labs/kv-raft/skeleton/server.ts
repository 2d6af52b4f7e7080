/**
 * Your key-value server on a replicated log. Every server applies the same commands in the same
 * order, so all servers reach the same state (Raft §2).
 */
import type {
  Entry,
  KvContext,
  LogIndex,
  Raft,
  Reply,
  RequestArgs,
  StateMachine,
} from './contract.ts';

export default class Server implements StateMachine {
  readonly #node: KvContext;
  readonly #raft: Raft;
  // TODO(A): the key-value state, and the requests that are waiting for their log entries.
  // TODO(B): the last reply to each client, for deduplication.

  constructor(node: KvContext, raft: Raft) {
    this.#node = node;
    this.#raft = raft;
    // A handler is called once for each request that arrives. The value that its promise resolves
    // to is the reply.
    node.serve('request', (args) => this.#onRequest(args));
  }

  async #onRequest(args: RequestArgs): Promise<Reply> {
    // TODO(A): propose it, and answer when that very entry has been applied.
    // TODO(B): a duplicate of a request may arrive, at this server or at another.
    // TODO(D): serve a get without a log entry (`readIndex`).
    void [this.#raft, args];
    return { ok: false, error: 'not-leader' };
  }

  /** @see StateMachine.apply */
  apply(entry: Entry): void {
    // TODO(A): this must be deterministic: no clocks, no random numbers, and no state that only
    // this server has.
    // TODO(C): take a snapshot at least every SNAPSHOT_EVERY entries.
    this.#node.log(`applied ${entry.index}`); // shown by: lab replay
  }

  /** @see StateMachine.restore */
  restore(snapshot: { readonly index: LogIndex; readonly data: string }): void {
    // TODO(C): restore the whole state from the snapshot: the keys and the per-client state.
    void snapshot;
  }

  /** @see StateMachine.dump */
  dump(): Readonly<Record<string, string>> {
    // TODO(A): return the keys whose values are not empty, with their values.
    return {};
  }
}
