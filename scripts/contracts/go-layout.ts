/** Lays out comments and columns as gofmt does, so that renewing a contract needs no Go. */
import { wrap } from './words.ts';

/** A line of a block in parentheses or braces: its comment, and its columns. */
export type Row = readonly [comment: string, ...cells: string[]];

/** gofmt indents the items of a list, and lets a tab count as four columns here. */
export function comment(text: string, indent = ''): string {
  if (text === '') return '';
  const lines = text
    .split('\n')
    .flatMap((line) =>
      wrap(line, line.startsWith('- ') ? '//   ' : '// ', 100 - 4 * indent.length),
    );
  return lines.map((line) => `${indent}${line}\n`).join('');
}

/** gofmt aligns the cells of neighbouring lines, and a comment of its own line ends such a run. */
export function columns(rows: readonly Row[]): string {
  const runs: Row[][] = [];
  for (const row of rows) {
    if (row[0] !== '' || runs.length === 0) runs.push([]);
    runs.at(-1)?.push(row);
  }
  const lines = runs.flatMap((run) =>
    run.map(([doc, ...cells]) => {
      const padded = cells.map((cell, index) =>
        cell.padEnd(Math.max(...run.map((row) => row[index + 1]?.length ?? 0))),
      );
      return `${comment(doc, '\t')}\t${padded.join(' ').trimEnd()}\n`;
    }),
  );
  return lines.join('');
}
