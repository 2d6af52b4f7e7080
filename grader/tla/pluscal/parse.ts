/** Parses a PlusCal algorithm in P-syntax (`begin … end while`) or C-syntax (braces). */
import { TlaError } from '../errors.ts';
import type { Source } from '../source.ts';
import { lex, type Token } from '../syntax/lex.ts';
import type { AlgorithmSpan } from './find.ts';
import { EMPTY_SNIPPET, type Snippet } from './snippet.ts';
import { ENDS_STATEMENTS, NO_SEMICOLON, RESERVED, TokenReader } from './token-reader.ts';
import type {
  Algorithm,
  Block,
  Fairness,
  Macro,
  PlusCalAssignment,
  Process,
  Relation,
  Routine,
  Statement,
  StatementOf,
  VariableDeclaration,
} from './tree.ts';

/** Labels that the translation uses itself. */
const RESERVED_LABELS = new Set(['Done', 'Error']);

/** @throws {TlaError} where the text is not PlusCal */
export function parseAlgorithm(source: Source, found: AlgorithmSpan): Algorithm {
  const { tokens, lexError } = tokensUntil(source, found.from, found.to);
  try {
    return new Parser(tokens).algorithm(found.isFair);
  } catch (error) {
    const isAtEnd = error instanceof TlaError && error.place === tokens.at(-1);
    throw isAtEnd && lexError !== undefined ? lexError : error;
  }
}

/**
 * Lexes as far as possible. The comment may continue with prose after the algorithm, so a lexical
 * error only matters if the parser reaches it.
 */
function tokensUntil(source: Source, from: number, to: number) {
  try {
    return { tokens: lex(source, { from, to }), lexError: undefined };
  } catch (error) {
    if (!(error instanceof TlaError) || error.place === undefined) throw error;
    const { line, column } = error.place;
    const before = source.text.split('\n').slice(0, line - 1);
    const offset = before.reduce((sum, { length }) => sum + length + 1, column - 1);
    return { tokens: lex(source, { from, to: offset }), lexError: error };
  }
}

class Parser {
  readonly #input: TokenReader;
  /** Whether blocks are written with braces. */
  #braces = false;
  #inMacro = false;
  #hasLabels = false;
  #jumps: Algorithm['jumps'] = 'none';
  /** The fairness labels of the current routine, and the procedures that it calls. */
  #plus: string[] = [];
  #minus: string[] = [];
  #calls = new Set<string>();

  constructor(tokens: readonly Token[]) {
    this.#input = new TokenReader(tokens);
  }

  algorithm(isFair: boolean): Algorithm {
    const { text: name } = this.#input.name('the name of the algorithm');
    this.#braces = this.#input.accept('{');
    const variables = this.#startsVariables() ? this.#variables() : [];
    const isUnterminated =
      variables.at(-1)?.value !== undefined && !this.#input.is(';', -1) && !this.#input.is(',', -1);
    const fairAfterValue =
      isUnterminated && this.#input.is('fair') ? this.#input.peek() : undefined;
    const definitions = this.#input.is('define') ? this.#definitions() : EMPTY_SNIPPET;
    const macros: Macro[] = [];
    while (this.#input.is('macro')) macros.push(this.#macro(macros));
    const procedures: Routine[] = [];
    while (this.#input.is('procedure')) procedures.push(this.#procedure());
    const threads =
      this.#input.is('process') || this.#input.is('fair') ? this.#processes() : this.#main();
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
      fairAfterValue,
      jumps: this.#jumps,
    };
  }

  #relation(): Relation {
    if (this.#input.accept('=')) return '=';
    if (this.#input.accept('\\in')) return '\\in';
    return this.#input.failExpected('= or \\in');
  }

  /** `begin` or `{`. */
  #open(): void {
    this.#input.expect(this.#braces ? '{' : 'begin');
  }

  /** `end while` or `}`. */
  #close(what: string): void {
    if (this.#braces) {
      this.#input.expect('}', `, which ends the ${what}`);
      return;
    }
    this.#input.expect('end', `, as in "end ${what}"`);
    this.#input.expect(what, ` after "end"`);
  }

  #args(): Snippet[] {
    this.#input.expect('(');
    const args: Snippet[] = [];
    if (!this.#input.is(')'))
      do args.push(this.#input.expression('an argument'));
      while (this.#input.accept(','));
    this.#input.expect(')');
    return args;
  }

  // --- declarations

  #startsVariables(): boolean {
    return this.#input.is('variable') || this.#input.is('variables');
  }

  #variables(): VariableDeclaration[] {
    if (!this.#startsVariables())
      this.#input.failExpected('"variables" or the beginning of the body');
    this.#input.take();
    const declarations: VariableDeclaration[] = [];
    while (!this.#input.isOneOf(NO_SEMICOLON)) {
      declarations.push(this.#declaration('the name of a variable'));
      this.#input.expectSeparator();
    }
    return declarations;
  }

  #declaration(what: string): VariableDeclaration {
    const at = this.#input.name(what);
    const hasValue = this.#input.is('=') || this.#input.is('\\in');
    const relation = hasValue ? this.#relation() : '=';
    const value = hasValue ? this.#input.expression('a value') : undefined;
    return { name: at.text, at, relation, value };
  }

  /** Procedure variables need a single initial value, because each call assigns it. */
  #requireSingleValue(
    declarations: readonly VariableDeclaration[],
  ): readonly VariableDeclaration[] {
    for (const { name, at, relation } of declarations)
      if (relation !== '=')
        throw new TlaError(
          'syntax',
          `${name} belongs to a procedure, so it starts with one value: use = instead of \\in`,
          at,
        );
    return declarations;
  }

  #definitions(): Snippet {
    this.#input.expect('define');
    if (this.#braces) this.#input.expect('{');
    const snippet = this.#input.optionalExpression();
    this.#close('define');
    this.#input.expectSemicolon();
    return snippet;
  }

  #macro(known: readonly Macro[]): Macro {
    const at = this.#input.expect('macro');
    const name = this.#input.name('the name of the macro');
    if (known.some((macro) => macro.name === name.text))
      this.#input.fail(`there is a macro ${name.text} already`, name);
    this.#input.expect('(');
    const params: string[] = [];
    if (!this.#input.is(')'))
      do params.push(this.#input.name('the name of a parameter').text);
      while (this.#input.accept(','));
    this.#input.expect(')');
    this.#inMacro = true;
    const body = this.#body('macro');
    this.#inMacro = false;
    return { name: name.text, at, params, body };
  }

  #procedure(): Routine {
    const at = this.#input.expect('procedure');
    const name = this.#input.name('the name of the procedure').text;
    this.#input.expect('(');
    const params: VariableDeclaration[] = [];
    if (!this.#input.is(')'))
      do params.push(this.#declaration('the name of a parameter'));
      while (this.#input.accept(','));
    this.#input.expect(')');
    const variables = this.#input.is('begin') || this.#input.is('{') ? [] : this.#variables();
    const [fixedParams, fixed] = [
      this.#requireSingleValue(params),
      this.#requireSingleValue(variables),
    ];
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
    while (this.#input.is('process') || this.#input.is('fair')) {
      let fairness: Fairness = 'unfair';
      if (this.#input.accept('fair')) fairness = this.#input.accept('+') ? 'sf' : 'wf';
      if (fairness !== 'unfair' && !this.#input.is('process'))
        this.#input.failExpected(
          '"process"; without processes, all is fair after --fair algorithm',
        );
      const at = this.#input.expect('process');
      if (this.#braces) this.#input.expect('(');
      const name = this.#input.name('the name of the process').text;
      const relation = this.#relation();
      const id = this.#input.expression('what identifies the process');
      if (this.#braces) this.#input.expect(')');
      const variables = this.#input.is('begin') || this.#input.is('{') ? [] : this.#variables();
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
    const at = this.#input.peek();
    const routine = this.#routine(() => {
      this.#open();
      const statements = this.#statements();
      if (this.#braces) this.#input.expect('}', ', which ends the body');
      return statements;
    });
    return [{ kind: 'main', name: '', at, params: [], variables: [], ...routine }];
  }

  /** Parses a body, and collects its fairness labels and calls. */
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
    this.#input.accept(';');
    return statements;
  }

  // --- statements

  #statements(): Statement[] {
    const statements: Statement[] = [];
    while (!(this.#braces ? this.#input.is('}') : this.#input.isOneOf(ENDS_STATEMENTS)))
      statements.push(...this.#labelled());
    if (statements.length === 0)
      this.#input.failExpected('a statement; one that does nothing is "skip"');
    return statements;
  }

  #block(): Block {
    return { statements: this.#braces ? this.#labelled() : this.#statements(), steps: [] };
  }

  /** Parses one statement, or a compound statement in braces. */
  #labelled(): Statement[] {
    const label = this.#label();
    if (!this.#braces || !this.#input.is('{')) return [{ ...this.#statement(), label }];
    this.#input.take();
    const [first, ...rest] = this.#statements();
    this.#input.expect('}');
    this.#input.expectSemicolon();
    if (label !== undefined && first?.label !== undefined)
      this.#input.fail(
        `this statement has two labels, ${label} and ${first.label}`,
        first.at as Token,
      );
    return [{ ...(first as Statement), label: label ?? first?.label }, ...rest];
  }

  #label(): string | undefined {
    if (this.#input.peek().kind !== 'name' || !this.#input.is(':', 1)) return undefined;
    if (this.#input.isOneOf(RESERVED)) return undefined;
    const at = this.#input.take();
    this.#input.take();
    if (this.#inMacro)
      this.#input.fail('a macro cannot have labels: put them where it is called', at);
    if (RESERVED_LABELS.has(at.text))
      this.#input.fail(
        `${at.text} is a label that the translation uses itself: take another name`,
        at,
      );
    this.#hasLabels = true;
    if (this.#input.accept('+')) this.#plus.push(at.text);
    else if (this.#input.accept('-')) this.#minus.push(at.text);
    return at.text;
  }

  #statement(): Statement {
    const at = this.#input.peek();
    switch (at.kind === 'name' ? at.text : '') {
      case 'if':
        this.#input.take();
        return this.#if(at);
      case 'either':
        return this.#either();
      case 'while':
        return this.#while();
      case 'with':
        this.#input.take();
        return this.#with(this.#braces ? this.#input.expect('(') : at);
      case 'when':
      case 'await':
        return this.#simple('await');
      case 'print':
        return this.#simple('print');
      case 'assert':
        return this.#simple('assert');
      case 'skip':
      case 'return':
        this.#input.take();
        this.#input.expectSemicolon();
        return { kind: at.text as 'skip' | 'return', at };
      case 'call':
        return this.#call();
      case 'goto': {
        const to = this.#goto();
        this.#input.expectSemicolon();
        return { kind: 'goto', at, to };
      }
      default:
        return this.#input.is('(', 1) ? this.#macroCall() : this.#assign();
    }
  }

  #simple(kind: 'await' | 'print' | 'assert'): Statement {
    const at = this.#input.take();
    const value = this.#input.expression('an expression');
    this.#input.expectSemicolon();
    return { kind, at, value };
  }

  /** A test, in parentheses where blocks have braces. */
  #test(then: string): Snippet {
    if (this.#braces) this.#input.expect('(');
    const test = this.#input.expression('a condition');
    this.#input.expect(this.#braces ? ')' : then);
    return test;
  }

  #if(at: Token): Statement {
    const test = this.#test('then');
    const whenTrue = this.#block();
    let whenFalse: Block = { statements: [], steps: [] };
    const elsif = this.#input.peek();
    if (!this.#braces && this.#input.accept('elsif'))
      return {
        kind: 'if',
        at,
        test,
        blocks: [whenTrue, { statements: [this.#if(elsif)], steps: [] }],
      };
    if (this.#input.accept('else')) whenFalse = this.#block();
    if (!this.#braces) {
      this.#close('if');
      this.#input.expectSemicolon();
    }
    return { kind: 'if', at, test, blocks: [whenTrue, whenFalse] };
  }

  #either(): Statement {
    const at = this.#input.take();
    const blocks = [this.#block()];
    while (this.#input.accept('or')) blocks.push(this.#block());
    if (blocks.length === 1)
      this.#input.failExpected('"or": an "either" needs at least two branches');
    if (!this.#braces) {
      this.#close('either');
      this.#input.expectSemicolon();
    }
    return { kind: 'either', at, blocks };
  }

  #while(): Statement {
    const at = this.#input.take();
    const test = this.#test('do');
    const body = this.#block();
    if (!this.#braces) {
      this.#close('while');
      this.#input.expectSemicolon();
    }
    return { kind: 'while', at, test, blocks: [body] };
  }

  /** @param at the token before the name, whose location the official translator reports */
  #with(at: Token): StatementOf<'with'> {
    const { text: name } = this.#input.name('a name');
    const relation = this.#relation();
    const value = this.#input.expression('a value');
    const separator = this.#input.peek();
    const isLast = this.#braces && this.#input.is(')');
    if (!isLast) this.#input.expectSeparator();
    let body: Block;
    if (isLast || (this.#braces && this.#input.is(')'))) {
      this.#input.take();
      body = this.#block();
    } else if (!this.#braces && this.#input.accept('do')) {
      body = this.#block();
      this.#close('with');
      this.#input.expectSemicolon();
    } else body = { statements: [this.#with(separator)], steps: [] };
    return { kind: 'with', at, name, relation, value, blocks: [body] };
  }

  #call(): Statement {
    const at = this.#input.take();
    const { text: name } = this.#input.name('the name of a procedure');
    const args = this.#args();
    this.#input.expectSemicolon();
    if (!this.#inMacro) this.#calls.add(name);
    let after: StatementOf<'call'>['after'] = 'next';
    if (this.#input.accept('return')) after = 'return';
    else if (this.#input.is('goto')) after = { to: this.#goto() };
    if (after !== 'next') this.#input.expectSemicolon();
    return { kind: 'call', at, name, args, after };
  }

  #goto(): string {
    this.#input.expect('goto');
    const { text: to } = this.#input.name('a label');
    this.#jumps = to === 'Done' || this.#jumps === 'done' ? 'done' : 'some';
    return to;
  }

  #macroCall(): Statement {
    const at = this.#input.name('a statement');
    const args = this.#args();
    this.#input.expectSemicolon();
    return { kind: 'macro', at, name: at.text, args };
  }

  #assign(): Statement {
    const at = this.#input.peek();
    const assignments: PlusCalAssignment[] = [];
    do {
      const { text: name } = this.#input.name('a statement');
      const part = this.#input.optionalExpression();
      if (!this.#input.is(':='))
        this.#input.fail(
          this.#input.is(';') || part.flat().some(({ text }) => text === '=')
            ? `this is no statement: an assignment has :=, as in ${name} := 1`
            : `expected := after "${name}", found "${this.#input.peek().text}"`,
          part.length === 0 ? this.#input.peek() : at,
        );
      this.#input.take();
      assignments.push({ name, part, value: this.#input.expression('a value') });
    } while (this.#input.accept('||'));
    this.#input.expectSemicolon();
    return { kind: 'assign', at, assignments };
  }
}
