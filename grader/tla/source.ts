/** Source files and locations in them. */
import { truncate } from '../text/truncate.ts';

export interface Source {
  /** The name shown in messages, such as `TwoPhase.tla`. */
  readonly name: string;
  readonly text: string;
}

/** Lines and columns count from 1, as editors do. */
export interface TlaLocation {
  readonly source: Source;
  readonly line: number;
  readonly column: number;
}

export function formatLocation({ source, line, column }: TlaLocation): string {
  return `${source.name}:${line}:${column}`;
}

const lineStartsBySource = new WeakMap<Source, readonly number[]>();

/** Converts an offset to a location. */
export function locationAt(source: Source, offset: number): TlaLocation {
  const starts = lineStartsBySource.getOrInsertComputed(source, () => [
    0,
    ...Array.from(source.text.matchAll(/\n/g), ({ index }) => index + 1),
  ]);
  let [low, high] = [0, starts.length];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((starts[middle] as number) <= offset) low = middle;
    else high = middle;
  }
  return { source, line: low + 1, column: offset - (starts[low] as number) + 1 };
}

const EXCERPT_CHARS_MAX = 200;

/** The source line of a location, with a caret under its column. A long line is cut around it. */
export function excerpt({ source, line, column }: TlaLocation): string[] {
  const whole = source.text.split('\n')[line - 1]?.trimEnd();
  if (whole === undefined) return [];
  const start = column > EXCERPT_CHARS_MAX - 20 ? column - EXCERPT_CHARS_MAX / 4 : 0;
  const text = truncate(start === 0 ? whole : `…${whole.slice(start + 1)}`, EXCERPT_CHARS_MAX);
  const number = `${line}`.padStart(5);
  const indent = text.slice(0, column - 1 - start).replace(/[^\t]/g, ' ');
  return [`${number} | ${text}`, `${' '.repeat(5)} | ${indent}^`];
}
