/** A text with a name, and places in it: what every error points to. */

export interface Source {
  /** As people know it: `TwoPhase.tla`. */
  readonly name: string;
  readonly text: string;
}

/** Lines and columns count from 1, as editors do. */
export interface Place {
  readonly source: Source;
  readonly line: number;
  readonly column: number;
}

export function placeText({ source, line, column }: Place): string {
  return `${source.name}:${line}:${column}`;
}

/** The place of an offset. */
export function placeAt(source: Source, offset: number): Place {
  const before = source.text.slice(0, offset);
  const start = before.lastIndexOf('\n') + 1;
  return { source, line: before.split('\n').length, column: offset - start + 1 };
}

/** The line of a place with a mark below its column. */
export function excerpt({ source, line, column }: Place): string[] {
  const text = source.text.split('\n')[line - 1]?.trimEnd();
  if (text === undefined) return [];
  const number = `${line}`.padStart(5);
  const indent = text.slice(0, column - 1).replace(/[^\t]/g, ' ');
  return [`${number} | ${text}`, `${' '.repeat(5)} | ${indent}^`];
}
