/**
 * A shard's state for two-phase commit: the records of the transactions that are anchored here, and
 * the parts that it has prepared. Nothing depends on a node's memory. The decision is an entry in
 * the anchor's log, each vote is an entry in a participant's log, and both move with their shards.
 * A leader that finds an open record finishes it, whoever began it.
 */
import type { NodeId } from 'faultlab/node';
import type { Attempt, Result, Timestamp, TransactionPart } from './contract.ts';

/**
 * The anchor's record of a transaction, kept from `begin` until all participants know the decision.
 */
export interface TransactionRecord {
  readonly attempt: Attempt;
  readonly parts: readonly TransactionPart[];
  /** The client that waits for the outcome. */
  readonly client: NodeId;
  readonly seq: number;
  /** The commit timestamp. Undefined while the transaction is open, and null if it was aborted. */
  readonly decision?: Timestamp | null;
}

/** A participant's yes vote. The part's keys stay locked until the anchor decides. */
export interface PreparedPart {
  readonly attempt: Attempt;
  readonly part: TransactionPart;
  /** The earliest timestamp at which the transaction may commit. */
  readonly at: Timestamp;
}

/** Restricts the reads and writes of a part to some of its keys. */
export function restrict(
  { reads, writes }: TransactionPart,
  includesKey: (key: string) => boolean,
): TransactionPart {
  const matches = ([key]: readonly [string, unknown]) => includesKey(key);
  return { reads: reads.filter(matches), writes: writes.filter(matches) };
}

export const keysOf = ({ reads, writes }: TransactionPart): string[] => [
  ...new Set([...reads, ...writes].map(([key]) => key)),
];

export class Transactions {
  readonly records: Map<string, TransactionRecord>;
  readonly prepared: Map<string, PreparedPart>;

  constructor(records: readonly TransactionRecord[] = [], prepared: readonly PreparedPart[] = []) {
    this.records = new Map(records.map((record) => [record.attempt.id, record]));
    this.prepared = new Map(prepared.map((entry) => [entry.attempt.id, entry]));
  }

  /**
   * Removes and returns the prepared parts for the keys from `at` on. Records stay, because they
   * are addressed by shard. A decision is addressed by keys, so it finds both halves of a part.
   */
  split(at: string): PreparedPart[] {
    return [...this.prepared.values()].flatMap((prepared) => {
      const { attempt, part } = prepared;
      const [lower, upper] = [
        restrict(part, (key) => key < at),
        restrict(part, (key) => key >= at),
      ];
      if (keysOf(upper).length === 0) return [];
      if (keysOf(lower).length === 0) this.prepared.delete(attempt.id);
      else this.prepared.set(attempt.id, { ...prepared, part: lower });
      return [{ ...prepared, part: upper }];
    });
  }

  /** Whether an undecided transaction may write the key, at a time up to `until`. */
  hasWriteLock(key: string, until = Number.POSITIVE_INFINITY): boolean {
    return [...this.prepared.values()].some(
      ({ at, part }) => at <= until && part.writes.some(([written]) => written === key),
    );
  }

  /** Whether an undecided transaction reads or writes the key, so that no other may write it. */
  isLocked(key: string): boolean {
    const matches = ([lockedKey]: readonly [string, unknown]) => lockedKey === key;
    return [...this.prepared.values()].some(
      ({ part }) => part.reads.some(matches) || part.writes.some(matches),
    );
  }

  /** Whether a part conflicts with no prepared one. Two reads of a key do not conflict. */
  canLock({ reads, writes }: TransactionPart): boolean {
    return (
      !reads.some(([key]) => this.hasWriteLock(key)) && !writes.some(([key]) => this.isLocked(key))
    );
  }

  /** The first decision in the log is final, so a deposed or slow leader changes nothing. */
  recordDecision({ id }: Attempt, decision: Timestamp | null): TransactionRecord | undefined {
    const record = this.records.get(id);
    if (record === undefined || record.decision !== undefined) return undefined;
    this.records.set(id, { ...record, decision });
    return record;
  }

  /**
   * The outcome for an inquiry. A record is removed only after all participants know the decision,
   * so an unknown transaction was aborted or is finished everywhere.
   */
  outcome({ id }: Attempt): Result {
    const record = this.records.get(id);
    if (record === undefined) return { done: false };
    if (record.decision === undefined) return {};
    return record.decision === null ? { done: false } : { done: true, at: record.decision };
  }
}
