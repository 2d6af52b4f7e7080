/**
 * Reads the tokens of a PlusCal algorithm. TLA+ expressions are not parsed: as the PlusCal manual
 * specifies, an expression extends to the next PlusCal keyword or symbol.
 */
import { TlaError } from '../errors.ts';
import type { Token } from '../syntax/lex.ts';
import { type Snippet, snippetOf } from './snippet.ts';

const words = (text: string) => new Set(text.split(' '));

/** Tokens that end an expression. */
const ENDS_EXPRESSION = words(
  '; := || do then begin variable variables end else elsif if either or while with call return goto ' +
    'print assert skip procedure define process fair',
);
const OPENS = words('( [ { <<');
const CLOSES = words(') ] } >> >>_ ]_');
/** Tokens before which a semicolon may be omitted. */
export const NO_SEMICOLON = words(
  'end begin else elsif or do macro procedure process fair define } {',
);
export const ENDS_STATEMENTS = words('end else elsif or');
const STATEMENTS = words('while if assert print either with when await skip call return goto');
export const RESERVED = new Set([
  ...[...ENDS_EXPRESSION, ...NO_SEMICOLON, ...STATEMENTS].filter((word) => /\w/.test(word)),
  'algorithm',
]);

export class TokenReader {
  readonly #tokens: readonly Token[];
  #next = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  peek(ahead = 0): Token {
    return (this.#tokens[this.#next + ahead] ?? this.#tokens.at(-1)) as Token;
  }

  take(): Token {
    const token = this.peek();
    if (token.kind !== 'eof') this.#next++;
    return token;
  }

  is(text: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return token.kind !== 'string' && token.kind !== 'eof' && token.text === text;
  }

  isOneOf(texts: ReadonlySet<string>): boolean {
    const { kind, text } = this.peek();
    return kind !== 'string' && kind !== 'eof' && texts.has(text);
  }

  accept(text: string): boolean {
    const found = this.is(text);
    if (found) this.#next++;
    return found;
  }

  fail(what: string, at: Token = this.peek()): never {
    throw new TlaError('syntax', what, at);
  }

  failExpected(what: string): never {
    const { kind, text } = this.peek();
    const found = kind === 'eof' ? 'the end of the comment' : `"${text}"`;
    this.fail(`expected ${what}, found ${found}`);
  }

  expect(text: string, why = ''): Token {
    if (!this.is(text)) this.failExpected(`"${text}"${why}`);
    return this.take();
  }

  expectSemicolon(): void {
    if (this.isOneOf(NO_SEMICOLON)) return;
    if (this.peek().kind === 'name')
      this.fail(`a semicolon is missing before "${this.peek().text}"`);
    if (this.is(':=')) this.fail('a semicolon is missing before this assignment');
    this.expect(';');
  }

  expectSeparator(): void {
    if (!this.accept(',')) this.expectSemicolon();
  }

  name(what: string): Token {
    const { kind, text } = this.peek();
    if (kind !== 'name' || RESERVED.has(text)) this.failExpected(what);
    return this.take();
  }

  expression(what: string): Snippet {
    const snippet = this.optionalExpression();
    if (snippet.length === 0) this.failExpected(what);
    return snippet;
  }

  optionalExpression(): Snippet {
    const from = this.#next;
    const open: Token[] = [];
    /** The open quantifier, within which a comma does not end the expression. */
    let quantifier: Token | undefined;
    for (; this.peek().kind !== 'eof'; this.#next++) {
      const token = this.peek();
      if (token.kind === 'string') continue;
      const { text } = token;
      const isField = token.kind === 'name' && ['.', '[', ','].includes(this.#previous(from));
      const isOutside = open.length === 0;
      if (ENDS_EXPRESSION.has(text) && !isField) break;
      if (isOutside && (text === ')' || text === '}' || (text === ',' && !quantifier))) break;
      if (token.firstOnLine && this.#next > from && /^(?:await|when|macro)$/.test(text))
        this.fail(`a semicolon is missing before "${text}"`);
      if (OPENS.has(text)) open.push(token);
      else if (CLOSES.has(text) && open.pop() === undefined)
        this.fail(`nothing is open that "${text}" could close`);
      if (isOutside && (text === '\\A' || text === '\\E')) quantifier = token;
      if (isOutside && text === ':') quantifier = undefined;
    }
    const unclosed = open.at(-1);
    if (unclosed !== undefined) this.fail(`this "${unclosed.text}" is never closed`, unclosed);
    if (quantifier !== undefined) this.fail(`this ${quantifier.text} has no colon`, quantifier);
    return snippetOf(this.#tokens.slice(from, this.#next));
  }

  #previous(from: number): string {
    const token = this.#next > from ? this.#tokens[this.#next - 1] : undefined;
    return token === undefined || token.kind === 'string' ? '' : token.text;
  }
}
