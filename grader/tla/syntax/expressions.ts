/** Parses expressions: operators by precedence climbing, bulleted lists by their indentation. */

import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { Cursor, isWord, quote } from './cursor.ts';
import type { Token } from './lex.ts';
import { INFIX, POSTFIX, PREFIX, type Precedence } from './operators.ts';
import type { Bound, Expr, ExprOf, Field, Name, PathPart, Selector, Unit, Update } from './tree.ts';

/** Which of two adjacent operators takes the operand between them; undefined if ambiguous. */
function tighterSide(
  first: Precedence,
  second: Precedence,
  same: boolean,
): 'left' | 'right' | undefined {
  if (first.low > second.high) return 'left';
  if (first.high < second.low) return 'right';
  if (first.prefix && first.low === first.high) return 'left';
  return same && first.isLeftAssociative ? 'left' : undefined;
}

/** Every later pass recurses as deep as the parser, and must not overflow the stack. */
const NESTING_MAX = 500;

interface OuterOperator {
  readonly symbol: string;
  readonly precedence: Precedence;
}

export abstract class ExpressionParser extends Cursor {
  /** Parenthesized expressions and bulleted lists, which are not flattened: `(a /\ b) /\ c`. */
  readonly #delimited = new Set<Expr>();
  #depth = 0;

  /** Parses the next definition of a LET. */
  protected abstract definitions(): Unit[];

  /** Parses an expression up to the first operator that binds less tightly than `outer`. */
  protected expression(outer?: OuterOperator): Expr {
    if (++this.#depth > NESTING_MAX)
      throw new TlaError(
        'syntax',
        `this is nested more than ${NESTING_MAX} deep: give its parts names`,
        this.raw(),
      );
    try {
      return this.#operations(outer);
    } finally {
      this.#depth--;
    }
  }

  #operations(outer: OuterOperator | undefined): Expr {
    let left = this.#operand();
    for (;;) {
      const prefixLength = this.#instancePrefixLength();
      const token = prefixLength === 0 ? this.peek() : this.raw(prefixLength);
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
      for (; this.raw() !== token; this.next++) path.push({ ...this.name(), args: [] });
      this.next++;
      const right = this.expression({ symbol: token.text, precedence });
      left =
        path.length === 0
          ? this.#infix(token, left, right)
          : { ...operation(token.text, [left, right], token), path };
    }
  }

  /** The number of tokens of `I!J!` in front of an infix operator, as in `a I!J!+ b`. */
  #instancePrefixLength(): number {
    let length = 0;
    if (this.peek() === undefined) return length;
    while (this.raw(length).kind === 'name' && isWord(this.raw(length + 1), '!')) length += 2;
    return isWord(this.raw(length), '=') ? 0 : length;
  }

  #infix(at: Token, left: Expr, right: Expr): Expr {
    const kind = { '/\\': 'and', '\\/': 'or', '\\X': 'times' }[at.text] as
      | 'and'
      | 'or'
      | 'times'
      | undefined;
    if (kind === undefined) return operation(at.text, [left, right], at);
    const before = left.kind === kind && !this.#delimited.has(left) ? left.items : [left];
    return { kind, items: [...before, right], at: kind === 'times' ? at : left.at };
  }

  #operand(): Expr {
    const token = this.peek();
    if (token === undefined) this.fail('expected an expression');
    const at = token as Token;
    const precedence = at.kind === 'symbol' || at.kind === 'name' ? PREFIX.get(at.text) : undefined;
    if (precedence === undefined) return this.#postfix(this.#primary(at));
    this.next++;
    const body = this.expression({ symbol: at.text, precedence });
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

  #postfix(of: Expr): Expr {
    let expr = of;
    for (;;) {
      const at = this.peek();
      if (at?.kind !== 'symbol') return expr;
      if (at.text === '[') {
        this.next++;
        const args = this.list(() => this.expression());
        this.expect(']');
        expr = { kind: 'apply', of: expr, args, at };
      } else if (at.text === '.') {
        this.next++;
        const field = this.raw();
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

  #primary(at: Token): Expr {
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
    if (at.kind === 'name') return this.#word(at);
    if (at.kind !== 'symbol') this.fail('expected an expression');
    switch (at.text) {
      case '/\\':
      case '\\/':
        return this.#bullets(at);
      case '\\A':
      case '\\E':
      case '\\AA':
      case '\\EE':
        return this.#quantifier(at);
      case '@':
        this.next++;
        return { kind: 'old', at };
      case 'WF_':
      case 'SF_': {
        this.next++;
        const subscript = this.#subscript();
        this.expect('(');
        const action = this.expression();
        this.expect(')');
        return { kind: 'fair', strong: at.text === 'SF_', action, subscript, at };
      }
      case '(':
        return this.#parentheses();
      case '<<':
        return this.#tuple(at);
      case '{':
        return this.#braces(at);
      case '[':
        return this.#brackets(at);
      case '-.':
        this.next++;
        return operation('-.', this.#arguments(), at);
      default:
        // An operator can also be applied in front of its arguments: `+(1, 2)`.
        if (!(INFIX.has(at.text) || POSTFIX.has(at.text)) || !isWord(this.raw(1), '('))
          return this.fail('expected an expression');
        this.next++;
        return operation(at.text, this.#arguments(), at);
    }
  }

  #parentheses(): Expr {
    this.expect('(');
    const inner = this.expression();
    this.expect(')');
    this.#delimited.add(inner);
    return inner;
  }

  /** A list whose items begin with the same symbol in the same column. */
  #bullets(at: Token): Expr {
    const outer = this.margin;
    this.margin = at.indent;
    const items: Expr[] = [];
    do {
      this.next++;
      items.push(this.expression());
    } while (this.raw().indent === at.indent && isWord(this.raw(), at.text));
    this.margin = outer;
    const list: Expr = { kind: at.text === '/\\' ? 'and' : 'or', items, at };
    this.#delimited.add(list);
    return list;
  }

  #quantifier(at: Token): Expr {
    this.next++;
    const bounds: Bound[] = [];
    let free: Name[] = [];
    do {
      const tuple = this.accept('<<');
      const names = this.list(() => this.name('a bound variable'));
      if (tuple) this.expect('>>');
      if (!this.accept('\\in')) {
        if (tuple || bounds.length > 0) this.fail(`expected ${quote('\\in')}`);
        free = names;
        break;
      }
      bounds.push({ names, tuple, set: this.expression() });
    } while (this.accept(','));
    this.expect(':', ` after what ${at.text} binds`);
    return { kind: 'quantifier', symbol: at.text, bounds, free, body: this.expression(), at };
  }

  protected bounds(): Bound[] {
    return this.list(() => {
      const tuple = this.accept('<<');
      const names = this.list(() => this.name('a bound variable'));
      if (tuple) this.expect('>>');
      this.expect('\\in');
      return { names, tuple, set: this.expression() };
    });
  }

  #tuple(at: Token): Expr {
    this.next++;
    if (this.accept('>>')) return { kind: 'tuple', items: [], at };
    const items = this.list(() => this.expression());
    const [action] = items;
    if (items.length === 1 && action !== undefined && this.accept('>>_'))
      return { kind: 'angle', action, subscript: this.#subscript(), at };
    this.expect('>>');
    return { kind: 'tuple', items, at };
  }

  #braces(at: Token): Expr {
    this.next++;
    if (this.accept('}')) return { kind: 'set', items: [], at };
    const first = this.expression();
    if (this.accept(':')) {
      const bound = this.#asBound(first);
      const expr: Expr =
        bound === undefined
          ? { kind: 'map', bounds: this.bounds(), body: first, at }
          : { kind: 'filter', bound, body: this.expression(), at };
      this.expect('}');
      return expr;
    }
    const items = [first];
    while (this.accept(',')) items.push(this.expression());
    this.expect('}');
    return { kind: 'set', items, at };
  }

  #brackets(at: Token): Expr {
    this.next++;
    const first = this.raw();
    const second = this.raw(1);
    if (first.kind === 'name' && isWord(second, '|->'))
      return { kind: 'record', fields: this.#fields('|->'), at };
    if (first.kind === 'name' && isWord(second, ':'))
      return { kind: 'records', fields: this.#fields(':'), at };
    if (first.kind === 'name' && isWord(second, ',')) return this.#function(this.bounds(), at);
    const expr = this.expression();
    if (this.is('|->') || this.is(',')) {
      const bound = this.#asBound(expr);
      if (bound === undefined) this.fail(`expected a bound variable, as in [x \\in S |-> …]`, at);
      const rest = this.accept(',') ? this.bounds() : [];
      return this.#function([bound as Bound, ...rest], at);
    }
    if (this.accept(']_')) return { kind: 'box', action: expr, subscript: this.#subscript(), at };
    if (this.accept('->')) {
      const to = this.expression();
      this.expect(']');
      return { kind: 'functions', from: expr, to, at };
    }
    this.expect('EXCEPT');
    const updates = this.list(() => this.#update());
    this.expect(']');
    return { kind: 'except', of: expr, updates, at };
  }

  #function(bounds: readonly Bound[], at: Token): Expr {
    this.expect('|->');
    const body = this.expression();
    this.expect(']');
    return { kind: 'function', bounds, body, self: undefined, at };
  }

  #fields(separator: string): Field[] {
    const fields = this.list(() => {
      const token = this.raw();
      if (token.kind !== 'name') this.fail('expected the name of a field');
      this.next++;
      this.expect(separator);
      return { name: token.text, at: token, value: this.expression() };
    });
    this.expect(']');
    return fields;
  }

  #update(): Update {
    const at = this.raw();
    this.expect('!', ', as in [f EXCEPT ![x] = y]');
    const path: Expr[] = [];
    for (;;) {
      const token = this.raw();
      if (this.accept('.')) {
        const field = this.raw();
        if (field.kind !== 'name') this.fail('expected the name of a field');
        this.next++;
        path.push({ kind: 'string', value: field.text, at: field });
      } else if (this.accept('[')) {
        const keys = this.list(() => this.expression());
        this.expect(']');
        path.push(
          keys.length === 1 ? (keys[0] as Expr) : { kind: 'tuple', items: keys, at: token },
        );
      } else break;
    }
    if (path.length === 0) this.fail('expected [ or . after !');
    this.expect('=');
    return { path, value: this.expression(), at };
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
  #subscript(): Expr {
    const at = this.peek();
    if (at?.kind !== 'name') return this.#postfix(this.#primary(at ?? this.raw()));
    const path: PathPart[] = [];
    let { name } = this.name();
    while (this.accept('!')) {
      path.push({ name, at, args: [] });
      name = this.name().name;
    }
    return { kind: 'operation', path, name, args: [], selectors: [], at };
  }

  #word(at: Token): Expr {
    switch (at.text) {
      case 'IF': {
        this.next++;
        const test = this.expression();
        this.expect('THEN');
        const whenTrue = this.expression();
        this.expect('ELSE');
        return { kind: 'if', test, whenTrue, whenFalse: this.expression(), at };
      }
      case 'CASE':
        return this.#case(at);
      case 'LET': {
        this.next++;
        const units: Unit[] = [];
        while (!this.is('IN')) units.push(...this.definitions());
        this.expect('IN');
        return { kind: 'let', units, body: this.expression(), at };
      }
      case 'CHOOSE': {
        this.next++;
        const tuple = this.accept('<<');
        const names = tuple ? this.list(() => this.name()) : [this.name()];
        if (tuple) this.expect('>>');
        const set = this.accept('\\in') ? this.expression() : undefined;
        this.expect(':', ' after what CHOOSE binds');
        return { kind: 'choose', names, tuple, set, body: this.expression(), at };
      }
      case 'LAMBDA': {
        this.next++;
        const params = this.list(() => ({ ...this.name(), arity: 0 }));
        this.expect(':');
        return { kind: 'lambda', params, body: this.expression(), at };
      }
      default:
        return this.#reference(at);
    }
  }

  #case(at: Token): Expr {
    this.next++;
    const arms: { test: Expr; value: Expr }[] = [];
    let other: Expr | undefined;
    do {
      if (this.accept('OTHER')) {
        this.expect('->');
        other = this.expression();
        break;
      }
      const test = this.expression();
      this.expect('->');
      arms.push({ test, value: this.expression() });
    } while (this.accept('[]'));
    return { kind: 'case', arms, other, at };
  }

  /** A name with arguments, perhaps of an instance: `Op(x)`, `I(x)!Op(y)`, `Init!1`. */
  #reference(at: Token): Expr {
    const path: PathPart[] = [];
    const selectors: Selector[] = [];
    let part: PathPart = { name: this.name('an expression').name, at, args: this.#arguments() };
    if (this.accept('::')) return { ...this.expression(), label: part.name };
    // No module defines `=`, so `x != y` is an error, and it should be reported at the `!`.
    while (this.is('!') && !isWord(this.raw(1), '=')) {
      this.next++;
      const token = this.raw();
      if (token.kind === 'number' || isWord(token, ':')) {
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
      const name = token.kind === 'symbol' ? { name: token.text, at: token } : this.name();
      part = { ...name, args: this.#arguments() };
    }
    return { kind: 'operation', path, name: part.name, args: part.args, selectors, at };
  }

  #arguments(): Expr[] {
    if (!this.accept('(')) return [];
    const args = this.list(() => this.argument());
    this.expect(')');
    return args;
  }

  /** An expression, or an operator such as the `+` of `Fold(+, 0, s)`. */
  protected argument(isOperatorExpected = false): Expr {
    const token = this.raw();
    const after = this.raw(1);
    const ends = isWord(after, ',') || isWord(after, ')');
    if ((ends || isOperatorExpected) && isOperator(token)) {
      this.next++;
      return operation(token.text, [], token);
    }
    return this.expression();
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
