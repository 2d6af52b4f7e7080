/** Rebuilds a state diagram from its stored, deduplicated frames. */
import type { Shape } from '../../../trace/state-diagram.ts';
import type { PageFrames } from '../data.ts';

/** The state diagram after an event; undefined if the page has left it out. */
export function diagramAt(pageFrames: PageFrames | undefined, event: number): Shape[] | undefined {
  if (pageFrames === undefined) return [];
  const frame = pageFrames.frames.findLast((candidate) => candidate.event <= event);
  const rowOf = (id: number) => {
    const row = pageFrames.rows[id];
    return row && 'cells' in row
      ? { ...row, cells: row.cells.map((cell) => pageFrames.cells[cell]) }
      : row;
  };
  // The cast is safe: a head and its rows always come from the same shape.
  return (frame === undefined ? [] : frame.shapes)?.map(
    ({ head, rows }) => ({ ...pageFrames.heads[head], rows: rows.map(rowOf) }) as Shape,
  );
}
