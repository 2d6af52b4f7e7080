/** The log in memory: a snapshot, and the entries after it. */
import type { LogEntry, LogIndex, Term } from '../../contract.ts';

export interface Snapshot {
  readonly index: LogIndex;
  readonly term: Term;
  readonly data: string;
}

/** A generous estimate of the overhead per entry in a message. */
const ENTRY_CHARS = 40;

export class Log {
  #snapshot: Snapshot;
  #entries: LogEntry[];

  constructor(snapshot: Snapshot = { index: 0, term: 0, data: '' }, entries: LogEntry[] = []) {
    this.#snapshot = snapshot;
    this.#entries = entries;
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get entries(): readonly LogEntry[] {
    return this.#entries;
  }

  get lastIndex(): LogIndex {
    return this.#snapshot.index + this.#entries.length;
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#snapshot.term;
  }

  at(index: LogIndex): LogEntry {
    const entry = this.#entries[this.#offset(index)];
    if (entry === undefined) throw new RangeError(`the log has no entry ${index}`);
    return entry;
  }

  /** The term of an entry, or of the last one in the snapshot. */
  termAt(index: LogIndex): Term {
    return index === this.#snapshot.index ? this.#snapshot.term : this.at(index).term;
  }

  /** The AppendEntries consistency check. Compacted entries are committed, so they always match. */
  matches(index: LogIndex, term: Term): boolean {
    if (index < this.#snapshot.index) return true;
    return index <= this.lastIndex && this.termAt(index) === term;
  }

  /** The last index at which this log may agree with one that has `term` at `index`. */
  lastPossibleMatch(index: LogIndex, term: Term): LogIndex {
    let candidate = Math.min(index, this.lastIndex);
    while (candidate > this.#snapshot.index && this.termAt(candidate) > term) candidate--;
    return candidate;
  }

  /** Entries from `first` on: as many as fit into `maxChars`, and at least one. */
  batch(first: LogIndex, maxChars: number): LogEntry[] {
    const batch: LogEntry[] = [];
    let chars = 0;
    for (let index = first; index <= this.lastIndex; index++) {
      const entry = this.at(index);
      chars += ENTRY_CHARS + (entry.command?.length ?? 0);
      if (chars > maxChars && batch.length > 0) break;
      batch.push(entry);
    }
    return batch;
  }

  /** Puts `entries` in the place of everything from `first` on. */
  replaceFrom(first: LogIndex, entries: readonly LogEntry[]): void {
    this.#entries.length = this.#offset(first);
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Adopts a newer snapshot. The entries after it stay if they continue it (Figure 13). */
  compact(snapshot: Snapshot): void {
    const continues = this.matches(snapshot.index, snapshot.term);
    this.#entries = continues ? this.#entries.slice(this.#offset(snapshot.index + 1)) : [];
    this.#snapshot = snapshot;
  }

  #offset(index: LogIndex): number {
    return index - this.#snapshot.index - 1;
  }
}
