/** Your shard controller: a replicated list of all configurations (part A). */
import { next } from './assignment.ts';
import {
  type Config,
  type ControlArgs,
  NO_CONFIG,
  type Refusal,
  type Replicated,
  type ShardContext,
  type ShardController,
} from './contract.ts';

export default class Controller implements ShardController {
  readonly #node: ShardContext;
  readonly #log: Replicated;
  // TODO(A): all configurations, and the last reply to each client, for deduplication.

  constructor(node: ShardContext, log: Replicated) {
    this.#node = node;
    this.#log = log;
    // A handler is called once for each request that arrives. The value that its promise resolves
    // to is the reply.
    node.serve('control', (args) => this.#onControl(args));
  }

  async #onControl(
    args: ControlArgs,
  ): Promise<{ readonly ok: true; readonly config: Config } | Refusal> {
    // A worked example: a command goes into the log, and `submit` returns what `apply` returned for
    // it.
    const applied = await this.#log.submit(args);
    this.#node.log(`${args.operation.kind}: ${JSON.stringify(applied)}`); // shown by: lab replay
    // TODO(A): handle changes, and queries too. A query needs no log entry.
    return { ok: false, error: 'not-leader' };
  }

  /** @see StateMachine.apply */
  apply(command: unknown): unknown {
    // TODO(A): this must be deterministic, and must not apply a duplicate of a change.
    void [command, next];
    return null;
  }

  /** @see ShardController.latest */
  latest(): Config {
    return NO_CONFIG;
  }

  /** @see StateMachine.save */
  save(): string {
    // TODO(A): snapshot all the state that `apply` depends on.
    return '';
  }

  /** @see StateMachine.restore */
  restore(state: string): void {
    void state;
  }
}
