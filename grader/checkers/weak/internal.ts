/**
 * Finds reads that are wrong in every order of the transactions: those that contradict their own
 * transaction (Elle's internal anomalies), and those that see an intermediate write of another.
 */

import type { AnomalyInstance } from '../transactions/anomaly-log.ts';
import { type Columns, formatValue } from '../transactions/columns.ts';
import { listOf } from '../transactions/list-versions.ts';

export type InternalAnomalyKind =
  /** The read follows a write of its own transaction, but returns an older version. */
  | 'missed'
  /** The read follows a write of its own transaction, but returns another transaction's write. */
  | 'replaced'
  /** The read returns less than an earlier read of its own transaction. */
  | 'non-monotonic read'
  /** The read returns a version that its writer then overwrote or appended to. */
  | 'intermediate';

export interface InternalAnomaly extends Pick<AnomalyInstance, 'transactions' | 'argument'> {
  readonly kind: InternalAnomalyKind;
}

/** The rows before a read with the same transaction and key, latest first. */
interface EarlierRows {
  readonly writes: readonly number[];
  readonly reads: readonly number[];
}

/**
 * Lists the anomalies of a read. `write` is the row of another transaction's write, if involved.
 */
type ReadCheck = (
  row: number,
  earlierRows: EarlierRows,
) => readonly { kind: InternalAnomalyKind; write?: number }[];

export function findInternalAnomalies(columns: Columns, check: ReadCheck): InternalAnomaly[] {
  const { txnOf, isWriteRow, previousRow } = columns;
  const anomalies: InternalAnomaly[] = [];
  for (let row = 0; row < txnOf.length; row++) {
    if (isWriteRow[row] === 1) continue;
    const earlierRows: EarlierRows & { writes: number[]; reads: number[] } = {
      writes: [],
      reads: [],
    };
    for (let at = previousRow[row]!; at >= 0; at = previousRow[at]!)
      earlierRows[isWriteRow[at] === 1 ? 'writes' : 'reads'].push(at);
    for (const anomaly of check(row, earlierRows)) {
      const [reader, writer] = [txnOf[row]!, txnOf[anomaly.write ?? row]!];
      anomalies.push({
        kind: anomaly.kind,
        transactions: reader === writer ? [reader] : [writer, reader],
        argument: (name) => [describeAnomaly(columns, row, { ...anomaly, earlierRows, name })],
      });
    }
  }
  return anomalies;
}

function describeAnomaly(
  { txnOf, key, keys, value }: Columns,
  row: number,
  {
    kind,
    write,
    earlierRows,
    name,
  }: {
    readonly kind: InternalAnomalyKind;
    readonly write?: number;
    readonly earlierRows: EarlierRows;
    readonly name: (t: number) => string;
  },
): string {
  const read = `${name(txnOf[row]!)} read ${formatValue(keys[key[row]!])} as ${formatValue(value[row] ?? null)}`;
  if (write !== undefined)
    return `${read}: ${formatValue(value[write])} is from the middle of ${name(txnOf[write]!)}, which then wrote more to it.`;
  const verb = kind === 'non-monotonic read' ? 'read' : 'written';
  const earlier = kind === 'non-monotonic read' ? earlierRows.reads[0] : earlierRows.writes[0];
  return `${read}, although it had ${verb} ${formatValue(value[earlier!])} before.`;
}

/** `source` and `isIntermediate` as in `registerVersions`. */
export function registerReadCheck(
  { value, initial }: Columns,
  { source, isIntermediate }: { readonly source: Int32Array; readonly isIntermediate: Uint8Array },
): ReadCheck {
  return (row, { writes, reads }) => {
    const readValue = value[row] ?? null;
    const anomalies: { kind: InternalAnomalyKind; write?: number }[] = [];
    const [last] = writes;
    if (last !== undefined && value[last] !== readValue) {
      const isOlder = readValue === initial || writes.some((write) => value[write] === readValue);
      anomalies.push({ kind: isOlder ? 'missed' : 'replaced' });
    }
    if (readValue === initial && reads.some((read) => (value[read] ?? null) !== initial))
      anomalies.push({ kind: 'non-monotonic read' });
    const write = source[row]!;
    if (write >= 0 && isIntermediate[write] === 1) anomalies.push({ kind: 'intermediate', write });
    return anomalies;
  };
}

/** `find` and `isIntermediate` as in `listVersions`. */
export function listReadCheck(
  { txnOf, key, value }: Columns,
  {
    find,
    isIntermediate,
  }: {
    readonly find: (key: number, value: unknown) => number | undefined;
    readonly isIntermediate: Uint8Array;
  },
): ReadCheck {
  return (row, { writes, reads }) => {
    const readValue = listOf(value[row]);
    const anomalies: { kind: InternalAnomalyKind; write?: number }[] = [];
    const endsWithOwnWrites = writes.every(
      (write, i) => readValue[readValue.length - 1 - i] === value[write],
    );
    if (!endsWithOwnWrites) {
      const hasOwnWrites = writes.every((write) => readValue.includes(value[write] as never));
      anomalies.push({ kind: hasOwnWrites ? 'replaced' : 'missed' });
    }
    const earlier = listOf(value[reads[0] ?? row]).at(-1);
    if (earlier !== undefined && !readValue.includes(earlier))
      anomalies.push({ kind: 'non-monotonic read' });
    const lastExternalElement =
      readValue[readValue.length - 1 - (endsWithOwnWrites ? writes.length : 0)];
    const write =
      lastExternalElement === undefined ? undefined : find(key[row]!, lastExternalElement);
    if (write !== undefined && isIntermediate[write] === 1 && txnOf[write] !== txnOf[row])
      anomalies.push({ kind: 'intermediate', write });
    return anomalies;
  };
}
