/** Parses modules. Proofs are skipped, because a model checker has no use for them. */
import { TlaError } from '../errors.ts';
import type { Source, TlaLocation } from '../source.ts';
import { matchesToken } from './cursor.ts';
import { ExpressionParser } from './expressions.ts';
import { lex, moduleStart, type Token } from './lex.ts';
import { INFIX, POSTFIX } from './operators.ts';
import type { Expr, Field, Module, Param, Unit } from './tree.ts';

/** The modules of a file, in their order. Most files have one. */
export function parseModules(source: Source): Module[] {
  const modules: Module[] = [];
  let from = moduleStart(source.text, 0);
  if (from === undefined)
    throw new TlaError(
      'syntax',
      source.text.includes('\0')
        ? 'this file is not text in UTF-8: save it as UTF-8'
        : 'no module begins here: a specification starts with a line such as ---- MODULE Name ----',
      { source, line: 1, column: 1 },
    );
  while (from !== undefined) {
    const tokens = lex(source, { from, module: true });
    modules.push(new Parser(tokens).parseModule());
    from = moduleStart(source.text, tokens.at(-1)?.offset ?? source.text.length);
  }
  return modules;
}

/** Parses a single expression, such as one typed into the viewer. */
export function parseExpression(source: Source): Expr {
  const parser = new Parser(lex(source));
  return parser.parseSingleExpression();
}

const UNIT_KEYWORDS = new Set(
  (
    'CONSTANT CONSTANTS VARIABLE VARIABLES ASSUME ASSUMPTION AXIOM THEOREM LEMMA PROPOSITION ' +
    'COROLLARY LOCAL INSTANCE RECURSIVE'
  ).split(' '),
);
const THEOREM_KEYWORDS = new Set(['THEOREM', 'LEMMA', 'PROPOSITION', 'COROLLARY']);
const ASSUME_KEYWORDS = new Set(['ASSUME', 'ASSUMPTION', 'AXIOM']);
const PROOF_KEYWORDS = new Set('PROOF BY OBVIOUS OMITTED USE HIDE'.split(' '));

/** Whether a token cannot begin an expression, so that it is an operator in `WITH Op <- +`. */
const isInfixOnly = ({ kind, text }: Token) =>
  kind === 'symbol' && INFIX.has(text) && !['-', '/\\', '\\/'].includes(text);

/** For the index of each opening bracket, that of the bracket which closes it. */
function closersOf(tokens: readonly Token[]): Map<number, number> {
  const closers = new Map<number, number>();
  const open: number[] = [];
  for (const [index, { kind, text }] of tokens.entries()) {
    if (kind !== 'symbol') continue;
    if (/^[([{]$/.test(text)) open.push(index);
    else if (/^[)\]}]$/.test(text)) closers.set(open.pop() ?? -1, index);
  }
  return closers;
}

class Parser extends ExpressionParser {
  #closers: ReadonlyMap<number, number> | undefined;

  parseSingleExpression(): Expr {
    const expr = this.parseExpr();
    if (this.peekRaw().kind !== 'eof') this.fail('expected one expression');
    return expr;
  }

  parseModule(): Module {
    this.next++;
    this.expect('MODULE');
    const { name, at } = this.parseName('the name of the module');
    if (this.peekRaw().kind !== 'rule') this.fail('expected ---- after the name of the module');
    this.next++;
    const extended = this.accept('EXTENDS') ? this.parseList(() => this.parseName('a module')) : [];
    const units: Unit[] = [];
    for (;;) {
      const token = this.peekRaw();
      if (token.kind === 'end') {
        this.next++;
        return { name, at, extends: extended, units };
      }
      if (token.kind === 'eof') this.fail(`module ${name} needs ==== at its end`);
      if (token.kind === 'rule') {
        if (this.peekRaw(1).text !== 'MODULE') this.next++;
        else {
          const module = this.nesting.descend(token, () => this.parseModule());
          units.push({ kind: 'module', module, at: token });
        }
        continue;
      }
      for (const unit of this.#parseUnit()) units.push(unit);
    }
  }

  #parseUnit(): Unit[] {
    const token = this.peekRaw();
    const keyword = token.kind === 'name' ? token.text : '';
    if (keyword === 'CONSTANT' || keyword === 'CONSTANTS') {
      this.next++;
      return this.parseList(() => ({ kind: 'constant', ...this.#parseDeclaration() }));
    }
    if (keyword === 'VARIABLE' || keyword === 'VARIABLES') {
      this.next++;
      return this.parseList(() => ({ kind: 'variable', ...this.parseName('a variable') }));
    }
    if (ASSUME_KEYWORDS.has(keyword)) return [this.#parseAssumption(keyword === 'AXIOM')];
    if (THEOREM_KEYWORDS.has(keyword)) return this.#parseTheorem();
    if (PROOF_KEYWORDS.has(keyword) && !this.#isDefinitionAt(this.next)) {
      this.next++;
      this.#skipProof(token.indent);
      return [];
    }
    return this.parseDefinitions();
  }

  /** Parses a unit of a kind that is also allowed in a LET. */
  protected parseDefinitions(): Unit[] {
    if (this.accept('RECURSIVE'))
      return this.parseList(() => ({ kind: 'recursive', ...this.#parseDeclaration() }));
    const local = this.accept('LOCAL');
    if (this.nextIs('INSTANCE')) return [this.#parseInstance(undefined, [], local, this.peekRaw())];
    return [this.#parseDefinition(local)];
  }

  #parseAssumption(axiom: boolean): Unit {
    const at = this.peekRaw();
    this.next++;
    const name = matchesToken(this.peekRaw(1), '==') ? this.parseName().name : undefined;
    if (name !== undefined) this.expect('==');
    return { kind: 'assumption', name, body: this.parseExpr(), axiom, at };
  }

  #parseTheorem(): Unit[] {
    const start = this.peekRaw();
    this.next++;
    const name = matchesToken(this.peekRaw(1), '==') ? this.parseName() : undefined;
    if (name !== undefined) this.expect('==');
    let body: Expr | undefined;
    if (this.nextIs('ASSUME')) {
      this.#skipAssumptions();
    } else {
      const from = this.next;
      try {
        body = this.parseExpr();
      } catch (error) {
        if (!(error instanceof TlaError)) throw error;
        this.next = from;
        this.bulletColumn = 0;
      }
    }
    if (body === undefined || !this.#nextIsUnit()) this.#skipProof(start.indent);
    if (body === undefined) return [];
    return [{ kind: 'theorem', name: name?.name, at: name?.at ?? start, body }];
  }

  /** Skips from an ASSUME past its PROVE. Such pairs can nest. */
  #skipAssumptions(): void {
    let depth = 0;
    do {
      if (this.nextIs('ASSUME')) depth++;
      if (this.nextIs('PROVE')) depth--;
      this.next++;
    } while (depth > 0 && this.peekRaw().kind !== 'eof');
  }

  /**
   * Skips to the next line that begins a unit. A LET, or a step other than QED, can contain what
   * looks like a unit, so inside those, lines indented further than the theorem are skipped.
   */
  #skipProof(indent: number): void {
    let isInStep = false;
    let letDepth = 0;
    for (; ; this.next++) {
      const token = this.peekRaw();
      if (token.kind === 'eof' || token.kind === 'end' || token.kind === 'rule') return;
      if (this.#nextIsStep()) isInStep = true;
      else if (this.nextIs('QED')) isInStep = false;
      else if (this.nextIs('LET')) letDepth++;
      else if (this.nextIs('IN')) letDepth--;
      if ((isInStep || letDepth > 0) && token.indent > indent) continue;
      if (token.firstOnLine && this.#nextIsUnit()) return;
    }
  }

  #nextIsUnit(): boolean {
    const { kind, text } = this.peekRaw();
    return (kind === 'name' && UNIT_KEYWORDS.has(text)) || this.#isDefinitionAt(this.next);
  }

  /** Whether a step such as `<1>2.` begins here, rather than being cited. */
  #nextIsStep(): boolean {
    const { kind, text } = this.peekRaw();
    // The number of a step is a single token only at the start of a line.
    return (
      kind === 'symbol' &&
      /^<(\d+|[*+])>/.test(text + this.peekRaw(1).text + this.peekRaw(2).text) &&
      !['BY', 'ONLY', ','].some((before) => matchesToken(this.peekRaw(-1), before))
    );
  }

  /** Whether `Name`, `Name(…)`, `Name[…]`, `a + b`, `-. a` or `a ^+`, then `==`, begins here. */
  #isDefinitionAt(start: number): boolean {
    const tokenAt = (index: number) => this.tokens[index] as Token | undefined;
    const nameIndex = matchesToken(tokenAt(start) as Token, '-.') ? start + 1 : start;
    if (tokenAt(nameIndex)?.kind !== 'name') return false;
    let next = nameIndex + 1;
    const afterName = tokenAt(next);
    if (afterName?.kind === 'symbol' && (afterName.text === '(' || afterName.text === '[')) {
      this.#closers ??= closersOf(this.tokens);
      next = (this.#closers.get(next) ?? this.tokens.length) + 1;
    } else if (
      afterName?.kind === 'symbol' &&
      INFIX.has(afterName.text) &&
      tokenAt(next + 1)?.kind === 'name'
    )
      next += 2;
    else if (afterName?.kind === 'symbol' && POSTFIX.has(afterName.text)) next++;
    const end = tokenAt(next);
    return end !== undefined && matchesToken(end, '==');
  }

  /** `x`, `F(_, _)`, `_ + _`, `-. _` or `_ ^+`. */
  #parseDeclaration(): Param {
    if (this.accept('_')) {
      const token = this.peekRaw();
      this.next++;
      if (!POSTFIX.has(token.text)) this.expect('_');
      return { name: token.text, at: token, arity: POSTFIX.has(token.text) ? 1 : 2 };
    }
    if (this.nextIs('-.')) {
      const at = this.peekRaw();
      this.next++;
      this.expect('_');
      return { name: '-.', at, arity: 1 };
    }
    const name = this.parseName();
    if (!this.accept('(')) return { ...name, arity: 0 };
    const placeholders = this.parseList(() => this.expect('_'));
    this.expect(')');
    return { ...name, arity: placeholders.length };
  }

  #parseDefinition(local: boolean): Unit {
    const first = this.peek();
    if (first === undefined) this.fail('expected a definition');
    const at = first as Token;
    if (matchesToken(at, '-.') || matchesToken(at, '-')) {
      this.next++;
      const params = [{ ...this.parseName(), arity: 0 }];
      return this.#finishDefinition('-.', params, local, at);
    }
    const name = this.parseName('a definition, such as Name == …');
    const symbol = this.peek();
    if (symbol?.kind === 'symbol' && INFIX.has(symbol.text) && !matchesToken(symbol, '=')) {
      this.next++;
      const params = [name, this.parseName()].map((param) => ({ ...param, arity: 0 }));
      return this.#finishDefinition(symbol.text, params, local, at);
    }
    if (symbol?.kind === 'symbol' && POSTFIX.has(symbol.text)) {
      this.next++;
      return this.#finishDefinition(symbol.text, [{ ...name, arity: 0 }], local, at);
    }
    if (this.accept('(')) {
      const params = this.parseList(() => this.#parseDeclaration());
      this.expect(')');
      return this.#finishDefinition(name.name, params, local, at);
    }
    if (this.accept('[')) {
      const bounds = this.parseBounds();
      this.expect(']');
      this.expect('==');
      const body = this.parseExpr();
      const value: Expr = { kind: 'function', bounds, body, self: name.name, at };
      return { kind: 'definition', ...name, params: [], body: value, local };
    }
    return this.#finishDefinition(name.name, [], local, at);
  }

  #finishDefinition(name: string, params: readonly Param[], local: boolean, at: TlaLocation): Unit {
    this.expect('==');
    if (this.nextIs('INSTANCE')) return this.#parseInstance(name, params, local, at);
    return { kind: 'definition', name, at, params, body: this.parseExpr(), local };
  }

  #parseInstance(
    name: string | undefined,
    params: readonly Param[],
    local: boolean,
    at: TlaLocation,
  ): Unit {
    this.expect('INSTANCE');
    const { name: module } = this.parseName('a module');
    const substituted = new Set<string>();
    const parseSubstitution = (): Field => {
      const token = this.peekRaw();
      if (token.kind === 'symbol') this.next++;
      else this.parseName();
      if (substituted.has(token.text))
        throw new TlaError('syntax', `${token.text} is substituted twice`, token);
      substituted.add(token.text);
      this.expect('<-');
      const value = this.parseArgument(isInfixOnly(this.peekRaw()));
      return { name: token.text, at: token, value };
    };
    const substitutions = this.accept('WITH') ? this.parseList(parseSubstitution) : [];
    return { kind: 'instance', name, params, module, substitutions, local, at };
  }
}
