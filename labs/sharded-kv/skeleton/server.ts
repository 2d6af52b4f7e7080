/**
 * Your replica in a group that owns some of the shards. The group's log determines the contents of
 * its shards, and the log index at which it starts to own each one.
 */
import type {
  Refusal,
  Replicated,
  RequestArgs,
  Result,
  ServerOptions,
  ShardContext,
  ShardServer,
} from './contract.ts';

/** How often a leader looks for something to do. */
const TICK_MS = 50;

export default class Server implements ShardServer {
  readonly #node: ShardContext;
  readonly #log: Replicated;
  readonly #options: ServerOptions;
  // TODO(B): the configuration, and the shards with their keys and the answers that clients were
  // given.
  // TODO(C): the shards that are migrating out of this group, and those migrating in. Only `apply`
  // may change any of this state.

  constructor(node: ShardContext, log: Replicated, options: ServerOptions) {
    this.#node = node;
    this.#log = log;
    this.#options = options;
    node.serve('request', (args) => this.#onRequest(args));
    // TODO(C): serve fetchShard.
    // TODO(D): serve deleteShard.
    setInterval(() => this.#tick(), TICK_MS);
  }

  async #onRequest(
    args: RequestArgs,
  ): Promise<{ readonly ok: true; readonly result: Result } | Refusal> {
    // TODO(B): only the owner answers, and the log says who that is.
    // TODO(E): is the client's clock within MAX_OFFSET_MS? Which timestamp does a write get?
    void args;
    return { ok: false, error: 'wrong-group' };
  }

  /** What the leader of a group has to do on its own. */
  #tick(): void {
    if (!this.#log.isLeader) return;
    const { group, controllers } = this.#options;
    this.#node.log(`leads ${group}; the controllers are ${controllers.join(', ')}`);
    // TODO(B): is there a next configuration? All replicas must switch to it at the same log index.
    // TODO(C): is there a shard to fetch?
    // TODO(D): is there a shard that its old owner should delete?
    // TODO(F): does a two-phase commit record show a transaction that is still unfinished?
    // TODO(G): not here: applying a configuration splits a shard. Which state goes to each half?
  }

  /** @see StateMachine.apply */
  apply(command: unknown): unknown {
    // TODO(B): what kinds of commands are there? Use no clocks, no random numbers and no calls
    // here.
    void command;
    return null;
  }

  /** @see StateMachine.save */
  save(): string {
    // TODO(B): save all of the state.
    return '';
  }

  /** @see StateMachine.restore */
  restore(state: string): void {
    void state;
  }

  /** @see ShardServer.status */
  status(): ReturnType<ShardServer['status']> {
    // TODO(B): report what has been applied.
    return { num: 0, serving: [] };
  }

  /** @see ShardServer.dump */
  dump(): Readonly<Record<string, string>> {
    // TODO(B): the latest value of each key. The grader sees the state of a replica through this.
    return {};
  }
}
