/**
 * Reads and writes the `mappings` of a source map (ECMA-426). Node's `SourceMap` cannot write, and
 * does not exist in a browser.
 */

/** A position in the generated code, and the position that it comes from. All count from 0. */
export interface Mapping {
  readonly line: number;
  readonly column: number;
  /** An index into the map's `sources`. */
  readonly source: number;
  readonly sourceLine: number;
  readonly sourceColumn: number;
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const CONTINUATION_BIT = 32;
const ORIGIN: Mapping = { line: 0, column: 0, source: 0, sourceLine: 0, sourceColumn: 0 };

/** Returns the mappings in the order of the generated code, without their names. */
export function decodeMappings(text: string): Mapping[] {
  const mappings: Mapping[] = [];
  let { source, sourceLine, sourceColumn } = ORIGIN;
  for (const [line, segments] of text.split(';').entries()) {
    let column = 0;
    for (const segment of segments.split(',')) {
      const [columnDelta = 0, sourceDelta, sourceLineDelta = 0, sourceColumnDelta = 0] =
        decodeVlq(segment);
      column += columnDelta;
      if (sourceDelta === undefined) continue;
      source += sourceDelta;
      sourceLine += sourceLineDelta;
      sourceColumn += sourceColumnDelta;
      mappings.push({ line, column, source, sourceLine, sourceColumn });
    }
  }
  return mappings;
}

export function encodeMappings(mappings: readonly Mapping[]): string {
  const segments = mappings.map((mapping, i) => {
    const previous = mappings[i - 1] ?? ORIGIN;
    const newLines = mapping.line - previous.line;
    const deltas = [
      mapping.column - (newLines > 0 ? 0 : previous.column),
      mapping.source - previous.source,
      mapping.sourceLine - previous.sourceLine,
      mapping.sourceColumn - previous.sourceColumn,
    ];
    const separator = newLines === 0 && i > 0 ? ',' : ';'.repeat(newLines);
    return separator + deltas.map(encodeVlq).join('');
  });
  return segments.join('');
}

/** The last mapping at or before a position. */
export function mappingAt(
  mappings: readonly Mapping[],
  { line, column }: Pick<Mapping, 'line' | 'column'>,
): Mapping | undefined {
  let [low, high] = [0, mappings.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const mapping = mappings[middle] ?? ORIGIN;
    if ((mapping.line - line || mapping.column - column) <= 0) low = middle + 1;
    else high = middle;
  }
  return mappings[low - 1];
}

/** A number has five bits in each digit, lowest first. Its lowest bit is the sign. */
function decodeVlq(segment: string): number[] {
  const numbers: number[] = [];
  let [bits, shift] = [0, 0];
  for (const character of segment) {
    const digit = BASE64.indexOf(character);
    bits |= (digit % CONTINUATION_BIT) << shift;
    shift += 5;
    if (digit >= CONTINUATION_BIT) continue;
    numbers.push(bits & 1 ? -(bits >>> 1) : bits >>> 1);
    [bits, shift] = [0, 0];
  }
  return numbers;
}

function encodeVlq(value: number): string {
  let bits = 2 * Math.abs(value) + (value < 0 ? 1 : 0);
  let text = '';
  for (; bits >= CONTINUATION_BIT; bits >>>= 5)
    text += BASE64[CONTINUATION_BIT + (bits % CONTINUATION_BIT)];
  return text + BASE64[bits];
}
