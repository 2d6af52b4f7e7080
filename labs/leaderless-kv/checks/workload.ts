/** The workload: it makes the calls of a scenario and checks each result as soon as it arrives. */

import {
  type Client,
  type Cluster,
  driverOf,
  type NodeId,
  type Sequence,
  type Task,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { ANSWER_MS, type Level } from '../contract.ts';
import { clauses } from './clauses.ts';
import {
  type Call,
  describeCall,
  type Get,
  KeyHistory,
  type Put,
  subjectOfCall,
} from './history.ts';
import { checkQuorum, recordReceive, recordSend } from './invariants.ts';
import { preferenceListOf } from './placement.ts';
import { SCRIPTED_SEEDS } from './seeds.ts';
import type { LeaderlessCluster } from './types.ts';

/** A node counts as reachable when it has been running for this long. */
export const BOOT_MS = 100;
const VALUE_WORDS = ['fig', 'tea', 'jam', 'egg', 'oil', 'nut', 'pie', 'rye'];

interface PutOptions {
  /** The get whose context is passed. @default none */
  readonly contextFrom?: Get | undefined;
  readonly isDelete?: boolean;
  /** Makes the value from its tag. @default the tag alone */
  readonly textOf?: (tag: string) => string;
}

export class Workload {
  readonly histories = new Map<string, KeyHistory>();
  /** When nodes lost their disks. */
  readonly wipedAtMs = new Map<NodeId, number>();
  /** Set by scenarios in which a sloppy call has no reason to use stand-ins. */
  areOwnersReachable = false;
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  readonly #restartedAtMs = new Map<NodeId, number>();
  readonly #tasks = new Map<Call, Task>();
  readonly #getListeners: ((get: Get) => void)[] = [];
  #valueCount = 0;
  /** When the last call began or ended. */
  activeAtMs = 0;
  hasDeletes = false;

  constructor(cluster: LeaderlessCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => this.#restartedAtMs.set(node, cluster.nowMs));
  }

  /** Subscribes to the gets that succeed. */
  onGet(listener: (get: Get) => void): void {
    this.#getListeners.push(listener);
  }

  historyOf(key: string): KeyHistory {
    const history = this.histories.get(key) ?? new KeyHistory();
    this.histories.set(key, history);
    return history;
  }

  /** Puts a new value and waits until the put succeeds. */
  put(...args: Parameters<Workload['beginPut']>): Put {
    return this.expectSuccess([this.beginPut(...args)])[0] as Put;
  }

  /** Gets a key and waits until the get succeeds. */
  get(node: NodeId, key: string, level: Level): Get {
    return this.expectSuccess([this.beginGet(node, key, level)])[0] as Get;
  }

  /** A read-modify-write: a get, and a put with its context. */
  update(node: NodeId, key: string, level: Level, options: PutOptions = {}): Put {
    return this.put(node, key, level, { ...options, contextFrom: this.get(node, key, level) });
  }

  /** Puts a value for each key on all its owners. */
  populate(keys: readonly string[], options?: PutOptions): void {
    const firstOwnerOf = (key: string) => preferenceListOf(this.#cluster, key)[0];
    this.expectSuccess(keys.map((key) => this.beginPut(firstOwnerOf(key), key, 'all', options)));
  }

  /** Begins a read-modify-write. The put is left out if the get fails. */
  beginUpdate(node: NodeId, key: string, level: Level, options: PutOptions = {}): void {
    const get = this.#newGet(node, key, level);
    const workload = this;
    this.#start(get, function* (client) {
      yield* workload.#perform(client, get, [key, level]);
      if (!get.completion?.ok) return;
      yield* client.sleep(1);
      workload.beginPut(node, key, level, { ...options, contextFrom: get });
    });
  }

  beginPut(node: NodeId, key: string, level: Level, options: PutOptions = {}): Put {
    const { contextFrom, isDelete, textOf = (tag) => tag } = options;
    this.hasDeletes ||= isDelete === true;
    const value = isDelete
      ? null
      : textOf(`${this.#cluster.rng.pick(VALUE_WORDS)}-${++this.#valueCount}`);
    const put = this.historyOf(key).add(
      this.#newInvocation(node, key, level),
      value,
      contextFrom?.values ?? [],
    );
    if (contextFrom !== undefined) recordReceive(this.#cluster, contextFrom, node);
    this.#start(put, (client) =>
      this.#perform(client, put, [key, value, contextFrom?.context ?? '', level]),
    );
    return put;
  }

  beginGet(node: NodeId, key: string, level: Level): Get {
    const get = this.#newGet(node, key, level);
    this.#start(get, (client) => this.#perform(client, get, [key, level]));
    return get;
  }

  #newGet(node: NodeId, key: string, level: Level): Get {
    const call = this.#newInvocation(node, key, level);
    return { kind: 'get', ...call, values: [], context: '', wipedAtMs: this.wipedAtMs.get(node) };
  }

  /** Waits until these calls have resolved, successfully or not, or their nodes have crashed. */
  awaitAll(calls: readonly Call[]): void {
    const cluster = this.#cluster;
    for (const call of calls)
      cluster.runUntil(() => !this.#isPending(call), BOOT_MS + ANSWER_MS + 2);
    // Advance the clock, so that the next call begins strictly after these have ended.
    cluster.run(1);
  }

  /** Waits until these calls have resolved, and checks that all succeeded. */
  expectSuccess<SomeCall extends Call>(calls: readonly SomeCall[]): readonly SomeCall[] {
    this.awaitAll(calls);
    const failedCall = calls.find(({ completion }) => !completion?.ok);
    return failedCall === undefined ? calls : this.#failRefused(failedCall);
  }

  #failRefused(call: Call): never {
    const latencyMs = Math.round((call.completion?.atMs ?? 0) - call.callAtMs);
    return this.#cluster.violate(
      clauses.refused,
      `${describeCall(call)} began at ${formatSeconds(call.callAtMs)}, and gave up after ${latencyMs} ms`,
      { about: subjectOfCall(call) },
    );
  }

  #newInvocation(node: NodeId, key: string, level: Level) {
    const effectiveLevel = level === 'sloppy' && this.areOwnersReachable ? 'quorum' : level;
    return { node, key, level, effectiveLevel, callAtMs: this.#cluster.nowMs };
  }

  #start(call: Call, program: (client: Client) => Sequence): void {
    this.#tasks.set(call, driverOf(this.#cluster).start(call.node, program));
    this.#watchDeadline(call);
  }

  *#perform(client: Client, call: Call, args: readonly unknown[]): Sequence {
    const cluster = this.#cluster;
    const preferenceList = preferenceListOf(cluster, call.key);
    this.activeAtMs = cluster.nowMs;
    call.callId = client.nextCallId;
    const outcome = yield* client.attempt(call.kind, ...args);
    this.activeAtMs = cluster.nowMs;
    if (!outcome.ok)
      return cluster.violate(
        clauses.rejected,
        `${describeCall(call)} was rejected with ${outcome.error}${outcome.where}`,
      );
    this.#recordResult(call, outcome.value);
    if (!call.completion?.ok) {
      // All nodes answer, so there are enough of them for any level.
      if (cluster.calmSinceMs + BOOT_MS <= call.callAtMs) this.#failRefused(call);
      return;
    }
    const history = this.historyOf(call.key);
    const needsQuorum = call.kind === 'get' || history.requiresWrite(call);
    const failure =
      (needsQuorum && checkQuorum(cluster, call, preferenceList)) ||
      (call.kind === 'get' && history.check(call));
    if (failure) cluster.fail(failure);
    if (call.kind !== 'get') return;
    history.gets.push(call);
    recordSend(cluster, call, call.node);
    for (const listener of this.#getListeners) listener(call);
  }

  #isPending(call: Call): boolean {
    return call.completion === undefined && this.#tasks.get(call)?.status === 'running';
  }

  /**
   * The 2 s deadline starts once the node has booted. Any pause waives it, as the paused node may
   * be this one.
   */
  #watchDeadline(call: Call): void {
    const cluster = this.#cluster;
    const pauseCount = cluster.faultCount('pause');
    const bootingMs = (this.#restartedAtMs.get(call.node) ?? 0) + BOOT_MS - cluster.nowMs;
    cluster.after(Math.max(0, bootingMs) + ANSWER_MS + 1, () => {
      if (!this.#isPending(call) || cluster.faultCount('pause') !== pauseCount) return;
      cluster.violate(
        clauses.noAnswer,
        `${describeCall(call)} began at ${formatSeconds(call.callAtMs)}, and had no answer 2 s later`,
        { about: subjectOfCall(call) },
      );
    });
  }

  #recordResult(call: Call, result: unknown): void {
    const { ok, values, context } = (result ?? {}) as Record<string, unknown>;
    const hasValues =
      typeof context === 'string' &&
      Array.isArray(values) &&
      values.every((value) => typeof value === 'string');
    if (typeof ok !== 'boolean' || (ok && call.kind === 'get' && !hasValues))
      this.#cluster.violate(
        clauses.malformed,
        `${describeCall(call)} resolved to ${JSON.stringify(result)?.slice(0, 200)}`,
      );
    call.completion = { atMs: this.#cluster.nowMs, ok: ok === true };
    if (ok && call.kind === 'get') Object.assign(call, { values, context });
  }
}

export const workloadOf = (cluster: LeaderlessCluster) =>
  cluster.state('clients', () => new Workload(cluster));

/** The `run` and `seeds` of a scripted scenario, which begins once all nodes have booted. */
export const scriptedScenario = (
  run: (cluster: LeaderlessCluster, workload: Workload) => void,
) => ({
  seeds: SCRIPTED_SEEDS,
  run(cluster: LeaderlessCluster) {
    cluster.run(BOOT_MS);
    run(cluster, workloadOf(cluster));
  },
});
