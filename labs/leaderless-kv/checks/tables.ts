/**
 * Checks of what a node keeps in its tables. They read the log that the given `storage.ts` has
 * written to the simulated disk, so the submission has no say in the answer. A search for text
 * names the offending row. A count of bytes also finds rows that are encoded.
 */

import type { Cluster, NodeId, Rule } from 'faultlab';
import { clauses } from './clauses.ts';
import { containsTag, formatText } from './texts.ts';

export const LOG_FILE = 'tables';

interface Row {
  readonly table: string;
  readonly name: string;
  /** The line of the log that set the row. */
  readonly line: string;
}

/** Parses a line that `storage.ts` has logged. `row` is undefined if the line deletes the row. */
export function parseLogLine(line: string) {
  const [table, name, row] = JSON.parse(line) as [string, string, unknown];
  return { id: JSON.stringify([table, name]), table, name, row };
}

/** The rows that a node would find at its next boot, if all its writes were synced. */
function rowsOn(cluster: Cluster, node: NodeId): Row[] {
  const rows = new Map<string, Row>();
  for (const line of (cluster.readFile(node, LOG_FILE) ?? '').split('\n').slice(0, -1)) {
    const { id, table, name, row } = parseLogLine(line);
    if (row === undefined) rows.delete(id);
    else rows.set(id, { table: String(table), name: String(name), line });
  }
  return [...rows.values()];
}

const describeRow = ({ table, name }: Row) =>
  `the row "${formatText(name)}" of its table "${formatText(table)}"`;

const sizeOf = (rows: readonly Row[]) => rows.reduce((sum, { line }) => sum + line.length, 0);

export const tableBytesOn = (cluster: Cluster, node: NodeId) => sizeOf(rowsOn(cluster, node));

/** Whether each of these keys or values occurs in a table of this node. */
export function isStoredOn(cluster: Cluster, node: NodeId, ...texts: string[]): boolean {
  const rows = rowsOn(cluster, node);
  return texts.every((text) => rows.some(({ line }) => containsTag(line, text)));
}

/**
 * Polls `condition` until it holds, for at most `withinMs`. Reading the tables after every event
 * would be too slow.
 */
export function pollUntil(
  cluster: Cluster,
  condition: () => boolean,
  { intervalMs, withinMs }: { readonly intervalMs: number; readonly withinMs: number },
): void {
  const endMs = cluster.nowMs + withinMs;
  while (cluster.nowMs + intervalMs <= endMs && !condition()) cluster.run(intervalMs);
}

/** Checks that none of these keys or values occurs in a table of these nodes. */
export function expectNotStored(
  cluster: Cluster,
  nodes: readonly NodeId[],
  texts: readonly string[],
  rule: Rule,
): void {
  for (const node of nodes)
    for (const row of rowsOn(cluster, node)) {
      const text = texts.find((each) => containsTag(row.line, each));
      if (text === undefined) continue;
      const evidence = `${node} still stores ${formatText(text)}, in ${describeRow(row)}`;
      cluster.violate(rule, evidence);
    }
}

/** Checks the size of all rows of a node. `reason` says in the evidence why the limit applies. */
export function expectSpaceFreed(
  cluster: Cluster,
  node: NodeId,
  { bytesMax, reason }: { readonly bytesMax: number; readonly reason: string },
): void {
  const rows = rowsOn(cluster, node);
  const [largest] = rows.toSorted((a, b) => b.line.length - a.line.length);
  if (largest === undefined || sizeOf(rows) <= bytesMax) return;
  cluster.violate(
    clauses.takesRoom,
    `${reason}, and its tables still take ${sizeOf(rows)} bytes, where ${Math.round(bytesMax)} are allowed; the largest is ${describeRow(largest)}`,
  );
}
