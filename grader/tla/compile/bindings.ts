/**
 * Binds parameters, LET definitions and bound variables. Arguments and LET definitions are
 * evaluated lazily, as in TLC, unless eager evaluation cannot be observed.
 */

import { TlaError } from '../errors.ts';
import {
  type Binder,
  type CoreExpr,
  type CoreExprOf,
  childrenOf,
  type Definition,
  type Pattern,
} from '../semantic/core.ts';
import {
  type Callee,
  dependenciesOf,
  dependenciesOfBody,
  type ExprDependencies,
  isClosed,
  passingModesOf,
} from '../semantic/levels.ts';
import type { Analysis } from './analysis.ts';
import type { Env, Fragment, Mode } from './code.ts';
import type { Emitter } from './emitter.ts';
import type { ValueCompiler } from './interfaces.ts';

const INLINABLE_KINDS = new Set<CoreExpr['kind']>([
  'literal',
  'local',
  'variable',
  'apply',
  'primitive',
]);
const INLINE_NODES_MAX = 12;

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly expressions: ValueCompiler;
}

/** An application of an operator whose body is compiled in place. */
export interface InlinedCall {
  readonly callee: Callee;
  readonly args: readonly CoreExpr[];
  /** The environment of the arguments. */
  readonly env: Env;
  /** The environment that a LAMBDA closes over. Defaults to `env`. */
  readonly calleeEnv?: Env;
  /** Selects further arguments to pass by name. */
  readonly isByName?: (arg: CoreExpr) => boolean;
}

export class BindingCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #expressions: ValueCompiler;

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#expressions = setup.expressions;
  }

  /** Compiles an operator argument to a JavaScript function, and returns its name. */
  compileOperator(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    if (node.kind !== 'operator')
      throw new TlaError('meaning', 'an operator is needed here', node.at);
    const { params, body } = node;
    const forwardsParams = (args: readonly CoreExpr[]) =>
      args.length === params.length &&
      args.every((arg, i) => arg.kind === 'local' && arg.local === params[i]);
    if (body.kind === 'primitive' && !body.primitive.readsLevel && forwardsParams(body.args))
      return this.#emitter.constant(body.primitive.run);
    if (body.kind === 'invoke' && forwardsParams(body.args)) {
      const binding = env.find(body.local);
      if (binding?.kind === 'operator') return binding.js;
      if (binding?.kind === 'expression')
        return this.compileOperator(binding.node, binding.env, mode, out);
    }
    const name = this.#emitter.freshName('f');
    const inner: Fragment[] = [];
    const scope = this.#emitter.openScope(inner);
    let bodyEnv = env;
    const names = params.map((param) => {
      const js = this.#emitter.freshName('a');
      bodyEnv = bodyEnv.with(param, { kind: 'value', js, type: 'any', scope });
      return js;
    });
    const value = this.#expressions.compileValue(body, bodyEnv, mode, inner);
    out.push(`const ${name}=(${names})=>{`, inner, `return ${value.js};};`);
    return name;
  }

  /**
   * Compiles the arguments of a call. The calling convention has one letter per argument: `v` for a
   * value, `l` for a lazy thunk, `o` for an operator.
   */
  compileArguments(
    definition: Definition,
    args: readonly CoreExpr[],
    env: Env,
    mode: Mode,
    out: Fragment[],
  ): { convention: string; values: string[] } {
    let convention = '';
    const passing = passingModesOf(definition, args, env);
    const values = definition.params.map((param, i) => {
      const arg = args[i] as CoreExpr;
      if (param.arity > 0) {
        convention += 'o';
        return this.compileOperator(arg, env, mode, out);
      }
      if (
        passing[i] === 'eager' ||
        this.#isTrivial(arg, env, mode) ||
        this.#analysis.isStrict(definition, param)
      ) {
        convention += 'v';
        return this.#expressions.compileValue(arg, env, mode, out).js;
      }
      convention += 'l';
      return this.#compileThunk(arg, env, mode, out);
    });
    return { convention, values };
  }

  #compileThunk(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    const name = this.#emitter.freshName('z');
    const inner: Fragment[] = [];
    const { js } = this.#expressions.compileValue(node, env, mode, inner);
    out.push(`const ${name}=lazy(()=>{`, inner, `return ${js};});`);
    return name;
  }

  /** Binds the parameters of an inlined operator, and returns the environment of its body. */
  bindArguments(call: InlinedCall, mode: Mode, out: Fragment[]): Env {
    const { callee, args, env, calleeEnv = env, isByName } = call;
    const passing = passingModesOf(callee, args, env, calleeEnv);
    return callee.params.reduce((inner, param, i) => {
      const arg = args[i] as CoreExpr;
      if (param.arity > 0 || passing[i] !== 'value' || isByName?.(arg))
        return inner.with(param, { kind: 'expression', node: arg, env });
      if (!this.#isTrivial(arg, env, mode) && !this.#analysis.isStrict(callee, param)) {
        const js = this.#compileThunk(arg, env, mode, out);
        return inner.with(param, { kind: 'lazy', js, scope: this.#emitter.openScope(out) });
      }
      const value = this.#expressions.compileValue(arg, env, mode, out);
      const { js, type } = this.#emitter.toTemporary(value, out);
      return inner.with(param, { kind: 'value', js, type, scope: this.#emitter.openScope(out) });
    }, calleeEnv);
  }

  /** Returns the parameter names of a generated function and the environment of its body. */
  bindParameters(
    definition: Definition,
    convention: string,
    env: Env,
    out: Fragment[],
  ): { names: string[]; inner: Env } {
    const scope = this.#emitter.openScope(out);
    let inner = env;
    const names = definition.params.map((param, i) => {
      const js = this.#emitter.freshName('a');
      const passing = convention[i];
      inner = inner.with(
        param,
        passing === 'v'
          ? { kind: 'value', js, type: 'any', scope }
          : { kind: passing === 'o' ? 'operator' : 'lazy', js, scope },
      );
      return js;
    });
    return { names, inner };
  }

  /**
   * Whether a call must be inlined, because the definition uses something that is passed by name.
   * @throws {TlaError} if a recursive definition needs an argument by name
   */
  mustInline(call: CoreExprOf<'call'>, env: Env): boolean {
    const { definition, args } = call;
    if (this.#analysis.isRecursive(definition)) {
      this.requireValueArguments(call, env);
      return false;
    }
    return (
      passingModesOf(definition, args, env).some((passing) => passing !== 'value') ||
      [...dependenciesOfBody(definition).locals].some((local) => env.argumentOf(local))
    );
  }

  /** @throws {TlaError} if a call of a recursive definition needs an argument by name */
  requireValueArguments({ definition, args, at }: CoreExprOf<'call'>, env: Env): void {
    const param = definition.params[passingModesOf(definition, args, env).indexOf('name')];
    if (param === undefined) return;
    throw new TlaError(
      'meaning',
      `${definition.name} is recursive and has its parameter ${param.name} under a prime or ENABLED, which is not supported`,
      at,
    );
  }

  /** Whether an expression is cheap and cannot fail, so that it may be evaluated eagerly. */
  #isTrivial(node: CoreExpr, env: Env, mode: Mode): boolean {
    switch (node.kind) {
      case 'literal':
        return true;
      case 'variable':
        return mode !== 'partialNext' && mode !== 'enabledNext';
      case 'local': {
        const binding = env.find(node.local);
        if (binding?.kind === 'expression') return this.#isTrivial(binding.node, binding.env, mode);
        return binding?.kind === 'value';
      }
      case 'call': {
        const binding = env.find(node.definition);
        return binding?.kind === 'letValue' && binding.mode === mode;
      }
      case 'tuple':
        return node.items.every((item) => this.#isTrivial(item, env, mode));
      case 'record':
        return node.values.every((value) => this.#isTrivial(value, env, mode));
      default:
        return false;
    }
  }

  /** Returns the environment of the body of a LET. */
  bindLet(node: CoreExprOf<'let'>, env: Env, mode: Mode, out: Fragment[]): Env {
    const capturingDefinitions = new Set(
      node.definitions.filter(
        (definition) => definition.params.length === 0 && !isClosed(dependenciesOfBody(definition)),
      ),
    );
    const canMemoize = !dependenciesOf(node.body, env).shiftsState;
    let inner = env;
    const scope = this.#emitter.openScope(out);
    for (const definition of node.definitions) {
      const dependencies = dependenciesOfBody(definition);
      if (isClosed(dependencies)) continue;
      const stable = canMemoize && isStable(dependenciesOfBody(definition, inner), mode);
      if (
        capturingDefinitions.has(definition) &&
        stable &&
        !this.#analysis.isRecursive(definition) &&
        this.#analysis.alwaysEvaluates(node.body, definition)
      ) {
        const { js, type } = this.#emitter.toTemporary(
          this.#expressions.compileValue(definition.body, inner, mode, out),
          out,
        );
        const binding = {
          kind: 'letValue',
          js,
          type,
          mode,
          scope: this.#emitter.openScope(out),
        } as const;
        inner = inner.with(definition, binding);
      } else if (capturingDefinitions.has(definition) && stable && this.#isInlinable(definition)) {
        // Inline it, to avoid allocating a closure each time the LET is entered.
        const js = this.#emitter.freshName('m');
        out.push(`let ${js};`);
        inner = inner.with(definition, {
          kind: 'letFunction',
          scope,
          canMemoize,
          inlineCache: { js, mode },
        });
      } else if (
        capturingDefinitions.has(definition) ||
        dependencies.locals.size > 0 ||
        this.#analysis.reaches(definition, capturingDefinitions)
      )
        inner = inner.with(definition, { kind: 'letFunction', scope, canMemoize });
    }
    return inner;
  }

  /** Whether a definition, with all that it calls, is small enough to inline: `log[n].term`. */
  #isInlinable({ body }: Definition): boolean {
    let nodeCount = 0;
    const fitsInline = (node: CoreExpr): boolean => {
      if (++nodeCount > INLINE_NODES_MAX) return false;
      if (this.#analysis.isConstant(node)) return true;
      if (node.kind === 'call') return node.args.length === 0 && fitsInline(node.definition.body);
      return (
        INLINABLE_KINDS.has(node.kind) && childrenOf(node).every(({ part }) => fitsInline(part))
      );
    };
    return fitsInline(body);
  }

  /** Destructures the value named `js` and binds the pattern's variables. */
  bindPattern(pattern: Pattern, js: string, env: Env, out: Fragment[]): Env {
    if ('name' in pattern)
      return env.with(pattern, {
        kind: 'value',
        js,
        type: 'any',
        scope: this.#emitter.openScope(out),
      });
    let inner = env;
    pattern.forEach((part, i) => {
      const name = this.#emitter.freshName('x');
      out.push(`const ${name}=tupleElement(${js},${i},${pattern.length});`);
      inner = this.bindPattern(part, name, inner, out);
    });
    return inner;
  }

  /** Builds nested loops around `body`. All sets are evaluated before the outermost loop. */
  bindInLoops(
    binders: readonly Binder[],
    env: Env,
    mode: Mode,
    out: Fragment[],
    body: Fragment[],
  ): [Fragment[], Env] {
    const sets = new Map<CoreExpr, string>();
    const loopHeaders: string[] = [];
    let inner = env;
    for (const { pattern, set } of binders) {
      const js = sets.getOrInsertComputed(
        set,
        () =>
          this.#emitter.toTemporary(this.#expressions.compileValue(set, env, mode, out), out).js,
      );
      const item = this.#emitter.freshName('x');
      loopHeaders.push(this.#emitter.openLoop(`const ${item}`, js));
      inner = this.bindPattern(pattern, item, inner, body);
    }
    return [[...loopHeaders, '{', body, '}'.repeat(loopHeaders.length + 1)], inner];
  }
}

/** Whether a value cannot change while the next state is being built. */
export function isStable({ level, impure }: ExprDependencies, mode: Mode): boolean {
  if (impure) return false;
  if (mode === 'partialNext' || mode === 'enabledNext') return level === 'constant';
  return (mode !== 'current' && mode !== 'enabledCurrent') || level !== 'action';
}
