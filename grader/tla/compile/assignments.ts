/**
 * Compiles the leaves of an action: `x' = e`, `x' \in S`, `x' \subseteq S`, UNCHANGED and plain
 * tests. As in TLC, the first four assign the variable if it has no next value yet, and otherwise
 * test it.
 */

import type { CoreExpr, CoreExprOf, Primitive } from '../semantic/core.ts';
import { dependenciesOf, levelOf } from '../semantic/levels.ts';
import { EQUAL, IN, POWER_SET, SUBSET_OF } from '../stdlib/language.ts';
import type { Analysis } from './analysis.ts';
import type { BindingCompiler } from './bindings.ts';
import type { Env, Fragment, Mode } from './code.ts';
import {
  type ActionContext,
  type AssignmentStatus,
  type Continuation,
  createJoinPoint,
  modeOf,
  withStatus,
} from './continuations.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';
import {
  type AssignmentTarget,
  primedTargetOf,
  resolveByNameArgument,
  targetOf,
} from './variables.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly bindings: BindingCompiler;
  readonly expressions: ExpressionCompiler;
  readonly usesCaches: boolean;
}

/** The code for the assigned value, or for the set that it is chosen from. */
interface AssignedValue {
  readonly js: string;
  readonly isSet: boolean;
}

export function canAssign(primitive: Primitive): boolean {
  return primitive === EQUAL || primitive === IN || primitive === SUBSET_OF;
}

/** Reads `b'` as `b' = TRUE`, and `~b'` as `b' = FALSE`, if `b` is a variable. */
export function asEquation(
  node: CoreExpr,
  env: Env,
  { instance }: ActionContext,
): CoreExprOf<'primitive'> | undefined {
  const { at } = node;
  const left = node.kind === 'not' ? node.body : node;
  if (primedTargetOf(left, env, instance) === undefined) return undefined;
  const right: CoreExpr = { kind: 'literal', value: left === node, at };
  return { kind: 'primitive', primitive: EQUAL, args: [left, right], at };
}

export class AssignmentCompiler {
  readonly #emitter: Emitter;
  readonly #analysis: Analysis;
  readonly #bindings: BindingCompiler;
  readonly #expressions: ExpressionCompiler;
  readonly #usesCaches: boolean;
  /** The memo variables of `#compileRightHandSide`, shared by all subactions. */
  readonly #memos = new Map<CoreExpr, string>();

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#analysis = setup.analysis;
    this.#bindings = setup.bindings;
    this.#expressions = setup.expressions;
    this.#usesCaches = setup.usesCaches;
  }

  /** Compiles a formula that assigns nothing. */
  compileTest(
    node: CoreExpr,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const test = this.#expressions.compileCondition(node, env, modeOf(context), out);
    return ['{', out, `if(${test}){`, continuation(status), '}}'];
  }

  /** Compiles `=`, `\in` or `\subseteq`, as an assignment if possible and otherwise as a test. */
  compileAssignment(
    node: CoreExprOf<'primitive'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const { primitive, at } = node;
    const [left, right] = node.args as [CoreExpr, CoreExpr];
    const target = context.isInit
      ? targetOf(left, env)
      : primedTargetOf(left, env, context.instance);
    if (target === undefined || (typeof target === 'number' && status[target] === '='))
      return this.compileTest(node, env, status, context, continuation);
    const source: CoreExpr =
      primitive === SUBSET_OF
        ? { kind: 'primitive', primitive: POWER_SET, args: [right], at }
        : right;
    const out: Fragment[] = [];
    const js = this.#compileRightHandSide(source, env, modeOf(context), out);
    const assigned = { js, isSet: primitive !== EQUAL };
    return ['{', out, this.#assign(target, assigned, status, context, continuation), '}'];
  }

  /**
   * A value that depends on the current state alone is computed and interned once for that state.
   * Such an assignment often follows a disjunction, as with a history variable, and so runs once
   * per disjunct.
   */
  #compileRightHandSide(node: CoreExpr, env: Env, mode: Mode, out: Fragment[]): string {
    const { level, locals, impure } = dependenciesOf(node);
    const isStateFunction = mode === 'current' && level === 'state' && locals.size === 0 && !impure;
    if (!this.#usesCaches || !isStateFunction || node.kind === 'variable')
      return this.#expressions.compileValue(node, env, mode, out).js;
    const memo = this.#memos.getOrInsertComputed(node, () => this.#emitter.freshName('m'));
    const initCode: Fragment[] = [];
    const { js } = this.#expressions.compileValue(node, env, mode, initCode);
    this.#emitter.globals.functions.push(`var ${memo},${memo}e=-1;\n`);
    out.push(`if(${memo}e!==currentVersion){`, initCode, `${memo}=${js};${memo}e=currentVersion;}`);
    return memo;
  }

  compileUnchanged(
    node: CoreExpr,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const mode = modeOf(context);
    const out: Fragment[] = [];
    const target = targetOf(node, env, context.instance);
    if (target !== undefined) {
      const js =
        typeof target === 'number'
          ? `v${target}`
          : this.#expressions.compileValue(node, env, mode, out).js;
      const code = this.#assign(target, { js, isSet: false }, status, context, continuation);
      return out.length === 0 ? code : ['{', out, code, '}'];
    }
    if (node.kind === 'tuple') {
      const compileFrom = (i: number, statusSoFar: AssignmentStatus): Fragment => {
        const item = node.items[i];
        return item === undefined
          ? continuation(statusSoFar)
          : this.compileUnchanged(item, env, statusSoFar, context, (nextStatus) =>
              compileFrom(i + 1, nextStatus),
            );
      };
      return compileFrom(0, status);
    }
    if (levelOf(node, env) === 'constant') return continuation(status);
    if (node.kind === 'call' && !this.#analysis.isRecursive(node.definition)) {
      const { params, body } = node.definition;
      return this.compileUnchanged(
        body,
        env.bindByName(params, node.args, env),
        status,
        context,
        continuation,
      );
    }
    if (node.kind === 'let') {
      const inner = this.#bindings.bindLet(node, env, mode, out);
      return [
        '{',
        out,
        this.compileUnchanged(node.body, inner, status, context, continuation),
        '}',
      ];
    }
    const argument = resolveByNameArgument(node, env);
    if (argument !== undefined)
      return this.compileUnchanged(argument.node, argument.env, status, context, continuation);
    const isUnchanged = this.#expressions.compileUnchanged(node, env, mode, out);
    return ['{', out, `if(${isUnchanged}){`, continuation(status), '}}'];
  }

  #assign(
    target: AssignmentTarget,
    { js, isSet }: AssignedValue,
    status: AssignmentStatus,
    context: ActionContext,
    continuation: Continuation,
  ): Fragment {
    const isVariable = typeof target === 'number';
    const name = isVariable ? `n${target}` : this.#emitter.slot(target);
    const nextStatus = isVariable ? withStatus(status, target, '=') : status;
    const assign = (rest: Fragment): Fragment =>
      isSet
        ? [this.#emitter.openLoop(name, js), rest, `}${name}=undefined;`]
        : [`${name}=${js};`, rest, `${name}=undefined;`];
    const holds = isSet ? `asSet(${js}).has(${name})` : `equal(${name},${js})`;
    if (isVariable && status[target] === '-') return assign(continuation(nextStatus));
    if (isVariable && status[target] === '=')
      return [`if(${holds}){`, continuation(nextStatus), '}'];
    const joinPoint = createJoinPoint(this.#emitter, context, continuation);
    const code = [
      [`if(${name}===undefined){`, assign(joinPoint.proceed(nextStatus))],
      [`}else if(${holds}){`, joinPoint.proceed(nextStatus), '}'],
    ];
    return ['{', joinPoint.finish(), code, '}'];
  }
}
