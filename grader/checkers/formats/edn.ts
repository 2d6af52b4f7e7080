/**
 * A parser for EDN (extensible data notation), as Jepsen writes it. Keywords and symbols become
 * strings without the colon, nil becomes null, and maps become objects. Vectors, lists and sets
 * become arrays; sets are sorted by canonical JSON. Integers that a double cannot hold become
 * BigInt. Tags are skipped.
 */
import { canonicalJson } from '../value.ts';
import { DEPTH_MAX, type Form, ParseError } from './form.ts';

const WHITESPACE = /[\s,]/;
const ATOM = /[^\s,()[\]{}";]*/y;
const STRING_CHARS = /[^"\\\n\r]*/y;
const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };
const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  '"': '"',
  '\\': '\\',
};

/** Parses all top-level forms. @throws {ParseError} */
export function readEdn(text: string): Form[] {
  const reader = new EdnReader(text);
  const forms: Form[] = [];
  while (reader.skip()) forms.push({ line: reader.line, value: reader.read() });
  return forms;
}

/** Parses the first form and ignores the rest. @throws {ParseError} */
export function readEdnForm(text: string): unknown {
  return new EdnReader(text).read();
}

/** Like `readEdn`, but flattens top-level lists and vectors. @throws {ParseError} */
export function readEdnItems(text: string): Form[] {
  const reader = new EdnReader(text);
  const forms: Form[] = [];
  while (reader.skip())
    if (!reader.readEach((form) => forms.push(form)))
      forms.push({ line: reader.line, value: reader.read() });
  return forms;
}

class EdnReader {
  readonly #text: string;
  #at = 0;
  #depth = 0;
  line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  /** Skips whitespace and comments. Returns false at the end of the input. */
  skip(): boolean {
    for (; this.#at < this.#text.length; this.#at++) {
      const char = this.#text[this.#at] as string;
      if (this.#isLineBreak()) this.line++;
      else if (char === ';') {
        while (this.#at + 1 < this.#text.length && !this.#isLineBreak(this.#at + 1)) this.#at++;
      } else if (!WHITESPACE.test(char)) return true;
    }
    return false;
  }

  /** A line ends with LF, CRLF or CR. */
  #isLineBreak(at = this.#at): boolean {
    const char = this.#text[at];
    return char === '\n' || (char === '\r' && this.#text[at + 1] !== '\n');
  }

  /** Visits the elements of the list or vector that starts here. Returns false if none does. */
  readEach(each: (form: Form) => void): boolean {
    const open = this.#text[this.#at] as string;
    if (open !== '[' && open !== '(') return false;
    this.#items(open, CLOSING[open] as string, (value, line) => each({ value, line }));
    return true;
  }

  read(): unknown {
    if (this.#depth >= DEPTH_MAX)
      throw new ParseError(this.line, `a form is nested ${DEPTH_MAX} deep`);
    this.#depth++;
    const value = this.#form();
    this.#depth--;
    return value;
  }

  #form(): unknown {
    if (!this.skip()) throw new ParseError(this.line, 'the text ends inside a form');
    const char = this.#text[this.#at] as string;
    if (char === '"') return this.#string();
    if (char in CLOSING) return this.#collection(char);
    if (char === '#') return this.#dispatch();
    if (char === ')' || char === ']' || char === '}') {
      throw new ParseError(this.line, `"${char}" closes nothing`);
    }
    return this.#atom();
  }

  #collection(open: string): unknown {
    const startLine = this.line;
    const items: unknown[] = [];
    this.#items(open, CLOSING[open] as string, (item) => items.push(item));
    if (open !== '{') return items;
    if (items.length % 2 === 1) throw new ParseError(startLine, 'a map has a key without a value');
    const pairs: [string, unknown][] = [];
    for (let i = 0; i < items.length; i += 2) {
      const key = items[i];
      pairs.push([typeof key === 'string' ? key : canonicalJson(key), items[i + 1]]);
    }
    return Object.fromEntries(pairs);
  }

  /** `#{…}` is a set, `#_form` is discarded, and `#tag form` is read as the form. */
  #dispatch(): unknown {
    const next = this.#text[this.#at + 1];
    this.#at++;
    if (next === '{') {
      const items: [text: string, item: unknown][] = [];
      this.#items('#{', '}', (item) => items.push([canonicalJson(item), item]));
      return items.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item);
    }
    if (next === '_') {
      this.#at++;
      this.read();
      return this.read();
    }
    this.#atom();
    return this.read();
  }

  #items(open: string, close: string, each: (item: unknown, line: number) => void): void {
    const startLine = this.line;
    this.#at++;
    for (;;) {
      if (!this.skip()) throw new ParseError(startLine, `"${open}" is not closed by "${close}"`);
      if (this.#text[this.#at] === close) break;
      // `#_form` may be the last thing in a collection.
      if (this.#text.startsWith('#_', this.#at)) {
        this.#at += 2;
        this.read();
        continue;
      }
      const { line } = this;
      each(this.read(), line);
    }
    this.#at++;
  }

  #string(): string {
    let value = '';
    const startLine = this.line;
    for (this.#at++; this.#at < this.#text.length; this.#at++) {
      value += this.#match(STRING_CHARS);
      const char = this.#text[this.#at];
      if (char === '"') {
        this.#at++;
        return value;
      }
      if (this.#isLineBreak()) this.line++;
      if (char === '\\') value += this.#escape();
      else value += char ?? '';
    }
    throw new ParseError(startLine, 'a string is not closed by a quote');
  }

  /** Reads an escape sequence, from the backslash up to its last character. */
  #escape(): string {
    const escaped = this.#text[++this.#at] ?? '';
    const code = this.#text.slice(this.#at + 1, this.#at + 5);
    if (escaped !== 'u' || !/^[\da-f]{4}$/i.test(code)) return ESCAPES[escaped] ?? escaped;
    this.#at += 4;
    return String.fromCharCode(Number.parseInt(code, 16));
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? '';
    this.#at += found.length;
    return found;
  }

  #atom(): unknown {
    const start = this.#at;
    const word = this.#match(ATOM);
    if (word === '')
      throw new ParseError(this.line, `"${this.#text[start]}" does not begin a form`);
    if (word === 'nil') return null;
    if (word === 'true' || word === 'false') return word === 'true';
    if (/^[-+]?\d/.test(word)) {
      const number = Number(word.replace(/[MN]$/, ''));
      const isInteger = /^[-+]?\d+N?$/.test(word);
      if (isInteger && !Number.isSafeInteger(number)) return BigInt(word.replace(/^\+|N$/g, ''));
      if (!Number.isNaN(number)) return number;
    }
    return word.startsWith(':') ? word.slice(1) : word;
  }
}
