/**
 * The writes to each key of a store, and which of them a read has missed. The table and `lab verify`
 * count losses here. It keeps digests instead of values, so it goes on when the history has ended.
 */
import { crc32 } from 'node:zlib';
import type { Outcome } from '../../../checkers/index.ts';
import type { StoreInput, StoreOutput } from './history.ts';

/** Of older writes to a key, only their number is kept. */
const WRITES_PER_KEY_MAX = 1000;
const APPENDED_CHARS_MAX = 64;

export type StoreWrite = Exclude<StoreInput, { kind: 'get' }>;

/** A write that has taken effect, or may have. Times are those of `performance.now()`. */
interface Write {
  readonly kind: StoreWrite['kind'];
  readonly callAt: number;
  /** Infinite unless it is acknowledged. */
  returnAt: number;
  /** The digest of what it wrote, or for an append the end of that. */
  readonly mark: string;
  readonly length: number;
  /** In a store with siblings, a value stays until a put has read it, and so replaces it. */
  sibling?: 'current' | 'replaced';
  /** When a read missed it, unless a later read has found it again. */
  missedAt?: number | undefined;
}

export interface Loss {
  readonly key: string;
  /** What the read returned. */
  readonly values: readonly string[];
  readonly missedCount: number;
}

export interface LedgerTally {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly lostCount: number;
  /** The keys that there were at the last fault, or when `lab verify` began. */
  readonly keyCount: number;
  /** Those of them that have not been read since. */
  readonly unreadKeyCount: number;
  /** The first read that missed a write, as long as the lab's contract held. */
  readonly firstLoss: Loss | undefined;
}

const digestOf = (value: string) => `${value.length}:${crc32(value)}`;

function toWrite(input: StoreWrite): Write {
  const { kind } = input;
  const value = kind === 'remove' ? '' : kind === 'cas' ? input.to : input.value;
  const mark = kind === 'append' ? value.slice(-APPENDED_CHARS_MAX) : digestOf(value);
  return { kind, callAt: performance.now(), returnAt: Infinity, mark, length: value.length };
}

/** Whether a value, to which others may have appended since, still has this write in it. */
function isPartOf({ kind, mark, length }: Write, value: string): boolean {
  return kind === 'append' ? value.includes(mark) : digestOf(value.slice(0, length)) === mark;
}

class KeyWrites {
  readonly #writes: Write[] = [];
  /** The writes that are no longer listed: how many stand or are lost, and when the last ended. */
  readonly #older = { count: 0, lostCount: 0, returnAt: -Infinity, removeReturnAt: -Infinity };
  #lastCallAt = -Infinity;

  get lostCount(): number {
    return this.#writes.reduce(
      (count, { missedAt }) => count + Number(missedAt !== undefined),
      this.#older.lostCount,
    );
  }

  add(write: Write): void {
    this.#lastCallAt = write.callAt;
    if (this.#writes.push(write) <= WRITES_PER_KEY_MAX) return;
    // A write whose outcome is unknown may still take effect, however old it is.
    const oldest = this.#writes.find(({ returnAt }) => returnAt < Infinity);
    if (oldest === undefined) return;
    this.drop(oldest);
    const older = this.#older;
    older[oldest.missedAt === undefined ? 'count' : 'lostCount'] += 1;
    older.returnAt = Math.max(older.returnAt, oldest.returnAt);
    if (oldest.kind === 'remove') older.removeReturnAt = older.returnAt;
  }

  drop(write: Write): void {
    this.#writes.splice(this.#writes.indexOf(write), 1);
  }

  replace(values: readonly string[]): void {
    const marks = new Set(values.map(digestOf));
    for (const write of this.#writes) if (marks.has(write.mark)) write.sibling = 'replaced';
  }

  /** Notes what a read that began at `callAt` has returned, and tells how many writes it missed. */
  read(values: readonly string[], callAt: number): { missedCount: number; isPlain: boolean } {
    const older = this.#older;
    const marks = new Set(values.map(digestOf));
    const isShown = ({ kind, mark }: Write) => {
      if (kind === 'remove') return values.length === 0;
      return kind === 'append' ? values.some((value) => value.endsWith(mark)) : marks.has(mark);
    };
    const shownReturnAt = this.#writes.reduce(
      (latest, write) => (isShown(write) ? Math.max(latest, write.returnAt) : latest),
      values.length === 0 ? older.removeReturnAt : older.returnAt,
    );
    const [last, beforeLast] = this.#writes
      .filter(({ kind }) => kind !== 'append')
      .sort((a, b) => b.returnAt - a.returnAt || 0);
    const mayBeOverwritten = (write: Write) =>
      Math.max((write === last ? beforeLast : last)?.returnAt ?? -Infinity, older.returnAt) >=
      write.callAt;
    const isMissed = (write: Write) => {
      if (isShown(write)) return false;
      if (write.callAt > shownReturnAt || write.sibling === 'current') return true;
      return !mayBeOverwritten(write) && !values.some((value) => isPartOf(write, value));
    };

    let missedCount = 0;
    for (const write of this.#writes) {
      // What was missing when the key was written again stays lost.
      if (write.returnAt >= callAt || (write.missedAt ?? Infinity) < this.#lastCallAt) continue;
      write.missedAt = isMissed(write) ? performance.now() : undefined;
      if (write.missedAt !== undefined) missedCount += 1;
    }
    if (shownReturnAt === -Infinity && older.returnAt < callAt) {
      missedCount += older.count;
      older.lostCount += older.count;
      older.count = 0;
    }
    const isPlain =
      values.length <= 1 &&
      last !== undefined &&
      last.returnAt < callAt &&
      older.returnAt < last.callAt &&
      isShown(last) &&
      this.#writes.every((write) => write === last || write.returnAt < last.callAt);
    return { missedCount, isPlain };
  }
}

export interface PendingWrite {
  /** In a store with siblings: the values that this put has read, and will replace. */
  replace(values: readonly string[]): void;
  complete(outcome: Outcome, output?: StoreOutput): void;
}

export class Ledger {
  readonly #keys = new Map<string, KeyWrites>();
  readonly #keysWithLosses = new Set<KeyWrites>();
  readonly #unreadKeys = new Set<string>();
  readonly #counts = { ok: 0, fail: 0, unknown: 0 };
  #doubt = { at: -Infinity, keyCount: 0 };
  #firstLoss: Loss | undefined;
  #isExcused = false;
  #isClosed = false;

  /** All keys that were ever written. */
  keys(): Iterator<string> {
    return this.#keys.keys();
  }

  unreadKeys(): Iterator<string> {
    return this.#unreadKeys.values();
  }

  /** From now on, each key is unread until a read of it has succeeded. */
  doubtAll(): void {
    this.#doubt = { at: performance.now(), keyCount: this.#keys.size };
    for (const key of this.#keys.keys()) this.#unreadKeys.add(key);
  }

  /** After a fault that the lab rules out, losses are counted, but are not the store's fault. */
  excuseLosses(): void {
    this.#isExcused = true;
  }

  /** Forgets all, and notes nothing more. */
  close(): void {
    this.#isClosed = true;
    this.#keys.clear();
  }

  beginWrite(input: StoreWrite): PendingWrite | undefined {
    if (this.#isClosed) return undefined;
    const writes = this.#keys.getOrInsertComputed(input.key, () => new KeyWrites());
    const write = toWrite(input);
    writes.add(write);
    return {
      replace(values) {
        writes.replace(values);
        write.sibling = 'current';
      },
      complete: (outcome, output) => {
        if (outcome === 'fail' || output?.done === false) writes.drop(write);
        else if (outcome === 'ok') write.returnAt = performance.now();
        if (output?.done !== false) this.#counts[outcome] += 1;
      },
    };
  }

  /** Counts a write that was refused before any of it was sent. */
  noteRefusal(): void {
    if (!this.#isClosed) this.#counts.fail += 1;
  }

  /**
   * Notes the result of a read. Returns whether that is plain: just what the last write left, with
   * no other write at the same time. Such a read adds nothing to a history.
   */
  noteRead(key: string, values: readonly string[], callAt: number): boolean {
    const writes = this.#keys.get(key);
    if (writes === undefined) return false;
    if (callAt > this.#doubt.at) this.#unreadKeys.delete(key);
    const { missedCount, isPlain } = writes.read(values, callAt);
    if (missedCount === 0) return isPlain;
    this.#keysWithLosses.add(writes);
    if (!this.#isExcused) this.#firstLoss ??= { key, values, missedCount };
    return false;
  }

  tally(): LedgerTally {
    return {
      acknowledged: this.#counts.ok,
      refused: this.#counts.fail,
      unknown: this.#counts.unknown,
      lostCount: this.#keysWithLosses.values().reduce((sum, { lostCount }) => sum + lostCount, 0),
      keyCount: this.#doubt.keyCount,
      unreadKeyCount: this.#unreadKeys.size,
      firstLoss: this.#firstLoss,
    };
  }
}
