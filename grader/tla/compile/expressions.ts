/**
 * Compiles expressions to JavaScript. Quantifiers become loops, and constant expressions are
 * hoisted and evaluated once.
 */

import { TlaError } from '../errors.ts';
import type { CoreExpr, CoreExprOf, Local, Pattern, Type } from '../semantic/core.ts';
import { INTERVAL } from '../stdlib/arithmetic.ts';
import { DIFFERENCE, EQUAL, IN, NOT_IN, UNEQUAL, UNION } from '../stdlib/language.ts';
import { StringValue } from '../values/atoms.ts';
import { recordDomain, sequenceDomain } from '../values/value.ts';
import { type Analysis, NEVER_HOISTED } from './analysis.ts';
import type { BindingCompiler } from './bindings.ts';
import { Env, type Fragment, type JsExpression, type Mode, primedMode } from './code.ts';
import type { DefinitionCompiler } from './definitions.ts';
import type { Emitter } from './emitter.ts';
import type { EnabledCompiler, ValueCompiler } from './interfaces.ts';
import type { TypeInference } from './type-inference.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly types: TypeInference;
  readonly bindings: BindingCompiler;
  readonly definitions: DefinitionCompiler;
  readonly trackLocations: boolean;
  readonly enabled: EnabledCompiler;
}

/** The code for `TLCGet("level")` in each mode. The level is 0 in the initial predicate. */
const LEVEL_CODE_BY_MODE: Readonly<Record<Mode, string>> = {
  current: 'level()',
  step: 'level()',
  enabledCurrent: 'level()',
  partialNext: 'level()&&level()+1',
  completeNext: 'level()+1',
  enabledNext: 'level()+1',
};

export class ExpressionCompiler implements ValueCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #types: TypeInference;
  readonly #bindings: BindingCompiler;
  readonly #definitions: DefinitionCompiler;
  readonly #trackLocations: boolean;
  readonly #enabledCompiler: EnabledCompiler;
  readonly #hoisted = new Map<CoreExpr, string>();

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#types = setup.types;
    this.#bindings = setup.bindings;
    this.#definitions = setup.definitions;
    this.#trackLocations = setup.trackLocations;
    this.#enabledCompiler = setup.enabled;
  }

  compileValue(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    if (this.#analysis.isConstant(node)) {
      const js = this.#hoist(node);
      return { js: `(${js}??${js}_())`, type: this.#types.typeOf(node), simple: false };
    }
    if (
      node.kind === 'call' &&
      env.find(node.definition) === undefined &&
      this.#analysis.isRandomConstant(node.definition)
    ) {
      const js = this.#hoist(node);
      const name = JSON.stringify(node.definition.name);
      return {
        js: `(${js}??drawRandomConstant(${name},${js}_))`,
        type: this.#types.typeOf(node),
        simple: false,
      };
    }
    if (!this.#trackLocations || NEVER_HOISTED.has(node.kind) || node.kind === 'variable')
      return node.kind === 'failure' && this.#trackLocations
        ? this.#compileWithLocation(node, env, mode, out)
        : this.#compileNode(node, env, mode, out);
    return this.#compileWithLocation(node, env, mode, out);
  }

  /** Compiles an expression that must be a boolean. */
  compileCondition(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    const code = this.compileValue(node, env, mode, out);
    if (code.type === 'boolean') return code.js;
    if (!this.#trackLocations) return `asBoolean(${code.js})`;
    const js = this.#emitter.freshName('t');
    out.push(
      `let ${js};try{${js}=asBoolean(${code.js});}catch(e){rethrowAt(e,${this.#emitter.constant(node.at)})}`,
    );
    return js;
  }

  /** Compiles `UNCHANGED node` as a test. */
  compileUnchanged(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    const nextMode = primedMode(mode);
    if (nextMode === undefined)
      return this.#compileFailure('UNCHANGED stands in a formula about one state', 'boolean').js;
    const before = this.compileValue(node, env, mode, out);
    const after = this.compileValue(node, env, nextMode, out);
    return `equal(${before.js},${after.js})`;
  }

  /** Wraps the code in a handler that attaches the source location to errors. */
  #compileWithLocation(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const js = this.#emitter.freshName('t');
    const inner: Fragment[] = [];
    const code = this.#compileNode(node, env, mode, inner);
    const name = node.kind === 'call' ? `,${JSON.stringify(node.definition.name)}` : '';
    out.push(`let ${js};try{`, inner);
    out.push(`${js}=${code.js};}catch(e){rethrowAt(e,${this.#emitter.constant(node.at)}${name})}`);
    return { js, type: code.type, simple: true };
  }

  /** Hoists a constant expression to a global, which is evaluated on first use. */
  #hoist(node: CoreExpr): string {
    const key = node.kind === 'call' && node.args.length === 0 ? node.definition.body : node;
    let js = this.#hoisted.get(key);
    if (js === undefined) {
      js = this.#emitter.freshName('k');
      this.#hoisted.set(key, js);
      const body: Fragment[] = [];
      this.#emitter.globals.functions.push(`var ${js};function ${js}_(){`, body, '}\n');
      const code =
        this.#trackLocations && !NEVER_HOISTED.has(key.kind)
          ? this.#compileWithLocation(key, Env.EMPTY, 'current', body)
          : this.#compileNode(key, Env.EMPTY, 'current', body);
      body.push(`return ${js}=${code.js};`);
    }
    return js;
  }

  #compileNode(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const type = this.#types.typeOf(node);
    const toExpression = (js: string, simple = false): JsExpression => ({ js, type, simple });
    const compilePart = (part: CoreExpr) => this.compileValue(part, env, mode, out);
    const compileTest = (part: CoreExpr, block = out) =>
      this.compileCondition(part, env, mode, block);
    switch (node.kind) {
      case 'literal':
        return typeof node.value === 'object'
          ? toExpression(this.#emitter.constant(node.value), true)
          : toExpression(node.value === 0 ? '0' : `${node.value}`.replace(/^-.*/, '($&)'), true);
      case 'variable':
        return primedMode(mode) !== undefined
          ? toExpression(`v${node.index}`, true)
          : mode === 'completeNext'
            ? toExpression(`n${node.index}`, true)
            : toExpression(`(n${node.index}??failUnassigned(${node.index}))`);
      case 'local':
        return this.#compileLocal(node, env, mode, out);
      case 'call':
        return this.#definitions.compileCall(node, env, mode, out);
      case 'invoke': {
        const binding = env.find(node.local);
        if (binding?.kind === 'operator')
          return toExpression(`${binding.js}(${node.args.map((arg) => compilePart(arg).js)})`);
        if (binding?.kind !== 'expression' || binding.node.kind !== 'operator')
          return failUnbound(node.local, node.at);
        const call = { callee: binding.node, args: node.args, env, calleeEnv: binding.env };
        const inner = this.#bindings.bindArguments(call, mode, out);
        return this.compileValue(binding.node.body, inner, mode, out);
      }
      case 'operator':
        throw new TlaError('meaning', 'an operator is no value', node.at);
      case 'primitive':
        return this.#compilePrimitive(node, env, mode, out);
      case 'and':
      case 'or':
        return toExpression(this.#compileJunction(node.items, node.kind === 'and', env, mode, out));
      case 'not':
        return toExpression(`!${compileTest(node.body)}`);
      case 'implies': {
        const left = compileTest(node.left);
        const inner: Fragment[] = [];
        const right = compileTest(node.right, inner);
        if (inner.length === 0) return toExpression(`(!${left}||${right})`);
        const js = this.#emitter.freshName('t');
        out.push(`let ${js}=true;if(${left}){`, inner, `${js}=${right};}`);
        return toExpression(js, true);
      }
      case 'equivalent': {
        const left = compileTest(node.left);
        return toExpression(`(${left}===${compileTest(node.right)})`);
      }
      case 'if':
        return this.#compileConditional(
          [{ test: node.test, value: node.whenTrue }],
          node.whenFalse,
          type,
          env,
          mode,
          out,
        );
      case 'case':
        return this.#compileConditional(node.arms, node.other, type, env, mode, out);
      case 'let': {
        const inner = this.#bindings.bindLet(node, env, mode, out);
        return this.compileValue(node.body, inner, mode, out);
      }
      case 'quantifier': {
        const js = this.#emitter.freshName('t');
        const label = this.#emitter.freshName('L');
        const body: Fragment[] = [];
        const [loops, inner] = this.#bindings.bindInLoops(node.binders, env, mode, out, body);
        const holds = this.compileCondition(node.body, inner, mode, body);
        body.push(
          `if(${node.isUniversal ? '!' : ''}${holds}){${js}=${!node.isUniversal};break ${label};}`,
        );
        out.push(`let ${js}=${node.isUniversal};${label}:{`, loops, '}');
        return toExpression(js, true);
      }
      case 'choose': {
        const js = this.#emitter.freshName('t');
        const label = this.#emitter.freshName('L');
        const body: Fragment[] = [];
        const set = this.#emitter.toTemporary(compilePart(node.binder.set), out);
        const item = this.#emitter.freshName('x');
        const inner = this.#bindings.bindPattern(node.binder.pattern, item, env, body);
        const holds = this.compileCondition(node.body, inner, mode, body);
        out.push(`let ${js};${label}:`, this.#emitter.openLoop(`const ${item}`, set.js), body);
        out.push(`if(${holds}){${js}=${item};break ${label};}}`);
        out.push(`if(${js}===undefined)failNoChoice(${set.js});`);
        return toExpression(js, true);
      }
      case 'filter': {
        const set = compilePart(node.binder.set);
        const lambdaName = this.#compileLambda(node.binder.pattern, env, out, (inner, body) =>
          this.compileCondition(node.body, inner, mode, body),
        );
        return toExpression(`filter(${set.js},${lambdaName},capture)`);
      }
      case 'map': {
        const js = this.#emitter.freshName('t');
        const body: Fragment[] = [];
        const [loops, inner] = this.#bindings.bindInLoops(node.binders, env, mode, out, body);
        body.push(`${js}.push(${this.compileValue(node.body, inner, mode, body).js});`);
        out.push(`const ${js}=[];`, loops);
        return toExpression(`setOf(${js})`);
      }
      case 'set': {
        const items = node.items.map((item) => compilePart(item).js);
        return toExpression(items.length === 1 ? `new SetValue([${items}])` : `setOf([${items}])`);
      }
      case 'tuple':
        return toExpression(`tuple([${node.items.map((item) => compilePart(item).js)}])`);
      case 'times': {
        const domain = this.#emitter.constant(sequenceDomain(node.items.length));
        return toExpression(
          `new ProductSet(${domain},[${node.items.map((item) => `asSet(${compilePart(item).js})`)}])`,
        );
      }
      case 'record':
      case 'records': {
        const domain = this.#emitter.constant(recordDomain(node.names));
        const values = node.values.map((value) => compilePart(value).js);
        return node.kind === 'record'
          ? toExpression(`new FunctionValue(${domain},[${values}])`)
          : toExpression(`new ProductSet(${domain},[${values.map((value) => `asSet(${value})`)}])`);
      }
      case 'function':
        return this.#compileFunction(node, env, mode, out);
      case 'apply':
        return this.#compileApply(node, env, mode, out);
      case 'except':
        return this.#compileExcept(node, env, mode, out);
      case 'prime': {
        const nextMode = primedMode(mode);
        if (nextMode === undefined)
          return this.#compileFailure(
            'a primed expression stands in a formula about one state',
            type,
          );
        return this.compileValue(node.body, env, nextMode, out);
      }
      case 'unchanged':
        return toExpression(this.compileUnchanged(node.body, env, mode, out));
      case 'box':
      case 'angle': {
        const js = this.#emitter.freshName('t');
        const inner: Fragment[] = [];
        const isBox = node.kind === 'box';
        const isUnchanged = this.compileUnchanged(node.subscript, env, mode, inner);
        out.push(`let ${js}=${compileTest(node.action)};if(${isBox ? '!' : ''}${js}){`, inner);
        out.push(`${js}=${isBox ? '' : '!'}${isUnchanged};}`);
        return toExpression(js, true);
      }
      case 'enabled':
        return this.#enabledCompiler.compileEnabled(node, env, mode, out);
      case 'compose':
        return this.#compileFailure(
          '\\cdot can only be an action of the next-state relation',
          type,
        );
      case 'always':
      case 'eventually':
      case 'leadsTo':
      case 'fair':
        return this.#compileFailure('a temporal formula has no value in a single state', type);
      case 'failure':
        return this.#compileFailure(node.message, type);
    }
  }

  #compileFailure(message: string, type: Type): JsExpression {
    return { js: `fail(${JSON.stringify(message)})`, type, simple: false };
  }

  #compileLocal(node: CoreExprOf<'local'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const binding = env.find(node.local);
    switch (binding?.kind) {
      case 'value':
        return { js: binding.js, type: binding.type, simple: true };
      case 'lazy':
        return { js: `${binding.js}()`, type: 'any', simple: false };
      case 'expression':
        return this.compileValue(binding.node, binding.env, mode, out);
      default:
        return failUnbound(node.local, node.at);
    }
  }

  /** Compiles a conjunction or disjunction with short-circuit evaluation. */
  #compileJunction(
    items: readonly CoreExpr[],
    isAnd: boolean,
    env: Env,
    mode: Mode,
    out: Fragment[],
  ): string {
    const [first, ...rest] = items;
    if (first === undefined) return `${isAnd}`;
    let condition = this.compileCondition(first, env, mode, out);
    let name: string | undefined;
    for (const item of rest) {
      const inner: Fragment[] = [];
      const js = this.compileCondition(item, env, mode, inner);
      if (inner.length === 0) {
        condition = `(${condition}${isAnd ? '&&' : '||'}${js})`;
        continue;
      }
      if (name === undefined) {
        name = this.#emitter.freshName('t');
        out.push(`let ${name}=${condition};`);
      } else if (condition !== name) out.push(`${name}=${condition};`);
      out.push(`if(${isAnd ? '' : '!'}${name}){`, inner, `${name}=${js};}`);
      condition = name;
    }
    return condition;
  }

  /** IF and CASE. */
  #compileConditional(
    arms: readonly { readonly test: CoreExpr; readonly value: CoreExpr }[],
    other: CoreExpr | undefined,
    type: Type,
    env: Env,
    mode: Mode,
    out: Fragment[],
    first = 0,
  ): JsExpression {
    const arm = arms[first];
    if (arm === undefined)
      return other === undefined
        ? { js: 'failNoCase()', type, simple: false }
        : this.compileValue(other, env, mode, out);
    const test = this.compileCondition(arm.test, env, mode, out);
    const [thenCode, elseCode]: [Fragment[], Fragment[]] = [[], []];
    const thenValue = this.compileValue(arm.value, env, mode, thenCode);
    const elseValue = this.#compileConditional(arms, other, type, env, mode, elseCode, first + 1);
    if (thenCode.length + elseCode.length === 0)
      return { js: `(${test}?${thenValue.js}:${elseValue.js})`, type, simple: false };
    const js = this.#emitter.freshName('t');
    out.push(`let ${js};if(${test}){`, thenCode, `${js}=${thenValue.js};}else{`, elseCode);
    out.push(`${js}=${elseValue.js};}`);
    return { js, type, simple: true };
  }

  /** Emits a function of one argument, and returns its name. */
  #compileLambda(
    pattern: Pattern,
    env: Env,
    out: Fragment[],
    value: (inner: Env, body: Fragment[]) => string,
  ): string {
    const name = this.#emitter.freshName('f');
    const item = this.#emitter.freshName('x');
    const body: Fragment[] = [];
    const js = value(this.#bindings.bindPattern(pattern, item, env, body), body);
    out.push(`const ${name}=(${item})=>{`, body, `return ${js};};`);
    return name;
  }

  #compileFunction(
    node: CoreExprOf<'function'>,
    env: Env,
    mode: Mode,
    out: Fragment[],
  ): JsExpression {
    const { binder, body, self } = node;
    const set = this.compileValue(binder.set, env, mode, out);
    if (self === undefined) {
      const lambdaName = this.#compileLambda(
        binder.pattern,
        env,
        out,
        (inner, block) => this.compileValue(body, inner, mode, block).js,
      );
      return {
        js: `makeFunction(${set.js},${lambdaName},capture)`,
        type: 'function',
        simple: false,
      };
    }
    const js = this.#emitter.freshName('f');
    const scope = this.#emitter.openScope(out);
    const bodyEnv = env.with(self, { kind: 'value', js, type: 'function', scope });
    const lambdaName = this.#compileLambda(
      binder.pattern,
      bodyEnv,
      out,
      (inner, block) => this.compileValue(body, inner, mode, block).js,
    );
    out.push(`const ${js}=recursiveFunction(${set.js},capture(${lambdaName}));`);
    return { js, type: 'function', simple: true };
  }

  #compileApply(node: CoreExprOf<'apply'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const receiver = this.compileValue(node.of, env, mode, out);
    const argument = this.compileValue(node.argument, env, mode, out);
    const isField = node.argument.kind === 'literal' && node.argument.value instanceof StringValue;
    if (!isField) return { js: `apply(${receiver.js},${argument.js})`, type: 'any', simple: false };
    // An inline cache: most records that reach one access site have the same fields.
    const site = this.#emitter.freshName('d');
    this.#emitter.globals.functions.push(
      `var ${site}=null,${site}i=0;function ${site}_(f){if(f instanceof FunctionValue){`,
      `const i=f.domain.position(${argument.js});if(i>=0){${site}=f.domain;${site}i=i;return f.values[i];}}`,
      `return apply(f,${argument.js});}\n`,
    );
    const { js } = this.#emitter.toTemporary(receiver, out);
    return {
      // The receiver may be a number, and `0.domain` is a syntax error.
      js: `((${js}).domain===${site}?(${js}).values[${site}i]:${site}_(${js}))`,
      type: 'any',
      simple: false,
    };
  }

  #compileExcept(node: CoreExprOf<'except'>, env: Env, mode: Mode, out: Fragment[]): JsExpression {
    const path = node.path.map(
      (key) => this.#emitter.toTemporary(this.compileValue(key, env, mode, out), out).js,
    );
    const update = (receiver: string, depth: number, block: Fragment[]): string => {
      const target = this.#emitter.freshName('f');
      const index = this.#emitter.freshName('i');
      const result = this.#emitter.freshName('t');
      const old = this.#emitter.freshName('x');
      const inner: Fragment[] = [];
      block.push(
        `let ${result}=${receiver};const ${target}=asExceptTarget(${result},${path[depth]});`,
      );
      block.push(`const ${index}=position(${target},${path[depth]});if(${index}>=0){`);
      inner.push(`const ${old}=${target}.values[${index}];`);
      const value =
        depth + 1 < path.length
          ? update(old, depth + 1, inner)
          : this.compileValue(
              node.value,
              env.with(node.old, {
                kind: 'value',
                js: old,
                type: 'any',
                scope: this.#emitter.openScope(inner),
              }),
              mode,
              inner,
            ).js;
      block.push(inner, `${result}=${target}.with(${index},${value});}`);
      return result;
    };
    const js = update(this.compileValue(node.of, env, mode, out).js, 0, out);
    return { js, type: 'function', simple: true };
  }

  #compilePrimitive(
    node: CoreExprOf<'primitive'>,
    env: Env,
    mode: Mode,
    out: Fragment[],
  ): JsExpression {
    const { primitive, args } = node;
    const toExpression = (js: string): JsExpression => ({
      js,
      type: primitive.result,
      simple: false,
    });
    const compilePart = (part: CoreExpr | undefined) =>
      this.compileValue(part as CoreExpr, env, mode, out);
    const [left, right] = args;
    if (primitive === EQUAL || primitive === UNEQUAL) {
      const negation = primitive === UNEQUAL ? '!' : '';
      return toExpression(
        `${negation}${this.#compileEqual(compilePart(left), left as CoreExpr, compilePart(right), right as CoreExpr)}`,
      );
    }
    if ((primitive === IN || primitive === NOT_IN) && right !== undefined) {
      const negation = primitive === NOT_IN ? '!' : '';
      if (
        right.kind === 'primitive' &&
        right.primitive === INTERVAL &&
        !this.#analysis.isConstant(right)
      ) {
        const operands = [left, ...right.args].map((arg) => compilePart(arg).js);
        return toExpression(`${negation}isInInterval(${operands})`);
      }
      const value = compilePart(left);
      const set = compilePart(right);
      return toExpression(
        `${negation}${set.type === 'set' ? set.js : `asSet(${set.js})`}.has(${value.js})`,
      );
    }
    if ((primitive === UNION || primitive === DIFFERENCE) && right?.kind === 'set')
      if (right.items.length === 1 && !this.#analysis.isConstant(right)) {
        const set = compilePart(left);
        const item = compilePart(right.items[0]);
        return toExpression(`${primitive === UNION ? 'insert' : 'remove'}(${set.js},${item.js})`);
      }
    const values = args.map((arg, i) =>
      (primitive.params[i] ?? 0) > 0
        ? this.#bindings.compileOperator(arg, env, mode, out)
        : compilePart(arg).js,
    );
    if (primitive.readsLevel) values.push(LEVEL_CODE_BY_MODE[mode]);
    return toExpression(`${this.#emitter.constant(primitive.run)}(${values})`);
  }

  #compileEqual(
    left: JsExpression,
    leftNode: CoreExpr,
    right: JsExpression,
    rightNode: CoreExpr,
  ): string {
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

function failUnbound(local: Local, at: CoreExpr['at']): never {
  throw new TlaError('meaning', `${local.name} has no value here`, at);
}
