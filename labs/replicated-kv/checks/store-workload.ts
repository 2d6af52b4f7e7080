/**
 * The workload of part A: it calls `put` and `get` on the stores directly, restarts a store that
 * has crashed, and records the history. Scenarios use placeholders such as `k1`, which `keyOf` maps
 * to the keys of a run.
 */
import { type Cluster, kv, type NodeId, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
import type { StoreGet, StorePut } from '../contract.ts';
import { formatPair, keyOf, numberedKeys, toModelValue } from './keys.ts';

/** A put or get on a store that is up ends within this time. */
export const ANSWER_WITHIN_MS = 1000;
/** A store must accept puts again this long after a single failed fsync. */
export const RETRY_AFTER_MS = 100;
/** A store must accept puts again this long after its disk recovers from any other fault. */
export const DISK_RECOVERY_MS = 4000;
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

export class StoreWorkload {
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
  /** The question to ask about lost data, if it differs from the scenario's own. */
  #dataLossHint: string | undefined;
  #valueCount = 0;
  /** Identifies the current schedule of fsync failures. Incrementing it cancels that schedule. */
  #failureScheduleId = 0;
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
    this.#invoke(store, { kind: 'put', key, value }, [key, value], onReply);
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
      cluster.expect(isValidReply(input, outcome.ok, reply), {
        kind: 'contract',
        ruleId: 'unknown-result',
        rule: 'A put and a get resolve to what the contract allows (contract, StorePut, StoreGet)',
        evidence: `${operationText} on ${store} ended with ${JSON.stringify(reply)}${outcome.ok ? '' : outcome.where}`,
        hint: 'who catches the DiskError?',
      });
      this.#recordReply(store, pending, reply);
      cluster.after(0, () => onReply(reply));
    });
  }

  #recordReply(store: NodeId, pending: PendingCall, reply: StorePut | StoreGet): void {
    if (!reply.ok && reply.error === 'corrupt') {
      const hasFailed = this.#fsyncFailureTimesMs.has(store);
      this.#cluster.expect(this.#cluster.faultCount('rot') > 0, {
        kind: 'safety',
        ruleId: 'not-corrupt',
        rule: 'A crash is not corruption: what it leaves unfinished is cut away (contract, StoreError)',
        evidence: `${store} says at ${formatSeconds(this.#cluster.nowMs)} that its disk is corrupt; it only crashed${this.#describeFsyncFailure(store)}`,
        hint: hasFailed
          ? 'what is in a file where an fsync has failed, and what does a reader find behind that?'
          : 'what does a crash leave at the end of a file, and how does a reader recognise it?',
      });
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
    this.#cluster.expect(!isLost, {
      kind: 'safety',
      ruleId: 'durability',
      rule: 'Durability: what was acknowledged is found by every later get (contract, StoreLike.put)',
      evidence: `${store} acknowledged ${formatPair(key, latestPut.value)} at ${formatSeconds(latestPut.returnAt)}; a get at ${formatSeconds(callAt)} found ${value === null ? 'nothing' : `${value}, an older value`}${this.#describeFsyncFailure(store)}`,
      ...(this.#dataLossHint ? { hint: this.#dataLossHint } : {}),
    });
  }

  #describeFsyncFailure(store: NodeId): string {
    const atMs = this.#fsyncFailureTimesMs.get(store);
    return atMs === undefined
      ? ''
      : `; the first fsync after ${formatSeconds(atMs)} was made to fail`;
  }

  /** The next fsync of this store fails. */
  failNextFsync(store: NodeId): void {
    this.#fsyncFailureTimesMs.set(store, this.#cluster.nowMs);
    this.#cluster.failNextFsync(store);
  }

  failAllFsyncs(store: NodeId, forMs: number): void {
    this.#fsyncFailureTimesMs.set(store, this.#cluster.nowMs);
    this.#cluster.failFsyncs(store, forMs);
  }

  /** Fails some of the store's next fsyncs: `[1, 3]` fails the first and the third. */
  failNthFsyncs(store: NodeId, ordinals: readonly number[]): void {
    const fsyncsBefore = this.#cluster.boundaryCount(store, 'fsync');
    const lastOrdinal = Math.max(...ordinals);
    const scheduleId = ++this.#failureScheduleId;
    let armedOrdinal = 0;
    const poll = () => {
      const nextOrdinal = this.#cluster.boundaryCount(store, 'fsync') - fsyncsBefore + 1;
      if (nextOrdinal > lastOrdinal || scheduleId !== this.#failureScheduleId) return;
      if (nextOrdinal > armedOrdinal && ordinals.includes(nextOrdinal)) {
        armedOrdinal = nextOrdinal;
        this.failNextFsync(store);
      }
      this.#cluster.after(0.1, poll);
    };
    poll();
  }

  /** Cancels all pending fsync failures and other armed faults of this store. */
  repairDisk(store: NodeId): void {
    this.#failureScheduleId++;
    this.#cluster.disarm(store);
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
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-answer',
      rule: 'Every put and get of a store that is up is answered (contract, StoreLike)',
      evidence: `${store} answered nothing from ${formatSeconds(sinceMs)} to ${formatSeconds(this.#cluster.nowMs)}; ${first?.input.kind} ${first?.input.key} has been open since ${formatSeconds(first?.callAt ?? 0)}`,
      hint: 'who waits, and for what: an fsync, a batch, or a promise that nobody resolves?',
    });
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
  readAndCheckKeys(store: NodeId, keys: number, hint?: string): void {
    this.#dataLossHint = hint;
    for (const key of numberedKeys(keys)) this.get(store, key);
    this.awaitPendingCalls(store);
    this.#dataLossHint = undefined;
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
    this.#cluster.expect(reply?.ok === true, {
      kind: 'liveness',
      ruleId: 'no-puts',
      rule: 'A store whose disk works takes puts (contract, StoreLike.put)',
      evidence: `${situation}, a put on ${store} was answered with ${JSON.stringify(reply)}`,
    });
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
