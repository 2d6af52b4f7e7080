/**
 * The workload of parts B to D: it puts and gets through the student's client, records the history,
 * and inspects the replicas. Scenarios use placeholders such as `k1`, which `keyOf` maps to
 * the keys of a run.
 */

import {
  type Cluster,
  kv,
  type NodeId,
  type RequestOutcome,
  randomName,
  sortNodes,
} from 'faultlab';
import { runClosedLoop } from '../../kit/clients.ts';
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

type PendingRead = Omit<PendingCall, 'input'> & { readonly input: { kind: 'read'; key: string } };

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
  /** The pending reads. Reads are not part of the history, as they may be stale. */
  readonly #pendingReads = new Set<PendingRead>();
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
    return this.#history.pending.size + this.#pendingReads.size === 0 ? this.#callCount : undefined;
  }

  /** Keeps a client from timing out. */
  slowDownClock(client: NodeId): void {
    this.#slowClients.add(client);
    this.#cluster.clockRate(client, SLOWEST_CLOCK_RATE);
  }

  #expectTimely(client: NodeId, { input, callAt }: PendingCall | PendingRead): void {
    const clockRate = this.#slowClients.has(client) ? SLOWEST_CLOCK_RATE : 1;
    if (this.#cluster.nowMs - callAt <= CALL_WITHIN_MS / clockRate) return;
    this.#cluster.violate(
      clauses.noAnswer,
      `a ${input.kind} of ${client} began at ${formatSeconds(callAt)}, and has ended only now`,
    );
  }

  configureMode(mode: Mode): void {
    this.#cluster.invoke(VIEW_SERVICE, 'configure', mode);
    this.#cluster.run(150);
  }

  put(
    client: NodeId,
    placeholder: string,
    onResult?: (put: Put) => void,
    value = this.newValue(),
  ): Put {
    const key = keyOf(this.#cluster, placeholder);
    const put: Put = {
      keyPlaceholder: placeholder,
      key,
      value,
      client,
      result: undefined,
      completedAtMs: 0,
    };
    this.puts.push(put);
    diskUsageOf(this.#cluster).recordPut(key, value);
    const epoch = this.view?.epoch ?? 0;
    this.#invoke(
      client,
      { kind: 'put', key, value: toModelValue(value) },
      [key, value],
      (result) => {
        put.result = result as PutResult;
        put.completedAtMs = this.#cluster.nowMs;
        if (result.ok) {
          this.#acknowledgedEpoch = Math.max(this.#acknowledgedEpoch, epoch);
          diskUsageOf(this.#cluster).recordAcknowledgement();
        }
        if (onResult) this.#cluster.after(0, () => onResult(put));
      },
    );
    return put;
  }

  /** A unique value of at least `length` characters. */
  newValue(length = 0): string {
    return randomName(this.#cluster, `v${++this.#valueCount}`).padEnd(length, '.');
  }

  get(client: NodeId, placeholder: string, onResult?: (result: ReadResult) => void): void {
    const key = keyOf(this.#cluster, placeholder);
    this.#invoke(client, { kind: 'get', key }, [key], (result) => {
      if (onResult) this.#cluster.after(0, () => onResult(result as ReadResult));
    });
  }

  read(client: NodeId, key: string, replica: NodeId, onResult: (result: ReadResult) => void): void {
    const call = { client, input: { kind: 'read', key }, callAt: this.#cluster.nowMs } as const;
    this.#callCount++;
    this.#pendingReads.add(call);
    this.#cluster.request(client, 'read', [key, replica], (outcome) => {
      this.#pendingReads.delete(call);
      this.#expectTimely(client, call);
      this.#expectValidResult(client, 'read', outcome.ok ? outcome.value : outcome);
      if (outcome.ok) onResult(outcome.value);
    });
  }

  #invoke(
    client: NodeId,
    input: Input,
    args: readonly unknown[],
    onResult: (result: Result) => void,
  ): void {
    // The method is chosen at run time, and its result is validated below.
    const cluster: Cluster = this.#cluster;
    const call: PendingCall = {
      client: `${client}.${++this.#callCount}`,
      input,
      callAt: cluster.nowMs,
    };
    this.#history.invoke(call);
    cluster.request(client, input.kind, args, (outcome) => {
      const result = (outcome.ok ? outcome.value : undefined) as Result;
      this.#expectValidResult(client, input.kind, result ?? outcome);
      this.#expectTimely(client, call);
      const output = 'value' in result ? { value: toModelValue(result.value) } : {};
      if (result.ok) this.#history.complete(call, output);
      else if (input.kind === 'get') this.#history.discard(call);
      else if (result.error === 'unavailable') this.#history.complete(call, output, 'fail');
      else this.#history.completeIndeterminate(call, output);
      onResult(result);
    });
  }

  #expectValidResult(client: NodeId, method: 'put' | 'get' | 'read', result: unknown): void {
    const typedResult = result as Result | undefined;
    const errors = method === 'put' ? ['maybe', 'unavailable'] : ['behind', 'unavailable'];
    const isValid = typedResult?.ok
      ? Number.isInteger(typedResult.version) && (method === 'put' || 'value' in typedResult)
      : errors.includes(typedResult?.error ?? '');
    this.#cluster.check(
      isValid,
      clauses.unknownResult,
      `a ${method} of ${client} ended with ${JSON.stringify(result)}`,
    );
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
    const retry = () =>
      this.get(client, placeholder, (result) => {
        lastResult = result;
        if (result.ok) return;
        // In mode `async`, a deposed primary may have acknowledged the put.
        if (this.mayHaveLostPuts || this.view?.epoch !== this.#acknowledgedEpoch)
          this.put(writer, 'nudge');
        this.#cluster.after(20, retry);
      });
    retry();
    if (this.#cluster.runUntil(() => lastResult?.ok === true, RECOVERY_WITHIN_MS)) return;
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
    const pendingCount = () => this.#history.pending.size + this.#pendingReads.size;
    if (this.#cluster.runUntil(() => pendingCount() === 0, withinMs)) {
      this.#cluster.run(1);
      return;
    }
    const [first] = [...this.#history.pending, ...this.#pendingReads];
    this.#cluster.violate(
      clauses.noAnswer,
      `${pendingCount()} calls are open at ${formatSeconds(nowMs + withinMs)}, the first is ${first?.input.kind} ${first?.input.key} of ${first?.client}, since ${formatSeconds(first?.callAt ?? 0)}; ${this.describeCluster()}${first ? this.#cluster.describeSilence(first.client.split('.')[0] as NodeId) : ''}`,
    );
  }

  /** Runs all clients in a closed loop of random puts and gets for `ms`. */
  runRandomClients(ms: number, keyCount: number, thinkTimeMs = 20): void {
    const { rng } = this.#cluster;
    runClosedLoop(this.#cluster, this.#cluster.clients, { ms }, (client, next) => {
      const key = `k${rng.int(1, keyCount)}`;
      const scheduleNext = () => this.#cluster.after(rng.int(0, thinkTimeMs), next);
      if (rng.chance(0.5)) this.get(client, key, scheduleNext);
      else this.put(client, key, scheduleNext);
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
