/**
 * Reads the tokens of a PlusCal algorithm. TLA+ expressions are not parsed: as the PlusCal manual
 * specifies, an expression extends to the next PlusCal keyword or symbol.
 */
import { TlaError } from '../errors.ts';
import type { Token } from '../syntax/lex.ts';
import { type Snippet, snippetOf } from './snippet.ts';

const tokenSet = (text: string) => new Set(text.split(' '));

/** Tokens that end an expression. */
const ENDS_EXPRESSION = tokenSet(
  '; := || do then begin variable variables end else elsif if either or while with call return goto ' +
    'print assert skip procedure define process fair',
);
const OPENING_BRACKETS = tokenSet('( [ { <<');
const CLOSING_BRACKETS = tokenSet(') ] } >> >>_ ]_');
/** Tokens before which a semicolon may be omitted. */
export const SEMICOLON_OPTIONAL_BEFORE = tokenSet(
  'end begin else elsif or do macro procedure process fair define } {',
);
export const ENDS_STATEMENTS = tokenSet('end else elsif or');
const STATEMENTS = tokenSet('while if assert print either with when await skip call return goto');
export const RESERVED = new Set([
  ...[...ENDS_EXPRESSION, ...SEMICOLON_OPTIONAL_BEFORE, ...STATEMENTS].filter((token) =>
    /\w/.test(token),
  ),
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

  consume(): Token {
    const token = this.peek();
    if (token.kind !== 'eof') this.#next++;
    return token;
  }

  nextIs(text: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return token.kind !== 'string' && token.kind !== 'eof' && token.text === text;
  }

  nextIsOneOf(texts: ReadonlySet<string>): boolean {
    const { kind, text } = this.peek();
    return kind !== 'string' && kind !== 'eof' && texts.has(text);
  }

  accept(text: string): boolean {
    const found = this.nextIs(text);
    if (found) this.#next++;
    return found;
  }

  fail(message: string, at: Token = this.peek()): never {
    throw new TlaError('syntax', message, at);
  }

  failExpected(expected: string): never {
    const { kind, text } = this.peek();
    const found = kind === 'eof' ? 'the end of the comment' : `"${text}"`;
    this.fail(`expected ${expected}, found ${found}`);
  }

  expect(text: string, hint = ''): Token {
    if (!this.nextIs(text)) this.failExpected(`"${text}"${hint}`);
    return this.consume();
  }

  expectSemicolon(): void {
    if (this.nextIsOneOf(SEMICOLON_OPTIONAL_BEFORE)) return;
    if (this.peek().kind === 'name')
      this.fail(`a semicolon is missing before "${this.peek().text}"`);
    if (this.nextIs(':=')) this.fail('a semicolon is missing before this assignment');
    this.expect(';');
  }

  expectSeparator(): void {
    if (!this.accept(',')) this.expectSemicolon();
  }

  parseName(expected: string): Token {
    const { kind, text } = this.peek();
    if (kind !== 'name' || RESERVED.has(text)) this.failExpected(expected);
    return this.consume();
  }

  parseExpression(expected: string): Snippet {
    const snippet = this.parseOptionalExpression();
    if (snippet.length === 0) this.failExpected(expected);
    return snippet;
  }

  parseOptionalExpression(): Snippet {
    const start = this.#next;
    const openBrackets: Token[] = [];
    /** The open quantifier, within which a comma does not end the expression. */
    let quantifier: Token | undefined;
    for (; this.peek().kind !== 'eof'; this.#next++) {
      const token = this.peek();
      if (token.kind === 'string') continue;
      const { text } = token;
      const isField = token.kind === 'name' && ['.', '[', ','].includes(this.#previousText(start));
      const isTopLevel = openBrackets.length === 0;
      if (ENDS_EXPRESSION.has(text) && !isField) break;
      if (isTopLevel && (text === ')' || text === '}' || (text === ',' && !quantifier))) break;
      if (token.firstOnLine && this.#next > start && /^(?:await|when|macro)$/.test(text))
        this.fail(`a semicolon is missing before "${text}"`);
      if (OPENING_BRACKETS.has(text)) openBrackets.push(token);
      else if (CLOSING_BRACKETS.has(text) && openBrackets.pop() === undefined)
        this.fail(`nothing is open that "${text}" could close`);
      if (isTopLevel && (text === '\\A' || text === '\\E')) quantifier = token;
      if (isTopLevel && text === ':') quantifier = undefined;
    }
    const unclosed = openBrackets.at(-1);
    if (unclosed !== undefined) this.fail(`this "${unclosed.text}" is never closed`, unclosed);
    if (quantifier !== undefined) this.fail(`this ${quantifier.text} has no colon`, quantifier);
    return snippetOf(this.#tokens.slice(start, this.#next));
  }

  #previousText(start: number): string {
    const token = this.#next > start ? this.#tokens[this.#next - 1] : undefined;
    return token === undefined || token.kind === 'string' ? '' : token.text;
  }
}
