/** Types that the EDN and JSON parsers share. */

/** A syntax error, with its line. */
export class ParseError extends Error {
  override readonly name = 'FormError';
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

export interface Form {
  readonly value: unknown;
  /** The line where it begins, counted from 1. */
  readonly line: number;
}

/** The nesting limit. It exceeds any real history, and keeps recursive code within the stack. */
export const DEPTH_MAX = 500;
