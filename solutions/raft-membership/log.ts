/**
 * The log: a snapshot, and the entries after it. The configuration is derived from these whenever
 * they change, and stored nowhere else. So it is right after a truncation, a snapshot and a restart
 * alike.
 */
import type { Configuration, LogEntry, LogIndex, RaftOutputs, Term } from './contract.ts';

export type Snapshot = RaftOutputs['restore'];

/** A configuration, and the index of its entry or of the snapshot that holds it. */
export interface ConfigurationEntry {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

export class Log {
  #snapshot: Snapshot;
  #entries: LogEntry[];
  #latest: ConfigurationEntry;

  constructor(snapshot: Snapshot, entries: readonly LogEntry[] = []) {
    this.#snapshot = snapshot;
    this.#entries = [...entries];
    this.#latest = this.configurationAt(this.lastIndex);
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get lastIndex(): LogIndex {
    return this.#snapshot.index + this.#entries.length;
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#snapshot.term;
  }

  /** The configuration on which this server acts, committed or not (§4.1). */
  get latestConfiguration(): ConfigurationEntry {
    return this.#latest;
  }

  entry(index: LogIndex): LogEntry | undefined {
    return this.#entries[index - this.#snapshot.index - 1];
  }

  /** Undefined beyond the end, and before the snapshot. */
  termAt(index: LogIndex): Term | undefined {
    return index === this.#snapshot.index ? this.#snapshot.term : this.entry(index)?.term;
  }

  after(index: LogIndex, count = Infinity): LogEntry[] {
    const start = index - this.#snapshot.index;
    return this.#entries.slice(start, start + count);
  }

  /** The last configuration up to `end`. */
  configurationAt(end: LogIndex): ConfigurationEntry {
    for (let index = end; index > this.#snapshot.index; index--) {
      const configuration = this.entry(index)?.configuration;
      if (configuration !== undefined) return { index, configuration };
    }
    return this.#snapshot;
  }

  /** Makes `entries` the end of the log, from `from` on. */
  replaceFrom(from: LogIndex, entries: readonly LogEntry[]): void {
    this.#entries.splice(from - this.#snapshot.index - 1, Infinity, ...entries);
    this.#latest = this.configurationAt(this.lastIndex);
  }

  /**
   * Puts a snapshot in place of what it covers. The rest stays if it follows on from the snapshot.
   */
  compact(snapshot: Snapshot): void {
    const agrees = this.termAt(snapshot.index) === snapshot.term;
    this.#entries = agrees ? this.after(snapshot.index) : [];
    this.#snapshot = snapshot;
    this.#latest = this.configurationAt(this.lastIndex);
  }
}
