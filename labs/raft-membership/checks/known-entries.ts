/**
 * The entries that have been sent or applied. An index and a term identify an entry and all before
 * it (Raft §5.3), so the end of a log tells the grader which configuration is the last one in it.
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
  latestConfiguration?: ConfigurationEntry | undefined;
}

export class KnownEntries {
  readonly #sentEntries = new Map<string, SentEntry>();
  /** The applied entries by index. Index 0 stands for the empty log. */
  readonly #appliedEntries: {
    readonly entry: LogEntry;
    readonly latestConfiguration: ConfigurationEntry;
  }[];

  constructor(initial: Configuration) {
    const latestConfiguration = { index: 0, configuration: initial };
    this.#appliedEntries = [{ entry: { term: 0, command: null }, latestConfiguration }];
  }

  /** The highest index that any server has applied. */
  get appliedIndex(): LogIndex {
    return this.#appliedEntries.length - 1;
  }

  /** The last configuration that any server has applied. */
  get committedConfiguration(): ConfigurationEntry {
    return this.committedConfigurationAt(this.appliedIndex);
  }

  committedConfigurationAt(index: LogIndex): ConfigurationEntry {
    const latestConfiguration = this.#appliedEntries[index]?.latestConfiguration;
    if (latestConfiguration === undefined) throw new Error(`no server has applied index ${index}`);
    return latestConfiguration;
  }

  appliedEntryAt(index: LogIndex): LogEntry | undefined {
    return this.#appliedEntries[index]?.entry;
  }

  /** Records the entry after `appliedIndex`. */
  addApplied(entry: LogEntry): void {
    const { configuration } = entry;
    const latestConfiguration = configuration
      ? { index: this.#appliedEntries.length, configuration }
      : this.committedConfiguration;
    this.#appliedEntries.push({ entry, latestConfiguration });
  }

  addSent({ prevLogIndex, prevLogTerm, entries }: AppendEntriesArgs): void {
    let prevTerm = prevLogTerm;
    for (const [i, entry] of entries.entries()) {
      const key = `${prevLogIndex + 1 + i}/${entry.term}`;
      this.#sentEntries.getOrInsert(key, { entry, prevTerm });
      prevTerm = entry.term;
    }
  }

  /**
   * The last configuration of a log that ends here; undefined if it has entries that nobody has
   * sent.
   */
  latestConfigurationAt(index: LogIndex, term: Term): ConfigurationEntry | undefined {
    const appliedEntry = this.#appliedEntries[index];
    if (appliedEntry?.entry.term === term) return appliedEntry.latestConfiguration;
    const sentEntry = this.#sentEntries.get(`${index}/${term}`);
    if (sentEntry === undefined) return undefined;
    const { configuration } = sentEntry.entry;
    sentEntry.latestConfiguration ??= configuration
      ? { index, configuration }
      : this.latestConfigurationAt(index - 1, sentEntry.prevTerm);
    return sentEntry.latestConfiguration;
  }
}
