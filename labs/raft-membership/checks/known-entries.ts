/**
 * The entries that have been sent or applied. An index and a term identify an entry and all before it
 * (Raft §5.3), so the end of a log tells the grader which configuration is the last one in it.
 */
import type { AppendEntriesArgs, Configuration, LogEntry, LogIndex, Term } from '../contract.ts';

export interface ConfigurationEntry {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

interface SentEntry {
  readonly entry: LogEntry;
  readonly prevTerm: Term;
  /** The last configuration up to here, once it has been looked up. */
  latest?: ConfigurationEntry | undefined;
}

export class KnownEntries {
  readonly #sent = new Map<string, SentEntry>();
  /** By index. Index 0 stands for the empty log. */
  readonly #applied: { readonly entry: LogEntry; readonly latest: ConfigurationEntry }[];

  constructor(initial: Configuration) {
    const latest = { index: 0, configuration: initial };
    this.#applied = [{ entry: { term: 0, command: null }, latest }];
  }

  /** The highest index that any server has applied. */
  get appliedIndex(): LogIndex {
    return this.#applied.length - 1;
  }

  /** The last configuration that any server has applied. */
  get committed(): ConfigurationEntry {
    return this.committedAt(this.appliedIndex);
  }

  committedAt(index: LogIndex): ConfigurationEntry {
    const latest = this.#applied[index]?.latest;
    if (latest === undefined) throw new Error(`no server has applied index ${index}`);
    return latest;
  }

  appliedAt(index: LogIndex): LogEntry | undefined {
    return this.#applied[index]?.entry;
  }

  /** Records the entry after `appliedIndex`. */
  addApplied(entry: LogEntry): void {
    const { configuration } = entry;
    const latest = configuration ? { index: this.#applied.length, configuration } : this.committed;
    this.#applied.push({ entry, latest });
  }

  addSent({ prevLogIndex, prevLogTerm, entries }: AppendEntriesArgs): void {
    let prevTerm = prevLogTerm;
    for (const [i, entry] of entries.entries()) {
      const key = `${prevLogIndex + 1 + i}/${entry.term}`;
      if (!this.#sent.has(key)) this.#sent.set(key, { entry, prevTerm });
      prevTerm = entry.term;
    }
  }

  /** The last configuration of a log that ends here; undefined if it has entries that nobody has sent. */
  latestAt(index: LogIndex, term: Term): ConfigurationEntry | undefined {
    const applied = this.#applied[index];
    if (applied?.entry.term === term) return applied.latest;
    const sent = this.#sent.get(`${index}/${term}`);
    if (sent === undefined) return undefined;
    const { configuration } = sent.entry;
    sent.latest ??= configuration
      ? { index, configuration }
      : this.latestAt(index - 1, sent.prevTerm);
    return sent.latest;
  }
}
