/** Formats Cassandra requests for the record, and results for `lab shell`. */
import {
  describeGenericRequest,
  type NodeRequest,
  type RequestDescription,
} from '../../harness/cluster/operations.ts';
import type { CqlOptions, Row } from './api.ts';

/** `n1: at QUORUM: DELETE FROM shop.orders WHERE id = ?  [7]` */
export function describeRequest(request: NodeRequest): RequestDescription {
  if (request.op !== 'cql') return describeGenericRequest(request, ['nodetool', 'configure']);
  const [statement, options] = request.args;
  const { values, consistency = 'ONE' } = (options ?? {}) as CqlOptions;
  const text = `${request.node}: at ${consistency}: ${statement}${Array.isArray(values) ? `  ${JSON.stringify(values)}` : ''}`;
  return { text, isStoryCandidate: !/\bFROM system/i.test(text) };
}

export function formatRows(rows: readonly Row[]): string {
  const formatCell = (value: unknown) =>
    typeof value === 'string' ? value : JSON.stringify(value);
  const columns = Object.keys(rows[0] ?? {});
  const table = [columns, ...rows.map((row) => columns.map((column) => formatCell(row[column])))];
  const widths = columns.map((_, i) =>
    table.reduce((widest, cells) => Math.max(widest, cells[i]?.length ?? 0), 0),
  );
  const lines = table.map((cells) =>
    cells
      .map((text, i) => text.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  return [...lines, `(${rows.length} ${rows.length === 1 ? 'row' : 'rows'})`]
    .join('\n')
    .trimStart();
}

/** Removes the server's stack trace, which nodetool prints after most errors. */
export const stripStackTrace = (output: string): string =>
  output.replace(/-- StackTrace --.*/s, '');
