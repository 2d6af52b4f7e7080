/** The shard controller: a replicated list of all configurations. */
import type { NodeId } from 'faultlab/node';
import {
  type Change,
  type Config,
  type ControlArgs,
  NO_CONFIG,
  type Refusal,
  type Replicated,
  type RequestId,
  type ShardController,
} from '../../contract.ts';
import { next } from './assignment.ts';
import { type Context, refuse } from './protocol.ts';

type ControlReply = { readonly ok: true; readonly config: Config } | Refusal;

interface Command extends RequestId {
  readonly operation: Change;
}

/** The last change of an operator, and the number of the configuration that answered it. */
interface Session {
  readonly seq: number;
  readonly num: number;
}

export default class Controller implements ShardController {
  readonly #log: Replicated;
  #configs: Config[] = [NO_CONFIG];
  #sessions = new Map<NodeId, Session>();

  constructor(node: Context, log: Replicated) {
    this.#log = log;
    node.serve('control', (args) => this.#onControl(args));
  }

  async #onControl(args: ControlArgs): Promise<ControlReply> {
    const { operation } = args;
    if (!this.#log.isLeader) return refuse('not-leader');
    if (operation.kind !== 'query') {
      return ((await this.#log.submit(args)) as ControlReply | null) ?? refuse('not-leader');
    }
    // Configurations are immutable, so only a query for the latest one needs a ReadIndex.
    const isKnown = this.#configs[operation.num] !== undefined;
    if (!isKnown && !(await this.#log.sync())) return refuse('not-leader');
    return this.#replyWith(operation.num);
  }

  #replyWith(num: number): ControlReply {
    return { ok: true, config: this.#configs[num] ?? this.latest() };
  }

  /** @see StateMachine.apply */
  apply({ client, seq, operation }: Command): ControlReply {
    const session = this.#sessions.get(client);
    if (session !== undefined && seq <= session.seq) {
      return seq === session.seq ? this.#replyWith(session.num) : refuse('not-ready');
    }
    const config = next(this.latest(), operation);
    if (config !== undefined) this.#configs.push(config);
    const { num } = this.latest();
    this.#sessions.set(client, { seq, num });
    return this.#replyWith(num);
  }

  /** @see ShardController.latest */
  latest(): Config {
    return this.#configs.at(-1) ?? NO_CONFIG;
  }

  /** @see StateMachine.save */
  save(): string {
    return JSON.stringify({ configs: this.#configs, sessions: [...this.#sessions] });
  }

  /** @see StateMachine.restore */
  restore(state: string): void {
    const { configs, sessions } = JSON.parse(state);
    this.#configs = configs;
    this.#sessions = new Map(sessions);
  }
}
