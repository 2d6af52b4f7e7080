/**
 * Compiles the leaves of an action: `x' = e`, `x' \in S`, UNCHANGED and plain tests. As in TLC, the
 * first three assign a variable that has no next value yet, and otherwise test it.
 */

import type { Core, CoreOf } from '../semantic/core.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import type { Env, Fragment } from './code.ts';
import {
  type ActionContext,
  type AssignmentStatus,
  type Continuation,
  modeOf,
  shareContinuation,
  withStatus,
} from './continuations.ts';
import type { Emitter } from './emitter.ts';
import type { ExpressionCompiler } from './expressions.ts';
import { primedVariableOf, variableOf } from './variables.ts';

interface Setup {
  readonly emitter: Emitter;
  readonly expressions: ExpressionCompiler;
}

export class AssignmentCompiler {
  readonly #emitter: Emitter;
  readonly #expressions: ExpressionCompiler;

  constructor(setup: Setup) {
    this.#emitter = setup.emitter;
    this.#expressions = setup.expressions;
  }

  /** Compiles a formula that assigns nothing. */
  compileTest(
    node: Core,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const out: Fragment[] = [];
    const test = this.#expressions.compileCondition(node, env, modeOf(context), out);
    return ['{', out, `if(${test}){`, then(status), '}}'];
  }

  /** Compiles `x' = e` or `x' \in S`. */
  compileAssignment(
    node: CoreOf<'primitive'>,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const [left, right] = node.args as [Core, Core];
    const slot =
      left.kind === 'prime' && context.isEnabledCheck ? this.#slotOf(left.body, env) : undefined;
    if (slot !== undefined) {
      const out: Fragment[] = [];
      const value = this.#emitter.toTemporary(
        this.#expressions.compileValue(right, env, 'enabledCurrent', out),
        out,
      ).js;
      return [
        '{',
        out,
        this.#assignSlot(slot, value, node.primitive === IN, status, context, then),
        '}',
      ];
    }
    const index = context.isInit ? variableOf(left, env) : primedVariableOf(left, env);
    if (index === undefined || status[index] === '=')
      return this.compileTest(node, env, status, context, then);
    const mode = modeOf(context);
    const out: Fragment[] = [];
    const value = this.#expressions.compileValue(right, env, mode, out);
    const variable = `n${index}`;
    const after = withStatus(status, index, '=');
    const assign = (rest: Fragment): Fragment =>
      node.primitive === EQUAL
        ? [`${variable}=${value.js};`, rest, `${variable}=undefined;`]
        : [this.#emitter.openLoop(variable, value.js), rest, `}${variable}=undefined;`];
    if (status[index] === '-') return ['{', out, assign(then(after)), '}'];
    const rest = shareContinuation(this.#emitter, context, then);
    const known = this.#emitter.toTemporary(value, out).js;
    const holds =
      node.primitive === EQUAL ? `equal(${variable},${known})` : `asSet(${known}).has(${variable})`;
    const code = [
      `if(${variable}===undefined){`,
      node.primitive === EQUAL
        ? [`${variable}=${known};`, rest.proceed(after), `${variable}=undefined;`]
        : [this.#emitter.openLoop(variable, known), rest.proceed(after), `}${variable}=undefined;`],
      `}else if(${holds}){`,
      rest.proceed(after),
      '}',
    ];
    return ['{', out, rest.finish(), code, '}'];
  }

  compileUnchanged(
    node: Core,
    env: Env,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const slot = context.isEnabledCheck ? this.#slotOf(node, env) : undefined;
    if (slot !== undefined) {
      const out: Fragment[] = [];
      const value = this.#emitter.toTemporary(
        this.#expressions.compileValue(node, env, 'enabledCurrent', out),
        out,
      ).js;
      return ['{', out, this.#assignSlot(slot, value, false, status, context, then), '}'];
    }
    const index = variableOf(node, env);
    if (index !== undefined) {
      const variable = `n${index}`;
      const after = withStatus(status, index, '=');
      if (status[index] === '-')
        return [`${variable}=v${index};`, then(after), `${variable}=undefined;`];
      if (status[index] === '=') return [`if(equal(${variable},v${index})){`, then(status), '}'];
      const rest = shareContinuation(this.#emitter, context, then);
      const code = [
        `if(${variable}===undefined){${variable}=v${index};`,
        rest.proceed(after),
        `${variable}=undefined;}else if(equal(${variable},v${index})){`,
        rest.proceed(after),
        '}',
      ];
      return ['{', rest.finish(), code, '}'];
    }
    if (node.kind === 'tuple') {
      const from = (i: number, known: AssignmentStatus): Fragment => {
        const item = node.items[i];
        return item === undefined
          ? then(known)
          : this.compileUnchanged(item, env, known, context, (after) => from(i + 1, after));
      };
      return from(0, status);
    }
    if (node.kind === 'call' && node.args.length === 0)
      return this.compileUnchanged(node.definition.body, env, status, context, then);
    if (node.kind === 'local') {
      const binding = env.find(node.local);
      if (binding?.kind === 'expression')
        return this.compileUnchanged(binding.node, binding.env, status, context, then);
    }
    const out: Fragment[] = [];
    const same = this.#expressions.compileUnchanged(node, env, modeOf(context), out);
    return ['{', out, `if(${same}){`, then(status), '}}'];
  }

  /** Under ENABLED, the slot of the instantiated module's variable that an expression denotes. */
  #slotOf(node: Core, env: Env): string | undefined {
    if (node.kind === 'call' && node.definition.isVariable && node.args.length === 0)
      return variableOf(node, env) === undefined ? this.#emitter.slot(node.definition) : undefined;
    if (node.kind !== 'local') return undefined;
    const binding = env.find(node.local);
    return binding?.kind === 'expression' ? this.#slotOf(binding.node, binding.env) : undefined;
  }

  /** Assigns a slot, or tests it if it is already assigned. */
  #assignSlot(
    slot: string,
    value: string,
    isSet: boolean,
    status: AssignmentStatus,
    context: ActionContext,
    then: Continuation,
  ): Fragment {
    const rest = shareContinuation(this.#emitter, context, then);
    const code = [
      `if(${slot}===undefined){`,
      isSet ? this.#emitter.openLoop(slot, value) : `${slot}=${value};{`,
      rest.proceed(status),
      `}${slot}=undefined;}else if(${isSet ? `asSet(${value}).has(${slot})` : `equal(${slot},${value})`}){`,
      rest.proceed(status),
      '}',
    ];
    return [rest.finish(), code];
  }
}
