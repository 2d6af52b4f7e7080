/** A JSON parser that reports the line of each item and keeps integers of any size exact. */
import { DEPTH_MAX, type Form, ParseError } from './form.ts';

const [NEWLINE, RETURN, QUOTE, BACKSLASH, COMMA] = [10, 13, 34, 92, 44];
const [OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = [91, 93, 123, 125];

/**
 * Parses a sequence of top-level values, each on one or more lines. Top-level arrays are flattened
 * into their elements.
 *
 * @throws {ParseError}
 */
export function readJsonItems(text: string): Form[] {
  const items: Form[] = [];
  let line = 1;
  let [start, startLine] = [-1, 1];
  let listLine = 0;
  let depth = 0;
  const finish = (end: number) => {
    if (start !== -1)
      items.push({ line: startLine, value: parse(text.slice(start, end), startLine) });
    start = -1;
  };
  for (let at = 0; at < text.length; at++) {
    const char = text.charCodeAt(at);
    const isBreak = char === NEWLINE || (char === RETURN && text.charCodeAt(at + 1) !== NEWLINE);
    if (depth === 0 && (char <= 32 || char === COMMA || char === CLOSE_LIST)) {
      finish(at);
      if (char === CLOSE_LIST) {
        if (listLine === 0) throw new ParseError(line, '"]" closes nothing');
        listLine = 0;
      }
    } else if (depth === 0 && start === -1 && char === OPEN_LIST && listLine === 0) {
      listLine = line;
      continue;
    } else if (start === -1 && depth === 0) [start, startLine] = [at, line];
    if (isBreak) line++;
    if (char === QUOTE) {
      at = endOfString(text, at);
      if (at === -1) throw new ParseError(line, `${truncate(text.slice(start))} is not JSON`);
    } else if (start !== -1 && (char === OPEN_LIST || char === OPEN_MAP)) {
      if (++depth > DEPTH_MAX) throw new ParseError(line, `a value is nested ${depth} deep`);
    } else if (depth > 0 && (char === CLOSE_LIST || char === CLOSE_MAP)) {
      if (--depth === 0) finish(at + 1);
    }
  }
  if (depth > 0) throw new ParseError(startLine, `${truncate(text.slice(start))} is not JSON`);
  finish(text.length);
  if (listLine > 0)
    throw new ParseError(listLine, 'the list is not closed by "]": is the file whole?');
  return items;
}

/** The index of the closing quote, or -1. */
function endOfString(text: string, open: number): number {
  for (let at = text.indexOf('"', open + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let slashes = 0;
    while (text.charCodeAt(at - 1 - slashes) === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return at;
  }
  return -1;
}

function parse(part: string, line: number): unknown {
  try {
    return /\d{16}/.test(part) ? parseExactly(part) : JSON.parse(part);
  } catch {
    throw new ParseError(line, `${truncate(part)} is not JSON`);
  }
}

const BIGINT_MARKER = '\u0000integer ';
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;

/** Integers that a double cannot hold become BigInt. */
function parseExactly(part: string): unknown {
  const marked = part.replace(TOKEN, (token) =>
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

const truncate = (text: string) => (text.length > 60 ? `${text.slice(0, 59)}…` : text);
