/**
 * Collects the anomalies of a history, with one entry for each kind. A broken system shows the same
 * anomaly thousands of times, so one instance is kept as the example and the rest are counted.
 */
import { type AnomalyName, anomaliesForbiddenBy, type Level } from './levels.ts';

/** Names a transaction, such as "T2". Each explanation has its own numbering. */
export type NameOf = (transaction: number) => string;

/** Describes the edge of `kind` from one transaction to another. */
export type ExplainEdge = (from: number, to: number, kind: number, name: NameOf) => string;

/** The kinds of edges, as Elle names them. */
export type EdgeName = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

export interface AnomalyInstance {
  readonly name: AnomalyName;
  /**
   * Indices into the history. In a cycle, each precedes the next, and the last precedes the first.
   */
  readonly transactions: readonly number[];
  /** One sentence for each step of the argument. */
  readonly argument: (name: NameOf) => readonly string[];
  /** In a cycle, the edge that leaves each transaction. Each is one step of the argument. */
  readonly edges?: readonly EdgeName[];
  /** One sentence for each inferred (unobserved) version order that the argument relies on. */
  readonly premises?: (name: NameOf) => readonly string[];
}

export interface Anomaly extends AnomalyInstance {
  /** The number of instances. Cycles count once for each strongly connected component. */
  readonly times: number;
}

export class AnomalyLog {
  readonly #byName = new Map<AnomalyName, Anomaly>();

  /** Keeps the instance with the fewest transactions. Ties go to the first. */
  add(finding: AnomalyInstance): void {
    const existing = this.#byName.get(finding.name);
    const times = (existing?.times ?? 0) + 1;
    const isShorter =
      existing === undefined || finding.transactions.length < existing.transactions.length;
    this.#byName.set(finding.name, { ...(isShorter ? finding : existing), times });
  }

  rulesOut(level: Level): boolean {
    return anomaliesForbiddenBy(level).some((name) => this.#byName.has(name));
  }

  all(): readonly Anomaly[] {
    return [...this.#byName.values()];
  }
}

/** Versions of one key that are known to follow each other directly. */
export interface VersionSegment {
  /** The transaction that wrote the first version, and the row of that write. */
  readonly first: number;
  readonly firstRow: number;
  readonly last: number;
  readonly lastRow: number;
  /** The transactions that read the last version. */
  readonly readers: readonly number[];
}

/** The dependencies between transactions that a workload (lists or registers) reveals. */
export interface TransactionDependencies {
  /** transaction → 1 if it took effect: it committed, or it is indeterminate and was observed */
  readonly tookEffect: Uint8Array;
  /** The numbers of the keys whose version order the reads leave open. */
  readonly unorderedKeys: readonly number[];
  /** For each of these keys, its segments. Meaningful only if no update was lost. */
  segments(): readonly (readonly VersionSegment[])[];
  /** Describes the edge of `kind` (WW, WR or RW) from `from` to `to`. */
  explain(from: number, to: number, kind: number, name: NameOf): string;
  /**
   * Logs the lost updates and fractured reads of a transaction. Both also show as cycles, so this
   * is called only for transactions on a cycle.
   */
  logLostUpdatesAndFracturedReads(transaction: number, anomalyLog: AnomalyLog): void;
}
