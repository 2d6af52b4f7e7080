/**
 * The workload of parts B to D: it puts and gets through the student's client, records the history,
 * and inspects the replicas. Scenarios use placeholders such as `k1`, which `keyOf` maps to
 * the keys of a run.
 */

import {
  type Client,
  type Cluster,
  driverOf,
  kv,
  type NodeId,
  type RequestOutcome,
  randomName,
  type Sequence,
  sortNodes,
  type Task,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder } from '../../kit/history.ts';
import {
  type Mode,
  type PutResult,
  type ReadResult,
  VIEW_SERVICE,
  type View,
} from '../contract.ts';
import { watchAcknowledgedEntries } from './acknowledgements.ts';
import { clauses } from './clauses.ts';
import { diskUsageOf } from './disk-usage.ts';
import { SLOWEST_CLOCK_RATE } from './envelope.ts';
import { formatPair, keyOf, toModelValue } from './keys.ts';
import { CALL_WITHIN_MS, CONVERGE_WITHIN_MS, PUT_WITHIN_MS, RECOVERY_WITHIN_MS } from './limits.ts';
import type { ReplicatedKvContract } from './types.ts';

type Input =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string };

type Result = PutResult | ReadResult;

interface PendingCall {
  readonly client: string;
  readonly input: Input;
  readonly callAt: number;
}

export interface Put {
  /** The scenario's placeholder for the key. */
  readonly keyPlaceholder: string;
  readonly key: string;
  readonly value: string;
  readonly client: NodeId;
  result: PutResult | undefined;
  /** The time of the reply, or 0 while the put is pending. */
  completedAtMs: number;
}

export class ReplicaWorkload {
  readonly #cluster: Cluster<ReplicatedKvContract>;
  readonly #history: HistoryRecorder<PendingCall, { readonly value?: string }>;
  /** All puts, in the order in which they were made. */
  readonly puts: Put[] = [];
  view: View | undefined;
  /** The latest epoch in which an acknowledged put was invoked. */
  #acknowledgedEpoch = 0;
  /** The clients whose clocks have been slow. A timer keeps the rate at which it was set. */
  readonly #slowClients = new Set<NodeId>();
  #callCount = 0;
  #valueCount = 0;

  constructor(cluster: Cluster<ReplicatedKvContract>) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
    cluster.onEmit((_node, name, value) => {
      if (name === 'view') this.view = value;
    });
    watchAcknowledgedEntries(cluster);
  }

  /** The replicas, without the view service. */
  get replicas(): readonly NodeId[] {
    return this.#cluster.nodes.filter((node) => node.startsWith('n'));
  }

  get primary(): NodeId {
    return this.view?.primary ?? '';
  }

  /** Whether there was a failover in mode `async`, which may lose acknowledged puts. */
  get mayHaveLostPuts(): boolean {
    return this.view?.mode === 'async' && this.view.epoch > 1;
  }

  /** The placeholders of the first few keys that were put, for the final gets and reads. */
  get firstKeys(): string[] {
    return [...new Set(this.puts.map(({ keyPlaceholder }) => keyPlaceholder))].slice(0, 8);
  }

  replicasExcept(...excluded: readonly NodeId[]): NodeId[] {
    return this.replicas.filter((node) => !excluded.includes(node));
  }

  /** The number of calls so far, while none is pending. So it names a stretch of idle time. */
  get idlePeriod(): number | undefined {
    return this.#callers.length === 0 ? this.#callCount : undefined;
  }

  get #callers(): Task[] {
    return driverOf(this.#cluster).tasks.filter(({ call }) => call !== undefined);
  }

  /** Keeps a client from timing out. */
  slowDownClock(client: NodeId): void {
    this.#slowClients.add(client);
    this.#cluster.clockRate(client, SLOWEST_CLOCK_RATE);
  }

  configureMode(mode: Mode): void {
    this.#cluster.invoke(VIEW_SERVICE, 'configure', mode);
    this.#cluster.run(150);
  }

  put(node: NodeId, placeholder: string, value = this.newValue()): Put {
    driverOf(this.#cluster).start(node, (client) => this.performPut(client, placeholder, value));
    return this.puts.findLast(({ client }) => client === node) as Put;
  }

  *performPut(client: Client, keyPlaceholder: string, value = this.newValue()): Sequence<Put> {
    const key = keyOf(this.#cluster, keyPlaceholder);
    const put: Put = {
      keyPlaceholder,
      key,
      value,
      client: client.node,
      result: undefined,
      completedAtMs: 0,
    };
    this.puts.push(put);
    diskUsageOf(this.#cluster).recordPut(key, value);
    const epoch = this.view?.epoch ?? 0;
    const input = { kind: 'put', key, value: toModelValue(value) } as const;
    put.result = (yield* this.#record(client, input, [key, value])) as PutResult;
    put.completedAtMs = this.#cluster.nowMs;
    if (put.result.ok) {
      this.#acknowledgedEpoch = Math.max(this.#acknowledgedEpoch, epoch);
      diskUsageOf(this.#cluster).recordAcknowledgement();
    }
    return put;
  }

  /** A unique value of at least `length` characters. */
  newValue(length = 0): string {
    return randomName(this.#cluster, `v${++this.#valueCount}`).padEnd(length, '.');
  }

  get(node: NodeId, placeholder: string): Task<ReadResult> {
    return driverOf(this.#cluster).start(node, (client) => this.performGet(client, placeholder));
  }

  *performGet(client: Client, placeholder: string): Sequence<ReadResult> {
    const key = keyOf(this.#cluster, placeholder);
    return (yield* this.#record(client, { kind: 'get', key }, [key])) as ReadResult;
  }

  /** Reads are not part of the history, as they may be stale. */
  *performRead(client: Client, key: string, replica: NodeId): Sequence<ReadResult> {
    this.#callCount++;
    return (yield* this.#call(client, 'read', [key, replica])) as ReadResult;
  }

  *#record(client: Client, input: Input, args: readonly unknown[]): Sequence<Result> {
    const name = `${client.node}.${++this.#callCount}`;
    const call = { client: name, callId: client.nextCallId, input, callAt: this.#cluster.nowMs };
    this.#history.invoke(call);
    const result = yield* this.#call(client, input.kind, args);
    const output = 'value' in result ? { value: toModelValue(result.value) } : {};
    if (result.ok) this.#history.complete(call, output);
    else if (input.kind === 'get') this.#history.discard(call);
    else if (result.error === 'unavailable') this.#history.complete(call, output, 'fail');
    else this.#history.completeIndeterminate(call, output);
    return result;
  }

  /** Makes a call, and checks the form of its result and how long it took. */
  *#call(
    client: Client,
    method: 'put' | 'get' | 'read',
    args: readonly unknown[],
  ): Sequence<Result> {
    const [cluster, { node }] = [this.#cluster, client];
    const callAt = cluster.nowMs;
    const outcome = yield* client.attempt(method, ...args);
    const result = (outcome.ok ? outcome.value : undefined) as Result;
    const errors = method === 'put' ? ['maybe', 'unavailable'] : ['behind', 'unavailable'];
    const isValid = result?.ok
      ? Number.isInteger(result.version) && (method === 'put' || 'value' in result)
      : errors.includes(result?.error ?? '');
    cluster.check(
      isValid,
      clauses.unknownResult,
      `a ${method} of ${node} ended with ${JSON.stringify(result ?? outcome)}`,
    );
    const clockRate = this.#slowClients.has(node) ? SLOWEST_CLOCK_RATE : 1;
    cluster.check(
      cluster.nowMs - callAt <= CALL_WITHIN_MS / clockRate,
      clauses.noAnswer,
      `a ${method} of ${node} began at ${formatSeconds(callAt)}, and has ended only now`,
    );
    return result;
  }

  /** Retries a put until it is acknowledged, and fails the run after `withinMs`. */
  expectPut(client: NodeId, placeholder: string, situation: string, withinMs = PUT_WITHIN_MS): Put {
    const startMs = this.#cluster.nowMs;
    const endMs = startMs + withinMs;
    let put = this.put(client, placeholder);
    const hasResult = () => put.result !== undefined;
    while (this.#cluster.runUntil(hasResult, Math.max(0, endMs - this.#cluster.nowMs))) {
      if (put.result?.ok) return put;
      // A refusal can be immediate, so check the deadline here too.
      if (this.#cluster.nowMs >= endMs) break;
      this.#cluster.run(20);
      put = this.put(client, placeholder);
    }
    return this.#cluster.violate(
      clauses.noPut,
      `${situation}: no put of ${client} was acknowledged from ${formatSeconds(startMs)} to ${formatSeconds(this.#cluster.nowMs)}; the last: ${JSON.stringify(put.result) ?? 'open'}; ${this.describeCluster()}`,
    );
  }

  /**
   * Retries a get until it is answered. A new primary may need a put first, which `writer` makes.
   */
  expectGet(client: NodeId, placeholder: string, situation: string, writer = client): void {
    const startMs = this.#cluster.nowMs;
    let lastResult: ReadResult | undefined;
    const workload = this;
    const task = driverOf(this.#cluster).start(client, function* (reader) {
      for (;;) {
        lastResult = yield* workload.performGet(reader, placeholder);
        if (lastResult.ok) return;
        // In mode `async`, a deposed primary may have acknowledged the put.
        if (workload.mayHaveLostPuts || workload.view?.epoch !== workload.#acknowledgedEpoch)
          workload.put(writer, 'nudge');
        yield* reader.sleep(20);
      }
    });
    if (this.#cluster.runUntil(() => task.status === 'done', RECOVERY_WITHIN_MS)) return;
    this.#cluster.violate(
      clauses.noGet,
      `${situation}: no get of ${client} was answered from ${formatSeconds(startMs)} to ${formatSeconds(this.#cluster.nowMs)}; the last: ${JSON.stringify(lastResult) ?? 'open'}; ${this.describeCluster()}`,
    );
  }

  /** The values that a replica would have as primary. */
  contents(node: NodeId): Readonly<Record<string, string>> {
    let outcome: RequestOutcome | undefined;
    this.#cluster.request(node, 'contents', [], (result) => {
      outcome = result;
    });
    this.#cluster.runUntil(() => outcome !== undefined, 1000);
    if (outcome?.ok && typeof outcome.value === 'object' && outcome.value !== null) {
      return outcome.value as Readonly<Record<string, string>>;
    }
    return this.#cluster.violate(
      clauses.noContents,
      outcome === undefined
        ? `${node} did not answer within 1 s`
        : `${node} answered with ${JSON.stringify(outcome.ok ? outcome.value : outcome.error)}${outcome.ok ? '' : outcome.where}`,
    );
  }

  /** The acknowledged puts that this replica lacks. The puts must be to distinct keys. */
  missingPuts(node: NodeId, puts: readonly Put[] = this.puts): Put[] {
    const contents = this.contents(node);
    return puts.filter(({ key, value, result }) => result?.ok && contents[key] !== value);
  }

  /** Describes the first key in which two replicas differ: `n3 has k1=v1, n1 has k1=v3`. */
  #describeDifference(id: NodeId, other: NodeId): string {
    const [a, b] = [this.contents(id), this.contents(other)];
    const keys = [...new Set([...Object.keys(a), ...Object.keys(b)])].sort();
    const key = keys.find((name) => a[name] !== b[name]) ?? '';
    return `${id} has ${formatPair(key, a[key])}, ${other} has ${formatPair(key, b[key])}`;
  }

  /** Checks that these replicas converge within `withinMs`. */
  expectConverged(nodes: readonly NodeId[] = this.replicas, withinMs = CONVERGE_WITHIN_MS): void {
    const startMs = this.#cluster.nowMs;
    const serializeContents = (node: NodeId) => {
      const contents = this.contents(node);
      return JSON.stringify(Object.entries(contents).sort());
    };
    const findDivergent = () => {
      const expected = serializeContents(nodes[0] as NodeId);
      return nodes.slice(1).find((node) => serializeContents(node) !== expected);
    };
    let other = findDivergent();
    while (other !== undefined && this.#cluster.nowMs < startMs + withinMs) {
      this.#cluster.run(50);
      other = findDivergent();
    }
    if (other === undefined) return;
    this.#cluster.violate(
      clauses.notCaughtUp,
      `after ${formatSeconds(withinMs)} in reach of the primary, ${this.#describeDifference(other, nodes[0] as NodeId)}; ${this.describeCluster()}`,
    );
  }

  describeCluster(): string {
    const { epoch, primary } = this.view ?? {};
    const states = sortNodes(this.replicas).map((node) => {
      const state = this.#cluster.inspect(node);
      if (state === undefined) return `${node} is down`;
      const { role, lastIndex, commit } = state;
      return `${node} ${role} of epoch ${state.epoch}, log to ${lastIndex}, committed ${commit}`;
    });
    return `view ${epoch}: ${primary}; ${states.join('; ')}${this.#cluster.describeSilence(...this.replicas)}`;
  }

  /** Waits until all calls have ended. */
  awaitPendingCalls(): void {
    const withinMs = CALL_WITHIN_MS / (this.#slowClients.size > 0 ? SLOWEST_CLOCK_RATE : 1);
    const { nowMs } = this.#cluster;
    this.#cluster.runUntil(() => this.#callers.length === 0, withinMs);
    const [first] = this.#callers.sort((a, b) => a.activeAtMs - b.activeAtMs);
    if (first !== undefined)
      this.#cluster.violate(
        clauses.noAnswer,
        `${this.#callers.length} calls are open at ${formatSeconds(nowMs + withinMs)}, the first is ${first.call?.method} ${first.call?.args[0]} of ${first.node}, since ${formatSeconds(first.activeAtMs)}; ${this.describeCluster()}${this.#cluster.describeSilence(first.node)}`,
      );
    this.#cluster.run(1);
  }

  /** Runs all clients in a closed loop of random puts and gets for `ms`. */
  runRandomClients(ms: number, keyCount: number, thinkTimeMs = 20): void {
    const { rng } = this.#cluster;
    const loop = { forMs: ms, thinkMs: [0, thinkTimeMs] } as const;
    driverOf(this.#cluster).repeat(this.#cluster.clients, loop, (client) => {
      const key = `k${rng.int(1, keyCount)}`;
      return rng.chance(0.5) ? this.performGet(client, key) : this.performPut(client, key);
    });
    this.#cluster.run(ms);
  }

  expectLinearizable(): void {
    this.#cluster.expectLinearizable(kv, this.#history.operations);
  }
}

/** The workload of a run, created on first use. */
export function replicaWorkload(cluster: Cluster<ReplicatedKvContract>): ReplicaWorkload {
  return cluster.state('replicas', () => new ReplicaWorkload(cluster));
}
