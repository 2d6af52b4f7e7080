/**
 * The workload of key operations and configuration changes: it calls the student's client and
 * records the history.
 */

import {
  type Client,
  type Cluster,
  driverOf,
  type Operation as HistoryOperation,
  kv as model,
  type NodeId,
  randomName,
  type Sequence,
  type Task,
} from 'faultlab';
import { powerFailure } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import { without } from '../../kit/nodes.ts';
import { sentDuring } from '../../kit/sent-messages.ts';
import { failWithoutLeader } from '../../kit/state-machines.ts';
import { argsOf } from '../../kit/store-calls.ts';
import { hasWritten, resultOf } from '../../kit/store-results.ts';
import {
  type Change,
  type Config,
  type GroupId,
  type Operation,
  type Query,
  type Result,
  SHARDS,
  type Shard,
  shardIn,
} from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatConfig } from './format.ts';
import { ANSWER_WITHIN_MS, ELECTION_WITHIN_MS, SETTLE_WITHIN_MS } from './limits.ts';
import { expectLogged, type LoggedCall, newCall } from './logged-writes.ts';
import { CONTROLLERS, groupOf, type ObservedState, observedState } from './observed-state.ts';
import type { ShardedKvContract } from './types.ts';

/** How long the grader waits to confirm that isolated leaders do not answer. */
const ISOLATION_MS = 100;
/** How long a script waits for a group to hear of a configuration. */
const CONFIG_WITHIN_MS = 2000;

export const EDGE_CASE_STRINGS = [
  '__proto__',
  'constructor',
  '007',
  'a:b,c/d=e|f',
  '"\\ \n',
  'Grüße 😀',
];

/** The operations of parts A to D. Snapshot reads are in `timestamp-workload.ts`. */
export type KeyOperation = Extract<Operation, { readonly key: string }>;

export type ClientOperation = KeyOperation | Change | Query;

interface PendingCall extends LoggedCall {
  readonly input: ClientOperation;
}

/** A change or a query that has ended. */
export interface ControlResult {
  readonly client: NodeId;
  readonly input: Change | Query;
  readonly config: Config;
  readonly callId: number;
  readonly callAt: number;
  readonly returnAt: number;
}

/**
 * A key of this shard, such as `domi`. The first letter selects the shard and the rest depends on
 * the seed. Keys with a `suffix` sort after it, by suffix: `domi3`, `domi6`.
 */
export const keyIn = (cluster: Cluster<ShardedKvContract>, shard: Shard, suffix = ''): string =>
  `${String.fromCharCode(100 + (shard % SHARDS))}${randomName(cluster, 'key').slice(1)}${suffix}`;

/** Keys in four shards. With the usual assignments, `p` owns two of them and `q` two. */
export const keysInFourShards = (cluster: Cluster<ShardedKvContract>) =>
  [keyIn(cluster, 0), keyIn(cluster, 1), keyIn(cluster, 8), keyIn(cluster, 9)] as const;

/** The number of a run's first value. With three digits, no value is a substring of another. */
export const firstValue = (cluster: Cluster<ShardedKvContract>): number =>
  cluster.rng.int(100, 400);

export const ALL_SHARDS: readonly Shard[] = Array.from({ length: SHARDS }, (_, i) => i);

/** An operation of this kind. A cas writes `value` if the key holds `from`. */
export function keyOperation(
  kind: KeyOperation['kind'],
  { key, from, value }: { readonly key: string; readonly from: string; readonly value: string },
): KeyOperation {
  if (kind === 'get') return { kind, key };
  return kind === 'cas' ? { kind, key, from, to: value } : { kind, key, value };
}

export function describeOperation(input: ClientOperation): string {
  switch (input.kind) {
    case 'get':
      return `get ${input.key}`;
    case 'put':
    case 'append':
      return `${input.kind} ${input.key} "${input.value}"`;
    case 'cas':
      return `cas ${input.key} from "${input.from}" to "${input.to}"`;
    case 'join':
      return `join ${Object.keys(input.groups).join(', ')}`;
    case 'leave':
      return `leave ${input.groups.join(', ')}`;
    case 'move':
      return `move shard ${input.shard} to ${input.group}`;
    case 'split':
      return `split shard ${input.shard} at ${input.at}`;
    case 'query':
      return `query ${input.num}`;
  }
}

export interface RandomClientOptions {
  readonly clients?: readonly NodeId[];
  readonly shards?: readonly Shard[];
  /** @default one key in each of `shards` */
  readonly keys?: readonly string[];
  /** The share of gets. */
  readonly readRatio?: number;
  /** How long a client waits at most before its next operation. */
  readonly thinkTimeMs?: number;
}

const isControllerOperation = (input: ClientOperation): input is Change | Query =>
  input.kind === 'join' ||
  input.kind === 'leave' ||
  input.kind === 'move' ||
  input.kind === 'split' ||
  input.kind === 'query';

const isKeyCall = <Call extends { readonly input: ClientOperation }>(
  call: Call,
): call is Call & { readonly input: KeyOperation } => !isControllerOperation(call.input);

export class ShardWorkload {
  readonly #cluster: Cluster<ShardedKvContract>;
  readonly observed: ObservedState;
  /** Changes and queries are in it only while they are pending. */
  readonly #history: HistoryRecorder<PendingCall, Result>;
  /** Every change and query that has ended. */
  readonly controlResults: ControlResult[] = [];
  #lastValue: number;

  constructor(cluster: Cluster<ShardedKvContract>) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
    this.#lastValue = firstValue(cluster);
    this.observed = observedState(cluster);
  }

  /** How many operations on keys have ended. */
  get completedCount(): number {
    return this.#history.completed.length;
  }

  /** The completed key operations that began at or after `ms`, in order of completion. */
  completedSince(ms: number): readonly HistoryOperation<KeyOperation, Result>[] {
    return this.#history.completed.filter(isKeyCall).filter(({ callAt }) => callAt >= ms);
  }

  /**
   * The client for the final reads: the last one that is running, since a shrunk run omits some.
   */
  get reader(): NodeId {
    return this.#cluster.clients.findLast((client) => this.#cluster.isUp(client)) as NodeId;
  }

  isBusy(client: NodeId): boolean {
    return this.pendingCallOf(client) !== undefined;
  }

  /** The operation that a client is waiting for. */
  pendingCallOf(client: NodeId): PendingCall | undefined {
    return this.#history.pending.values().find((call) => call.client === client);
  }

  /** A unique token. Among the first 600, none is a substring of another. */
  newValue(): string {
    return `${++this.#lastValue}.`;
  }

  /** The replicas of some groups, as `join` takes them. */
  groupsOf(...ids: readonly GroupId[]): Config['groups'] {
    return Object.fromEntries(ids.map((id) => [id, this.observed.nodesOf(id)]));
  }

  invoke(node: NodeId, input: ClientOperation): Task<Result> {
    return driverOf(this.#cluster).start(node, (client) => this.perform(client, input));
  }

  /** Makes one call, checks its result, and records it. A configuration goes to `controlResults`. */
  *perform(client: Client, input: ClientOperation): Sequence<Result> {
    const cluster = this.#cluster;
    const call: PendingCall = { ...newCall(cluster, client), input };
    const configNumAtCall = this.observed.latestConfig.num;
    this.#history.invoke(call);
    const value = yield* client.call(input.kind, ...argsOf(input));
    const description = describeOperation(input);
    if (isControllerOperation(input)) {
      const config = this.#configOf(call, value);
      this.#history.discard(call);
      this.controlResults.push({ ...call, input, config, returnAt: cluster.nowMs });
      // Annotate configuration changes, so that the story of a key shows the moves of its shard.
      const isNew = input.kind !== 'query' && config.num > configNumAtCall;
      if (isNew && this.observed.groupIds.length > 0)
        cluster.note(`config ${config.num} is made: ${description}`);
      return {};
    }
    const output = resultOf(cluster, input.kind, value, `${client.node}: ${description}`);
    if (hasWritten(input.kind, output)) expectLogged(cluster, call, description);
    this.#history.complete(call, output);
    return output;
  }

  #configOf({ client, input }: PendingCall, value: unknown): Config {
    const { num, shards, groups } = (value ?? {}) as Partial<Config>;
    const isConfig = Number.isInteger(num) && Array.isArray(shards) && typeof groups === 'object';
    this.#cluster.check(
      isConfig && shards.length >= SHARDS,
      clauses.noConfig,
      `${client}: ${describeOperation(input)} resolved to ${JSON.stringify(value)}`,
    );
    return value as Config;
  }

  /** Invokes an append of a new value. */
  append(client: NodeId, key: string): void {
    this.invoke(client, { kind: 'append', key, value: this.newValue() });
  }

  appendAndWait(client: NodeId, key: string): void {
    this.callAndWait(client, { kind: 'append', key, value: this.newValue() });
  }

  /** Invokes one operation and waits for its result, while other clients keep running. */
  callAndWait(client: NodeId, input: ClientOperation, withinMs = ANSWER_WITHIN_MS): Result {
    // The checker treats an operation that begins at the instant another ends as concurrent.
    this.#cluster.run(1);
    const task = this.invoke(client, input);
    this.#cluster.runUntil(() => task.status === 'done', withinMs);
    return task.result ?? this.failUnanswered(withinMs);
  }

  /** Invokes one change or query, and waits for its configuration. */
  callController(client: NodeId, input: Change | Query, withinMs = ANSWER_WITHIN_MS): Config {
    this.callAndWait(client, input, withinMs);
    return this.controlResults.at(-1)?.config as Config;
  }

  /**
   * Makes a change with no concurrent ones, and checks that it creates `newConfigs` configurations:
   * one, or none if it is impossible.
   */
  changeAndWait(
    client: NodeId,
    change: Change,
    { newConfigs = 1, withinMs = ANSWER_WITHIN_MS } = {},
  ): Config {
    const num = this.observed.latestConfig.num + newConfigs;
    const config = this.callController(client, change, withinMs);
    this.#cluster.check(
      config.num === num,
      clauses.wrongConfig,
      `${describeOperation(change)} gave ${formatConfig(config)}, not config ${num}`,
    );
    return config;
  }

  join(...ids: readonly GroupId[]): Config {
    return this.changeAndWait(this.#cluster.ids.c1, {
      kind: 'join',
      groups: this.groupsOf(...ids),
    });
  }

  leave(...groups: readonly GroupId[]): Config {
    return this.changeAndWait(this.#cluster.ids.c1, { kind: 'leave', groups });
  }

  move(shard: Shard, group: GroupId): Config {
    return this.changeAndWait(this.#cluster.ids.c1, { kind: 'move', shard, group });
  }

  /**
   * Moves a shard, and waits until its old owner has stopped serving it. So the next operation is
   * one of the first that the new owner gets, whereas after `move` the old one may still answer.
   */
  handOver(shard: Shard, group: GroupId): void {
    const owner = this.observed.latestConfig.shards[shard] ?? group;
    this.move(shard, group);
    this.awaitConfig(owner);
  }

  /** Runs until a group has applied the latest configuration, or should have. */
  awaitConfig(group: GroupId, num = this.observed.latestConfig.num): void {
    const hasConfig = () => (this.observed.groups.get(group)?.num ?? 0) >= num;
    this.#cluster.runUntil(hasConfig, CONFIG_WITHIN_MS);
  }

  split(shard: Shard, at: string): Config {
    return this.changeAndWait(this.#cluster.ids.c1, { kind: 'split', shard, at });
  }

  /** Gives the shard of a key to a group, unless it has it already. */
  ensureOwner(key: string, group: GroupId): void {
    const shard = shardIn(this.observed.latestConfig, key);
    if (this.observed.latestConfig.shards[shard] !== group) this.move(shard, group);
  }

  /** Writes keys and values that a format of commands, snapshots or moves may mangle. */
  writeEdgeCaseStrings(client: NodeId): void {
    for (const text of EDGE_CASE_STRINGS)
      this.callAndWait(client, { kind: 'put', key: text, value: text });
    const key = keyIn(this.#cluster, 0, 'emptied');
    for (const value of [this.newValue(), ''])
      this.callAndWait(client, { kind: 'put', key, value });
  }

  /** Appends a value to one key of each shard, sequentially. */
  appendToShards(
    shards: readonly Shard[] = ALL_SHARDS,
    client: NodeId = this.#cluster.ids.c1,
  ): void {
    for (const shard of shards) this.appendAndWait(client, keyIn(this.#cluster, shard));
  }

  /** Waits until all operations have ended. */
  settle(withinMs = ANSWER_WITHIN_MS): void {
    if (!this.#cluster.runUntil(() => this.#history.pending.size === 0, withinMs))
      this.failUnanswered(withinMs);
    this.#cluster.run(1);
  }

  /** Fails the run, naming the oldest pending operation and what it is waiting for. */
  failUnanswered(withinMs: number): never {
    const [first] = this.#history.pending;
    const oldestCallText = first
      ? `${first.client}: ${describeOperation(first.input)}, since ${formatSeconds(first.callAt)}`
      : '';
    const [stage, unservedKey] = first ? this.#describeStage(first.input) : [];
    const key = first && !isControllerOperation(first.input) ? first.input.key : undefined;
    const shards = key === undefined ? [] : [shardIn(this.observed.latestConfig, key)];
    return this.#cluster.violate(
      clauses.noAnswer,
      `${this.#history.pending.size} open for ${withinMs} ms, the first is ${oldestCallText}; ${stage}; ${this.observed.describe()}`,
      { about: { keys: unservedKey === undefined ? [] : [unservedKey], shards } },
    );
  }

  /** How far the cluster is from answering an operation, and its key if that is not served. */
  #describeStage(input: ClientOperation): readonly [stage: string, unservedKey?: string] {
    if (this.observed.leaderOf(CONTROLLERS) === undefined) return ['no controller leads'];
    if (isControllerOperation(input)) return ['a controller leads, but the client has no answer'];
    const shard = shardIn(this.observed.latestConfig, input.key);
    const owner = this.observed.latestConfig.shards[shard] ?? null;
    if (owner === null) return [`shard ${shard} is nobody's`];
    if (this.observed.leaderOf(owner) === undefined) return [`its owner ${owner} has no leader`];
    return this.observed.isServing(owner, shard)
      ? [`its owner ${owner} serves shard ${shard}, but the client has no answer`]
      : [`its owner ${owner} does not serve shard ${shard} yet`, input.key];
  }

  /** Runs each of `clients` in a closed loop on `keys` for `ms`. */
  runRandomClients(ms: number, options: RandomClientOptions = {}): void {
    this.startRandomClients(ms, options);
    this.#cluster.run(ms);
  }

  /** Starts the same clients without advancing virtual time. */
  startRandomClients(
    ms: number,
    {
      clients = this.#cluster.clients,
      shards = ALL_SHARDS,
      keys = shards.map((shard) => keyIn(this.#cluster, shard)),
      readRatio = 0.4,
      thinkTimeMs = 40,
    }: RandomClientOptions,
  ): void {
    const { rng } = this.#cluster;
    driverOf(this.#cluster).repeat(clients, { forMs: ms, thinkMs: [1, thinkTimeMs] }, (client) => {
      const key = rng.pick(keys);
      if (rng.chance(readRatio)) return this.perform(client, { kind: 'get', key });
      return this.perform(client, { kind: 'append', key, value: this.newValue() });
    });
  }

  awaitLeaders(...groups: readonly GroupId[]): void {
    const targetGroups = groups.length > 0 ? groups : [CONTROLLERS, ...this.observed.groupIds];
    const hasLeader = (group: GroupId) => this.observed.leaderOf(group) !== undefined;
    if (this.#cluster.runUntil(() => targetGroups.every(hasLeader), ELECTION_WITHIN_MS)) return;
    const leaderlessGroups = targetGroups.filter((group) => !hasLeader(group));
    const evidence = `no leader in ${leaderlessGroups.join(', ')} for ${ELECTION_WITHIN_MS} ms`;
    failWithoutLeader(this.#cluster, evidence);
  }

  /** The leader of a group. Waits for an election if there is none. */
  leader(group: GroupId): NodeId {
    if (this.observed.leaderOf(group) === undefined) this.awaitLeaders(group);
    return this.observed.leaderOf(group) as NodeId;
  }

  /** Waits until every group serves exactly what the latest configuration gives to it. */
  expectConverged(
    groups: readonly GroupId[] = this.observed.groupIds,
    withinMs = SETTLE_WITHIN_MS,
  ): void {
    this.#cluster.runUntil(
      () => groups.every((group) => this.observed.hasConverged(group)),
      withinMs,
    );
    const group = groups.find((id) => !this.observed.hasConverged(id));
    if (group === undefined) return;
    const { num, shards: owners } = this.observed.latestConfig;
    const ownedShards = owners.flatMap((owner, shard) => (owner === group ? [shard] : []));
    this.#cluster.violate(
      clauses.notSettled,
      `${withinMs} ms were not enough: config ${num} gives ${group} the shards ${ownedShards.join(', ') || '(none)'}; ${this.observed.describe()}`,
    );
  }

  /**
   * Ends every scenario with keys: checks that all operations complete, all shards reach their
   * owners, and the history is linearizable, including a final get of each key. The reader has done
   * little else, so it cannot answer from a cache, and it must read the same after a power failure.
   */
  runFinalChecks(): void {
    this.settle();
    this.expectConverged();
    const { reader } = this;
    const keys = [...new Set(this.completedSince(0).map(({ input }) => input.key))];
    const read = () => keys.map((key) => this.callAndWait(reader, { kind: 'get', key }).value);
    const valuesBefore = read();
    this.expectLinearizable();
    this.expectQuorumAndFailOver(reader);
    for (const [i, value] of read().entries())
      this.#cluster.check(
        value === valuesBefore[i],
        clauses.notKept,
        `${keys[i]} was "${valuesBefore[i]}" before the power of all nodes failed, and is "${value}" after it`,
      );
  }

  /**
   * Checks that acknowledged writes are on a majority: isolated leaders must answer nobody. Then
   * the power fails and those leaders stay down, so that later reads cannot rely on their disks.
   */
  expectQuorumAndFailOver(writer: NodeId): void {
    const { nodes, clients } = this.#cluster;
    const { groupIds } = this.observed;
    // A group of one or two nodes cannot tolerate the loss of a node.
    const groups = [CONTROLLERS, ...groupIds].filter((id) => this.observed.nodesOf(id).length > 2);
    const key = keyIn(this.#cluster, 0, `end${++this.#lastValue}`);
    const responder = groupIds.length > 0 ? this.#findLeader(writer, key) : '';
    const leaders = groups.map((id) => (groupOf(responder) === id ? responder : this.leader(id)));
    if (leaders.length > 0) {
      this.#cluster.partition(
        [...leaders, writer],
        without([...nodes, ...clients], ...leaders, writer),
      );
      if (groupIds.length > 0) this.append(writer, key);
      else this.invoke(writer, { kind: 'join', groups: { o: ['o1', 'o2', 'o3'] } });
      this.#cluster.run(ISOLATION_MS);
      this.#cluster.check(
        this.isBusy(writer),
        clauses.minorityAnswered,
        `${leaders.join(', ')} reach nobody else in their groups, and ${writer}, which reaches only them, was answered`,
      );
    }
    powerFailure(this.#cluster, ...leaders);
    this.#cluster.heal();
    this.#cluster.note(
      `the power fails, and comes back for all but ${leaders.join(', ') || 'nobody'}`,
    );
    this.settle();
  }

  /** The node that answers this client for a key, whatever `inspect()` reports. */
  #findLeader(client: NodeId, key: string): NodeId {
    const replies = sentDuring(
      this.#cluster,
      ({ kind, to }) => kind === 'reply' && to === client,
      () => this.callAndWait(client, { kind: 'get', key }),
    );
    return replies.at(-1)?.from ?? '';
  }

  /** Checks the history of key operations, with pending ones as indeterminate. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(model, this.#history.operations.filter(isKeyCall));
  }
}

/** The workload of a run, created on first use. */
export function shardWorkload(cluster: Cluster<ShardedKvContract>): ShardWorkload {
  return cluster.state('workload', () => new ShardWorkload(cluster));
}
