/**
 * A replica of a group that owns some of the shards.
 *
 * **The log decides who owns a shard.** A configuration takes effect at a log entry: on every
 * replica, the group serves a shard before that entry and not after it. So the copy that the next
 * owner fetches has every write that was acknowledged here.
 *
 * A shard migrates in four steps, each of them a log entry, so that no crash can lose one. The old
 * owner's `config` freezes the shard. The new owner fetches the frozen copy and serves it from its
 * `install`. The old owner's `delete` drops the copy, and the new owner's `forget` ends the move.
 * The leader derives the outstanding work from the state and retries it (`#tick`). Every message
 * names the configuration and the shard, so late and duplicate messages are ignored.
 *
 * A **split** needs no message. It happens at the entry of its configuration, where all replicas
 * have the same shard.
 */
import type { CallOptions, NodeId } from 'faultlab/node';
import { callLeader, type LeaderCache } from './caller.ts';
import Client, { shardOfRequest } from './client.ts';
import {
  type Config,
  type GroupId,
  MAX_OFFSET_MS,
  type MoveArgs,
  NO_CONFIG,
  type Operation,
  type Refusal,
  type Replicated,
  type RequestArgs,
  type Result,
  type ServerOptions,
  type Shard,
  type ShardContext,
  type ShardServer,
  shardIn,
  TICKS,
  type Timestamp,
} from './contract.ts';
import { Coordinator, type TransactionCommand } from './coordinator.ts';
import { Hlc } from './hlc.ts';
import { Jobs } from './jobs.ts';
import { ShardState } from './shard.ts';

/** How often a leader looks for something to do. */
const TICK_MS = 50;

type Command =
  /** `now` is the time of the leader that proposed the request. */
  | { readonly kind: 'request'; readonly args: RequestArgs; readonly now: Timestamp }
  /** The next configuration takes effect. */
  | { readonly kind: 'config'; readonly config: Config }
  /** An awaited shard has been fetched. */
  | ({ readonly kind: 'install'; readonly state: string } & MoveArgs)
  /** The next owner has installed the shard, so the frozen copy can go. */
  | ({ readonly kind: 'delete' } & MoveArgs)
  /** The previous owner has deleted its copy. */
  | ({ readonly kind: 'forget' } & MoveArgs)
  | TransactionCommand;

type Reply = { readonly ok: true; readonly result: Result } | Refusal;

/** A shard that is arriving, or has arrived, from the replicas of another group. */
interface IncomingShard extends MoveArgs {
  readonly from: readonly NodeId[];
}

const refuse = (error: Refusal['error']): Refusal => ({ ok: false, error });
const replyOf = (result: Result | Refusal): Reply =>
  'error' in result ? result : { ok: true, result };
const moveId = ({ num, shard }: MoveArgs) => `${num}/${shard}`;

export default class Server implements ShardServer {
  readonly #node: ShardContext;
  readonly #log: Replicated;
  readonly #group: GroupId;
  readonly #controllers: readonly NodeId[];
  readonly #leaders: LeaderCache = new Map();
  readonly #clock = new Hlc();
  /**
   * The last reading of the clock that was compared with another node's. The coordinator's requests
   * to its own node reuse it, because the clock may have jumped since.
   */
  #verifiedNow: Timestamp = 0;
  readonly #jobs = new Jobs();
  readonly #coordinator: Coordinator;

  // The state machine: changed by `apply` and `restore` only.
  #config = NO_CONFIG;
  /** The shards that are served. */
  #shards = new Map<Shard, ShardState>();
  /** Frozen copies of the shards that this group has given away, keyed by `moveId`. */
  #outgoing = new Map<string, string>();
  /** Shards of this configuration that are not here yet. */
  #incoming = new Map<Shard, IncomingShard>();
  /** Shards whose previous owner still holds its copy. */
  #pendingGc = new Map<string, IncomingShard>();

  constructor(node: ShardContext, log: Replicated, { group, controllers }: ServerOptions) {
    this.#node = node;
    this.#log = log;
    this.#group = group;
    this.#controllers = controllers;
    // A node cannot send itself an RPC, so requests to itself go straight to the handler.
    const call = (peer: NodeId, method: string, args: unknown, options: CallOptions) =>
      peer === node.id
        ? this.#onRequest(args as RequestArgs)
        : node.call(peer, method as 'request', args as RequestArgs, options);
    const client = new Client({ ...node, call } as ShardContext, controllers);
    this.#coordinator = new Coordinator(this.#jobs, client, (command) => this.#submit(command));
    node.serve('request', (args) => this.#onRequest(args));
    node.serve('fetchShard', (args) => this.#onFetch(args));
    node.serve('deleteShard', (args) => this.#onDelete(args));
    setInterval(() => this.#tick(), TICK_MS);
  }

  // ── Requests ──────────────────────────────────────────────────────────────────────────────────

  async #onRequest(args: RequestArgs): Promise<Reply> {
    if (!this.#log.isLeader) return refuse('not-leader');
    const { operation } = args;
    const refusal = this.#refusal(this.#shardOf(operation)) ?? this.#clockRefusal(args);
    if (refusal !== undefined) return refusal;
    if (operation.kind === 'get') {
      if (!(await this.#log.sync())) return refuse('not-leader');
      return this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);
    }
    if (args.client !== this.#node.id) this.#verifiedNow = this.#clock.now();
    if (operation.kind === 'begin') return this.#onBegin(args);
    return this.#request(args);
  }

  async #request(args: RequestArgs): Promise<Reply> {
    const now = this.#verifiedNow;
    return ((await this.#submit({ kind: 'request', args, now })) as Reply) ?? refuse('not-leader');
  }

  /**
   * Timestamps are meaningful only while clocks are close, so a request whose times are too far
   * from this clock is refused before it has any effect. The cause may also be this clock, or a
   * late message.
   */
  #clockRefusal({ nowMs, after = 0, operation }: RequestArgs): Refusal | undefined {
    const localMs = Date.now();
    const times = operation.kind === 'read' ? [after, operation.at] : [after];
    const isFuture = times.some((time) => time > (localMs + MAX_OFFSET_MS) * TICKS);
    const isSkewed = nowMs !== undefined && Math.abs(localMs - nowMs) > MAX_OFFSET_MS;
    if (isFuture || isSkewed) return refuse('clock-skew');
    for (const time of times) this.#clock.observe(time);
    return undefined;
  }

  /** The shard under this group's configuration, or undefined if the keys span several. */
  #shardOf(operation: Operation): Shard | undefined {
    return shardOfRequest(this.#config, operation);
  }

  #refusal(shard: Shard | undefined): Refusal | undefined {
    if (shard === undefined) return refuse('wrong-group');
    if (this.#shards.has(shard)) return undefined;
    return refuse(this.#incoming.has(shard) ? 'not-ready' : 'wrong-group');
  }

  #get(key: string): Reply {
    return replyOf((this.#shards.get(shardIn(this.#config, key)) as ShardState).read(key));
  }

  #submit(command: Command): Promise<unknown> {
    return this.#log.submit(command);
  }

  // ── The state machine ─────────────────────────────────────────────────────────────────────────

  apply(command: unknown): unknown {
    const entry = command as Command;
    switch (entry.kind) {
      case 'request':
        return this.#execute(entry.args, entry.now);
      case 'config':
        return this.#configure(entry.config);
      case 'install':
        return this.#install(entry);
      case 'delete':
        return this.#outgoing.delete(moveId(entry));
      case 'forget':
        return this.#pendingGc.delete(moveId(entry));
      case 'conclude':
        return this.#shards.get(entry.attempt.anchor)?.recordDecision(entry.attempt, entry.at);
      case 'end':
        return this.#shards
          .get(entry.attempt.anchor)
          ?.transactions.records.delete(entry.attempt.id);
    }
  }

  /** The shard may have moved since the proposal: only ownership at this entry counts. */
  #execute(args: RequestArgs, now: Timestamp): Reply {
    const id = this.#shardOf(args.operation);
    const shard = id === undefined ? undefined : this.#shards.get(id);
    if (shard === undefined) return this.#refusal(id) as Refusal;
    return replyOf(shard.execute(args, now));
  }

  /**
   * Applies configurations strictly in order, each only after all shards of the last have arrived.
   */
  #configure(config: Config): void {
    const before = this.#config;
    if (config.num !== before.num + 1 || this.#incoming.size > 0) return;
    this.#config = config;
    const split = config.splits?.[before.splits?.length ?? 0];
    if (split !== undefined) {
      // A split moves nothing. The shard's owner has both halves from this entry on.
      const half = this.#shards.get(split.of)?.split(split.at);
      if (half !== undefined) this.#shards.set(split.shard, half);
      return;
    }
    for (const [shard, owner] of config.shards.entries()) {
      const from = before.shards[shard] ?? null;
      const move = { num: config.num, shard };
      if (owner === from) continue;
      if (from === this.#group) {
        this.#outgoing.set(moveId(move), (this.#shards.get(shard) as ShardState).save());
        this.#shards.delete(shard);
      } else if (owner === this.#group) {
        if (from === null) this.#shards.set(shard, new ShardState());
        else this.#incoming.set(shard, { ...move, from: before.groups[from] ?? [] });
      }
    }
  }

  #install({ num, shard, state }: MoveArgs & { readonly state: string }): void {
    const migration = this.#incoming.get(shard);
    if (migration === undefined || migration.num !== num) return; // It came late, or twice.
    this.#incoming.delete(shard);
    this.#shards.set(shard, new ShardState(state));
    this.#pendingGc.set(moveId(migration), migration);
  }

  /** Replies as soon as the transaction is decided. The participants are told in the background. */
  async #onBegin(args: RequestArgs): Promise<Reply> {
    const first = await this.#request(args);
    if (!first.ok || first.result.done !== undefined) return first;
    const { attempt } = args.operation as Extract<Operation, { readonly kind: 'begin' }>;
    await this.#coordinator.coordinate(this.#shards, attempt);
    const retry = await this.#request(args);
    return retry.ok && retry.result.done === undefined ? refuse('not-ready') : retry;
  }

  // ── Moving shards: what the leader does ───────────────────────────────────────────────────────

  /**
   * Starts the outstanding work. It is all in the state, so a new leader continues where the old
   * one stopped.
   */
  #tick(): void {
    if (!this.#log.isLeader) return;
    for (const migration of this.#incoming.values())
      this.#jobs.startUnlessRunning(`fetch ${moveId(migration)}`, () => this.#fetch(migration));
    for (const migration of this.#pendingGc.values())
      this.#jobs.startUnlessRunning(`delete ${moveId(migration)}`, () => this.#delete(migration));
    if (this.#incoming.size === 0)
      this.#jobs.startUnlessRunning('config', () => this.#pollNextConfig());
    this.#coordinator.tick(this.#shards);
  }

  async #pollNextConfig(): Promise<void> {
    const num = this.#config.num + 1;
    const { id } = this.#node;
    const args = { client: id, seq: 0, operation: { kind: 'query', num } } as const;
    const reply = await callLeader(this.#node, this.#leaders, this.#controllers, 'control', args);
    if (reply?.ok && reply.config.num === num)
      await this.#submit({ kind: 'config', config: reply.config });
  }

  async #fetch({ num, shard, from }: IncomingShard): Promise<void> {
    const reply = await callLeader(this.#node, this.#leaders, from, 'fetchShard', { num, shard });
    if (reply?.ok) await this.#submit({ kind: 'install', num, shard, state: reply.state });
  }

  async #delete({ num, shard, from }: IncomingShard): Promise<void> {
    const reply = await callLeader(this.#node, this.#leaders, from, 'deleteShard', { num, shard });
    if (reply?.ok) await this.#submit({ kind: 'forget', num, shard });
  }

  /** A frozen copy is the same on all replicas that have it, so any of them may return it. */
  #onFetch(move: MoveArgs): { readonly ok: true; readonly state: string } | Refusal {
    const state = this.#outgoing.get(moveId(move));
    return state === undefined ? refuse('not-leader') : { ok: true, state };
  }

  async #onDelete({ num, shard }: MoveArgs): Promise<{ readonly ok: true } | Refusal> {
    const done = await this.#submit({ kind: 'delete', num, shard });
    return done === null ? refuse('not-leader') : { ok: true };
  }

  // ── For snapshots and the grader ──────────────────────────────────────────────────────────────

  save(): string {
    return JSON.stringify({
      config: this.#config,
      shards: [...this.#shards].map(([shard, state]) => [shard, state.save()]),
      leaving: [...this.#outgoing],
      incoming: [...this.#incoming],
      pendingGc: [...this.#pendingGc],
    });
  }

  restore(text: string): void {
    const state = JSON.parse(text) as {
      config: Config;
      shards: [Shard, string][];
      leaving: [string, string][];
      incoming: [Shard, IncomingShard][];
      pendingGc: [string, IncomingShard][];
    };
    this.#config = state.config;
    this.#shards = new Map(state.shards.map(([shard, saved]) => [shard, new ShardState(saved)]));
    this.#outgoing = new Map(state.leaving);
    this.#incoming = new Map(state.incoming);
    this.#pendingGc = new Map(state.pendingGc);
  }

  status() {
    return { num: this.#config.num, serving: [...this.#shards.keys()].sort((a, b) => a - b) };
  }

  dump(): { readonly [key: string]: string } {
    const frozen = [...this.#outgoing.values()].map((state) => new ShardState(state));
    const latest: Record<string, string> = Object.create(null);
    // A shard that has come back overrides its frozen copy, also where a key is empty now.
    for (const shard of [...frozen, ...this.#shards.values()])
      for (const [key, value] of shard.entries())
        if (value === '') delete latest[key];
        else latest[key] = value;
    return latest;
  }
}
