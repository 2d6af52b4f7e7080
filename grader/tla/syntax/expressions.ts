/** Parses expressions: operators by precedence climbing, bulleted lists by their indentation. */

import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { Cursor, matchesToken, quote } from './cursor.ts';
import type { Token } from './lex.ts';
import { NestingLimit } from './nesting.ts';
import { INFIX, POSTFIX, PREFIX, type Precedence } from './operators.ts';
import type { Bound, Expr, ExprOf, Field, Name, PathPart, Selector, Unit, Update } from './tree.ts';

/** Which of two adjacent operators takes the operand between them; undefined if ambiguous. */
function tighterSide(
  first: Precedence,
  second: Precedence,
  isSameOperator: boolean,
): 'left' | 'right' | undefined {
  if (first.low > second.high) return 'left';
  if (first.high < second.low) return 'right';
  if (first.prefix && first.low === first.high) return 'left';
  return isSameOperator && first.isLeftAssociative ? 'left' : undefined;
}

interface OuterOperator {
  readonly symbol: string;
  readonly precedence: Precedence;
}

export abstract class ExpressionParser extends Cursor {
  /** Parenthesized expressions and bulleted lists, which are not flattened: `(a /\ b) /\ c`. */
  readonly #delimited = new Set<Expr>();
  protected readonly nesting = new NestingLimit();

  /** Parses the next definition of a LET. */
  protected abstract parseDefinitions(): Unit[];

  /** Parses an expression up to the first operator that binds less tightly than `outer`. */
  protected parseExpr(outer?: OuterOperator): Expr {
    return this.nesting.descend(this.peekRaw(), () => this.#parseOperations(outer));
  }

  #parseOperations(outer: OuterOperator | undefined): Expr {
    let left = this.#parseOperand();
    for (;;) {
      const prefixLength = this.#instancePrefixLength();
      const token = prefixLength === 0 ? this.peek() : this.peekRaw(prefixLength);
      const precedence = token?.kind === 'symbol' ? INFIX.get(token.text) : undefined;
      if (token === undefined || precedence === undefined) return left;
      if (outer !== undefined) {
        const side = tighterSide(outer.precedence, precedence, outer.symbol === token.text);
        if (side === 'left') return left;
        if (side === undefined)
          throw new TlaError(
            'syntax',
            `${quote(outer.symbol)} and ${quote(token.text)} bind equally: put parentheses around one of them`,
            token,
          );
      }
      const path: PathPart[] = [];
      for (; this.peekRaw() !== token; this.next++) path.push({ ...this.parseName(), args: [] });
      this.next++;
      const right = this.parseExpr({ symbol: token.text, precedence });
      left =
        path.length === 0
          ? this.#buildInfix(token, left, right)
          : { ...operation(token.text, [left, right], token), path };
    }
  }

  /** The number of tokens of `I!J!` in front of an infix operator, as in `a I!J!+ b`. */
  #instancePrefixLength(): number {
    let length = 0;
    if (this.peek() === undefined) return length;
    while (this.peekRaw(length).kind === 'name' && matchesToken(this.peekRaw(length + 1), '!'))
      length += 2;
    return matchesToken(this.peekRaw(length), '=') ? 0 : length;
  }

  #buildInfix(at: Token, left: Expr, right: Expr): Expr {
    const kind = { '/\\': 'and', '\\/': 'or', '\\X': 'times' }[at.text] as
      | 'and'
      | 'or'
      | 'times'
      | undefined;
    if (kind === undefined) return operation(at.text, [left, right], at);
    const leftItems = left.kind === kind && !this.#delimited.has(left) ? left.items : [left];
    // `left` is dropped, and a copy of its items for each operator would take quadratic time.
    (leftItems as Expr[]).push(right);
    return { kind, items: leftItems, at: kind === 'times' ? at : left.at };
  }

  #parseOperand(): Expr {
    const token = this.peek();
    if (token === undefined) this.fail('expected an expression');
    const at = token as Token;
    const precedence = at.kind === 'symbol' || at.kind === 'name' ? PREFIX.get(at.text) : undefined;
    if (precedence === undefined) return this.#parsePostfix(this.#parsePrimary(at));
    this.next++;
    const body = this.parseExpr({ symbol: at.text, precedence });
    switch (at.text) {
      case 'ENABLED':
        return { kind: 'enabled', body, at };
      case 'UNCHANGED':
        return { kind: 'unchanged', body, at };
      case '[]':
        return { kind: 'always', body, at };
      case '<>':
        return { kind: 'eventually', body, at };
      case '-':
        if (body.kind === 'number') return { kind: 'number', value: -body.value, at };
        return operation('-.', [body], at);
      default:
        return operation(at.text, [body], at);
    }
  }

  #parsePostfix(operand: Expr): Expr {
    let expr = operand;
    for (;;) {
      const at = this.peek();
      if (at?.kind !== 'symbol') return expr;
      if (at.text === '[') {
        this.next++;
        const args = this.parseList(() => this.parseExpr());
        this.expect(']');
        expr = { kind: 'apply', of: expr, args, at };
      } else if (at.text === '.') {
        this.next++;
        const field = this.peekRaw();
        if (field.kind !== 'name') this.fail('expected the name of a field');
        this.next++;
        expr = { kind: 'field', of: expr, name: field.text, at };
      } else if (at.text === "'") {
        this.next++;
        expr = { kind: 'prime', body: expr, at: expr.at };
      } else if (POSTFIX.has(at.text)) {
        this.next++;
        expr = operation(at.text, [expr], at);
      } else return expr;
    }
  }

  #parsePrimary(at: Token): Expr {
    if (at.kind === 'number') {
      this.next++;
      if (at.text.includes('.')) return { kind: 'decimal', text: at.text, at };
      if (!Number.isSafeInteger(Number(at.text)))
        throw new TlaError(
          'syntax',
          `${at.text} is beyond the integers that can be computed here (2^53)`,
          at,
        );
      return { kind: 'number', value: Number(at.text), at };
    }
    if (at.kind === 'string') {
      this.next++;
      return { kind: 'string', value: at.text, at };
    }
    if (at.kind === 'name') return this.#parseKeywordOrName(at);
    if (at.kind !== 'symbol') this.fail('expected an expression');
    switch (at.text) {
      case '/\\':
      case '\\/':
        return this.#parseJunctionList(at);
      case '\\A':
      case '\\E':
      case '\\AA':
      case '\\EE':
        return this.#parseQuantifier(at);
      case '@':
        this.next++;
        return { kind: 'old', at };
      case 'WF_':
      case 'SF_': {
        this.next++;
        const subscript = this.#parseSubscript();
        this.expect('(');
        const action = this.parseExpr();
        this.expect(')');
        return { kind: 'fair', strong: at.text === 'SF_', action, subscript, at };
      }
      case '(':
        return this.#parseParentheses();
      case '<<':
        return this.#parseTuple(at);
      case '{':
        return this.#parseBraces(at);
      case '[':
        return this.#parseBrackets(at);
      case '-.':
        this.next++;
        return operation('-.', this.#parseArguments(), at);
      default:
        // An infix or postfix operator can also be called like a function: `+(1, 2)`.
        if (!(INFIX.has(at.text) || POSTFIX.has(at.text)) || !matchesToken(this.peekRaw(1), '('))
          return this.fail('expected an expression');
        this.next++;
        return operation(at.text, this.#parseArguments(), at);
    }
  }

  #parseParentheses(): Expr {
    this.expect('(');
    const inner = this.parseExpr();
    this.expect(')');
    this.#delimited.add(inner);
    return inner;
  }

  /** A list whose items begin with the same symbol in the same column. */
  #parseJunctionList(at: Token): Expr {
    const outer = this.bulletColumn;
    this.bulletColumn = at.indent;
    const items: Expr[] = [];
    do {
      this.next++;
      items.push(this.parseExpr());
    } while (this.peekRaw().indent === at.indent && matchesToken(this.peekRaw(), at.text));
    this.bulletColumn = outer;
    const list: Expr = { kind: at.text === '/\\' ? 'and' : 'or', items, at };
    this.#delimited.add(list);
    return list;
  }

  #parseQuantifier(at: Token): Expr {
    this.next++;
    const bounds: Bound[] = [];
    let unboundedNames: Name[] = [];
    do {
      const tuple = this.accept('<<');
      const names = this.parseList(() => this.parseName('a bound variable'));
      if (tuple) this.expect('>>');
      if (!this.accept('\\in')) {
        if (tuple || bounds.length > 0) this.fail(`expected ${quote('\\in')}`);
        unboundedNames = names;
        break;
      }
      bounds.push({ names, tuple, set: this.parseExpr() });
    } while (this.accept(','));
    this.expect(':', ` after what ${at.text} binds`);
    return {
      kind: 'quantifier',
      symbol: at.text,
      bounds,
      unboundedNames,
      body: this.parseExpr(),
      at,
    };
  }

  protected parseBounds(): Bound[] {
    return this.parseList(() => {
      const tuple = this.accept('<<');
      const names = this.parseList(() => this.parseName('a bound variable'));
      if (tuple) this.expect('>>');
      this.expect('\\in');
      return { names, tuple, set: this.parseExpr() };
    });
  }

  #parseTuple(at: Token): Expr {
    this.next++;
    if (this.accept('>>')) return { kind: 'tuple', items: [], at };
    const items = this.parseList(() => this.parseExpr());
    const [action] = items;
    if (items.length === 1 && action !== undefined && this.accept('>>_'))
      return { kind: 'angle', action, subscript: this.#parseSubscript(), at };
    this.expect('>>');
    return { kind: 'tuple', items, at };
  }

  #parseBraces(at: Token): Expr {
    this.next++;
    if (this.accept('}')) return { kind: 'set', items: [], at };
    const first = this.parseExpr();
    if (this.accept(':')) {
      const bound = this.#asBound(first);
      const expr: Expr =
        bound === undefined
          ? { kind: 'map', bounds: this.parseBounds(), body: first, at }
          : { kind: 'filter', bound, body: this.parseExpr(), at };
      this.expect('}');
      return expr;
    }
    const items = [first];
    while (this.accept(',')) items.push(this.parseExpr());
    this.expect('}');
    return { kind: 'set', items, at };
  }

  #parseBrackets(at: Token): Expr {
    this.next++;
    const first = this.peekRaw();
    const second = this.peekRaw(1);
    if (first.kind === 'name' && matchesToken(second, '|->'))
      return { kind: 'record', fields: this.#parseFields('|->'), at };
    if (first.kind === 'name' && matchesToken(second, ':'))
      return { kind: 'records', fields: this.#parseFields(':'), at };
    if (first.kind === 'name' && matchesToken(second, ','))
      return this.#parseFunction(this.parseBounds(), at);
    const expr = this.parseExpr();
    if (this.nextIs('|->') || this.nextIs(',')) {
      const bound = this.#asBound(expr);
      if (bound === undefined) this.fail(`expected a bound variable, as in [x \\in S |-> …]`, at);
      const rest = this.accept(',') ? this.parseBounds() : [];
      return this.#parseFunction([bound as Bound, ...rest], at);
    }
    if (this.accept(']_'))
      return { kind: 'box', action: expr, subscript: this.#parseSubscript(), at };
    if (this.accept('->')) {
      const to = this.parseExpr();
      this.expect(']');
      return { kind: 'functions', from: expr, to, at };
    }
    this.expect('EXCEPT');
    const updates = this.parseList(() => this.#parseUpdate());
    this.expect(']');
    return { kind: 'except', of: expr, updates, at };
  }

  #parseFunction(bounds: readonly Bound[], at: Token): Expr {
    this.expect('|->');
    const body = this.parseExpr();
    this.expect(']');
    return { kind: 'function', bounds, body, self: undefined, at };
  }

  #parseFields(separator: string): Field[] {
    const fields = this.parseList(() => {
      const token = this.peekRaw();
      if (token.kind !== 'name') this.fail('expected the name of a field');
      this.next++;
      this.expect(separator);
      return { name: token.text, at: token, value: this.parseExpr() };
    });
    this.expect(']');
    return fields;
  }

  #parseUpdate(): Update {
    const at = this.peekRaw();
    this.expect('!', ', as in [f EXCEPT ![x] = y]');
    const path: Expr[] = [];
    for (;;) {
      const token = this.peekRaw();
      if (this.accept('.')) {
        const field = this.peekRaw();
        if (field.kind !== 'name') this.fail('expected the name of a field');
        this.next++;
        path.push({ kind: 'string', value: field.text, at: field });
      } else if (this.accept('[')) {
        const keys = this.parseList(() => this.parseExpr());
        this.expect(']');
        path.push(
          keys.length === 1 ? (keys[0] as Expr) : { kind: 'tuple', items: keys, at: token },
        );
      } else break;
    }
    if (path.length === 0) this.fail('expected [ or . after !');
    this.expect('=');
    return { path, value: this.parseExpr(), at };
  }

  /** Reinterprets `x \in S` or `<<x, y>> \in S` as a binder rather than a membership test. */
  #asBound(expr: Expr): Bound | undefined {
    if (expr.kind !== 'operation' || expr.name !== '\\in' || this.#delimited.has(expr)) return;
    const [left, set] = expr.args;
    if (left === undefined || set === undefined) return;
    const items = left.kind === 'tuple' ? left.items : [left];
    const names = items.flatMap((item) =>
      item.kind === 'operation' && item.args.length + item.path.length === 0
        ? [{ name: item.name, at: item.at }]
        : [],
    );
    if (names.length < items.length || names.length === 0) return;
    return { names, tuple: left.kind === 'tuple', set };
  }

  /** What follows the underscore of `[A]_v`: a name or something in brackets. */
  #parseSubscript(): Expr {
    const at = this.peek();
    if (at?.kind !== 'name')
      return this.nesting.descend(this.peekRaw(), () =>
        this.#parsePostfix(this.#parsePrimary(this.peekRaw())),
      );
    const path: PathPart[] = [];
    let { name } = this.parseName();
    while (this.accept('!')) {
      path.push({ name, at, args: [] });
      name = this.parseName().name;
    }
    return { kind: 'operation', path, name, args: [], selectors: [], at };
  }

  #parseKeywordOrName(at: Token): Expr {
    switch (at.text) {
      case 'IF': {
        this.next++;
        const test = this.parseExpr();
        this.expect('THEN');
        const whenTrue = this.parseExpr();
        this.expect('ELSE');
        return { kind: 'if', test, whenTrue, whenFalse: this.parseExpr(), at };
      }
      case 'CASE':
        return this.#parseCase(at);
      case 'LET': {
        this.next++;
        const units: Unit[][] = [];
        while (!this.nextIs('IN')) units.push(this.parseDefinitions());
        this.expect('IN');
        return { kind: 'let', units: units.flat(), body: this.parseExpr(), at };
      }
      case 'CHOOSE': {
        this.next++;
        const tuple = this.accept('<<');
        const names = tuple ? this.parseList(() => this.parseName()) : [this.parseName()];
        if (tuple) this.expect('>>');
        const set = this.accept('\\in') ? this.parseExpr() : undefined;
        this.expect(':', ' after what CHOOSE binds');
        return { kind: 'choose', names, tuple, set, body: this.parseExpr(), at };
      }
      case 'LAMBDA': {
        this.next++;
        const params = this.parseList(() => ({ ...this.parseName(), arity: 0 }));
        this.expect(':');
        return { kind: 'lambda', params, body: this.parseExpr(), at };
      }
      default:
        return this.#parseReference(at);
    }
  }

  #parseCase(at: Token): Expr {
    this.next++;
    const arms: { test: Expr; value: Expr }[] = [];
    let other: Expr | undefined;
    do {
      if (this.accept('OTHER')) {
        this.expect('->');
        other = this.parseExpr();
        break;
      }
      const test = this.parseExpr();
      this.expect('->');
      arms.push({ test, value: this.parseExpr() });
    } while (this.accept('[]'));
    return { kind: 'case', arms, other, at };
  }

  /** A name with arguments, perhaps of an instance: `Op(x)`, `I(x)!Op(y)`, `Init!1`. */
  #parseReference(at: Token): Expr {
    const path: PathPart[] = [];
    const selectors: Selector[] = [];
    let part: PathPart = {
      name: this.parseName('an expression').name,
      at,
      args: this.#parseArguments(),
    };
    if (this.accept('::')) return { ...this.parseExpr(), label: part.name };
    // No module defines `=`, so `x != y` is an error, and it should be reported at the `!`.
    while (this.nextIs('!') && !matchesToken(this.peekRaw(1), '=')) {
      this.next++;
      const token = this.peekRaw();
      if (token.kind === 'number' || matchesToken(token, ':')) {
        this.next++;
        selectors.push(token.kind === 'number' ? Number(token.text) : ':');
        continue;
      }
      if (selectors.length > 0 || (token.kind === 'symbol' && !isOperator(token)))
        throw new TlaError(
          'syntax',
          `the part ${quote(`!${token.text}`)} of an expression cannot be selected; numbers and ! : can`,
          token,
        );
      path.push(part);
      if (token.kind === 'symbol') this.next++;
      const name = token.kind === 'symbol' ? { name: token.text, at: token } : this.parseName();
      part = { ...name, args: this.#parseArguments() };
    }
    return { kind: 'operation', path, name: part.name, args: part.args, selectors, at };
  }

  #parseArguments(): Expr[] {
    if (!this.accept('(')) return [];
    const args = this.parseList(() => this.parseArgument());
    this.expect(')');
    return args;
  }

  /** An expression, or an operator such as the `+` of `Fold(+, 0, s)`. */
  protected parseArgument(isOperatorExpected = false): Expr {
    const token = this.peekRaw();
    const nextToken = this.peekRaw(1);
    const endsArgument = matchesToken(nextToken, ',') || matchesToken(nextToken, ')');
    if ((endsArgument || isOperatorExpected) && isOperator(token)) {
      this.next++;
      return operation(token.text, [], token);
    }
    return this.parseExpr();
  }
}

/** Whether a token names an operator that is not written like a call. */
function isOperator({ kind, text }: Token): boolean {
  if (kind !== 'symbol' && kind !== 'name') return false;
  return INFIX.has(text) || PREFIX.has(text) || POSTFIX.has(text) || text === '-.';
}

function operation(name: string, args: readonly Expr[], at: TlaLocation): ExprOf<'operation'> {
  return { kind: 'operation', path: [], name, args, selectors: [], at };
}
