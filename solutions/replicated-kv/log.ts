/**
 * The replicated log in memory, and its records on disk. A snapshot replaces everything up to its
 * index. An appended entry overwrites the one at its index and all after it, so the file needs no
 * truncation record.
 */
import type { Entry, LogIndex, LogPosition, Snapshot } from './contract.ts';

/** A record on disk: an entry, a snapshot, or the epoch that the replica has promised. */
export type WalRecord = Entry | { readonly snapshot: Snapshot } | { readonly promised: number };

export class Log {
  base: Snapshot = { index: 0, epoch: 0, values: {} };
  #entries: Entry[] = [];

  get last(): LogPosition {
    return this.#entries.at(-1) ?? this.base;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.base.index - 1];
  }

  /** Whether this log has an entry with this index and epoch. False for compacted entries. */
  has({ index, epoch }: LogPosition): boolean {
    return (index === this.base.index ? this.base : this.at(index))?.epoch === epoch;
  }

  positionAt(index: LogIndex): LogPosition {
    const { index: i, epoch } = this.at(index) ?? this.base;
    return { index: i, epoch };
  }

  /** At most `count` entries from `index` on. */
  from(index: LogIndex, count = Number.POSITIVE_INFINITY): Entry[] {
    const first = index - this.base.index - 1;
    return this.#entries.slice(first, first + count);
  }

  put(entry: Entry): void {
    this.#entries.length = entry.index - this.base.index - 1;
    this.#entries.push(entry);
  }

  /**
   * Makes the snapshot the base. Later entries are kept if the log has the snapshot's last entry.
   */
  compact(snapshot: Snapshot): void {
    this.#entries = this.has(snapshot) ? this.from(snapshot.index + 1) : [];
    this.base = snapshot;
  }
}
