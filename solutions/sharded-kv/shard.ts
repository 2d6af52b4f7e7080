/**
 * One shard: the versions of its keys, and the last result of each client. It moves as a whole, so
 * that its next owner decides as this one would have.
 *
 * **Its clock is part of its state.** Every write gets a timestamp above all those at which the
 * shard was written or read. So a read at a timestamp is repeatable, whichever node later leads or
 * owns the shard, and whatever its clock says.
 */
import type { NodeId } from 'faultlab/node';
import {
  type Attempt,
  HISTORY_MS,
  type Operation,
  type Refusal,
  type RequestArgs,
  type Result,
  TICKS,
  type Timestamp,
} from './contract.ts';
import { keysOf, type PreparedPart, type TransactionRecord, Transactions } from './transactions.ts';

/** A client's last result. It has one request at a time, so older results are never needed. */
interface Session {
  readonly seq: number;
  readonly result: Result;
}

type Version = readonly [at: Timestamp, value: string];
type OperationOf<Kind extends Operation['kind']> = Extract<Operation, { readonly kind: Kind }>;
type KeyOperation = OperationOf<'get' | 'put' | 'append' | 'cas'>;

interface SavedShard {
  readonly clock: Timestamp;
  readonly keys: [string, Version[]][];
  readonly sessions: [NodeId, Session][];
  readonly records: TransactionRecord[];
  readonly prepared: PreparedPart[]; // The parts that voted yes and await the decision.
}

const LOCKED: Refusal = { ok: false, error: 'locked' };

export class ShardState {
  /** Every later write gets a timestamp above this one. */
  #clock: Timestamp;
  /** The versions of each key, oldest first. */
  readonly #versionsByKey: Map<string, Version[]>;
  readonly #sessions: Map<NodeId, Session>;
  readonly transactions: Transactions;

  /** Creates an empty shard, or restores one from the result of `save`. */
  constructor(state?: string) {
    const saved = state === undefined ? undefined : (JSON.parse(state) as SavedShard);
    this.#clock = saved?.clock ?? 0;
    this.#versionsByKey = new Map(saved?.keys);
    this.#sessions = new Map(saved?.sessions);
    this.transactions = new Transactions(saved?.records, saved?.prepared);
  }

  save(): string {
    return JSON.stringify(this.#saved());
  }

  #saved(): SavedShard {
    return {
      clock: this.#clock,
      keys: [...this.#versionsByKey],
      sessions: [...this.#sessions],
      records: [...this.transactions.records.values()],
      prepared: [...this.transactions.prepared.values()],
    };
  }

  /**
   * Moves the keys from `at` on, with their prepared parts, into a new shard. Both halves keep the
   * clock and the sessions, which belong to no single key.
   */
  split(at: string): ShardState {
    const keys = [...this.#versionsByKey].filter(([key]) => key >= at);
    for (const [key] of keys) this.#versionsByKey.delete(key);
    const prepared = this.transactions.split(at);
    return new ShardState(JSON.stringify({ ...this.#saved(), keys, records: [], prepared }));
  }

  /** The latest value, unless a prepared transaction may already have replaced it. */
  read(key: string): Result | Refusal {
    return this.transactions.hasWriteLock(key) ? LOCKED : this.#latest(key);
  }

  /**
   * The result includes the version's timestamp, so that the client's next operation comes after
   * it.
   */
  #latest(key: string): Result {
    return { value: this.get(key), at: this.#versionOf(key) };
  }

  get(key: string): string {
    return this.#versionsByKey.get(key)?.at(-1)?.[1] ?? '';
  }

  entries(): [string, string][] {
    return [...this.#versionsByKey.keys()].map((key) => [key, this.get(key)]);
  }

  /**
   * Executes a request at most once, although it may be in this log twice, or in the logs of two
   * owners. `now` is the time of the leader that proposed it.
   */
  execute({ client, seq, operation }: RequestArgs, now: Timestamp): Result | Refusal {
    const { transactions } = this;
    switch (operation.kind) {
      case 'read':
        return this.#readAt(operation);
      case 'prepare':
        return this.#prepare(operation, now);
      case 'decide':
        return this.#decide(operation);
      case 'inquire':
        return transactions.outcome(operation.attempt);
    }
    const last = this.#sessions.get(client);
    if (last !== undefined && seq <= last.seq) return last.result;
    if (operation.kind === 'begin') {
      const { attempt, parts } = operation;
      const record = { attempt, parts, client, seq };
      if (!transactions.records.has(attempt.id)) transactions.records.set(attempt.id, record);
      return {};
    }
    const isRead = operation.kind === 'get';
    const lockCheck = isRead ? 'hasWriteLock' : 'isLocked';
    if (transactions[lockCheck](operation.key)) return LOCKED;
    const result = this.#perform(operation, now);
    this.#sessions.set(client, { seq, result });
    return result;
  }

  /**
   * Records the decision on a transaction that is anchored here, and the final result for its
   * client.
   */
  recordDecision(attempt: Attempt, decision: Timestamp | null): void {
    const record = this.transactions.recordDecision(attempt, decision);
    if (record === undefined) return;
    const { client, seq } = record;
    // The client may have given up on this transaction, and written here since.
    if (seq < (this.#sessions.get(client)?.seq ?? seq)) return;
    this.#sessions.set(client, { seq, result: this.transactions.outcome(attempt) });
  }

  #perform(operation: KeyOperation, now: Timestamp): Result {
    const { key } = operation;
    switch (operation.kind) {
      case 'get':
        return this.#latest(key);
      case 'put':
        return this.#write(key, operation.value, now);
      case 'append':
        return this.#write(key, this.get(key) + operation.value, now);
      case 'cas':
        if (this.get(key) !== operation.from) return { done: false, at: this.#versionOf(key) };
        return { ...this.#write(key, operation.to, now), done: true };
    }
  }

  #write(key: string, value: string, now: Timestamp): Result {
    const at = Math.max(now, this.#clock + 1);
    this.#addVersion(key, value, at);
    return { at };
  }

  #addVersion(key: string, value: string, at: Timestamp): void {
    this.#clock = Math.max(this.#clock, at);
    const versions = this.#versionsByKey.get(key) ?? [];
    versions.push([at, value]);
    // Keep the last version before the retention horizon, since reads at the horizon need it.
    const oldestNeededIndex = versions.findLastIndex(
      ([before]) => before <= at - HISTORY_MS * TICKS,
    );
    if (oldestNeededIndex > 0) versions.splice(0, oldestNeededIndex);
    this.#versionsByKey.set(key, versions);
  }

  /**
   * A yes vote is binding: the keys are unchanged since they were read, and locked until the
   * decision.
   */
  #prepare({ attempt, part }: OperationOf<'prepare'>, now: Timestamp): Result {
    const known = this.transactions.prepared.get(attempt.id);
    if (known !== undefined) {
      // After a split, a second coordinator may ask for more keys than were prepared.
      const lockedKeys = new Set(keysOf(known.part));
      return keysOf(part).every((key) => lockedKeys.has(key)) ? { at: known.at } : { done: false };
    }
    const readsAreCurrent = part.reads.every(([key, version]) => version === this.#versionOf(key));
    if (!readsAreCurrent || !this.transactions.canLock(part)) return { done: false };
    this.#clock = Math.max(now, this.#clock + 1);
    this.transactions.prepared.set(attempt.id, { attempt, part, at: this.#clock });
    return { at: this.#clock };
  }

  #decide({ attempt, at }: OperationOf<'decide'>): Result {
    const prepared = this.transactions.prepared.get(attempt.id);
    this.transactions.prepared.delete(attempt.id);
    if (prepared !== undefined && at !== null) {
      // The next write to a key that was only read must also come after the transaction.
      this.#clock = Math.max(this.#clock, at);
      for (const [key, value] of prepared.part.writes) this.#addVersion(key, value, at);
    }
    return {};
  }

  /** The time of the latest version; 0 before the first. */
  #versionOf(key: string): Timestamp {
    return this.#versionsByKey.get(key)?.at(-1)?.[0] ?? 0;
  }

  #readAt({ keys, at, until = at }: OperationOf<'read'>): Result | Refusal {
    if (at < this.#clock - HISTORY_MS * TICKS) return { ok: false, error: 'too-old' };
    // An undecided transaction may still write at or before this timestamp.
    if (keys.some((key) => this.transactions.hasWriteLock(key, until))) return LOCKED;
    // From now on, no write gets this timestamp or an earlier one.
    this.#clock = Math.max(this.#clock, at);
    const versions = keys.flatMap((key) => this.#versionsByKey.get(key) ?? []);
    const uncertainTimes = versions
      .map(([time]) => time)
      .filter((time) => time > at && time <= until);
    if (uncertainTimes.length > 0) return { uncertain: Math.max(...uncertainTimes) };
    const found = keys.map(
      (key): Version => this.#versionsByKey.get(key)?.findLast(([time]) => time <= at) ?? [0, ''],
    );
    return { values: found.map(([, value]) => value), versions: found.map(([time]) => time) };
  }
}
