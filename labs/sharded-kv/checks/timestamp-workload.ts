/**
 * The workload of part E: timestamped writes and snapshot reads, and their checks. Every completed
 * write has a timestamp, which determines what each read must return.
 */

import {
  type Client,
  type Cluster,
  driverOf,
  type NodeId,
  type RequestOutcome,
  type Rule,
  type Sequence,
  type Task,
} from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { HISTORY_MS, MAX_OFFSET_MS, type Snapshot, TICKS, type Timestamp } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatHlc } from './format.ts';
import { ANSWER_WITHIN_MS } from './limits.ts';
import { expectLogged, newCall } from './logged-writes.ts';
import { findingSubject } from './suspects.ts';
import { transactionWorkload } from './transaction-workload.ts';
import type { ShardedKvContract } from './types.ts';
import { firstValue } from './workload.ts';

interface Write {
  readonly client: NodeId;
  readonly key: string;
  readonly value: string;
  readonly callId: number;
  readonly callAt: number;
  /**
   * Infinity while the write is pending, or if it was refused. Such a write has no `at`, but it may
   * have taken effect.
   */
  returnAt: number;
  at?: Timestamp;
}

interface Read {
  readonly client: NodeId;
  readonly keys: readonly string[];
  readonly callId: number;
  readonly callAt: number;
  /** True for `snapshot`, which must see all completed writes, and false for `snapshotAt`. */
  readonly mustBeCurrent: boolean;
  returnAt: number;
  at: Timestamp;
  values: readonly string[];
}

const isTimedCall = ({ call }: Task) =>
  ['putAt', 'snapshot', 'snapshotAt'].includes(call?.method ?? '');

/** A time may be refused at this age, as a shard's clock may be 2 × MAX_OFFSET_MS ahead. */
const EXPIRY_AGE_MS = HISTORY_MS - 2 * MAX_OFFSET_MS;

const formatReadValue = (value: string) => (value === '' ? 'nothing' : `"${value}"`);

/** The question about a write that a read has missed. It follows from the order of the calls. */
function explainMissedWrite(missed: Write, read: Read, observed: Write | undefined): string {
  if (observed !== undefined && missed.returnAt < observed.callAt)
    return 'the later write got the earlier time: what does a shard go by when it gives a time?';
  return missed.returnAt < read.callAt
    ? 'this write was over before the read began: what has become of its version, and which one does a read take?'
    : 'did this shard know of the read at that time when it gave the write an earlier one?';
}

export class TimestampWorkload {
  readonly #cluster: Cluster<ShardedKvContract>;
  readonly writes: Write[] = [];
  readonly reads: Read[] = [];
  #lastValue: number;
  /** How many operations were refused, which is allowed only when clocks are out of bounds. */
  refusedCount = 0;
  /** Whether refusals are allowed, because a clock is or recently was out of bounds. */
  mayRefuse = false;

  constructor(cluster: Cluster<ShardedKvContract>) {
    this.#cluster = cluster;
    this.#lastValue = firstValue(cluster);
  }

  isBusy(client: NodeId): boolean {
    return driverOf(this.#cluster).tasksOf(client).some(isTimedCall);
  }

  write(node: NodeId, key: string): Write {
    driverOf(this.#cluster).start(node, (client) => this.performWrite(client, key));
    return this.writes.findLast(({ client }) => client === node) as Write;
  }

  snapshot(node: NodeId, keys: readonly string[]): Task {
    return driverOf(this.#cluster).start(node, (client) => this.performSnapshot(client, keys));
  }

  snapshotAt(node: NodeId, at: Timestamp, keys: readonly string[]): void {
    driverOf(this.#cluster).start(node, (client) => this.performSnapshotAt(client, at, keys));
  }

  *performWrite(client: Client, key: string): Sequence {
    const value = `${++this.#lastValue}.`;
    const call = newCall(this.#cluster, client);
    const write: Write = { ...call, key, value, returnAt: Number.POSITIVE_INFINITY };
    this.writes.push(write);
    const outcome = yield* client.attempt('putAt', key, value);
    if (!outcome.ok) return this.#recordRefusal(client.node, 'putAt', outcome);
    const at = outcome.value;
    this.#expectTimestamp(client.node, `putAt ${key}`, at);
    expectLogged(this.#cluster, call, `putAt ${key} "${value}"`);
    this.#expectNotFarFuture(client.node, key, at);
    write.at = at;
    write.returnAt = this.#cluster.nowMs;
  }

  *performSnapshot(client: Client, keys: readonly string[]): Sequence {
    const read = { ...newCall(this.#cluster, client), keys, mustBeCurrent: true };
    const outcome = yield* client.attempt('snapshot', keys);
    if (!outcome.ok) return this.#recordRefusal(client.node, 'snapshot', outcome);
    const { at, values } = (outcome.value ?? {}) as Partial<Snapshot>;
    this.#expectTimestamp(client.node, 'snapshot', at);
    this.#expectValues(client.node, keys, values);
    this.reads.push({ ...read, returnAt: this.#cluster.nowMs, at, values });
  }

  /** `mayExpire` is for a time that was picked at random, and may be refused as too old. */
  *performSnapshotAt(
    client: Client,
    at: Timestamp,
    keys: readonly string[],
    { mayExpire = false } = {},
  ): Sequence {
    const read = { ...newCall(this.#cluster, client), keys, mustBeCurrent: false };
    const outcome = yield* client.attempt('snapshotAt', at, keys);
    if (outcome.ok) {
      this.#expectValues(client.node, keys, outcome.value);
      this.reads.push({ ...read, returnAt: this.#cluster.nowMs, at, values: outcome.value });
    } else if (!mayExpire || this.#ageMs(at) < EXPIRY_AGE_MS)
      this.#recordRefusal(client.node, `snapshotAt ${formatHlc(this.#cluster, at)}`, outcome);
  }

  #ageMs(at: Timestamp): number {
    return this.#cluster.epochMs + this.#cluster.nowMs - at / TICKS;
  }

  #recordRefusal(
    client: NodeId,
    description: string,
    { error, where }: RequestOutcome & { ok: false },
  ): void {
    this.refusedCount++;
    this.#cluster.check(
      this.mayRefuse,
      clauses.refused,
      `${client}: ${description} was rejected at ${formatSeconds(this.#cluster.nowMs)} with ${error}${where}`,
    );
  }

  #expectTimestamp(client: NodeId, description: string, at: unknown): asserts at is Timestamp {
    this.#cluster.check(
      Number.isSafeInteger(at),
      clauses.noTime,
      `${client}: ${description} gave ${JSON.stringify(at)}, which is not a time`,
    );
  }

  #expectNotFarFuture(client: NodeId, key: string, at: Timestamp): void {
    const { epochMs, nowMs } = this.#cluster;
    const aheadMs = at / TICKS - epochMs - nowMs;
    this.#cluster.check(
      aheadMs <= 2 * MAX_OFFSET_MS,
      clauses.farFuture,
      `${client} was told at ${formatSeconds(nowMs)} that it wrote ${key} at ${formatHlc(this.#cluster, at)}, which is ${formatSeconds(aheadMs)} ahead`,
    );
  }

  #expectValues(
    client: NodeId,
    keys: readonly string[],
    values: unknown,
  ): asserts values is readonly string[] {
    const isValid = Array.isArray(values) && values.length === keys.length;
    this.#cluster.check(
      isValid && values.every((value) => typeof value === 'string'),
      clauses.noValues,
      `${client}: for ${keys.join(', ')} it gave ${JSON.stringify(values)}`,
    );
  }

  /** Waits until the client's pending call has ended. */
  wait(client: NodeId, withinMs = ANSWER_WITHIN_MS): void {
    const isDone = this.#cluster.runUntil(() => !this.isBusy(client), withinMs);
    this.#cluster.check(isDone, clauses.noAnswer, `${client} has had no answer for ${withinMs} ms`);
    this.#cluster.run(1);
  }

  settle(): void {
    const callers = driverOf(this.#cluster).tasks.filter(isTimedCall);
    for (const { node } of callers.sort((a, b) => a.activeAtMs - b.activeAtMs)) this.wait(node);
  }

  writeAndWait(client: NodeId, key: string): Timestamp {
    const write = this.write(client, key);
    this.wait(client);
    return write.at ?? 0;
  }

  /** Runs random writes and reads for `ms`. Some reads use the timestamp of an earlier write. */
  runRandomClients(ms: number, keys: readonly string[], clients = this.#cluster.clients): void {
    this.startRandomClients(ms, keys, clients);
    this.#cluster.run(ms);
  }

  /** Starts the same clients without advancing virtual time. */
  startRandomClients(ms: number, keys: readonly string[], clients: readonly NodeId[]): void {
    const { rng } = this.#cluster;
    driverOf(this.#cluster).repeat(clients, { forMs: ms, thinkMs: [1, 40] }, (client) => {
      const keysToRead = rng.shuffle(keys).slice(0, rng.int(2, keys.length));
      const earlier = this.writes.filter(({ at }) => at !== undefined).at(-rng.int(1, 12));
      if (rng.chance(0.5)) return this.performWrite(client, rng.pick(keys));
      if (rng.chance(0.6) || earlier?.at === undefined)
        return this.performSnapshot(client, keysToRead);
      return this.performSnapshotAt(client, earlier.at, keysToRead, { mayExpire: true });
    });
  }

  /** Repeats the last reads at their timestamps. The results must be the same. */
  repeatReads(client: NodeId, count: number): void {
    for (const { at, keys } of this.reads.slice(-count)) {
      if (this.#ageMs(at) > HISTORY_MS / 2) continue;
      this.snapshotAt(client, at, keys);
      this.wait(client);
    }
  }

  /** Runs all checks of timestamps. */
  expectConsistent(): void {
    const txns = transactionWorkload(this.#cluster);
    for (const read of this.reads)
      for (const [i, key] of read.keys.entries())
        if (!txns.isListKey(key)) this.#expectLatestVersion(read, key, read.values[i] ?? '');
    this.expectRepeatable();
    this.#expectSessionOrder();
    this.#expectVersionOrder();
  }

  /** Checks that a read returned the latest version of the key at or before its timestamp. */
  #expectLatestVersion(read: Read, key: string, value: string): void {
    const keyWrites = this.writes.filter((write) => write.key === key);
    const observedWrite = keyWrites.find((write) => write.value === value);
    const readDescription = `${read.client} read ${read.keys.join(', ')} at ${formatHlc(this.#cluster, read.at)} (asked ${formatSeconds(read.callAt)}, told ${formatSeconds(read.returnAt)}), ${key} was ${formatReadValue(value)}`;
    const violate = (rule: Rule, evidence: string, other?: Write, hint?: string) =>
      this.#cluster.violate(rule, `${readDescription}; ${evidence}`, {
        about: findingSubject([key], read, ...[observedWrite ?? [], other ?? []].flat()),
        hint,
      });
    if (value !== '' && observedWrite === undefined)
      violate(clauses.unknownValue, 'nobody has written that');
    const observedTimestamp = observedWrite === undefined ? 0 : observedWrite.at;
    if (observedTimestamp !== undefined && observedTimestamp > read.at)
      violate(
        clauses.fromTheFuture,
        `but that was written at ${formatHlc(this.#cluster, observedTimestamp)}`,
      );
    const missedWrite = keyWrites.find(
      ({ at }) =>
        at !== undefined &&
        observedTimestamp !== undefined &&
        at > observedTimestamp &&
        at <= read.at,
    );
    if (missedWrite?.at !== undefined)
      violate(
        clauses.snapshotInconsistent,
        `but ${missedWrite.client} had written "${missedWrite.value}" at ${formatHlc(this.#cluster, missedWrite.at)} (asked ${formatSeconds(missedWrite.callAt)}, told ${formatSeconds(missedWrite.returnAt)})`,
        missedWrite,
        explainMissedWrite(missedWrite, read, observedWrite),
      );
    if (!read.mustBeCurrent) return;
    const unseenWrite = keyWrites.find(
      ({ at, returnAt }) => at !== undefined && returnAt < read.callAt && at > read.at,
    );
    if (unseenWrite?.at !== undefined)
      violate(
        clauses.snapshotStale,
        `"${unseenWrite.value}" had been acknowledged to ${unseenWrite.client} at ${formatSeconds(unseenWrite.returnAt)}, with the time ${formatHlc(this.#cluster, unseenWrite.at)}`,
        unseenWrite,
        this.mayRefuse && unseenWrite.at - read.at > 2 * MAX_OFFSET_MS * TICKS
          ? 'which reading of the clock gave this read its time, and which one did the server check?'
          : undefined,
      );
  }

  /** Checks that all reads of a key at one time agree. */
  expectRepeatable(): void {
    const firstReads = new Map<string, Read>();
    for (const read of this.reads)
      for (const [i, key] of read.keys.entries()) {
        const name = `${key} ${read.at}`;
        const previous = firstReads.get(name);
        if (previous === undefined) firstReads.set(name, read);
        const value = previous?.values[previous.keys.indexOf(key)];
        if (previous === undefined || value === read.values[i]) continue;
        this.#cluster.violate(
          clauses.notRepeatable,
          `${key} at ${formatHlc(this.#cluster, read.at)} was ${formatReadValue(value as string)} when ${previous.client} was told at ${formatSeconds(previous.returnAt)}, and ${formatReadValue(read.values[i] as string)} when ${read.client} was told at ${formatSeconds(read.returnAt)}`,
          { about: findingSubject([key], previous, read) },
        );
      }
  }

  /** Checks that a client's write is later than every timestamp that it has seen. */
  #expectSessionOrder(): void {
    const events = [...this.writes, ...this.reads].sort((a, b) => a.callAt - b.callAt);
    const latestSeen = new Map<NodeId, { at: Timestamp; returnAt: number }>();
    for (const event of events) {
      const { client, at, returnAt, callAt } = event;
      if (at === undefined) continue;
      const previous = latestSeen.get(client);
      if ('value' in event && previous !== undefined && at <= previous.at) {
        this.#cluster.violate(
          clauses.timeBackwards,
          `${client} wrote ${event.key} "${event.value}" at ${formatHlc(this.#cluster, at)} (asked ${formatSeconds(callAt)}); it had been told of ${formatHlc(this.#cluster, previous.at)} at ${formatSeconds(previous.returnAt)}`,
          { about: findingSubject([event.key], event) },
        );
      }
      if (previous === undefined || at > previous.at) latestSeen.set(client, { at, returnAt });
    }
  }

  /** Checks that the timestamps of a key's versions follow the real-time order of the writes. */
  #expectVersionOrder(): void {
    for (const earlier of this.writes)
      for (const later of this.writes) {
        if (earlier === later || earlier.key !== later.key) continue;
        if (earlier.at === undefined || later.at === undefined) continue;
        if (earlier.at !== later.at && !(earlier.returnAt < later.callAt && earlier.at > later.at))
          continue;
        this.#cluster.violate(
          clauses.versionsBackwards,
          `${earlier.key}: "${earlier.value}" was acknowledged at ${formatSeconds(earlier.returnAt)} with the time ${formatHlc(this.#cluster, earlier.at)}; "${later.value}", asked at ${formatSeconds(later.callAt)}, got ${formatHlc(this.#cluster, later.at)}`,
          { about: findingSubject([later.key], earlier, later) },
        );
      }
  }
}

/** The timestamp workload of a run, created on first use. */
export function timestampWorkload(cluster: Cluster<ShardedKvContract>): TimestampWorkload {
  return cluster.state('timed', () => new TimestampWorkload(cluster));
}
