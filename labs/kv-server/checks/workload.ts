/** The key-value workload: it calls `get` and `put` of the student's client, and keeps the history. */

import {
  type Client,
  driverOf,
  type NodeId,
  randomName,
  type Sequence,
  seconds,
  type Task,
  versionedKv,
} from 'faultlab';
import { HistoryRecorder } from '../../kit/history.ts';
import type { GetResult, PutArgs, PutResult, Version } from '../contract.ts';
import { clauses } from './clauses.ts';
import { clientLogOf, explainUnjustifiedMaybe } from './client-log.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import type { KvServerCluster, KvServerContract } from './types.ts';

const ALLOWED_ERRORS = { get: ['no-key'], put: ['no-key', 'version', 'maybe'] };

export type Input =
  { readonly kind: 'get'; readonly key: string } | ({ readonly kind: 'put' } & PutArgs);

export type Result = GetResult | PutResult;

interface PendingCall {
  readonly node: NodeId;
  /** The client's name in the history: the node, or `c4.2` for its second concurrent call. */
  readonly client: string;
  readonly input: Input;
  readonly callAt: number;
}

interface OperationOptions {
  /** @default 1 */
  readonly maxInFlight?: number;
  /** The offset that a put adds to the last version that the client saw. @default 0 */
  readonly versionOffset?: number;
  /** @default a new one */
  readonly value?: string;
}

export function describeInput(input: Input): string {
  return input.kind === 'get'
    ? `get ${input.key}`
    : `put ${input.key}=${input.value} at version ${input.version}`;
}

function isValid(input: Input, result: Result): boolean {
  return result?.ok === true
    ? Number.isInteger(result.version) && (input.kind === 'put' || 'value' in result)
    : result?.ok === false && ALLOWED_ERRORS[input.kind].includes(result.error);
}

export class KvWorkload {
  readonly #cluster: KvServerCluster;
  readonly #history: HistoryRecorder<PendingCall, Result>;
  /** The last version that each client saw of each key. */
  readonly #seenVersions = new Map<string, Version>();
  #valueCount = 0;

  constructor(cluster: KvServerCluster) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
  }

  /** How many calls have ended. */
  get completedCount(): number {
    return this.#history.completed.length;
  }

  get oldestPendingCall(): PendingCall | undefined {
    const { pending } = this.#history;
    return pending.size === 0 ? undefined : pending.values().next().value;
  }

  /** A value that is unique in this run. */
  newValue(): string {
    return randomName(this.#cluster, `v${++this.#valueCount}`);
  }

  get(node: NodeId, key: string): Task<Result> {
    return this.start(node, { kind: 'get', key });
  }

  put(node: NodeId, key: string, version: Version, value = this.newValue()): Task<Result> {
    return this.start(node, { kind: 'put', key, value, version });
  }

  start(node: NodeId, input: Input): Task<Result> {
    return driverOf(this.#cluster).start(node, (client) => this.perform(client, input));
  }

  /** Makes one call, checks its result, and records it. */
  *perform(client: Client<KvServerContract>, input: Input): Sequence<Result> {
    const [cluster, { node }] = [this.#cluster, client];
    const [name, callId] = [this.#unusedNameOf(node), client.nextCallId];
    const call = { node, client: name, callId, input, callAt: cluster.nowMs };
    this.#history.invoke(call);
    const result = yield* input.kind === 'get'
      ? client.call('get', input.key)
      : client.call('put', input.key, input.value, input.version);
    if (!isValid(input, result))
      cluster.violate(
        clauses.unknownResult,
        `${node}: ${describeInput(input)} resolved to ${JSON.stringify(result)}`,
      );
    if (input.kind === 'put' && !result.ok && result.error === 'maybe') {
      this.expectRequest(node, input, call.callAt, result);
      this.#expectMaybeJustified(node, input, call.callAt);
      this.#history.completeIndeterminate(call, result);
    } else this.#history.complete(call, result);
    return result;
  }

  /** Fails unless the client has sent a request since `sinceMs`, as the bug is then its own. */
  expectRequest(node: NodeId, input: Input, sinceMs: number, result: Result | undefined): void {
    if ((clientLogOf(this.#cluster, node).lastRequestAtMs ?? -1) >= sinceMs) return;
    this.#cluster.violate(
      clauses.noRequest,
      `${node}: ${describeInput(input)} was answered with ${JSON.stringify(result)}, and the client had sent no request`,
      { hint: `where does ${input.kind} in client.ts call the server?` },
    );
  }

  #expectMaybeJustified(node: NodeId, input: Input & PutArgs, callAtMs: number): void {
    const violation = explainUnjustifiedMaybe(this.#cluster, { ...input, client: node, callAtMs });
    if (violation === undefined) return;
    this.#cluster.violate(
      clauses.needlessMaybe,
      `${node} answered maybe to ${describeInput(input)}, but ${violation.reason}`,
      { hint: violation.hint },
    );
  }

  /** Waits until the calls of these clients, by default of all, are answered. */
  awaitCalls({ clients = this.#cluster.clients, withinMs = ANSWER_WITHIN_MS } = {}): void {
    const cluster = this.#cluster;
    const sinceMs = cluster.nowMs;
    cluster.runUntil(() => this.#pendingOf(...clients).length === 0, withinMs);
    const [call] = this.#pendingOf(...clients);
    if (call !== undefined)
      cluster.violate(
        clauses.noAnswer,
        `${this.describePending(call)} from ${seconds(sinceMs)} to ${seconds(cluster.nowMs)}, while its messages got through${cluster.describeSilence(call.node)}`,
      );
    // A call that begins at the instant at which another ends counts as concurrent with it.
    cluster.run(1);
  }

  /** Waits for all calls, and returns the result of this one. */
  resultOf(task: Task<Result>): Result | undefined {
    this.awaitCalls();
    return task.result;
  }

  describePending({ client, input, callAt }: PendingCall): string {
    return `${client}: ${describeInput(input)}, called at ${seconds(callAt)}, had no answer`;
  }

  #pendingOf(...nodes: readonly NodeId[]): PendingCall[] {
    return [...this.#history.pending].filter(({ node }) => nodes.includes(node));
  }

  /** Concurrent calls need distinct names, as each process in a history is sequential. */
  #unusedNameOf(node: NodeId): string {
    const usedNames = this.#pendingOf(node).map((call) => call.client);
    let name = node;
    for (let n = 2; usedNames.includes(name); n++) name = `${node}.${n}`;
    return name;
  }

  /**
   * The client gets a key, or puts it at the version that it saw last, so that some puts conflict.
   * Does nothing if the client is paused or already has `maxInFlight` calls pending.
   */
  startOperation(node: NodeId, kind: 'get' | 'put', key: string, options: OperationOptions): void {
    const { maxInFlight = 1, versionOffset = 0 } = options;
    if (this.#pendingOf(node).length >= maxInFlight || this.#cluster.isPaused(node)) return;
    const version = Math.max(0, (this.#seenVersions.get(`${node} ${key}`) ?? 0) + versionOffset);
    const input: Input =
      kind === 'get'
        ? { kind, key }
        : { kind, key, version, value: options.value ?? this.newValue() };
    driverOf(this.#cluster).start(node, (client) => this.#performAndRemember(client, input));
  }

  *#performAndRemember(client: Client<KvServerContract>, input: Input): Sequence {
    const result = yield* this.perform(client, input);
    if (result.ok || input.kind === 'get')
      this.#seenVersions.set(`${client.node} ${input.key}`, result.ok ? result.version : 0);
  }

  /**
   * Ends a run on a healthy network. Puts expose a client that stays safe by refusing everything,
   * and gets a put that took effect after it had returned.
   */
  finish(): void {
    const cluster = this.#cluster;
    this.awaitCalls();
    for (const node of cluster.clients) {
      const task = driverOf(cluster).start(node, (client) => this.#putAtCurrentVersion(client));
      cluster.runUntil(() => task.status === 'done', ANSWER_WITHIN_MS);
      if (task.status !== 'done') this.awaitCalls();
    }
    for (const key of new Set(this.#history.operations.map(({ input }) => input.key)))
      this.resultOf(this.get(cluster.ids.c1, key));
    this.expectLinearizable();
  }

  *#putAtCurrentVersion(client: Client<KvServerContract>): Sequence {
    const key = randomName(this.#cluster, 'k1');
    const seen = yield* this.perform(client, { kind: 'get', key });
    const [version, value] = [seen.ok ? seen.version : 0, this.newValue()];
    const answer = yield* this.perform(client, { kind: 'put', key, value, version });
    if (answer.ok) return;
    this.#cluster.violate(
      clauses.noPuts,
      `${client.node}, on its own, saw ${key} at version ${version} and put it at that version; the answer was ${JSON.stringify(answer)}`,
    );
  }

  /** Checks the whole history, with pending calls as indeterminate. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(versionedKv, this.#history.operations);
  }
}

/** The key-value workload of a run, created on first use. */
export function kvWorkload(cluster: KvServerCluster): KvWorkload {
  return cluster.state('kv', () => new KvWorkload(cluster));
}
