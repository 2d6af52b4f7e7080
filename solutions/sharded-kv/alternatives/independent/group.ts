/**
 * The replicated state of a group: its configuration, the shards that it serves, and those that it
 * has yet to hand over. A shard is awaited if it is assigned to the group but has not arrived.
 */
import type { NodeId } from 'faultlab/node';
import {
  type Config,
  type GroupId,
  type MoveArgs,
  NO_CONFIG,
  type RequestId,
  type Shard,
  shardIn,
  type Timestamp,
} from '../../contract.ts';
import {
  type Decide,
  okReply,
  type PeerMessage,
  type Prepare,
  type Reply,
  refuse,
} from './protocol.ts';
import { type Request, ShardState } from './shard.ts';

/** What a leader puts into the log on its own. */
export type LeaderCommand =
  | { readonly kind: 'configure'; readonly config: Config }
  | ({ readonly kind: 'drop' } & MoveArgs)
  | {
      readonly kind: 'resolve';
      readonly anchor: Shard;
      readonly attempt: RequestId;
      readonly outcome: Timestamp | null;
    }
  | { readonly kind: 'end'; readonly anchor: Shard; readonly attempt: RequestId };

export type Command = Request | PeerMessage | LeaderCommand;

/** A shard as it was when configuration `num` took it away, and where it goes. */
export interface OutgoingShard extends MoveArgs {
  readonly to: GroupId;
  readonly replicas: readonly NodeId[];
  readonly state: string;
}

const DONE = okReply({ done: true });

export class GroupState {
  readonly #id: GroupId;
  #config = NO_CONFIG;
  #served = new Map<Shard, ShardState>();
  #outbox: OutgoingShard[] = [];

  constructor(id: GroupId) {
    this.#id = id;
  }

  get config(): Config {
    return this.#config;
  }

  get served(): ReadonlyMap<Shard, ShardState> {
    return this.#served;
  }

  get outbox(): readonly OutgoingShard[] {
    return this.#outbox;
  }

  /** Whether all shards have come. The next configuration may split them, or send them on. */
  get hasAllShards(): boolean {
    return this.#config.shards.every((_, shard) => !this.#awaits(shard));
  }

  /** The reply to a command, if it needs no state change. */
  peek(command: Command): Reply | undefined {
    switch (command.kind) {
      case 'offer':
      case 'install':
        if (command.num > this.#config.num) return refuse('not-ready');
        if (command.num < this.#config.num || !this.#awaits(command.shard)) return DONE;
        return command.kind === 'offer' ? okReply({ done: false }) : undefined;
      case 'request':
      case 'prepare':
      case 'decide': {
        const shard = this.#targetShardOf(command);
        const state = this.#served.get(shard);
        if (state === undefined) return refuse(this.#awaits(shard) ? 'not-ready' : 'wrong-group');
        if (command.kind === 'request') return state.peekRequest(command);
        return command.kind === 'prepare' ? state.peekPrepare(command) : undefined;
      }
      default:
        return undefined;
    }
  }

  apply(command: Command): Reply {
    const reply = this.peek(command);
    if (reply !== undefined) return reply;
    this.#change(command);
    return this.peek(command) ?? DONE;
  }

  #change(command: Command): void {
    switch (command.kind) {
      case 'request':
        this.#served.get(this.#targetShardOf(command))?.execute(command);
        break;
      case 'prepare':
        this.#served.get(this.#targetShardOf(command))?.prepare(command);
        break;
      case 'decide':
        this.#served.get(this.#targetShardOf(command))?.decide(command);
        break;
      case 'resolve':
        this.#served.get(command.anchor)?.resolve(command.attempt, command.outcome);
        break;
      case 'end':
        this.#served.get(command.anchor)?.end(command.attempt);
        break;
      case 'configure':
        this.#configure(command.config);
        break;
      case 'install':
        this.#served.set(command.shard, ShardState.parse(command.state));
        break;
      case 'drop':
        this.#outbox = this.#outbox.filter(
          ({ num, shard }) => num !== command.num || shard !== command.shard,
        );
        break;
    }
  }

  #configure(config: Config): void {
    const before = this.#config;
    if (config.num !== before.num + 1 || !this.hasAllShards) return;
    this.#config = config;
    for (const { of, at, shard } of config.splits?.slice(before.splits?.length ?? 0) ?? []) {
      const upper = this.#served.get(of)?.splitOff(at);
      if (upper !== undefined) this.#served.set(shard, upper);
    }
    for (const [shard, to] of config.shards.entries()) {
      const state = this.#served.get(shard);
      if (to === this.#id && before.shards[shard] === null) {
        this.#served.set(shard, new ShardState());
      } else if (to !== this.#id && to !== null && state !== undefined) {
        this.#served.delete(shard);
        const address = { num: config.num, shard, to, replicas: config.groups[to] ?? [] };
        this.#outbox.push({ ...address, state: state.serialize() });
      }
    }
  }

  #awaits(shard: Shard): boolean {
    return this.#config.shards[shard] === this.#id && !this.#served.has(shard);
  }

  /**
   * The one shard that a command is for. −1 if its keys are in several: the sender missed a split.
   */
  #targetShardOf(command: Request | Prepare | Decide): Shard {
    if (command.kind === 'request' && command.operation.kind === 'begin') {
      return command.operation.attempt.anchor;
    }
    const [shard = -1, ...others] = keysOf(command).map((key) => shardIn(this.#config, key));
    return others.every((other) => other === shard) ? shard : -1;
  }

  /** A shard that has come back hides its older copy in the outbox. */
  dump(): Record<string, string> {
    const latest = new Map([
      ...this.#outbox.flatMap(({ state }) => ShardState.parse(state).entries()),
      ...[...this.#served.values()].flatMap((state) => state.entries()),
    ]);
    return Object.fromEntries([...latest].filter(([, value]) => value !== ''));
  }

  save(): string {
    const served = [...this.#served].map(([shard, state]) => [shard, state.serialize()]);
    return JSON.stringify({ config: this.#config, served, outbox: this.#outbox });
  }

  restore(text: string): void {
    const saved: { config: Config; served: [Shard, string][]; outbox: OutgoingShard[] } =
      JSON.parse(text);
    this.#config = saved.config;
    this.#served = new Map(saved.served.map(([shard, state]) => [shard, ShardState.parse(state)]));
    this.#outbox = saved.outbox;
  }
}

function keysOf(command: Request | Prepare | Decide): readonly string[] {
  if (command.kind === 'prepare') return command.accesses.map(({ key }) => key);
  if (command.kind === 'decide') return command.keys;
  const { operation } = command;
  if (operation.kind === 'read') return operation.keys;
  return 'key' in operation ? [operation.key] : [];
}
