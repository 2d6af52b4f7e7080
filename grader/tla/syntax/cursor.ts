/** A cursor over tokens, with the lookahead and error reporting that the parsers share. */
import { TlaError } from '../errors.ts';
import { syntaxHintFor } from './hints.ts';
import type { Token } from './lex.ts';
import type { Name } from './tree.ts';

/** Reserved words. Those of the proof language may be used as names outside proofs. */
const RESERVED = new Set(
  (
    'ASSUME ASSUMPTION AXIOM CASE CHOOSE CONSTANT CONSTANTS DOMAIN ELSE ENABLED EXCEPT EXTENDS IF IN ' +
    'INSTANCE LET LOCAL MODULE OTHER SUBSET THEN THEOREM LEMMA PROPOSITION COROLLARY UNCHANGED UNION ' +
    'VARIABLE VARIABLES WITH LAMBDA RECURSIVE'
  ).split(' '),
);

export class Cursor {
  protected readonly tokens: readonly Token[];
  protected next = 0;
  /** The column of the innermost bulleted list. A token at or left of it ends the current item. */
  protected bulletColumn = 0;

  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  protected peekRaw(ahead = 0): Token {
    return (this.tokens[this.next + ahead] ?? this.tokens.at(-1)) as Token;
  }

  /** The next token, unless it is left of the current list. */
  protected peek(): Token | undefined {
    const token = this.peekRaw();
    return token.indent <= this.bulletColumn ? undefined : token;
  }

  protected nextIs(text: string): boolean {
    const token = this.peek();
    return token !== undefined && matchesToken(token, text);
  }

  protected accept(text: string): boolean {
    if (!this.nextIs(text)) return false;
    this.next++;
    return true;
  }

  protected expect(text: string, hint = ''): void {
    if (!this.accept(text)) this.fail(`expected ${quote(text)}${hint}`);
  }

  protected fail(message: string, at: Token = this.peekRaw()): never {
    const found = at.kind === 'eof' ? at.text : quote(at.text);
    const hint =
      at.indent <= this.bulletColumn && at.kind !== 'eof'
        ? ', which is left of the list that it would belong to'
        : '';
    const error = new TlaError('syntax', `${message}, found ${found}${hint}`, at);
    const syntaxHint = syntaxHintFor(this.tokens, this.tokens.lastIndexOf(at, this.next));
    if (syntaxHint !== undefined) error.notes.push(syntaxHint);
    throw error;
  }

  protected parseName(expected = 'a name'): Name {
    const token = this.peek();
    if (token?.kind !== 'name' || RESERVED.has(token.text)) this.fail(`expected ${expected}`);
    this.next++;
    return { name: (token as Token).text, at: token as Token };
  }

  protected parseList<Item>(parseItem: () => Item): Item[] {
    const items = [parseItem()];
    while (this.accept(',')) items.push(parseItem());
    return items;
  }
}

export function matchesToken(token: Token, text: string): boolean {
  return token.text === text && (token.kind === 'symbol' || token.kind === 'name');
}

export function quote(text: string): string {
  return `“${text}”`;
}
