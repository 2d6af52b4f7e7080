/**
 * The tokens of EDN: whitespace, strings and atoms. Reading is most of the work on a long history.
 * So this scans bytes, which V8 reads three times as fast as the characters of a string, and shares
 * short words, which repeat in every line.
 */
import { BACKSLASH, HistoryError, isLineBreak, NEWLINE, QUOTE, RETURN, SPACE } from './form.ts';

/** Is thrown where a piece of text ends inside a form. It is made once, as stacks are costly. */
export const INCOMPLETE = new Error('the rest of the form has yet to be read');

/** Codes beyond ASCII: any other character, any other whitespace, and the end of the text. */
const OTHER = 128;
const OTHER_BLANK = 129;
export const END = 130;

const COLON = 58;
const SEMICOLON = 59;
const ZERO = 48;
/** A double holds every integer of this many digits. */
const EXACT_DIGITS = 15;

const IN_ATOM = 0;
const BLANK = 1;
const DELIMITER = 2;
/** code → its class */
const CLASSES = Uint8Array.from({ length: 256 }, (_, code) => {
  const char = String.fromCharCode(code);
  if (code === OTHER_BLANK || /[\s,]/.test(char)) return BLANK;
  return code === END || /[()[\]{}";]/.test(char) ? DELIMITER : IN_ATOM;
});

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

/** A word of this many ASCII characters fits into two small integers, which identify it. */
const SHARED_LENGTH_MAX = 8;
const SLOT_BITS = 11;

/** Recent words, by their codes. */
class WordCache {
  readonly #ids = new Int32Array(2 << SLOT_BITS).fill(-1);
  readonly #words: string[] = new Array(1 << SLOT_BITS).fill('');
  readonly #prepare: (word: string) => string;

  constructor(prepare = (word: string) => word) {
    this.#prepare = prepare;
  }

  slice(text: string, codes: Uint8Array, start: number, end: number): string {
    if (end - start > SHARED_LENGTH_MAX) return text.slice(start, end);
    // The leading 1 tells lengths apart.
    let high = 1;
    let low = 1;
    let all = 0;
    for (let at = start; at < end; at++) {
      const code = codes[at]!;
      all |= code;
      if (at - start < SHARED_LENGTH_MAX / 2) low = (low << 7) | code;
      else high = (high << 7) | code;
    }
    if (all >= OTHER) return text.slice(start, end);
    const slot = Math.imul(low ^ Math.imul(high, 0x85ebca6b), 0x9e3779b1) >>> (32 - SLOT_BITS);
    const ids = this.#ids;
    if (ids[2 * slot] !== low || ids[2 * slot + 1] !== high) {
      ids[2 * slot] = low;
      ids[2 * slot + 1] = high;
      this.#words[slot] = this.#prepare(text.slice(start, end));
    }
    return this.#words[slot]!;
  }
}

/** V8 interns the name of a property, and compares interned strings by their address. */
const keywords = new WordCache((word) => Object.keys({ [word]: true })[0]!);
const strings = new WordCache();
const encoder = new TextEncoder();

export class EdnScanner {
  text = '';
  at = 0;
  line = 1;
  /** Whether the input ends with `text`. */
  #isLast = true;
  /** One for each character of `text`, and END. */
  #codes = new Uint8Array(0);

  start(text: string, { line, isLast }: { readonly line: number; readonly isLast: boolean }): void {
    this.text = text;
    this.at = 0;
    this.line = line;
    this.#isLast = isLast;
    if (this.#codes.length <= text.length) this.#codes = new Uint8Array(2 * text.length + 1);
    const codes = this.#codes;
    const { read, written } = encoder.encodeInto(text, codes);
    const isAscii = read === text.length && written === read;
    for (let at = 0; !isAscii && at < text.length; at++) {
      const code = text.charCodeAt(at);
      codes[at] = code < OTHER ? code : /\s/.test(text[at]!) ? OTHER_BLANK : OTHER;
    }
    codes[text.length] = END;
  }

  /** Skips whitespace and comments, and returns the code of the next character. */
  peek(): number {
    const codes = this.#codes;
    for (let at = this.at; ; at++) {
      const code = codes[at]!;
      if (code === SPACE) continue;
      if (code === SEMICOLON) at = this.#endOfComment(at) - 1;
      else if (CLASSES[code] !== BLANK) {
        this.at = at;
        return code;
      } else if (code === NEWLINE || (code === RETURN && codes[at + 1] !== NEWLINE)) this.line++;
    }
  }

  #endOfComment(start: number): number {
    let at = start;
    while (at < this.text.length && !isLineBreak(this.text, at)) at++;
    if (at === this.text.length && !this.#isLast) throw INCOMPLETE;
    return at;
  }

  /** Reports the end of the text inside a form. */
  throwUnexpectedEnd(line: number, message: string): never {
    throw this.#isLast ? new HistoryError(line, message) : INCOMPLETE;
  }

  string(): string {
    const codes = this.#codes;
    const start = this.at + 1;
    let at = start;
    for (let code = codes[at]!; code !== QUOTE; code = codes[++at]!)
      if (code === BACKSLASH || code <= RETURN || code === END) return this.#escapedString();
    this.at = at + 1;
    return strings.slice(this.text, codes, start, at);
  }

  #escapedString(): string {
    const { text, line } = this;
    const start = this.at + 1;
    for (let at = start, isEscaped = false; at < text.length; at++) {
      const char = text.charCodeAt(at);
      if (char === QUOTE && !isEscaped) {
        this.at = at + 1;
        return text
          .slice(start, at)
          .replace(/\\(?:u([\da-fA-F]{4})|(.))/gs, (_, code?: string, escaped = '') =>
            code ? String.fromCharCode(Number.parseInt(code, 16)) : (ESCAPES[escaped] ?? escaped),
          );
      }
      if (isLineBreak(text, at)) this.line++;
      isEscaped = char === BACKSLASH && !isEscaped;
    }
    return this.throwUnexpectedEnd(line, 'a string is not closed by a quote');
  }

  /** A keyword or symbol as a string without its colon, or a number, a boolean or null. */
  atom(): unknown {
    const codes = this.#codes;
    const start = this.at;
    let at = start;
    let number = 0;
    for (let digit = codes[at]! - ZERO; digit >= 0 && digit <= 9; digit = codes[++at]! - ZERO)
      number = number * 10 + digit;
    const digitsEnd = at;
    while (CLASSES[codes[at]!] === IN_ATOM) at++;
    if (codes[at] === END && !this.#isLast) throw INCOMPLETE;
    if (at === start)
      throw new HistoryError(this.line, `"${this.text[at] ?? ''}" does not begin a form`);
    this.at = at;
    if (codes[start] === COLON) return keywords.slice(this.text, codes, start + 1, at);
    if (at === digitsEnd && at - start <= EXACT_DIGITS) return number;
    return valueOfWord(strings.slice(this.text, codes, start, at));
  }
}

function valueOfWord(word: string): unknown {
  if (word === 'nil') return null;
  if (word === 'true' || word === 'false') return word === 'true';
  if (!/^[-+]?\d/.test(word)) return word;
  const number = Number(word.replace(/[MN]$/, ''));
  const isInteger = /^[-+]?\d+N?$/.test(word);
  if (isInteger && !Number.isSafeInteger(number)) return BigInt(word.replace(/^\+|N$/g, ''));
  return Number.isNaN(number) ? word : number;
}
