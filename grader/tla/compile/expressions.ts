/** Turns expressions into JavaScript. Quantifiers become loops, and what depends on nothing is computed once. */
import { TlaError } from '../errors.ts';
import type { Binder, Core, CoreOf, Local, Pattern, Type } from '../meaning/core.ts';
import { atLeast, atMost, INTERVAL } from '../stdlib/arithmetic.ts';
import { DIFFERENCE, EQUAL, IN, NOT_IN, UNEQUAL, UNION } from '../stdlib/language.ts';
import { StringValue } from '../values/atoms.ts';
import { recordDomain, sequenceDomain } from '../values/value.ts';
import { type Code, Env, type Mode, type Piece, primedMode } from './code.ts';
import { Definitions } from './definitions.ts';
import { NEVER_KEPT } from './names.ts';

export abstract class Expressions extends Definitions {
  readonly #kept = new Map<Core, string>();

  /** `ENABLED A` */
  protected abstract enabled(node: CoreOf<'enabled'>, env: Env, mode: Mode, out: Piece[]): Code;

  expr(node: Core, env: Env, mode: Mode, out: Piece[]): Code {
    if (this.isConstant(node)) {
      const js = this.#keep(node);
      return { js: `(${js}??${js}_())`, type: this.typeOf(node), simple: false };
    }
    if (
      node.kind === 'call' &&
      env.find(node.definition) === undefined &&
      this.analysis.isDrawn(node.definition)
    ) {
      const js = this.#keep(node);
      const name = JSON.stringify(node.definition.name);
      return { js: `(${js}??drawn(${name},${js}_))`, type: this.typeOf(node), simple: false };
    }
    if (!this.located || NEVER_KEPT.has(node.kind) || node.kind === 'variable')
      return node.kind === 'failure' && this.located
        ? this.#noted(node, env, mode, out)
        : this.#code(node, env, mode, out);
    return this.#noted(node, env, mode, out);
  }

  /** An expression that has to be TRUE or FALSE. */
  truth(node: Core, env: Env, mode: Mode, out: Piece[]): string {
    const code = this.expr(node, env, mode, out);
    if (code.type === 'boolean') return code.js;
    if (!this.located) return `truth(${code.js})`;
    const js = this.name('t');
    out.push(
      `let ${js};try{${js}=truth(${code.js});}catch(e){passOn(e,${this.constant(node.at)})}`,
    );
    return js;
  }

  #noted(node: Core, env: Env, mode: Mode, out: Piece[]): Code {
    const js = this.name('t');
    const inner: Piece[] = [];
    const code = this.#code(node, env, mode, inner);
    const name = node.kind === 'call' ? `,${JSON.stringify(node.definition.name)}` : '';
    out.push(`let ${js};try{`, inner);
    out.push(`${js}=${code.js};}catch(e){passOn(e,${this.constant(node.at)}${name})}`);
    return { js, type: code.type, simple: true };
  }

  /** Computed when it is first needed. */
  #keep(node: Core): string {
    const key = node.kind === 'call' && node.args.length === 0 ? node.definition.body : node;
    let js = this.#kept.get(key);
    if (js === undefined) {
      js = this.name('k');
      this.#kept.set(key, js);
      const body: Piece[] = [];
      this.globals.functions.push(`var ${js};function ${js}_(){`, body, '}\n');
      const code =
        this.located && !NEVER_KEPT.has(key.kind)
          ? this.#noted(key, Env.EMPTY, 'now', body)
          : this.#code(key, Env.EMPTY, 'now', body);
      body.push(`return ${js}=${code.js};`);
    }
    return js;
  }

  #code(node: Core, env: Env, mode: Mode, out: Piece[]): Code {
    const type = this.typeOf(node);
    const done = (js: string, simple = false): Code => ({ js, type, simple });
    const go = (part: Core) => this.expr(part, env, mode, out);
    const test = (part: Core, to = out) => this.truth(part, env, mode, to);
    switch (node.kind) {
      case 'literal':
        return typeof node.value === 'object'
          ? done(this.constant(node.value), true)
          : done(node.value === 0 ? '0' : `${node.value}`.replace(/^-.*/, '($&)'), true);
      case 'variable':
        return primedMode(mode) !== undefined
          ? done(`v${node.index}`, true)
          : mode === 'whole'
            ? done(`n${node.index}`, true)
            : done(`(n${node.index}??unset(${node.index}))`);
      case 'local':
        return this.#local(node, env, mode, out);
      case 'call':
        return this.call(node, env, mode, out);
      case 'invoke': {
        const binding = env.find(node.local);
        if (binding?.kind === 'operator')
          return done(`${binding.js}(${node.args.map((arg) => go(arg).js)})`);
        if (binding?.kind !== 'expression' || binding.node.kind !== 'operator')
          return unbound(node.local, node.at);
        let inner = binding.env;
        binding.node.params.forEach((param, i) => {
          inner = this.passed(param, node.args[i] as Core, env, mode, out, inner);
        });
        return this.expr(binding.node.body, inner, mode, out);
      }
      case 'operator':
        throw new TlaError('meaning', 'an operator is no value', node.at);
      case 'primitive':
        return this.#primitive(node, env, mode, out);
      case 'and':
      case 'or':
        return done(this.#chain(node.items, node.kind === 'and', env, mode, out));
      case 'not':
        return done(`!${test(node.body)}`);
      case 'implies': {
        const left = test(node.left);
        const inner: Piece[] = [];
        const right = test(node.right, inner);
        if (inner.length === 0) return done(`(!${left}||${right})`);
        const js = this.name('t');
        out.push(`let ${js}=true;if(${left}){`, inner, `${js}=${right};}`);
        return done(js, true);
      }
      case 'equivalent': {
        const left = test(node.left);
        return done(`(${left}===${test(node.right)})`);
      }
      case 'if':
        return this.#branches(
          [{ test: node.test, value: node.whenTrue }],
          node.whenFalse,
          type,
          env,
          mode,
          out,
        );
      case 'case':
        return this.#branches(node.arms, node.other, type, env, mode, out);
      case 'let': {
        const inner = this.letEnv(node, env, mode, out);
        return this.expr(node.body, inner, mode, out);
      }
      case 'quantifier': {
        const js = this.name('t');
        const label = this.name('L');
        const body: Piece[] = [];
        const [loops, inner] = this.loops(node.binders, env, mode, out, body);
        const holds = this.truth(node.body, inner, mode, body);
        body.push(`if(${node.all ? '!' : ''}${holds}){${js}=${!node.all};break ${label};}`);
        out.push(`let ${js}=${node.all};${label}:{`, loops, '}');
        return done(js, true);
      }
      case 'choose': {
        const js = this.name('t');
        const label = this.name('L');
        const body: Piece[] = [];
        const set = this.once(go(node.binder.set), out);
        const item = this.name('x');
        const inner = this.#taken(node.binder.pattern, item, env, body);
        const holds = this.truth(node.body, inner, mode, body);
        out.push(`let ${js};${label}:`, this.loop(`const ${item}`, set.js), body);
        out.push(`if(${holds}){${js}=${item};break ${label};}}`);
        out.push(`if(${js}===undefined)noChoice(${set.js});`);
        return done(js, true);
      }
      case 'filter': {
        const set = go(node.binder.set);
        const rule = this.#rule(node.binder.pattern, env, out, (inner, body) =>
          this.truth(node.body, inner, mode, body),
        );
        return done(`filter(${set.js},${rule})`);
      }
      case 'map': {
        const js = this.name('t');
        const body: Piece[] = [];
        const [loops, inner] = this.loops(node.binders, env, mode, out, body);
        body.push(`${js}.push(${this.expr(node.body, inner, mode, body).js});`);
        out.push(`const ${js}=[];`, loops);
        return done(`setOf(${js})`);
      }
      case 'set': {
        const items = node.items.map((item) => go(item).js);
        return done(items.length === 1 ? `new SetValue([${items}])` : `setOf([${items}])`);
      }
      case 'tuple':
        return done(`tuple([${node.items.map((item) => go(item).js)}])`);
      case 'times': {
        const domain = this.constant(sequenceDomain(node.items.length));
        return done(
          `new ProductSet(${domain},[${node.items.map((item) => `asSet(${go(item).js})`)}])`,
        );
      }
      case 'record':
      case 'records': {
        const domain = this.constant(recordDomain(node.names));
        const values = node.values.map((value) => go(value).js);
        return node.kind === 'record'
          ? done(`new FunctionValue(${domain},[${values}])`)
          : done(`new ProductSet(${domain},[${values.map((value) => `asSet(${value})`)}])`);
      }
      case 'function':
        return this.#function(node, env, mode, out);
      case 'apply':
        return this.#apply(node, env, mode, out);
      case 'except':
        return this.#except(node, env, mode, out);
      case 'prime': {
        const later = primedMode(mode);
        if (later === undefined)
          return this.#failure('a primed expression stands in a formula about one state', type);
        return this.expr(node.body, env, later, out);
      }
      case 'unchanged':
        return done(this.unchanged(node.body, env, mode, out));
      case 'box':
      case 'angle': {
        const js = this.name('t');
        const inner: Piece[] = [];
        const isBox = node.kind === 'box';
        const same = this.unchanged(node.subscript, env, mode, inner);
        out.push(`let ${js}=${test(node.action)};if(${isBox ? '!' : ''}${js}){`, inner);
        out.push(`${js}=${isBox ? '' : '!'}${same};}`);
        return done(js, true);
      }
      case 'enabled':
        return this.enabled(node as CoreOf<'enabled'>, env, mode, out);
      case 'compose':
        return this.#failure('\\cdot can only be an action of the next-state relation', type);
      case 'always':
      case 'eventually':
      case 'leadsTo':
      case 'fair':
        return this.#failure('a temporal formula has no value in a single state', type);
      case 'failure':
        return this.#failure(node.message, type);
    }
  }

  #failure(message: string, type: Type): Code {
    return { js: `fail(${JSON.stringify(message)})`, type, simple: false };
  }

  /** Whether an expression has the same value in both states. */
  unchanged(node: Core, env: Env, mode: Mode, out: Piece[]): string {
    const later = primedMode(mode);
    if (later === undefined)
      return this.#failure('UNCHANGED stands in a formula about one state', 'boolean').js;
    const before = this.expr(node, env, mode, out);
    const after = this.expr(node, env, later, out);
    return `equal(${before.js},${after.js})`;
  }

  #local(node: CoreOf<'local'>, env: Env, mode: Mode, out: Piece[]): Code {
    const binding = env.find(node.local);
    switch (binding?.kind) {
      case 'value':
        return { js: binding.js, type: binding.type, simple: true };
      case 'lazy':
        return { js: `${binding.js}()`, type: 'any', simple: false };
      case 'expression':
        return this.expr(binding.node, binding.env, mode, out);
      default:
        return unbound(node.local, node.at);
    }
  }

  #chain(items: readonly Core[], isAnd: boolean, env: Env, mode: Mode, out: Piece[]): string {
    const [first, ...rest] = items;
    if (first === undefined) return `${isAnd}`;
    let known = this.truth(first, env, mode, out);
    let name: string | undefined;
    for (const item of rest) {
      const inner: Piece[] = [];
      const js = this.truth(item, env, mode, inner);
      if (inner.length === 0) {
        known = `(${known}${isAnd ? '&&' : '||'}${js})`;
        continue;
      }
      if (name === undefined) {
        name = this.name('t');
        out.push(`let ${name}=${known};`);
      } else if (known !== name) out.push(`${name}=${known};`);
      out.push(`if(${isAnd ? '' : '!'}${name}){`, inner, `${name}=${js};}`);
      known = name;
    }
    return known;
  }

  /** IF and CASE. */
  #branches(
    arms: readonly { readonly test: Core; readonly value: Core }[],
    other: Core | undefined,
    type: Type,
    env: Env,
    mode: Mode,
    out: Piece[],
  ): Code {
    const [arm, ...rest] = arms;
    if (arm === undefined)
      return other === undefined
        ? { js: 'noCase()', type, simple: false }
        : this.expr(other, env, mode, out);
    const test = this.truth(arm.test, env, mode, out);
    const [then, otherwise]: [Piece[], Piece[]] = [[], []];
    const yes = this.expr(arm.value, env, mode, then);
    const no = this.#branches(rest, other, type, env, mode, otherwise);
    if (then.length + otherwise.length === 0)
      return { js: `(${test}?${yes.js}:${no.js})`, type, simple: false };
    const js = this.name('t');
    out.push(`let ${js};if(${test}){`, then, `${js}=${yes.js};}else{`, otherwise);
    out.push(`${js}=${no.js};}`);
    return { js, type, simple: true };
  }

  /** Names what a pattern takes out of a value that is called `js`. */
  #taken(pattern: Pattern, js: string, env: Env, out: Piece[]): Env {
    if ('name' in pattern)
      return env.with(pattern, { kind: 'value', js, type: 'any', block: this.block(out) });
    let inner = env;
    pattern.forEach((part, i) => {
      const name = this.name('x');
      out.push(`const ${name}=part(${js},${i},${pattern.length});`);
      inner = this.#taken(part, name, inner, out);
    });
    return inner;
  }

  /** Nested loops around `body`. Their sets are computed before the first. */
  loops(
    binders: readonly Binder[],
    env: Env,
    mode: Mode,
    out: Piece[],
    body: Piece[],
  ): [Piece[], Env] {
    const sets = new Map<Core, string>();
    const heads: string[] = [];
    let inner = env;
    for (const { pattern, set } of binders) {
      const js = sets.get(set) ?? this.once(this.expr(set, env, mode, out), out).js;
      sets.set(set, js);
      const item = this.name('x');
      heads.push(this.loop(`const ${item}`, js));
      inner = this.#taken(pattern, item, inner, body);
    }
    return [[...heads, '{', body, '}'.repeat(heads.length + 1)], inner];
  }

  /** A function of one argument, as a name. */
  #rule(
    pattern: Pattern,
    env: Env,
    out: Piece[],
    value: (inner: Env, body: Piece[]) => string,
  ): string {
    const name = this.name('f');
    const item = this.name('x');
    const body: Piece[] = [];
    const js = value(this.#taken(pattern, item, env, body), body);
    out.push(`const ${name}=(${item})=>{`, body, `return ${js};};`);
    return name;
  }

  #function(node: CoreOf<'function'>, env: Env, mode: Mode, out: Piece[]): Code {
    const { binder, body, self } = node;
    const set = this.expr(binder.set, env, mode, out);
    if (self === undefined) {
      const rule = this.#rule(
        binder.pattern,
        env,
        out,
        (inner, to) => this.expr(body, inner, mode, to).js,
      );
      return { js: `makeFunction(${set.js},${rule})`, type: 'function', simple: false };
    }
    const js = this.name('f');
    const block = this.block(out);
    const around = env.with(self, { kind: 'value', js, type: 'function', block });
    const rule = this.#rule(
      binder.pattern,
      around,
      out,
      (inner, to) => this.expr(body, inner, mode, to).js,
    );
    out.push(`const ${js}=recursiveFunction(${set.js},${rule});`);
    return { js, type: 'function', simple: true };
  }

  #apply(node: CoreOf<'apply'>, env: Env, mode: Mode, out: Piece[]): Code {
    const of = this.expr(node.of, env, mode, out);
    const argument = this.expr(node.argument, env, mode, out);
    const isField = node.argument.kind === 'literal' && node.argument.value instanceof StringValue;
    if (!isField) return { js: `apply(${of.js},${argument.js})`, type: 'any', simple: false };
    // Where the field was found last: most records at one place have the same fields.
    const site = this.name('d');
    this.globals.functions.push(
      `var ${site}=null,${site}i=0;function ${site}_(f){if(f instanceof FunctionValue){`,
      `const i=f.domain.position(${argument.js});if(i>=0){${site}=f.domain;${site}i=i;return f.values[i];}}`,
      `return apply(f,${argument.js});}\n`,
    );
    const { js } = this.once(of, out);
    return {
      js: `(${js}.domain===${site}?${js}.values[${site}i]:${site}_(${js}))`,
      type: 'any',
      simple: false,
    };
  }

  #except(node: CoreOf<'except'>, env: Env, mode: Mode, out: Piece[]): Code {
    const path = node.path.map((key) => this.once(this.expr(key, env, mode, out), out).js);
    const update = (of: string, depth: number, to: Piece[]): string => {
      const whole = this.name('f');
      const at = this.name('i');
      const result = this.name('t');
      const old = this.name('x');
      const inner: Piece[] = [];
      to.push(`const ${whole}=listed(${of});let ${result}=${whole};`);
      to.push(`const ${at}=position(${whole},${path[depth]});if(${at}>=0){`);
      inner.push(`const ${old}=${whole}.values[${at}];`);
      const value =
        depth + 1 < path.length
          ? update(old, depth + 1, inner)
          : this.expr(
              node.value,
              env.with(node.old, { kind: 'value', js: old, type: 'any', block: this.block(inner) }),
              mode,
              inner,
            ).js;
      to.push(inner, `${result}=${whole}.with(${at},${value});}`);
      return result;
    };
    const js = update(this.expr(node.of, env, mode, out).js, 0, out);
    return { js, type: 'function', simple: true };
  }

  #primitive(node: CoreOf<'primitive'>, env: Env, mode: Mode, out: Piece[]): Code {
    const { primitive, args } = node;
    const done = (js: string): Code => ({ js, type: primitive.result, simple: false });
    const go = (part: Core | undefined) => this.expr(part as Core, env, mode, out);
    const [left, right] = args;
    if (primitive === EQUAL || primitive === UNEQUAL) {
      const not = primitive === UNEQUAL ? '!' : '';
      return done(`${not}${this.#equal(go(left), left as Core, go(right), right as Core)}`);
    }
    if ((primitive === IN || primitive === NOT_IN) && right !== undefined) {
      const not = primitive === NOT_IN ? '!' : '';
      if (right.kind === 'primitive' && right.primitive === INTERVAL && !this.isConstant(right)) {
        const value = this.once(go(left), out).js;
        const [low, high] = right.args.map((arg) => go(arg).js);
        const [from, to] = [this.constant(atLeast), this.constant(atMost)];
        return done(`${not}(${from}(${value},${low})&&${to}(${value},${high}))`);
      }
      const value = go(left);
      const set = go(right);
      return done(`${not}${set.type === 'set' ? set.js : `asSet(${set.js})`}.has(${value.js})`);
    }
    if ((primitive === UNION || primitive === DIFFERENCE) && right?.kind === 'set')
      if (right.items.length === 1 && !this.isConstant(right)) {
        const set = go(left);
        const item = go(right.items[0]);
        return done(`${primitive === UNION ? 'insert' : 'remove'}(${set.js},${item.js})`);
      }
    const values = args.map((arg, i) =>
      (primitive.params[i] ?? 0) > 0 ? this.operator(arg, env, mode, out) : go(arg).js,
    );
    return done(`${this.constant(primitive.run)}(${values})`);
  }

  #equal(left: Code, leftNode: Core, right: Code, rightNode: Core): string {
    for (const [value, literal, node] of [
      [left, right, rightNode],
      [right, left, leftNode],
    ] as const) {
      if (node.kind !== 'literal') continue;
      if (node.value instanceof StringValue) return `isString(${value.js},${literal.js})`;
      if (typeof node.value === 'number') return `isNumber(${value.js},${literal.js})`;
    }
    return `equal(${left.js},${right.js})`;
  }
}

function unbound(local: Local, at: Core['at']): never {
  throw new TlaError('meaning', `${local.name} has no value here`, at);
}
