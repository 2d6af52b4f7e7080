/**
 * The tokens of EDN: whitespace, strings and atoms. Reading is most of the work on a long history.
 * So this scans bytes, which V8 reads three times as fast as the characters of a string, and
 * interns short tokens, which repeat in every line.
 */
import {
  BACKSLASH,
  CLOSE_MAP,
  COLON,
  COMMA,
  END_OF_INPUT,
  NEWLINE,
  NON_ASCII,
  NON_ASCII_WHITESPACE,
  QUOTE,
  RETURN,
  SEMICOLON,
  SMALL_A,
  SMALL_Z,
  SPACE,
  ZERO,
} from './char-codes.ts';
import { HistoryError, isLineBreak } from './parser.ts';

/** Thrown when a chunk ends inside a form. Preallocated, because stack traces are expensive. */
export const INCOMPLETE = new Error('the rest of the form has yet to be read');

/** A double holds every integer of this many digits. */
const EXACT_DIGITS = 15;

const IN_ATOM = 0;
const WHITESPACE = 1;
const DELIMITER = 2;
/** character code → IN_ATOM, WHITESPACE or DELIMITER */
const CHAR_CLASSES = Uint8Array.from({ length: 256 }, (_, code) => {
  const char = String.fromCharCode(code);
  if (code === NON_ASCII_WHITESPACE || /[\s,]/.test(char)) return WHITESPACE;
  return code === END_OF_INPUT || /[()[\]{}";]/.test(char) ? DELIMITER : IN_ATOM;
});

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };

/** A token of up to this many ASCII characters packs into two small integers, its cache key. */
const CACHED_LENGTH_MAX = 8;
const SLOT_BITS = 11;

/** A direct-mapped cache of recent tokens, keyed by their character codes. */
class TokenCache {
  readonly #ids = new Int32Array(2 << SLOT_BITS).fill(-1);
  readonly #tokens: string[] = new Array(1 << SLOT_BITS).fill('');
  readonly #intern: (token: string) => string;

  constructor(intern = (token: string) => token) {
    this.#intern = intern;
  }

  slice(text: string, codes: Uint8Array, start: number, end: number): string {
    if (end - start > CACHED_LENGTH_MAX) return text.slice(start, end);
    // The leading 1 tells lengths apart.
    let high = 1;
    let low = 1;
    let combinedBits = 0;
    for (let offset = start; offset < end; offset++) {
      const code = codes[offset]!;
      combinedBits |= code;
      if (low >>> 28 === 0) low = (low << 7) | code;
      else high = (high << 7) | code;
    }
    if (combinedBits >= NON_ASCII) return text.slice(start, end);
    const slot = Math.imul(low ^ Math.imul(high, 0x85ebca6b), 0x9e3779b1) >>> (32 - SLOT_BITS);
    const ids = this.#ids;
    if (ids[2 * slot] !== low || ids[2 * slot + 1] !== high) {
      ids[2 * slot] = low;
      ids[2 * slot + 1] = high;
      this.#tokens[slot] = this.#intern(text.slice(start, end));
    }
    return this.#tokens[slot]!;
  }
}

/** V8 interns the name of a property, and compares interned strings by their address. */
const keywords = new TokenCache((token) => Object.keys({ [token]: true })[0]!);
const strings = new TokenCache();
const encoder = new TextEncoder();

const WORD_BYTES = 4;

/** A piece of text that is likely to come again, in a form that is quick to compare. */
export interface Phrase {
  readonly length: number;
  /** Its codes, four to a word. The last word may overlap the one before it. */
  readonly words: readonly number[];
}

export class EdnScanner {
  text = '';
  offset = 0;
  line = 1;
  /** Whether the input ends with `text`. */
  #isLast = true;
  /** One code per character of `text`, followed by END_OF_INPUT. */
  #codes = new Uint8Array(0);
  #words = new DataView(this.#codes.buffer);

  start(text: string, { line, isLast }: { readonly line: number; readonly isLast: boolean }): void {
    this.text = text;
    this.offset = 0;
    this.line = line;
    this.#isLast = isLast;
    if (this.#codes.length < text.length + WORD_BYTES) {
      this.#codes = new Uint8Array(2 * text.length + WORD_BYTES);
      this.#words = new DataView(this.#codes.buffer);
    }
    const codes = this.#codes;
    const { read, written } = encoder.encodeInto(text, codes);
    const isAscii = read === text.length && written === read;
    for (let offset = 0; !isAscii && offset < text.length; offset++) {
      const code = text.charCodeAt(offset);
      codes[offset] =
        code < NON_ASCII ? code : /\s/.test(text[offset]!) ? NON_ASCII_WHITESPACE : NON_ASCII;
    }
    codes[text.length] = END_OF_INPUT;
  }

  /** Skips whitespace and comments, and returns the code of the next character. */
  peek(): number {
    const codes = this.#codes;
    for (let offset = this.offset; ; offset++) {
      const code = codes[offset]!;
      if (code === SPACE) continue;
      if (code === SEMICOLON) offset = this.#endOfComment(offset) - 1;
      else if (CHAR_CLASSES[code] !== WHITESPACE) {
        this.offset = offset;
        return code;
      } else if (code === NEWLINE || (code === RETURN && codes[offset + 1] !== NEWLINE))
        this.line++;
    }
  }

  /** The text from `start` to the offset, unless it is too short or its last token could go on. */
  phraseSince(start: number): Phrase | undefined {
    const length = this.offset - start;
    if (length < WORD_BYTES || this.#codes[this.offset - 1] !== SPACE) return undefined;
    const words: number[] = [];
    for (let at = 0; at < length; at += WORD_BYTES)
      words.push(this.#words.getInt32(start + Math.min(at, length - WORD_BYTES), true));
    return { length, words };
  }

  /** Skips the phrase if it comes next. */
  skipPhrase({ length, words }: Phrase): boolean {
    const { offset } = this;
    const view = this.#words;
    const last = words.length - 1;
    for (let i = 0; i < last; i++)
      if (view.getInt32(offset + i * WORD_BYTES, true) !== words[i]) return false;
    if (view.getInt32(offset + length - WORD_BYTES, true) !== words[last]) return false;
    this.offset = offset + length;
    return true;
  }

  #endOfComment(start: number): number {
    let offset = start;
    while (offset < this.text.length && !isLineBreak(this.text, offset)) offset++;
    if (offset === this.text.length && !this.#isLast) throw INCOMPLETE;
    return offset;
  }

  /** Reports the end of the text inside a form. */
  throwUnexpectedEnd(line: number, message: string): never {
    throw this.#isLast ? new HistoryError(line, message) : INCOMPLETE;
  }

  readString(): string {
    const codes = this.#codes;
    const start = this.offset + 1;
    let offset = start;
    for (let code = codes[offset]!; code !== QUOTE; code = codes[++offset]!)
      if (code === BACKSLASH || code <= RETURN || code === END_OF_INPUT)
        return this.#readEscapedString();
    this.offset = offset + 1;
    return strings.slice(this.text, codes, start, offset);
  }

  #readEscapedString(): string {
    const { text, line } = this;
    const start = this.offset + 1;
    for (let offset = start, isEscaped = false; offset < text.length; offset++) {
      const char = text.charCodeAt(offset);
      if (char === QUOTE && !isEscaped) {
        this.offset = offset + 1;
        return text
          .slice(start, offset)
          .replace(/\\(?:u([\da-fA-F]{4})|(.))/gs, (_, code?: string, escaped = '') =>
            code ? String.fromCharCode(Number.parseInt(code, 16)) : (ESCAPES[escaped] ?? escaped),
          );
      }
      if (isLineBreak(text, offset)) this.line++;
      isEscaped = char === BACKSLASH && !isEscaped;
    }
    return this.throwUnexpectedEnd(line, 'a string is not closed by a quote');
  }

  /**
   * A short cut for the values that most fields have: a small integer, a keyword in small letters, a
   * string or nil. If anything else is at the offset, it reads nothing and returns undefined.
   */
  readPlainToken(): unknown {
    const codes = this.#codes;
    const start = this.offset;
    let end = start;
    let code = codes[end]!;
    if (code === QUOTE) return this.readString();
    let token: unknown;
    if (code === COLON) {
      do code = codes[++end]!;
      while (code >= SMALL_A && code <= SMALL_Z);
      token = keywords.slice(this.text, codes, start + 1, end);
    } else if (code >= ZERO && code <= ZERO + 9) {
      let number = 0;
      for (; code >= ZERO && code <= ZERO + 9; code = codes[++end]!)
        number = number * 10 + (code - ZERO);
      if (end - start > EXACT_DIGITS) return undefined;
      token = number;
    } else if (this.text.startsWith('nil', start)) {
      end += 3;
      code = codes[end]!;
      token = null;
    } else return undefined;
    if (code !== COMMA && code !== SPACE && code !== CLOSE_MAP) return undefined;
    this.offset = end;
    return token;
  }

  /** A keyword or symbol as a string without its colon, or a number, a boolean or null. */
  readAtom(): unknown {
    const codes = this.#codes;
    const start = this.offset;
    let offset = start;
    let number = 0;
    for (
      let digit = codes[offset]! - ZERO;
      digit >= 0 && digit <= 9;
      digit = codes[++offset]! - ZERO
    )
      number = number * 10 + digit;
    const digitsEnd = offset;
    // A character literal may be a delimiter, such as \].
    if (
      codes[start] === BACKSLASH &&
      codes[start + 1]! > SPACE &&
      codes[start + 1] !== END_OF_INPUT
    )
      offset += 2;
    while (CHAR_CLASSES[codes[offset]!] === IN_ATOM) offset++;
    if (codes[offset] === END_OF_INPUT && !this.#isLast) throw INCOMPLETE;
    if (offset === start)
      throw new HistoryError(this.line, `"${this.text[offset] ?? ''}" does not begin a form`);
    this.offset = offset;
    if (codes[start] === COLON) return keywords.slice(this.text, codes, start + 1, offset);
    if (offset === digitsEnd && offset - start <= EXACT_DIGITS) return number;
    return parseAtom(strings.slice(this.text, codes, start, offset));
  }
}

function parseAtom(token: string): unknown {
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (!/^[-+]?\d/.test(token)) return token;
  const number = Number(token.replace(/[MN]$/, ''));
  const isInteger = /^[-+]?\d+N?$/.test(token);
  if (isInteger && !Number.isSafeInteger(number)) return BigInt(token.replace(/^\+|N$/g, ''));
  return Number.isNaN(number) ? token : number;
}
