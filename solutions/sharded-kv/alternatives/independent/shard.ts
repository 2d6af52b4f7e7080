/**
 * The state that moves with a shard: versions, its clock, client sessions, locks, and the
 * transactions that it coordinates.
 *
 * Each kind of command has two methods. `peek…` gives the reply if that takes no change, so a
 * leader can use it without the log. The other one makes the change, and is called only if `peek…`
 * has no reply.
 */
import type { NodeId } from 'faultlab/node';
import type { Operation, RequestArgs, RequestId, Result, Timestamp } from '../../contract.ts';
import {
  type Access,
  type Decide,
  isSameAttempt,
  okReply,
  type Prepare,
  type Reply,
  refuse,
} from './protocol.ts';
import { Versions } from './versions.ts';

/** The request of a client, with the time at which the leader took it. */
export interface Request extends RequestArgs {
  readonly kind: 'request';
  readonly proposedAt: Timestamp;
}

/** The record of an attempt at its anchor. It stays until all parts know the outcome. */
export interface Transaction {
  readonly attempt: RequestId;
  readonly accesses: readonly Access[];
  readonly notBefore: Timestamp;
  /** The time of the commit, or null for an abort. */
  outcome?: Timestamp | null;
}

/** The last write of a client in this shard. A transaction has no result until it is over. */
interface Session {
  readonly seq: number;
  readonly result?: Result;
}

/** A write lock has a `value` and also blocks readers. The attempt does not commit before `at`. */
interface Lock extends Access {
  readonly attempt: RequestId;
  readonly at: Timestamp;
}

type Read = Extract<Operation, { kind: 'read' }>;
type Begin = Extract<Operation, { kind: 'begin' }>;

export class ShardState {
  /** Later writes get higher timestamps, except those of transactions that are already prepared. */
  #clock: Timestamp = 0;
  #versions = new Versions();
  #sessions = new Map<NodeId, Session>();
  #locks = new Map<string, Lock>();
  /** The last attempt of each client that was decided here. It keeps late prepares from locking. */
  #decided = new Map<NodeId, number>();
  #transactions: Transaction[] = [];

  static parse(text: string): ShardState {
    const saved = JSON.parse(text);
    const shard = new ShardState();
    shard.#clock = saved.clock;
    shard.#versions = new Versions(saved.versions);
    shard.#sessions = new Map(saved.sessions);
    shard.#locks = new Map(saved.locks);
    shard.#decided = new Map(saved.decided);
    shard.#transactions = saved.transactions;
    return shard;
  }

  serialize(): string {
    return JSON.stringify({
      clock: this.#clock,
      versions: this.#versions,
      sessions: [...this.#sessions],
      locks: [...this.#locks],
      decided: [...this.#decided],
      transactions: this.#transactions,
    });
  }

  get transactions(): readonly Transaction[] {
    return this.#transactions;
  }

  entries(): [key: string, value: string][] {
    return this.#versions.entries();
  }

  /** Both halves inherit the shard-wide state, but transaction records stay with their anchor. */
  splitOff(at: string): ShardState {
    const upper = ShardState.parse(this.serialize());
    upper.#transactions = [];
    upper.#keepOnly((key) => key >= at);
    this.#keepOnly((key) => key < at);
    return upper;
  }

  #keepOnly(isKept: (key: string) => boolean): void {
    this.#versions.keepOnly(isKept);
    for (const key of this.#locks.keys()) if (!isKept(key)) this.#locks.delete(key);
  }

  // ── Requests of clients ──

  peekRequest({ client, seq, operation, after = 0 }: Request): Reply | undefined {
    if (operation.kind === 'get') return this.#peekGet(operation.key, after);
    if (operation.kind === 'read') return this.#peekRead(operation);
    const session = this.#sessions.get(client);
    if (session !== undefined && seq <= session.seq) {
      return seq === session.seq && session.result ? okReply(session.result) : refuse('not-ready');
    }
    return 'key' in operation && this.#locks.has(operation.key) ? refuse('locked') : undefined;
  }

  /** Changes the state so that `peekRequest` has the reply. */
  execute({ client, seq, operation, after = 0, proposedAt }: Request): void {
    this.#clock = Math.max(this.#clock, after, operation.kind === 'read' ? operation.at : 0);
    const at = Math.max(this.#clock + 1, proposedAt);
    if (operation.kind === 'begin') {
      this.#sessions.set(client, { seq });
      const accesses = accessesOf(operation);
      this.#transactions.push({ attempt: { client, seq }, accesses, notBefore: at });
    } else if ('key' in operation && operation.kind !== 'get') {
      const [version, value] = this.#versions.latest(operation.key);
      let result: Result;
      if (operation.kind === 'put') result = this.#write(operation.key, operation.value, at);
      else if (operation.kind === 'append') {
        result = this.#write(operation.key, value + operation.value, at);
      } else if (value === operation.from) {
        result = { ...this.#write(operation.key, operation.to, at), done: true };
      } else result = { at: version, done: false };
      this.#sessions.set(client, { seq, result });
    }
  }

  #write(key: string, value: string, at: Timestamp): Result {
    this.#versions.write(key, value, at);
    this.#clock = Math.max(this.#clock, at);
    return { at };
  }

  #peekGet(key: string, after: Timestamp): Reply | undefined {
    if (this.#locks.get(key)?.value !== undefined) return refuse('locked');
    // Advance the clock first, so that later writes are ordered after all this client has seen.
    if (this.#clock < after) return undefined;
    const [at, value] = this.#versions.latest(key);
    return okReply({ value, at });
  }

  #peekRead({ keys, at, until = at }: Read): Reply | undefined {
    const mayChange = (lock?: Lock) => lock?.value !== undefined && lock.at <= at;
    if (keys.some((key) => mayChange(this.#locks.get(key)))) return refuse('locked');
    if (this.#clock < at) return undefined;
    const found = keys.map((key) => this.#versions.upTo(key, at));
    if (!found.every((version) => version !== undefined)) return refuse('too-old');
    const newest = Math.max(...keys.map((key) => this.#versions.upTo(key, until)?.[0] ?? 0));
    return okReply({
      values: found.map(([, value]) => value),
      versions: found.map(([version]) => version),
      ...(newest > at && { uncertain: newest }),
    });
  }

  // ── A part of a transaction ──

  peekPrepare({ attempt, accesses }: Prepare): Reply | undefined {
    const locks = accesses.flatMap(({ key }) => this.#locks.get(key) ?? []);
    const ownLock = locks.find((lock) => isSameAttempt(lock.attempt, attempt));
    if (ownLock !== undefined) return okReply({ at: ownLock.at });
    const isDecided = attempt.seq <= (this.#decided.get(attempt.client) ?? 0);
    const isStale = accesses.some(({ key, version }) => this.#versions.latest(key)[0] !== version);
    return isDecided || isStale || locks.length > 0 ? okReply({ done: false }) : undefined;
  }

  prepare({ attempt, accesses }: Prepare): void {
    const at = this.#clock + 1;
    for (const access of accesses) this.#locks.set(access.key, { ...access, attempt, at });
  }

  decide({ attempt, keys, at }: Decide): void {
    const { client, seq } = attempt;
    this.#decided.set(client, Math.max(seq, this.#decided.get(client) ?? 0));
    // The next write to a key that was only read has to come after the transaction, too.
    this.#clock = Math.max(this.#clock, at ?? 0);
    for (const key of keys) {
      const lock = this.#locks.get(key);
      if (lock === undefined || !isSameAttempt(lock.attempt, attempt)) continue;
      this.#locks.delete(key);
      if (at !== null && lock.value !== undefined) this.#write(key, lock.value, at);
    }
  }

  // ── The anchor of a transaction ──

  /** The first outcome counts: a second leader may have decided differently. */
  resolve(attempt: RequestId, outcome: Timestamp | null): void {
    const transaction = this.#recordOf(attempt);
    if (transaction !== undefined && transaction.outcome === undefined)
      transaction.outcome = outcome;
  }

  /**
   * All participants know the outcome, so the client may be told: its next snapshot finds the
   * versions.
   */
  end(attempt: RequestId): void {
    const transaction = this.#recordOf(attempt);
    if (transaction?.outcome === undefined) return;
    this.#transactions = this.#transactions.filter((other) => other !== transaction);
    const { client, seq } = attempt;
    const at = transaction.outcome;
    const result = at === null ? { done: false } : { done: true, at };
    if (this.#sessions.get(client)?.seq === seq) this.#sessions.set(client, { seq, result });
  }

  #recordOf(attempt: RequestId): Transaction | undefined {
    return this.#transactions.find((transaction) => isSameAttempt(transaction.attempt, attempt));
  }
}

function accessesOf({ parts }: Begin): Access[] {
  const written = new Map(parts.flatMap(({ writes }) => writes));
  return parts
    .flatMap(({ reads }) => reads)
    .map(([key, version]) => {
      const value = written.get(key);
      return value === undefined ? { key, version } : { key, version, value };
    });
}
