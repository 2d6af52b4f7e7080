/** Source files and locations in them. */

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

/** Converts an offset to a location. */
export function locationAt(source: Source, offset: number): TlaLocation {
  const precedingText = source.text.slice(0, offset);
  const start = precedingText.lastIndexOf('\n') + 1;
  return { source, line: precedingText.split('\n').length, column: offset - start + 1 };
}

/** The source line of a location, with a caret under its column. */
export function excerpt({ source, line, column }: TlaLocation): string[] {
  const text = source.text.split('\n')[line - 1]?.trimEnd();
  if (text === undefined) return [];
  const number = `${line}`.padStart(5);
  const indent = text.slice(0, column - 1).replace(/[^\t]/g, ' ');
  return [`${number} | ${text}`, `${' '.repeat(5)} | ${indent}^`];
}
