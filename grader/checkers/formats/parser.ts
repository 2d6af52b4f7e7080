/** The interface, error type and constants of the streaming history parsers. */
import { shortenMessage } from '../../text/truncate.ts';
import { NEWLINE, RETURN } from './char-codes.ts';

/** A history that cannot be read. The message says what was found and what was expected. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly line: number;
  /** What to do, if there is better advice than to correct the line. */
  readonly advice: string | undefined;

  constructor(line: number, message: string, advice?: string) {
    super(shortenMessage(message));
    this.line = line;
    this.advice = advice;
  }
}

/** Receives a top-level value, and the line where it begins, counted from 1. */
export type FormCallback = (value: unknown, line: number) => void;

export interface Parser {
  /** The line at which the next call of `parse` begins. */
  readonly line: number;
  /**
   * Parses all complete forms, and returns the number of characters consumed. The next call gets
   * the remainder, followed by new input. @throws {HistoryError}
   */
  parse(text: string, { isLast }: { readonly isLast: boolean }): number;
}

/** The nesting limit. It exceeds any real history, and keeps recursive code within the stack. */
export const DEPTH_MAX = 500;

/** A line ends with LF, CRLF or CR. */
export function isLineBreak(text: string, at: number): boolean {
  const char = text.charCodeAt(at);
  return char === NEWLINE || (char === RETURN && text[at + 1] !== '\n');
}
