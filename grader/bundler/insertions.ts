/** Inserts text into a bundle. Its lines stay as they are, and the columns of its source map are adjusted. */
import { decode, encode } from '@jridgewell/sourcemap-codec';
import type { AnyNode, Position } from 'acorn';
import type { LoadedBundle } from './loaded-bundle.ts';

/** Lines count from 1 and columns from 0, as in acorn. */
export interface OffsetPosition extends Position {
  readonly offset: number;
}

export interface Insertion extends OffsetPosition {
  /** It has no line break. */
  readonly text: string;
  /** The number of characters that it replaces. @default 0 */
  readonly replaces?: number;
}

export const FIRST_POSITION: Position = { line: 1, column: 0 };

export const startOf = ({ loc, start }: AnyNode): OffsetPosition => ({
  ...(loc?.start ?? FIRST_POSITION),
  offset: start,
});

export const endOf = ({ loc, end }: AnyNode): OffsetPosition => ({
  ...(loc?.end ?? FIRST_POSITION),
  offset: end,
});

/** Insertions at the same offset keep their order. `shiftColumn` gives the new column of a position. */
export function insertInto(
  bundle: Pick<LoadedBundle, 'code' | 'map'>,
  unsortedInsertions: readonly Insertion[],
): Pick<LoadedBundle, 'code' | 'map'> & { shiftColumn(position: Position): number } {
  const insertions = unsortedInsertions.toSorted((a, b) => a.offset - b.offset);
  const byLine = Map.groupBy(insertions, ({ line }) => line);
  const shiftColumn = ({ line, column }: Position) =>
    (byLine.get(line) ?? [])
      .filter((insertion) => insertion.column <= column)
      .reduce((shifted, { text, replaces = 0 }) => shifted + text.length - replaces, column);
  const map = JSON.parse(bundle.map);
  const lines = decode(map.mappings);
  for (const [i, segments] of lines.entries())
    for (const segment of segments) segment[0] = shiftColumn({ line: i + 1, column: segment[0] });
  const pieces = insertions.map(
    ({ offset, text, replaces = 0 }, i) =>
      text + bundle.code.slice(offset + replaces, insertions[i + 1]?.offset),
  );
  return {
    code: bundle.code.slice(0, insertions[0]?.offset) + pieces.join(''),
    map: JSON.stringify({ ...map, mappings: encode(lines) }),
    shiftColumn,
  };
}
