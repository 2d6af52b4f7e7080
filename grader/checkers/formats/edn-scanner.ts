/**
 * The tokens of EDN: whitespace, strings and atoms. Reading is most of the work on a long history,
 * so this works on character codes, and short words, which repeat in every line, are shared.
 */
import { BACKSLASH, HistoryError, isLineBreak, NEWLINE, QUOTE, RETURN, SPACE } from './form.ts';

/** Is thrown where a piece of text ends inside a form. It is made once, as stacks are costly. */
export const INCOMPLETE = new Error('the rest of the form has yet to be read');
export const END = -1;

const COLON = 58;
const SEMICOLON = 59;
const ZERO = 48;
/** A double holds every integer of this many digits. */
const EXACT_DIGITS = 15;

const [IN_ATOM, BLANK, DELIMITER] = [0, 1, 2];
const ASCII_CLASSES = Uint8Array.from({ length: 128 }, (_, code) => {
  const char = String.fromCharCode(code);
  return /[\s,]/.test(char) ? BLANK : /[()[\]{}";]/.test(char) ? DELIMITER : IN_ATOM;
});

function classOf(code: number): number {
  if (code < 128) return ASCII_CLASSES[code]!;
  return /\s/.test(String.fromCharCode(code)) ? BLANK : IN_ATOM;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

const SHARED_LENGTH_MAX = 12;
/** Recent words by their hash. */
const sharedWords: string[] = new Array(4096).fill('');

export class EdnScanner {
  text = '';
  /** Whether the input ends with `text`. */
  isLast = true;
  at = 0;
  line = 1;

  /** Skips whitespace and comments, and returns the code of the next character, or END. */
  peek(): number {
    const { text } = this;
    for (let at = this.at; at < text.length; at++) {
      const char = text.charCodeAt(at);
      if (char === SPACE) continue;
      if (char === SEMICOLON) {
        while (at + 1 < text.length && !isLineBreak(text, at + 1)) at++;
        if (at + 1 === text.length && !this.isLast) throw INCOMPLETE;
      } else if (classOf(char) !== BLANK) {
        this.at = at;
        return char;
      } else if (char <= RETURN && isLineBreak(text, at)) this.line++;
    }
    this.at = text.length;
    return END;
  }

  /** Reports the end of the text inside a form. */
  endsEarly(line: number, message: string): never {
    throw this.isLast ? new HistoryError(line, message) : INCOMPLETE;
  }

  string(): string {
    const { text } = this;
    const start = this.at + 1;
    let hash = 0;
    for (let at = start; at < text.length; at++) {
      const char = text.charCodeAt(at);
      if (char === QUOTE) {
        this.at = at + 1;
        return this.#word(start, at, hash);
      }
      if (char === BACKSLASH || char === NEWLINE || char === RETURN) break;
      hash = (Math.imul(hash, 31) + char) | 0;
    }
    return this.#escapedString();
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
    return this.endsEarly(line, 'a string is not closed by a quote');
  }

  /** A keyword or symbol as a string without its colon, or a number, a boolean or null. */
  atom(): unknown {
    const { text } = this;
    const first = text.charCodeAt(this.at);
    const start = first === COLON ? this.at + 1 : this.at;
    let at = start;
    let number = 0;
    if (first !== COLON)
      for (; at < text.length; at++) {
        const digit = text.charCodeAt(at) - ZERO;
        if (digit < 0 || digit > 9) break;
        number = number * 10 + digit;
      }
    const digitsEnd = at;
    let hash = 0;
    for (; at < text.length; at++) {
      const char = text.charCodeAt(at);
      if (classOf(char) !== IN_ATOM) break;
      hash = (Math.imul(hash, 31) + char) | 0;
    }
    if (at === text.length && !this.isLast) throw INCOMPLETE;
    if (at === this.at)
      throw new HistoryError(this.line, `"${text[at] ?? ''}" does not begin a form`);
    this.at = at;
    if (first === COLON) return this.#word(start, at, hash);
    if (at === digitsEnd && at - start <= EXACT_DIGITS) return number;
    return valueOfWord(this.#word(start, at, hash));
  }

  #word(start: number, end: number, hash: number): string {
    const { text } = this;
    if (end - start > SHARED_LENGTH_MAX) return text.slice(start, end);
    const slot = (hash ^ (hash >>> 12)) & (sharedWords.length - 1);
    const known = sharedWords[slot]!;
    let isSame = known.length === end - start;
    for (let i = 0; isSame && i < known.length; i++)
      isSame = known.charCodeAt(i) === text.charCodeAt(start + i);
    if (!isSame) sharedWords[slot] = text.slice(start, end);
    return sharedWords[slot]!;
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
