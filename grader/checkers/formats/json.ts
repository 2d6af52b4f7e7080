/** A JSON parser that reports the line of each item and keeps integers of any size exact. */

import { truncate } from '../../text/truncate.ts';
import {
  BACKSLASH,
  CLOSE_MAP,
  CLOSE_VECTOR,
  COMMA,
  OPEN_MAP,
  OPEN_VECTOR,
  QUOTE,
  SPACE,
} from './char-codes.ts';
import { DEPTH_MAX, type FormCallback, HistoryError, isLineBreak, type Parser } from './parser.ts';

/**
 * Parses a sequence of top-level values, each on one or more lines. Top-level arrays are flattened
 * into their elements.
 */
export class JsonParser implements Parser {
  readonly #onForm: FormCallback;
  /** The line on which the current top-level array begins. */
  #listLine: number | undefined;
  /** Fast path: while every line is one object, there is no need to scan for the object's end. */
  #hasObjectPerLine = true;
  line = 1;

  constructor(onForm: FormCallback) {
    this.#onForm = onForm;
  }

  parse(text: string, { isLast }: { readonly isLast: boolean }): number {
    for (let at = 0; at < text.length;) {
      const char = text.charCodeAt(at);
      if (char <= SPACE || char === COMMA) {
        if (isLineBreak(text, at)) this.line++;
      } else if (char === CLOSE_VECTOR) {
        if (this.#listLine === undefined) throw new HistoryError(this.line, '"]" closes nothing');
        this.#listLine = undefined;
      } else if (char === OPEN_VECTOR && this.#listLine === undefined) this.#listLine = this.line;
      else {
        const end = this.#parseLine(text, at) ?? this.#parseValue(text, at, isLast);
        if (end === undefined) return at;
        at = end;
        continue;
      }
      at++;
    }
    if (isLast && this.#listLine !== undefined)
      throw new HistoryError(this.#listLine, 'the list is not closed by "]": is the file whole?');
    return text.length;
  }

  /** Reads the rest of the line if it is one object, and returns its end. */
  #parseLine(text: string, start: number): number | undefined {
    if (!this.#hasObjectPerLine) return undefined;
    // A line that is this short cannot be nested too deeply.
    const line = text.slice(start, start + 2 * DEPTH_MAX);
    const length = line.lastIndexOf('}', line.indexOf('\n')) + 1;
    if (length === 0) return undefined;
    const value =
      line.lastIndexOf('\r', length - 1) === -1 ? parseJson(line.slice(0, length)) : undefined;
    this.#hasObjectPerLine = value !== undefined;
    if (value === undefined) return undefined;
    this.#onForm(value, this.line);
    return start + length;
  }

  /** Reads one value, and returns its end; undefined if the text ends before it does. */
  #parseValue(text: string, start: number, isLast: boolean): number | undefined {
    let [line, depth, end] = [this.line, 0, start];
    for (; end < text.length; end++) {
      const char = text.charCodeAt(end);
      if (depth === 0 && (char <= SPACE || char === COMMA || char === CLOSE_VECTOR)) break;
      if (char === QUOTE) end = endOfString(text, end);
      else if (char === OPEN_VECTOR || char === OPEN_MAP) {
        if (++depth > DEPTH_MAX) throw new HistoryError(line, `a value is nested ${depth} deep`);
      } else if (depth > 0 && (char === CLOSE_VECTOR || char === CLOSE_MAP)) {
        if (--depth === 0) return this.#emit(text, start, end + 1, line);
      } else if (isLineBreak(text, end)) line++;
    }
    return end >= text.length && !isLast ? undefined : this.#emit(text, start, end, line);
  }

  #emit(text: string, start: number, end: number, lastLine: number): number {
    const source = text.slice(start, end);
    const value = parseJson(source);
    if (value === undefined)
      throw new HistoryError(this.line, `${truncate(source, 60)} is not JSON`);
    this.#onForm(value, this.line);
    this.line = lastLine;
    return end;
  }
}

/** The index of the closing quote, or the length of the text. */
function endOfString(text: string, open: number): number {
  for (let at = text.indexOf('"', open + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let slashes = 0;
    while (text.charCodeAt(at - 1 - slashes) === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return at;
  }
  return text.length;
}

/** Matches every integer from 2^53 on, and few others. */
const MAY_BE_INEXACT = /[1-9]\d{16}|9\d{15}/;

/** Returns undefined if the text is not JSON. */
export function parseJson(source: string): unknown {
  try {
    return MAY_BE_INEXACT.test(source) ? parseExactly(source) : JSON.parse(source);
  } catch {
    return undefined;
  }
}

const BIGINT_MARKER = '\u0000integer ';
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;

/** Integers that a double cannot hold become BigInt. */
function parseExactly(source: string): unknown {
  const marked = source.replace(TOKEN, (token) =>
    /^-?[1-9]\d*$/.test(token) && !Number.isSafeInteger(Number(token))
      ? JSON.stringify(BIGINT_MARKER + token)
      : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === 'string' && value.startsWith(BIGINT_MARKER)
      ? BigInt(value.slice(BIGINT_MARKER.length))
      : value,
  );
}
