/**
 * Reads an algorithm in either syntax: `begin … end while` or braces. Expressions are not looked into; they
 * end where a word or symbol of PlusCal follows, as the PlusCal manual has it.
 */
import { TlaError } from '../errors.ts';
import type { Source } from '../source.ts';
import { lex, type Token } from '../syntax/lex.ts';
import type { Found } from './find.ts';
import { NOTHING, type Piece, pieceOf } from './piece.ts';
import type {
  Algorithm,
  Assignment,
  Block,
  Declaration,
  Fairness,
  Macro,
  Process,
  Relation,
  Routine,
  Statement,
  StatementOf,
} from './tree.ts';

const words = (text: string) => new Set(text.split(' '));

/** In an expression these end it. */
const ENDS_EXPRESSION = words(
  '; := || do then begin variable variables end else elsif if either or while with call return goto ' +
    'print assert skip procedure define process fair',
);
const OPENS = words('( [ { <<');
const CLOSES = words(') ] } >> >>_ ]_');
/** Before these a semicolon may be left out. */
const NO_SEMICOLON = words('end begin else elsif or do macro procedure process fair define } {');
const ENDS_STATEMENTS = words('end else elsif or');
const STATEMENTS = words('while if assert print either with when await skip call return goto');
const RESERVED = new Set([
  ...[...ENDS_EXPRESSION, ...NO_SEMICOLON, ...STATEMENTS].filter((word) => /\w/.test(word)),
  'algorithm',
]);
/** Labels that the translation uses itself. */
const OWN_LABELS = words('Done Error');

/** @throws {TlaError} where the text is not PlusCal */
export function parseAlgorithm(source: Source, found: Found): Algorithm {
  const { tokens, broken } = tokensUntil(source, found.from, found.to);
  try {
    return new Parser(tokens).algorithm(found.isFair);
  } catch (error) {
    const isAtEnd = error instanceof TlaError && error.place === tokens.at(-1);
    throw isAtEnd && broken !== undefined ? broken : error;
  }
}

/** Behind the algorithm its comment may say anything, so what is no token matters only to who gets there. */
function tokensUntil(source: Source, from: number, to: number) {
  try {
    return { tokens: lex(source, { from, to }), broken: undefined };
  } catch (error) {
    if (!(error instanceof TlaError) || error.place === undefined) throw error;
    const { line, column } = error.place;
    const before = source.text.split('\n').slice(0, line - 1);
    const offset = before.reduce((sum, { length }) => sum + length + 1, column - 1);
    return { tokens: lex(source, { from, to: offset }), broken: error };
  }
}

class Parser {
  readonly #tokens: readonly Token[];
  #next = 0;
  /** Whether blocks are written with braces. */
  #braces = false;
  #inMacro = false;
  #hasLabels = false;
  #jumps: Algorithm['jumps'] = 'none';
  /** What the current routine says of its labels, and which procedures it calls. */
  #plus: string[] = [];
  #minus: string[] = [];
  #calls = new Set<string>();

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  algorithm(isFair: boolean): Algorithm {
    const { text: name } = this.#name('the name of the algorithm');
    this.#braces = this.#accept('{');
    const variables = this.#startsVariables() ? this.#variables() : [];
    const definitions = this.#is('define') ? this.#definitions() : NOTHING;
    const macros: Macro[] = [];
    while (this.#is('macro')) macros.push(this.#macro(macros));
    const procedures: Routine[] = [];
    while (this.#is('procedure')) procedures.push(this.#procedure());
    const threads = this.#is('process') || this.#is('fair') ? this.#processes() : this.#main();
    this.#close('algorithm');
    return {
      name,
      isFair,
      variables,
      definitions,
      macros,
      procedures,
      threads,
      hasLabels: this.#hasLabels,
      jumps: this.#jumps,
    };
  }

  // --- tokens

  #peek(ahead = 0): Token {
    return (this.#tokens[this.#next + ahead] ?? this.#tokens.at(-1)) as Token;
  }

  #take(): Token {
    const token = this.#peek();
    if (token.kind !== 'eof') this.#next++;
    return token;
  }

  #is(text: string, ahead = 0): boolean {
    const token = this.#peek(ahead);
    return token.kind !== 'string' && token.kind !== 'eof' && token.text === text;
  }

  #isOneOf(texts: ReadonlySet<string>): boolean {
    const { kind, text } = this.#peek();
    return kind !== 'string' && kind !== 'eof' && texts.has(text);
  }

  #accept(text: string): boolean {
    const found = this.#is(text);
    if (found) this.#next++;
    return found;
  }

  #fail(what: string, at: Token = this.#peek()): never {
    throw new TlaError('syntax', what, at);
  }

  #expected(what: string): never {
    const { kind, text } = this.#peek();
    const found = kind === 'eof' ? 'the end of the comment' : `"${text}"`;
    this.#fail(`expected ${what}, found ${found}`);
  }

  #expect(text: string, why = ''): Token {
    if (!this.#is(text)) this.#expected(`"${text}"${why}`);
    return this.#take();
  }

  #semicolon(): void {
    if (this.#isOneOf(NO_SEMICOLON)) return;
    if (this.#peek().kind === 'name')
      this.#fail(`a semicolon is missing before "${this.#peek().text}"`);
    if (this.#is(':=')) this.#fail('a semicolon is missing before this assignment');
    this.#expect(';');
  }

  #comma(): void {
    if (!this.#accept(',')) this.#semicolon();
  }

  #name(what: string): Token {
    const { kind, text } = this.#peek();
    if (kind !== 'name' || RESERVED.has(text)) this.#expected(what);
    return this.#take();
  }

  #relation(): Relation {
    if (this.#accept('=')) return '=';
    if (this.#accept('\\in')) return '\\in';
    return this.#expected('= or \\in');
  }

  /** `begin` or `{`. */
  #open(): void {
    this.#expect(this.#braces ? '{' : 'begin');
  }

  /** `end while` or `}`. */
  #close(what: string): void {
    if (this.#braces) {
      this.#expect('}', `, which ends the ${what}`);
      return;
    }
    this.#expect('end', `, as in "end ${what}"`);
    this.#expect(what, ` after "end"`);
  }

  // --- expressions

  #expression(what: string): Piece {
    const piece = this.#anyExpression();
    if (piece.length === 0) this.#expected(what);
    return piece;
  }

  #anyExpression(): Piece {
    const from = this.#next;
    const open: Token[] = [];
    /** Of a quantifier whose names may be separated by commas. */
    let quantifier: Token | undefined;
    for (; this.#peek().kind !== 'eof'; this.#next++) {
      const token = this.#peek();
      if (token.kind === 'string') continue;
      const { text } = token;
      const isField = token.kind === 'name' && ['.', '[', ','].includes(this.#previous(from));
      const isOutside = open.length === 0;
      if (ENDS_EXPRESSION.has(text) && !isField) break;
      if (isOutside && (text === ')' || text === '}' || (text === ',' && !quantifier))) break;
      if (token.firstOnLine && this.#next > from && /^(?:await|when|macro)$/.test(text))
        this.#fail(`a semicolon is missing before "${text}"`);
      if (OPENS.has(text)) open.push(token);
      else if (CLOSES.has(text) && open.pop() === undefined)
        this.#fail(`nothing is open that "${text}" could close`);
      if (isOutside && (text === '\\A' || text === '\\E')) quantifier = token;
      if (isOutside && text === ':') quantifier = undefined;
    }
    const unclosed = open.at(-1);
    if (unclosed !== undefined) this.#fail(`this "${unclosed.text}" is never closed`, unclosed);
    if (quantifier !== undefined) this.#fail(`this ${quantifier.text} has no colon`, quantifier);
    return pieceOf(this.#tokens.slice(from, this.#next));
  }

  #previous(from: number): string {
    const token = this.#next > from ? this.#tokens[this.#next - 1] : undefined;
    return token === undefined || token.kind === 'string' ? '' : token.text;
  }

  #args(): Piece[] {
    this.#expect('(');
    const args: Piece[] = [];
    if (!this.#is(')'))
      do args.push(this.#expression('an argument'));
      while (this.#accept(','));
    this.#expect(')');
    return args;
  }

  // --- declarations

  #startsVariables(): boolean {
    return this.#is('variable') || this.#is('variables');
  }

  #variables(): Declaration[] {
    if (!this.#startsVariables()) this.#expected('"variables" or the beginning of the body');
    this.#take();
    const declarations: Declaration[] = [];
    while (!this.#isOneOf(NO_SEMICOLON)) {
      declarations.push(this.#declaration('the name of a variable'));
      this.#comma();
    }
    return declarations;
  }

  #declaration(what: string): Declaration {
    const at = this.#name(what);
    const hasValue = this.#is('=') || this.#is('\\in');
    const relation = hasValue ? this.#relation() : '=';
    const value = hasValue ? this.#expression('a value') : undefined;
    return { name: at.text, at, relation, value };
  }

  /** Variables of procedures start with one value, as a call stores and sets them. */
  #fixed(declarations: readonly Declaration[]): readonly Declaration[] {
    for (const { name, at, relation } of declarations)
      if (relation !== '=')
        throw new TlaError(
          'syntax',
          `${name} belongs to a procedure, so it starts with one value: use = instead of \\in`,
          at,
        );
    return declarations;
  }

  #definitions(): Piece {
    this.#expect('define');
    if (this.#braces) this.#expect('{');
    const piece = this.#expression('a definition');
    this.#close('define');
    this.#semicolon();
    return piece;
  }

  #macro(known: readonly Macro[]): Macro {
    const at = this.#expect('macro');
    const name = this.#name('the name of the macro');
    if (known.some((macro) => macro.name === name.text))
      this.#fail(`there is a macro ${name.text} already`, name);
    this.#expect('(');
    const params: string[] = [];
    if (!this.#is(')'))
      do params.push(this.#name('the name of a parameter').text);
      while (this.#accept(','));
    this.#expect(')');
    this.#inMacro = true;
    const body = this.#body('macro');
    this.#inMacro = false;
    return { name: name.text, at, params, body };
  }

  #procedure(): Routine {
    const at = this.#expect('procedure');
    const name = this.#name('the name of the procedure').text;
    this.#expect('(');
    const params: Declaration[] = [];
    if (!this.#is(')'))
      do params.push(this.#declaration('the name of a parameter'));
      while (this.#accept(','));
    this.#expect(')');
    const variables = this.#is('begin') || this.#is('{') ? [] : this.#variables();
    const [fixedParams, fixed] = [this.#fixed(params), this.#fixed(variables)];
    return {
      kind: 'procedure',
      name,
      at,
      params: fixedParams,
      variables: fixed,
      ...this.#routine(() => this.#body('procedure')),
    };
  }

  #processes(): Process[] {
    const processes: Process[] = [];
    while (this.#is('process') || this.#is('fair')) {
      let fairness: Fairness = 'unfair';
      if (this.#accept('fair')) fairness = this.#accept('+') ? 'sf' : 'wf';
      if (fairness !== 'unfair' && !this.#is('process'))
        this.#expected('"process"; without processes, all is fair after --fair algorithm');
      const at = this.#expect('process');
      if (this.#braces) this.#expect('(');
      const name = this.#name('the name of the process').text;
      const relation = this.#relation();
      const id = this.#expression('what identifies the process');
      if (this.#braces) this.#expect(')');
      const variables = this.#is('begin') || this.#is('{') ? [] : this.#variables();
      const routine = this.#routine(() => this.#body('process'));
      processes.push({
        kind: 'process',
        name,
        at,
        params: [],
        variables,
        relation,
        id,
        fairness,
        ...routine,
      });
    }
    return processes;
  }

  #main(): [Routine] {
    const at = this.#peek();
    const routine = this.#routine(() => {
      this.#open();
      const statements = this.#statements();
      if (this.#braces) this.#expect('}', ', which ends the body');
      return statements;
    });
    return [{ kind: 'main', name: '', at, params: [], variables: [], ...routine }];
  }

  /** A body, and what is noted while it is read. */
  #routine(read: () => Statement[]) {
    this.#plus = [];
    this.#minus = [];
    this.#calls = new Set();
    const body: Block = { statements: read(), steps: [] };
    return { body, plus: this.#plus, minus: this.#minus, calls: [...this.#calls] };
  }

  #body(what: string): Statement[] {
    this.#open();
    const statements = this.#statements();
    this.#close(what);
    this.#accept(';');
    return statements;
  }

  // --- statements

  #statements(): Statement[] {
    const statements: Statement[] = [];
    while (!(this.#braces ? this.#is('}') : this.#isOneOf(ENDS_STATEMENTS)))
      statements.push(...this.#labelled());
    if (statements.length === 0) this.#expected('a statement; one that does nothing is "skip"');
    return statements;
  }

  #block(): Block {
    return { statements: this.#braces ? this.#labelled() : this.#statements(), steps: [] };
  }

  /** One statement, or with braces several. */
  #labelled(): Statement[] {
    const label = this.#label();
    if (!this.#braces || !this.#is('{')) return [{ ...this.#statement(), label }];
    this.#take();
    const [first, ...rest] = this.#statements();
    this.#expect('}');
    this.#semicolon();
    if (label !== undefined && first?.label !== undefined)
      this.#fail(`this statement has two labels, ${label} and ${first.label}`, first.at as Token);
    return [{ ...(first as Statement), label: label ?? first?.label }, ...rest];
  }

  #label(): string | undefined {
    if (this.#peek().kind !== 'name' || !this.#is(':', 1)) return undefined;
    if (this.#isOneOf(RESERVED)) return undefined;
    const at = this.#take();
    this.#take();
    if (this.#inMacro) this.#fail('a macro cannot have labels: put them where it is called', at);
    if (OWN_LABELS.has(at.text))
      this.#fail(`${at.text} is a label that the translation uses itself: take another name`, at);
    this.#hasLabels = true;
    if (this.#accept('+')) this.#plus.push(at.text);
    else if (this.#accept('-')) this.#minus.push(at.text);
    return at.text;
  }

  #statement(): Statement {
    const at = this.#peek();
    switch (at.kind === 'name' ? at.text : '') {
      case 'if':
        this.#take();
        return this.#if(at);
      case 'either':
        return this.#either();
      case 'while':
        return this.#while();
      case 'with':
        this.#take();
        return this.#with(this.#braces ? this.#expect('(') : at);
      case 'when':
      case 'await':
        return this.#simple('await');
      case 'print':
        return this.#simple('print');
      case 'assert':
        return this.#simple('assert');
      case 'skip':
      case 'return':
        this.#take();
        this.#semicolon();
        return { kind: at.text as 'skip' | 'return', at };
      case 'call':
        return this.#call();
      case 'goto': {
        const to = this.#goto();
        this.#semicolon();
        return { kind: 'goto', at, to };
      }
      default:
        return this.#is('(', 1) ? this.#macroCall() : this.#assign();
    }
  }

  #simple(kind: 'await' | 'print' | 'assert'): Statement {
    const at = this.#take();
    const value = this.#expression('an expression');
    this.#semicolon();
    return { kind, at, value };
  }

  /** A test, in parentheses where blocks have braces. */
  #test(then: string): Piece {
    if (this.#braces) this.#expect('(');
    const test = this.#expression('a condition');
    this.#expect(this.#braces ? ')' : then);
    return test;
  }

  #if(at: Token): Statement {
    const test = this.#test('then');
    const whenTrue = this.#block();
    let whenFalse: Block = { statements: [], steps: [] };
    const elsif = this.#peek();
    if (!this.#braces && this.#accept('elsif'))
      return {
        kind: 'if',
        at,
        test,
        blocks: [whenTrue, { statements: [this.#if(elsif)], steps: [] }],
      };
    if (this.#accept('else')) whenFalse = this.#block();
    if (!this.#braces) {
      this.#close('if');
      this.#semicolon();
    }
    return { kind: 'if', at, test, blocks: [whenTrue, whenFalse] };
  }

  #either(): Statement {
    const at = this.#take();
    const blocks = [this.#block()];
    while (this.#accept('or')) blocks.push(this.#block());
    if (blocks.length === 1) this.#expected('"or": an "either" needs at least two branches');
    if (!this.#braces) {
      this.#close('either');
      this.#semicolon();
    }
    return { kind: 'either', at, blocks };
  }

  #while(): Statement {
    const at = this.#take();
    const test = this.#test('do');
    const body = this.#block();
    if (!this.#braces) {
      this.#close('while');
      this.#semicolon();
    }
    return { kind: 'while', at, test, blocks: [body] };
  }

  /** @param at before the name: the translator of the TLA+ tools tells the place of it */
  #with(at: Token): StatementOf<'with'> {
    const { text: name } = this.#name('a name');
    const relation = this.#relation();
    const value = this.#expression('a value');
    const separator = this.#peek();
    const isLast = this.#braces && this.#is(')');
    if (!isLast) this.#comma();
    let body: Block;
    if (isLast || (this.#braces && this.#is(')'))) {
      this.#take();
      body = this.#block();
    } else if (!this.#braces && this.#accept('do')) {
      body = this.#block();
      this.#close('with');
      this.#semicolon();
    } else body = { statements: [this.#with(separator)], steps: [] };
    return { kind: 'with', at, name, relation, value, blocks: [body] };
  }

  #call(): Statement {
    const at = this.#take();
    const { text: name } = this.#name('the name of a procedure');
    const args = this.#args();
    this.#semicolon();
    if (!this.#inMacro) this.#calls.add(name);
    let after: StatementOf<'call'>['after'] = 'next';
    if (this.#accept('return')) after = 'return';
    else if (this.#is('goto')) after = { to: this.#goto() };
    if (after !== 'next') this.#semicolon();
    return { kind: 'call', at, name, args, after };
  }

  #goto(): string {
    this.#expect('goto');
    const { text: to } = this.#name('a label');
    this.#jumps = to === 'Done' || this.#jumps === 'done' ? 'done' : 'some';
    return to;
  }

  #macroCall(): Statement {
    const at = this.#name('a statement');
    const args = this.#args();
    this.#semicolon();
    return { kind: 'macro', at, name: at.text, args };
  }

  #assign(): Statement {
    const at = this.#peek();
    const assignments: Assignment[] = [];
    do {
      const { text: name } = this.#name('a statement');
      const part = this.#anyExpression();
      if (!this.#is(':='))
        this.#fail(
          this.#is(';') || part.flat().some(({ text }) => text === '=')
            ? `this is no statement: an assignment has :=, as in ${name} := 1`
            : `expected := after "${name}", found "${this.#peek().text}"`,
          part.length === 0 ? this.#peek() : at,
        );
      this.#take();
      assignments.push({ name, part, value: this.#expression('a value') });
    } while (this.#accept('||'));
    this.#semicolon();
    return { kind: 'assign', at, assignments };
  }
}
