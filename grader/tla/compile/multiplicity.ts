/**
 * Compiles code that counts the ways in which a guard is true. TLC generates a state for each way
 * to satisfy an action, so two true disjuncts count twice; counting reproduces its numbers without
 * running the rest of the action twice.
 */

import type { CoreExpr } from '../semantic/core.ts';
import { dependenciesOf } from '../semantic/levels.ts';
import type { Analysis } from './analysis.ts';
import type { BindingCompiler, InlinedCall } from './bindings.ts';
import { Env, type Fragment, type Mode } from './code.ts';
import type { DefinitionCompiler } from './definitions.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly bindings: BindingCompiler;
  readonly definitions: DefinitionCompiler;
  readonly expressions: ExpressionCompiler;
}

export class MultiplicityCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #bindings: BindingCompiler;
  readonly #definitions: DefinitionCompiler;
  readonly #expressions: ExpressionCompiler;
  readonly #canBranchCache = new Map<CoreExpr, boolean>();

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#bindings = setup.bindings;
    this.#definitions = setup.definitions;
    this.#expressions = setup.expressions;
  }

  /** Whether there can be more than one way to make a formula true. */
  canBranch(node: CoreExpr, env: Env): boolean {
    return (
      this.#containsBranch(node) ||
      [...dependenciesOf(node).locals].some((local) => {
        const argument = env.argumentOf(local);
        return argument !== undefined && this.canBranch(argument.node, argument.env);
      })
    );
  }

  #containsBranch(node: CoreExpr): boolean {
    const cached = this.#canBranchCache.get(node);
    if (cached !== undefined) return cached;
    this.#canBranchCache.set(node, false);
    const compute = (): boolean => {
      switch (node.kind) {
        case 'or':
          return node.items.length > 1;
        case 'and':
          return node.items.some((item) => this.#containsBranch(item));
        case 'quantifier':
          return !node.isUniversal || this.#containsBranch(node.body);
        case 'if':
          return this.#containsBranch(node.whenTrue) || this.#containsBranch(node.whenFalse);
        case 'case':
          return [...node.arms.map(({ value }) => value), ...(node.other ? [node.other] : [])].some(
            (value) => this.#containsBranch(value),
          );
        case 'let':
        case 'operator':
          return this.#containsBranch(node.body);
        case 'implies':
          return this.#containsBranch(node.right);
        case 'call':
          return [node.definition.body, ...node.args].some((part) => this.#containsBranch(part));
        case 'invoke':
          return node.args.some((arg) => this.#containsBranch(arg));
        default:
          return false;
      }
    };
    const result = compute();
    this.#canBranchCache.set(node, result);
    return result;
  }

  /** Compiles the number of ways in which a formula is true. */
  compileCount(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    if (!this.canBranch(node, env))
      return `(${this.#expressions.compileCondition(node, env, mode, out)}?1:0)`;
    const sum = this.#emitter.freshName('w');
    switch (node.kind) {
      case 'or':
        out.push(`let ${sum}=0;`);
        for (const item of node.items) {
          const inner: Fragment[] = [];
          const js = this.compileCount(item, env, mode, inner);
          out.push('{', inner, `${sum}+=${js};}`);
        }
        return sum;
      case 'and':
        out.push(`let ${sum}=1;`);
        for (const item of node.items) {
          const inner: Fragment[] = [];
          const js = this.compileCount(item, env, mode, inner);
          out.push(`if(${sum}>0){`, inner, `${sum}*=${js};}`);
        }
        return sum;
      case 'implies': {
        const inner: Fragment[] = [];
        const test = this.#expressions.compileCondition(node.left, env, mode, out);
        const js = this.compileCount(node.right, env, mode, inner);
        out.push(`let ${sum}=1;if(${test}){`, inner, `${sum}=${js};}`);
        return sum;
      }
      case 'if':
      case 'case': {
        const arms = node.kind === 'if' ? [{ test: node.test, value: node.whenTrue }] : node.arms;
        const other = node.kind === 'if' ? node.whenFalse : node.other;
        const compileFrom = (i: number): Fragment => {
          const arm = arms[i];
          const inner: Fragment[] = [];
          if (arm === undefined) {
            if (other === undefined) return 'failNoCase();';
            const js = this.compileCount(other, env, mode, inner);
            return [inner, `${sum}=${js};`];
          }
          const test = this.#expressions.compileCondition(arm.test, env, mode, inner);
          const thenCode: Fragment[] = [];
          const js = this.compileCount(arm.value, env, mode, thenCode);
          return [inner, `if(${test}){`, thenCode, `${sum}=${js};}else{`, compileFrom(i + 1), '}'];
        };
        out.push(`let ${sum}=0;`, compileFrom(0));
        return sum;
      }
      case 'let':
        return this.compileCount(
          node.body,
          this.#bindings.bindLet(node, env, mode, out),
          mode,
          out,
        );
      case 'quantifier': {
        const label = this.#emitter.freshName('L');
        const body: Fragment[] = [];
        const [loops, inner] = this.#bindings.bindInLoops(node.binders, env, mode, out, body);
        const js = this.compileCount(node.body, inner, mode, body);
        body.push(
          node.isUniversal ? `${sum}*=${js};if(${sum}===0)break ${label};` : `${sum}+=${js};`,
        );
        out.push(`let ${sum}=${node.isUniversal ? 1 : 0};${label}:{`, loops, '}');
        return sum;
      }
      case 'call': {
        const { definition, args } = node;
        if (!this.#analysis.isRecursive(definition)) {
          return this.#countInline({ callee: definition, args, env }, mode, out);
        }
        if (
          definition.params.some(({ arity }) => arity > 0) ||
          this.#bindings.mustInline(node, env)
        )
          return `(${this.#expressions.compileCondition(node, env, mode, out)}?1:0)`;
        const { convention, values } = this.#bindings.compileArguments(
          definition,
          args,
          env,
          mode,
          out,
        );
        const kind = `ways:${this.#definitions.modeFor(definition, env, mode)}:${convention}`;
        const name = this.#definitions.declareFunction(
          definition,
          kind,
          env,
          (functionName, scope) => {
            const body: Fragment[] = [];
            const outerEnv = scope === this.#emitter.globals ? Env.EMPTY : env;
            const { names, inner } = this.#bindings.bindParameters(
              definition,
              convention,
              outerEnv,
              body,
            );
            const js = this.compileCount(
              definition.body,
              inner,
              this.#definitions.modeFor(definition, env, mode),
              body,
            );
            return [`function ${functionName}(${names}){`, body, `return ${js};}`];
          },
        );
        return `${name}(${values})`;
      }
      case 'local':
      case 'invoke': {
        const argument = env.argumentOf(node.local);
        if (argument === undefined) break;
        if (node.kind === 'local') return this.compileCount(argument.node, argument.env, mode, out);
        if (argument.node.kind !== 'operator') break;
        const call = { callee: argument.node, args: node.args, env, calleeEnv: argument.env };
        return this.#countInline(call, mode, out);
      }
      default:
        break;
    }
    return `(${this.#expressions.compileCondition(node, env, mode, out)}?1:0)`;
  }

  #countInline(call: InlinedCall, mode: Mode, out: Fragment[]): string {
    const isByName = (arg: CoreExpr) => this.canBranch(arg, call.env);
    const inner = this.#bindings.bindArguments({ ...call, isByName }, mode, out);
    return this.compileCount(call.callee.body, inner, mode, out);
  }
}
