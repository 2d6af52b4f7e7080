/** Parses a PlusCal algorithm in P-syntax (`begin … end while`) or C-syntax (braces). */
import { TlaError } from '../errors.ts';
import type { Source } from '../source.ts';
import { lex, type Token } from '../syntax/lex.ts';
import { NestingLimit } from '../syntax/nesting.ts';
import type { AlgorithmSpan } from './find.ts';
import { STATEMENT_DEPTH_MAX } from './limits.ts';
import { EMPTY_SNIPPET, type Snippet } from './snippet.ts';
import {
  ENDS_STATEMENTS,
  RESERVED,
  SEMICOLON_OPTIONAL_BEFORE,
  TokenReader,
} from './token-reader.ts';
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
export function parseAlgorithm(source: Source, span: AlgorithmSpan): Algorithm {
  const { tokens, lexError } = tokensUntil(source, span.bodyStart, span.bodyEnd);
  try {
    return new Parser(tokens).parseAlgorithm(span.isFair);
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
    const precedingLines = source.text.split('\n').slice(0, line - 1);
    const offset = precedingLines.reduce((sum, { length }) => sum + length + 1, column - 1);
    return { tokens: lex(source, { from, to: offset }), lexError: error };
  }
}

class Parser {
  readonly #input: TokenReader;
  readonly #nesting = new NestingLimit(STATEMENT_DEPTH_MAX);
  readonly #braces = new NestingLimit(STATEMENT_DEPTH_MAX);
  /** Whether blocks are written with braces. */
  #usesBraces = false;
  readonly #macroNames = new Set<string>();
  #inMacro = false;
  #hasLabels = false;
  #jumps: Algorithm['jumps'] = 'none';
  /** The fairness labels of the current routine, and the procedures that it calls. */
  #strongLabels: string[] = [];
  #unfairLabels: string[] = [];
  #calls = new Set<string>();

  constructor(tokens: readonly Token[]) {
    this.#input = new TokenReader(tokens);
  }

  parseAlgorithm(isFair: boolean): Algorithm {
    const { text: name } = this.#input.parseName('the name of the algorithm');
    this.#usesBraces = this.#input.accept('{');
    const variables = this.#startsVariables() ? this.#parseVariables() : [];
    const definitions = this.#input.nextIs('define') ? this.#parseDefinitions() : EMPTY_SNIPPET;
    const macros: Macro[] = [];
    while (this.#input.nextIs('macro')) macros.push(this.#parseMacro());
    const procedures: Routine[] = [];
    while (this.#input.nextIs('procedure')) procedures.push(this.#parseProcedure());
    const threads =
      this.#input.nextIs('process') || this.#input.nextIs('fair')
        ? this.#parseProcesses()
        : this.#parseMain();
    this.#expectBlockEnd('algorithm');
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

  #parseRelation(): Relation {
    if (this.#input.accept('=')) return '=';
    if (this.#input.accept('\\in')) return '\\in';
    return this.#input.failExpected('= or \\in');
  }

  /** `begin` or `{`. */
  #expectBlockStart(): void {
    this.#input.expect(this.#usesBraces ? '{' : 'begin');
  }

  /** `end while` or `}`. */
  #expectBlockEnd(construct: string): void {
    if (this.#usesBraces) {
      this.#input.expect('}', `, which ends the ${construct}`);
      return;
    }
    this.#input.expect('end', `, as in "end ${construct}"`);
    this.#input.expect(construct, ` after "end"`);
  }

  #parseArgs(): Snippet[] {
    this.#input.expect('(');
    const args: Snippet[] = [];
    if (!this.#input.nextIs(')'))
      do args.push(this.#input.parseExpression('an argument'));
      while (this.#input.accept(','));
    this.#input.expect(')');
    return args;
  }

  // --- declarations

  #startsVariables(): boolean {
    return this.#input.nextIs('variable') || this.#input.nextIs('variables');
  }

  #parseVariables(): VariableDeclaration[] {
    if (!this.#startsVariables())
      this.#input.failExpected('"variables" or the beginning of the body');
    this.#input.consume();
    const declarations: VariableDeclaration[] = [];
    while (!this.#input.nextIsOneOf(SEMICOLON_OPTIONAL_BEFORE)) {
      declarations.push(this.#parseDeclaration('the name of a variable'));
      this.#input.expectSeparator();
    }
    return declarations;
  }

  #parseDeclaration(expected: string): VariableDeclaration {
    const at = this.#input.parseName(expected);
    const hasValue = this.#input.nextIs('=') || this.#input.nextIs('\\in');
    const relation = hasValue ? this.#parseRelation() : '=';
    const value = hasValue ? this.#input.parseExpression('a value') : undefined;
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

  #parseDefinitions(): Snippet {
    this.#input.expect('define');
    if (this.#usesBraces) this.#input.expect('{');
    const snippet = this.#input.parseOptionalExpression();
    this.#expectBlockEnd('define');
    this.#input.expectSemicolon();
    return snippet;
  }

  #parseMacro(): Macro {
    const at = this.#input.expect('macro');
    const name = this.#input.parseName('the name of the macro');
    if (this.#macroNames.has(name.text))
      this.#input.fail(`there is a macro ${name.text} already`, name);
    this.#macroNames.add(name.text);
    this.#input.expect('(');
    const params: string[] = [];
    if (!this.#input.nextIs(')'))
      do params.push(this.#input.parseName('the name of a parameter').text);
      while (this.#input.accept(','));
    this.#input.expect(')');
    this.#inMacro = true;
    const body = this.#parseBody('macro');
    this.#inMacro = false;
    return { name: name.text, at, params, body };
  }

  #parseProcedure(): Routine {
    const at = this.#input.expect('procedure');
    const name = this.#input.parseName('the name of the procedure').text;
    this.#input.expect('(');
    const params: VariableDeclaration[] = [];
    if (!this.#input.nextIs(')'))
      do params.push(this.#parseDeclaration('the name of a parameter'));
      while (this.#input.accept(','));
    this.#input.expect(')');
    const variables =
      this.#input.nextIs('begin') || this.#input.nextIs('{') ? [] : this.#parseVariables();
    const [checkedParams, checkedVariables] = [
      this.#requireSingleValue(params),
      this.#requireSingleValue(variables),
    ];
    return {
      kind: 'procedure',
      name,
      at,
      params: checkedParams,
      variables: checkedVariables,
      ...this.#parseRoutine(() => this.#parseBody('procedure')),
    };
  }

  #parseProcesses(): Process[] {
    const processes: Process[] = [];
    while (this.#input.nextIs('process') || this.#input.nextIs('fair')) {
      let fairness: Fairness = 'unfair';
      if (this.#input.accept('fair')) fairness = this.#input.accept('+') ? 'sf' : 'wf';
      if (fairness !== 'unfair' && !this.#input.nextIs('process'))
        this.#input.failExpected(
          '"process"; without processes, all is fair after --fair algorithm',
        );
      const at = this.#input.expect('process');
      if (this.#usesBraces) this.#input.expect('(');
      const name = this.#input.parseName('the name of the process').text;
      const relation = this.#parseRelation();
      const id = this.#input.parseExpression('what identifies the process');
      if (this.#usesBraces) this.#input.expect(')');
      const variables =
        this.#input.nextIs('begin') || this.#input.nextIs('{') ? [] : this.#parseVariables();
      const routine = this.#parseRoutine(() => this.#parseBody('process'));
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

  #parseMain(): [Routine] {
    const at = this.#input.peek();
    const routine = this.#parseRoutine(() => {
      this.#expectBlockStart();
      const statements = this.#parseStatements();
      if (this.#usesBraces) this.#input.expect('}', ', which ends the body');
      return statements;
    });
    return [{ kind: 'main', name: '', at, params: [], variables: [], ...routine }];
  }

  /** Parses a body, and collects its fairness labels and calls. */
  #parseRoutine(read: () => Statement[]) {
    this.#strongLabels = [];
    this.#unfairLabels = [];
    this.#calls = new Set();
    const body: Block = { statements: read(), steps: [] };
    return {
      body,
      strongLabels: this.#strongLabels,
      unfairLabels: this.#unfairLabels,
      calls: [...this.#calls],
    };
  }

  #parseBody(construct: string): Statement[] {
    this.#expectBlockStart();
    const statements = this.#parseStatements();
    this.#expectBlockEnd(construct);
    this.#input.accept(';');
    return statements;
  }

  // --- statements

  #parseStatements(): Statement[] {
    const statements: Statement[] = [];
    while (!(this.#usesBraces ? this.#input.nextIs('}') : this.#input.nextIsOneOf(ENDS_STATEMENTS)))
      for (const statement of this.#parseLabelledStatement()) statements.push(statement);
    if (statements.length === 0)
      this.#input.failExpected('a statement; one that does nothing is "skip"');
    return statements;
  }

  #parseBlock(
    parse = () => (this.#usesBraces ? this.#parseLabelledStatement() : this.#parseStatements()),
  ): Block {
    return { statements: this.#nesting.descend(this.#input.peek(), parse), steps: [] };
  }

  /** Parses one statement, or a compound statement in braces. */
  #parseLabelledStatement(): Statement[] {
    const label = this.#parseLabel();
    if (!this.#usesBraces || !this.#input.nextIs('{'))
      return [{ ...this.#parseStatement(), label }];
    const brace = this.#input.consume();
    const [first, ...rest] = this.#braces.descend(brace, () => this.#parseStatements());
    this.#input.expect('}');
    this.#input.expectSemicolon();
    if (label !== undefined && first?.label !== undefined)
      this.#input.fail(
        `this statement has two labels, ${label} and ${first.label}`,
        first.at as Token,
      );
    return [{ ...(first as Statement), label: label ?? first?.label }, ...rest];
  }

  #parseLabel(): string | undefined {
    if (this.#input.peek().kind !== 'name' || !this.#input.nextIs(':', 1)) return undefined;
    if (this.#input.nextIsOneOf(RESERVED)) return undefined;
    const at = this.#input.consume();
    this.#input.consume();
    if (this.#inMacro)
      this.#input.fail('a macro cannot have labels: put them where it is called', at);
    if (RESERVED_LABELS.has(at.text))
      this.#input.fail(
        `${at.text} is a label that the translation uses itself: take another name`,
        at,
      );
    this.#hasLabels = true;
    if (this.#input.accept('+')) this.#strongLabels.push(at.text);
    else if (this.#input.accept('-')) this.#unfairLabels.push(at.text);
    return at.text;
  }

  #parseStatement(): Statement {
    const at = this.#input.peek();
    switch (at.kind === 'name' ? at.text : '') {
      case 'if':
        this.#input.consume();
        return this.#parseIf(at);
      case 'either':
        return this.#parseEither();
      case 'while':
        return this.#parseWhile();
      case 'with':
        this.#input.consume();
        return this.#parseWith(this.#usesBraces ? this.#input.expect('(') : at);
      case 'when':
      case 'await':
        return this.#parseExpressionStatement('await');
      case 'print':
        return this.#parseExpressionStatement('print');
      case 'assert':
        return this.#parseExpressionStatement('assert');
      case 'skip':
      case 'return':
        this.#input.consume();
        this.#input.expectSemicolon();
        return { kind: at.text as 'skip' | 'return', at };
      case 'call':
        return this.#parseCall();
      case 'goto': {
        const to = this.#parseGoto();
        this.#input.expectSemicolon();
        return { kind: 'goto', at, to };
      }
      default:
        return this.#input.nextIs('(', 1) ? this.#parseMacroCall() : this.#parseAssign();
    }
  }

  #parseExpressionStatement(kind: 'await' | 'print' | 'assert'): Statement {
    const at = this.#input.consume();
    const value = this.#input.parseExpression('an expression');
    this.#input.expectSemicolon();
    return { kind, at, value };
  }

  /** Parses a condition, which C-syntax puts in parentheses. */
  #parseCondition(closingKeyword: string): Snippet {
    if (this.#usesBraces) this.#input.expect('(');
    const test = this.#input.parseExpression('a condition');
    this.#input.expect(this.#usesBraces ? ')' : closingKeyword);
    return test;
  }

  #parseIf(at: Token): Statement {
    const test = this.#parseCondition('then');
    const whenTrue = this.#parseBlock();
    let whenFalse: Block = { statements: [], steps: [] };
    const elsif = this.#input.peek();
    if (!this.#usesBraces && this.#input.accept('elsif'))
      return {
        kind: 'if',
        at,
        test,
        blocks: [whenTrue, this.#parseBlock(() => [this.#parseIf(elsif)])],
      };
    if (this.#input.accept('else')) whenFalse = this.#parseBlock();
    if (!this.#usesBraces) {
      this.#expectBlockEnd('if');
      this.#input.expectSemicolon();
    }
    return { kind: 'if', at, test, blocks: [whenTrue, whenFalse] };
  }

  #parseEither(): Statement {
    const at = this.#input.consume();
    const blocks = [this.#parseBlock()];
    while (this.#input.accept('or')) blocks.push(this.#parseBlock());
    if (blocks.length === 1)
      this.#input.failExpected('"or": an "either" needs at least two branches');
    if (!this.#usesBraces) {
      this.#expectBlockEnd('either');
      this.#input.expectSemicolon();
    }
    return { kind: 'either', at, blocks };
  }

  #parseWhile(): Statement {
    const at = this.#input.consume();
    const test = this.#parseCondition('do');
    const body = this.#parseBlock();
    if (!this.#usesBraces) {
      this.#expectBlockEnd('while');
      this.#input.expectSemicolon();
    }
    return { kind: 'while', at, test, blocks: [body] };
  }

  /** @param at the token before the name, whose location the official translator reports */
  #parseWith(at: Token): StatementOf<'with'> {
    const { text: name } = this.#input.parseName('a name');
    const relation = this.#parseRelation();
    const value = this.#input.parseExpression('a value');
    const separator = this.#input.peek();
    const isLast = this.#usesBraces && this.#input.nextIs(')');
    if (!isLast) this.#input.expectSeparator();
    let body: Block;
    if (isLast || (this.#usesBraces && this.#input.nextIs(')'))) {
      this.#input.consume();
      body = this.#parseBlock();
    } else if (!this.#usesBraces && this.#input.accept('do')) {
      body = this.#parseBlock();
      this.#expectBlockEnd('with');
      this.#input.expectSemicolon();
    } else body = this.#parseBlock(() => [this.#parseWith(separator)]);
    return { kind: 'with', at, name, relation, value, blocks: [body] };
  }

  #parseCall(): Statement {
    const at = this.#input.consume();
    const { text: name } = this.#input.parseName('the name of a procedure');
    const args = this.#parseArgs();
    this.#input.expectSemicolon();
    if (!this.#inMacro) this.#calls.add(name);
    let followedBy: StatementOf<'call'>['followedBy'] = 'next';
    if (this.#input.accept('return')) followedBy = 'return';
    else if (this.#input.nextIs('goto')) followedBy = { to: this.#parseGoto() };
    if (followedBy !== 'next') this.#input.expectSemicolon();
    return { kind: 'call', at, name, args, followedBy };
  }

  #parseGoto(): string {
    this.#input.expect('goto');
    const { text: to } = this.#input.parseName('a label');
    this.#jumps = to === 'Done' || this.#jumps === 'done' ? 'done' : 'some';
    return to;
  }

  #parseMacroCall(): Statement {
    const at = this.#input.parseName('a statement');
    const args = this.#parseArgs();
    this.#input.expectSemicolon();
    return { kind: 'macro', at, name: at.text, args };
  }

  #parseAssign(): Statement {
    const at = this.#input.peek();
    const assignments: PlusCalAssignment[] = [];
    do {
      const { text: name } = this.#input.parseName('a statement');
      const subscript = this.#input.parseOptionalExpression();
      if (!this.#input.nextIs(':='))
        this.#input.fail(
          this.#input.nextIs(';') || subscript.flat().some(({ text }) => text === '=')
            ? `this is no statement: an assignment has :=, as in ${name} := 1`
            : `expected := after "${name}", found "${this.#input.peek().text}"`,
          subscript.length === 0 ? this.#input.peek() : at,
        );
      this.#input.consume();
      assignments.push({ name, subscript, value: this.#input.parseExpression('a value') });
    } while (this.#input.accept('||'));
    this.#input.expectSemicolon();
    return { kind: 'assign', at, assignments };
  }
}
