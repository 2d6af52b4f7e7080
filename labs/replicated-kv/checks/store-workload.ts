/**
 * The workload of part A: it calls `put` and `get` on the stores directly, restarts a store that
 * has crashed, and records the history. Scenarios use placeholders such as `k1`, which `keyOf` maps
 * to the keys of a run.
 */
import { type Cluster, kv, type NodeId, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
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

interface PendingCall extends Call {
  readonly onReply: (reply: StorePut | StoreGet | undefined) => void;
}

interface AcknowledgedPut {
  readonly value: string;
  readonly callAt: number;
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
  /** The pending calls of each store. A crash ends them without a result. */
  readonly #pendingCalls = new Map<NodeId, Set<PendingCall>>();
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
    for (const node of cluster.nodes) this.#pendingCalls.set(node, new Set());
    cluster.onBoot((node) => this.#abandonPendingCalls(node));
  }

  /** A unique value of at least `length` characters, which includes a non-ASCII one. */
  newValue(length = 0): string {
    return `${randomName(this.#cluster, `v${++this.#valueCount}`)}·`.padEnd(length, '~');
  }

  put(
    store: NodeId,
    placeholder: string,
    onReply?: PendingCall['onReply'],
    value = this.newValue(),
  ): void {
    const key = keyOf(this.#cluster, placeholder);
    this.#placeholders.set(
      store,
      (this.#placeholders.get(store) ?? new Set<string>()).add(placeholder),
    );
    diskUsageOf(this.#cluster).recordPut(key, value);
    const put = { store, key, value, callAtMs: this.#cluster.nowMs, acknowledgedAtMs: Infinity };
    this.puts.push(put);
    this.#invoke(store, { kind: 'put', key, value }, [key, value], (reply) => {
      if (reply?.ok) put.acknowledgedAtMs = this.#cluster.nowMs;
      onReply?.(reply);
    });
  }

  get(store: NodeId, placeholder: string, onReply?: PendingCall['onReply']): void {
    const key = keyOf(this.#cluster, placeholder);
    this.#invoke(store, { kind: 'get', key }, [key], onReply);
  }

  /** `onReply` gets undefined when the store crashed before it answered. */
  #invoke(
    store: NodeId,
    input: Input,
    args: readonly unknown[],
    onReply: PendingCall['onReply'] = () => {},
  ): void {
    const cluster = this.#cluster;
    const pending: PendingCall = {
      client: `${++this.#callCount}`,
      input,
      callAt: cluster.nowMs,
      onReply,
    };
    this.#pendingCalls.get(store)?.add(pending);
    cluster.request(store, input.kind, args, (outcome) => {
      this.#pendingCalls.get(store)?.delete(pending);
      const reply = (outcome.ok ? outcome.value : outcome.error) as StorePut | StoreGet;
      const operationText =
        input.kind === 'put' ? `put ${input.key}=${input.value}` : `get ${input.key}`;
      cluster.check(
        isValidReply(input, outcome.ok, reply),
        clauses.unknownResult,
        `${operationText} on ${store} ended with ${JSON.stringify(reply)}${outcome.ok ? '' : outcome.where}`,
      );
      cluster.check(
        cluster.nowMs - pending.callAt <= ANSWER_WITHIN_MS,
        clauses.noAnswer,
        `${operationText} on ${store} began at ${formatSeconds(pending.callAt)}, and was answered only now`,
      );
      this.#recordReply(store, pending, reply);
      cluster.after(0, () => onReply(reply));
    });
  }

  #recordReply(store: NodeId, pending: PendingCall, reply: StorePut | StoreGet): void {
    if (!reply.ok && reply.error === 'corrupt') {
      this.#cluster.check(
        this.#cluster.faultCount('rot') > 0,
        clauses.notCorrupt,
        `${store} says at ${formatSeconds(this.#cluster.nowMs)} that its disk is corrupt, and no bit has rotted${this.#describeFsyncFailure(store)}`,
      );
      return;
    }
    if (pending.input.kind === 'put') {
      if (reply.ok) this.ackedPutCount++;
      else this.failedPutCount++;
    }
    const value = reply.ok && 'value' in reply ? { value: toModelValue(reply.value) } : {};
    const { callAt, input } = pending;
    if (input.kind === 'put' && reply.ok)
      this.#recordAcknowledged(store, input.key, input.value, callAt);
    if (reply.ok && 'value' in reply) this.#expectDurable(store, input.key, callAt, reply.value);
    if (reply.ok) this.#history.complete(toModelCall(store, pending), value);
    else this.#history.completeIndeterminate(toModelCall(store, pending), value);
  }

  #recordAcknowledged(store: NodeId, key: string, value: string, callAt: number): void {
    diskUsageOf(this.#cluster).recordAcknowledgement();
    const put = { value, callAt, returnAt: this.#cluster.nowMs };
    this.#acknowledgedPuts.set(`${store} ${key} ${value}`, put);
    const latestPut = this.#latestPuts.get(`${store} ${key}`);
    if (latestPut === undefined || latestPut.callAt < callAt)
      this.#latestPuts.set(`${store} ${key}`, put);
  }

  /** Reports simple cases of lost data clearly. The linearizability checker finds the rest. */
  #expectDurable(store: NodeId, key: string, callAt: number, value: string | null): void {
    const latestPut = this.#latestPuts.get(`${store} ${key}`);
    if (latestPut === undefined || latestPut.returnAt >= callAt) return;
    const observedPut = this.#acknowledgedPuts.get(`${store} ${key} ${value}`);
    const isLost =
      value === null || (observedPut !== undefined && observedPut.returnAt < latestPut.callAt);
    this.#cluster.check(
      !isLost,
      clauses.durability,
      `${store} acknowledged ${formatPair(key, latestPut.value)} at ${formatSeconds(latestPut.returnAt)}; a get at ${formatSeconds(callAt)} found ${value === null ? 'nothing' : `${value}, an older value`}${this.#describeFsyncFailure(store)}`,
      { about: { operations: [{ client: store, callAtMs: latestPut.callAt }] } },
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

  #abandonPendingCalls(store: NodeId): void {
    const pending = [...(this.#pendingCalls.get(store) ?? [])];
    this.#pendingCalls.set(store, new Set());
    for (const call of pending) {
      this.#history.completeIndeterminate(toModelCall(store, call));
      this.#cluster.after(0, () => call.onReply(undefined));
    }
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
    const next = (): void => {
      if (putsLeft <= 0) {
        activeCallers--;
        return;
      }
      const key = `k${cluster.rng.int(1, keys)}`;
      if (readChance > 0 && cluster.rng.chance(readChance)) {
        this.get(store, key, () => cluster.after(1, next));
        return;
      }
      putsLeft--;
      const isRepeated = repeatChance > 0 && cluster.rng.chance(repeatChance);
      const value = (isRepeated && lastValues.get(key)) || this.newValue(valueBytes);
      lastValues.set(key, value);
      this.put(store, key, next, value);
    };
    cluster.run(0.001);
    for (let i = 0; i < callers; i++) cluster.after(0.1 * i, next);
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
    const [first] = this.#pendingCalls.get(store) ?? [];
    return this.#cluster.violate(
      clauses.noAnswer,
      `${store} answered nothing from ${formatSeconds(sinceMs)} to ${formatSeconds(this.#cluster.nowMs)}; ${first?.input.kind} ${first?.input.key} has been open since ${formatSeconds(first?.callAt ?? 0)}`,
    );
  }

  /** Waits until the store has answered all pending calls, or has crashed. */
  awaitPendingCalls(store: NodeId): void {
    const sinceMs = this.#cluster.nowMs;
    const isIdle = () => !this.#pendingCalls.get(store)?.size || !this.#cluster.isUp(store);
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
    this.#cluster.expectLinearizable(kv, this.#history.completed);
  }

  /** Checks that a put succeeds, since a store that acknowledges nothing is trivially durable. */
  expectPut(store: NodeId, situation: string, key = 'k1'): void {
    let reply: StorePut | StoreGet | undefined;
    this.put(store, key, (result) => {
      reply = result;
    });
    this.awaitPendingCalls(store);
    this.#cluster.check(
      reply?.ok === true,
      clauses.noPuts,
      `${situation}, a put on ${store} was answered with ${JSON.stringify(reply)}`,
    );
  }
}

/** All stores share one history, so each key is prefixed with its store. */
function toModelCall(store: NodeId, { client, input, callAt }: Call): Call {
  const key = `${store} ${input.key}`;
  const modelInput =
    input.kind === 'get' ? { ...input, key } : { ...input, key, value: toModelValue(input.value) };
  return { client, input: modelInput, callAt };
}

function isValidReply(input: Input, isResolved: boolean, reply: StorePut | StoreGet): boolean {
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
