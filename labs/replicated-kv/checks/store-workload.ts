/**
 * The workload of part A: it calls `put` and `get` on the stores directly, restarts a store that
 * has crashed, and records the history. Scenarios use placeholders such as `k1`, which `keyOf` maps
 * to the keys of a run.
 */
import {
  type Client,
  type Cluster,
  driverOf,
  kv,
  type NodeId,
  randomName,
  type Sequence,
  type Task,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
import { argsOf } from '../../kit/store-calls.ts';
import type { StoreGet, StorePut } from '../contract.ts';
import { clauses } from './clauses.ts';
import { diskUsageOf } from './disk-usage.ts';
import { formatPair, keyOf, numberedKeys, toModelValue } from './keys.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';

/** How long a store that crashed stays down. */
const DOWNTIME_MS = 5;

type Input =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string };

interface Call extends Invocation {
  readonly input: Input;
}

type Reply = StorePut | StoreGet;

type Program = (client: Client) => Sequence;

interface CallStart {
  readonly callId: number;
  readonly callAt: number;
}

interface AcknowledgedPut extends CallStart {
  readonly value: string;
  readonly returnAt: number;
}

export interface StorePutRecord {
  readonly store: NodeId;
  readonly key: string;
  readonly value: string;
  readonly callAtMs: number;
  /** Infinity unless it was answered with ok. */
  acknowledgedAtMs: number;
}

export class StoreWorkload {
  /** All puts, in the order of their calls. */
  readonly puts: StorePutRecord[] = [];
  readonly #cluster: Cluster;
  /** The callers that go on after a crash of their store, each with its latest task. */
  readonly #callers = new Map<Task, Program>();
  /** A call that a crash has ended stays pending in it. */
  readonly #history: HistoryRecorder<Call, { readonly value?: string }>;
  /** The acknowledged puts by store, key and value. */
  readonly #acknowledgedPuts = new Map<string, AcknowledgedPut>();
  /** The acknowledged put that was invoked last, by store and key. */
  readonly #latestPuts = new Map<string, AcknowledgedPut>();
  /** The placeholders of the keys that were put, by store. */
  readonly #placeholders = new Map<NodeId, Set<string>>();
  /** When an fsync was last made to fail, by store. */
  readonly #fsyncFailureTimesMs = new Map<NodeId, number>();

  #valueCount = 0;

  #callCount = 0;
  /** Puts that were answered with ok. */
  ackedPutCount = 0;
  /** Puts that were answered with `disk`. */
  failedPutCount = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#history = new HistoryRecorder(cluster);
    cluster.onBoot((store) => {
      for (const [task, program] of this.#callers)
        if (task.node === store && task.status === 'crashed' && this.#callers.delete(task))
          cluster.after(0, () => this.startCaller(store, program));
    });
  }

  /** Starts a sequence, and starts it again whenever a crash of the store has cut it short. */
  startCaller(store: NodeId, program: Program): void {
    this.#callers.set(driverOf(this.#cluster).start(store, program), program);
  }

  /** A unique value of at least `length` characters, which includes a non-ASCII one. */
  newValue(length = 0): string {
    return `${randomName(this.#cluster, `v${++this.#valueCount}`)}·`.padEnd(length, '~');
  }

  put(store: NodeId, placeholder: string, value = this.newValue()): Task<Reply> {
    return driverOf(this.#cluster).start(store, (client) =>
      this.performPut(client, placeholder, value),
    );
  }

  get(store: NodeId, placeholder: string): Task<Reply> {
    return driverOf(this.#cluster).start(store, (client) => this.performGet(client, placeholder));
  }

  *performPut(client: Client, placeholder: string, value = this.newValue()): Sequence<Reply> {
    const key = keyOf(this.#cluster, placeholder);
    this.#placeholders.getOrInsert(client.node, new Set()).add(placeholder);
    diskUsageOf(this.#cluster).recordPut(key, value);
    const callAtMs = this.#cluster.nowMs;
    const put = { store: client.node, key, value, callAtMs, acknowledgedAtMs: Infinity };
    this.puts.push(put);
    const reply = yield* this.#perform(client, { kind: 'put', key, value });
    if (reply.ok) put.acknowledgedAtMs = this.#cluster.nowMs;
    return reply;
  }

  performGet(client: Client, placeholder: string): Sequence<Reply> {
    return this.#perform(client, { kind: 'get', key: keyOf(this.#cluster, placeholder) });
  }

  *#perform(client: Client, input: Input): Sequence<Reply> {
    const [cluster, store] = [this.#cluster, client.node];
    const start = { callId: client.nextCallId, callAt: cluster.nowMs };
    const { callAt } = start;
    const call = toModelCall(store, { client: `${++this.#callCount}`, input, ...start });
    this.#history.invoke(call);
    const outcome = yield* client.attempt(input.kind, ...argsOf(input));
    const reply = (outcome.ok ? outcome.value : outcome.error) as Reply;
    const operationText =
      input.kind === 'put' ? `put ${input.key}=${input.value}` : `get ${input.key}`;
    cluster.check(
      isValidReply(input, outcome.ok, reply),
      clauses.unknownResult,
      `${operationText} on ${store} ended with ${JSON.stringify(reply)}${outcome.ok ? '' : outcome.where}`,
    );
    cluster.check(
      cluster.nowMs - callAt <= ANSWER_WITHIN_MS,
      clauses.noAnswer,
      `${operationText} on ${store} began at ${formatSeconds(callAt)}, and was answered only now`,
    );
    if (!reply.ok && reply.error === 'corrupt') {
      cluster.check(
        cluster.faultCount('rot') > 0,
        clauses.notCorrupt,
        `${store} says at ${formatSeconds(cluster.nowMs)} that its disk is corrupt, and no bit has rotted${this.#describeFsyncFailure(store)}`,
      );
      this.#history.discard(call);
    } else if (!reply.ok) {
      this.failedPutCount++;
      this.#history.completeIndeterminate(call, {});
    } else if (input.kind === 'put') {
      this.ackedPutCount++;
      this.#recordAcknowledged(store, input.key, { ...start, value: input.value });
      this.#history.complete(call, {});
    } else if ('value' in reply) {
      this.#expectDurable(store, input.key, start, reply.value);
      this.#history.complete(call, { value: toModelValue(reply.value) });
    }
    return reply;
  }

  #recordAcknowledged(store: NodeId, key: string, call: Omit<AcknowledgedPut, 'returnAt'>): void {
    diskUsageOf(this.#cluster).recordAcknowledgement();
    const put = { ...call, returnAt: this.#cluster.nowMs };
    this.#acknowledgedPuts.set(`${store} ${key} ${put.value}`, put);
    const latestPut = this.#latestPuts.get(`${store} ${key}`);
    if (latestPut === undefined || latestPut.callAt < put.callAt)
      this.#latestPuts.set(`${store} ${key}`, put);
  }

  /** Reports simple cases of lost data clearly. The linearizability checker finds the rest. */
  #expectDurable(store: NodeId, key: string, get: CallStart, value: string | null): void {
    const { callAt } = get;
    const latestPut = this.#latestPuts.get(`${store} ${key}`);
    if (latestPut === undefined || latestPut.returnAt >= callAt) return;
    const observedPut = this.#acknowledgedPuts.get(`${store} ${key} ${value}`);
    const isLost =
      value === null || (observedPut !== undefined && observedPut.returnAt < latestPut.callAt);
    if (!isLost) return;
    const operations = [latestPut, get].map((call) => ({
      client: store,
      callId: call.callId,
      callAtMs: call.callAt,
    }));
    this.#cluster.violate(
      clauses.durability,
      `${store} acknowledged ${formatPair(key, latestPut.value)} at ${formatSeconds(latestPut.returnAt)}; a get at ${formatSeconds(callAt)} found ${value === null ? 'nothing' : `${value}, an older value`}${this.#describeFsyncFailure(store)}`,
      { about: { operations } },
    );
  }

  #describeFsyncFailure(store: NodeId): string {
    const atMs = this.#fsyncFailureTimesMs.get(store);
    return atMs === undefined ? '' : `; an fsync after ${formatSeconds(atMs)} was made to fail`;
  }

  /** Fails some of the store's next fsyncs: `[1, 3]` fails the first and the third. */
  failNthFsyncs(store: NodeId, ordinals: readonly number[] = [1]): void {
    this.#fsyncFailureTimesMs.set(store, this.#cluster.nowMs);
    for (const ordinal of ordinals) this.#cluster.failNextFsync(store, ordinal);
  }

  failAllFsyncs(store: NodeId, forMs: number): void {
    this.#fsyncFailureTimesMs.set(store, this.#cluster.nowMs);
    this.#cluster.failFsyncs(store, forMs);
  }

  /**
   * Runs `callers` closed loops until they have made `puts` puts. `readChance` is the probability
   * of a get. If the store crashes, it is restarted and all keys are read.
   */
  runClients(
    store: NodeId,
    options: {
      callers: number;
      puts: number;
      keys: number;
      readChance?: number;
      /** The probability that a put repeats the last value of its key. */
      repeatChance?: number;
      valueBytes?: number;
    },
  ): void {
    const { callers, puts, keys, readChance = 0, repeatChance = 0, valueBytes = 0 } = options;
    const lastValues = new Map<string, string>();
    const cluster = this.#cluster;
    let putsLeft = puts;
    let activeCallers = callers;
    const workload = this;
    function* call(client: Client): Sequence {
      while (putsLeft > 0) {
        const key = `k${cluster.rng.int(1, keys)}`;
        if (readChance > 0 && cluster.rng.chance(readChance)) {
          yield* workload.performGet(client, key);
          yield* client.sleep(1);
          continue;
        }
        putsLeft--;
        const isRepeated = repeatChance > 0 && cluster.rng.chance(repeatChance);
        const value = (isRepeated && lastValues.get(key)) || workload.newValue(valueBytes);
        lastValues.set(key, value);
        yield* workload.performPut(client, key, value);
      }
      activeCallers--;
    }
    cluster.run(0.001);
    for (let i = 0; i < callers; i++) cluster.after(0.1 * i, () => this.startCaller(store, call));
    while (activeCallers > 0) {
      const { ackedPutCount, failedPutCount } = this;
      const sinceMs = cluster.nowMs;
      const isDoneOrCrashed = () => activeCallers === 0 || !cluster.isUp(store);
      cluster.runUntil(isDoneOrCrashed, ANSWER_WITHIN_MS);
      if (!cluster.isUp(store)) {
        cluster.disarm(store);
        cluster.run(DOWNTIME_MS);
        cluster.restart(store);
        // Read now, because later puts would mask lost data.
        for (const key of numberedKeys(keys)) this.get(store, key);
      } else if (
        activeCallers > 0 &&
        this.ackedPutCount + this.failedPutCount === ackedPutCount + failedPutCount
      ) {
        this.failWithoutProgress(store, sinceMs);
      }
    }
  }

  failWithoutProgress(store: NodeId, sinceMs: number): never {
    const callers = driverOf(this.#cluster)
      .tasksOf(store)
      .filter(({ call }) => call !== undefined);
    const [first] = callers.sort((a, b) => a.activeAtMs - b.activeAtMs);
    return this.#cluster.violate(
      clauses.noAnswer,
      `${store} answered nothing from ${formatSeconds(sinceMs)} to ${formatSeconds(this.#cluster.nowMs)}; ${first?.call?.method} ${first?.call?.args[0]} has been open since ${formatSeconds(first?.activeAtMs ?? 0)}`,
    );
  }

  /** Waits until the store has answered all pending calls, or has crashed. */
  awaitPendingCalls(store: NodeId): void {
    const sinceMs = this.#cluster.nowMs;
    const isIdle = () => !driverOf(this.#cluster).isCalling(store);
    if (!this.#cluster.runUntil(isIdle, ANSWER_WITHIN_MS)) this.failWithoutProgress(store, sinceMs);
    this.#cluster.run(0.01);
  }

  /** Switches the power off and on again. */
  powerCycle(store: NodeId, crashMode: 'seeded' | 'lose' | 'keep' | 'torn' = 'lose'): void {
    this.#cluster.setCrashMode(store, crashMode);
    this.#cluster.crash(store);
    this.#cluster.run(DOWNTIME_MS);
    this.#cluster.restart(store);
  }

  /** Reads the first `keys` keys of the store, and checks the whole history. */
  readAndCheckKeys(store: NodeId, keys: number): void {
    for (const key of numberedKeys(keys)) this.get(store, key);
    this.awaitPendingCalls(store);

    this.expectLinearizable();
  }

  /** The placeholders of all keys that were put on a store. */
  keysOf(store: NodeId): string[] {
    return [...(this.#placeholders.get(store) ?? [])];
  }

  readAllKeys(store: NodeId): void {
    for (const key of this.keysOf(store)) this.get(store, key);
    this.awaitPendingCalls(store);
  }

  /** Checks that no acknowledged or observed value is lost, and that no value is invented. */
  expectLinearizable(): void {
    this.#cluster.expectLinearizable(kv, this.#history.operations);
  }

  /** Checks that a put succeeds, since a store that acknowledges nothing is trivially durable. */
  expectPut(store: NodeId, situation: string, key = 'k1'): void {
    const put = this.put(store, key);
    this.awaitPendingCalls(store);
    this.#cluster.check(
      put.result?.ok === true,
      clauses.noPuts,
      `${situation}, a put on ${store} was answered with ${JSON.stringify(put.result)}`,
    );
  }
}

/** All stores share one history, so each key is prefixed with its store. */
function toModelCall(store: NodeId, { input, ...call }: Call): Call {
  const key = `${store} ${input.key}`;
  const modelInput =
    input.kind === 'get' ? { ...input, key } : { ...input, key, value: toModelValue(input.value) };
  return { ...call, input: modelInput };
}

function isValidReply(input: Input, isResolved: boolean, reply: Reply): boolean {
  if (!isResolved || typeof reply !== 'object' || reply === null) return false;
  if (!reply.ok)
    return reply.error === 'corrupt' || (input.kind === 'put' && reply.error === 'disk');
  if (input.kind === 'put') return true;
  return 'value' in reply && (reply.value === null || typeof reply.value === 'string');
}

/** The workload of a run, created on first use. */
export function storeWorkload(cluster: Cluster): StoreWorkload {
  return cluster.state('stores', () => new StoreWorkload(cluster));
}
