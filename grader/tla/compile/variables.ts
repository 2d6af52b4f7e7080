/** Recognizes expressions that denote a variable, through names, parameters and LET. */

import type { CoreExpr, Definition, InstanceId } from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import type { Env } from './code.ts';

/**
 * The target of an assignment: a variable by its index, or under ENABLED a variable of the instance
 * that contains the ENABLED.
 */
export type AssignmentTarget = number | Definition;

/** A chain of aliases this long is assumed to be recursive. */
const ALIASES_MAX = 64;

interface Closure {
  readonly node: CoreExpr;
  readonly env: Env;
}

/** Resolves a by-name parameter to its argument, or an operator parameter to its applied body. */
export function resolveByNameArgument(node: CoreExpr, env: Env): Closure | undefined {
  if (node.kind !== 'local' && node.kind !== 'invoke') return undefined;
  const argument = env.argumentOf(node.local);
  if (node.kind === 'local' || argument?.node.kind !== 'operator') return argument;
  const { params, body } = argument.node;
  return { node: body, env: argument.env.bindByName(params, node.args, env) };
}

/** Replaces names by what they stand for, but keeps the variables of `instance`. */
function unalias(start: CoreExpr, startEnv: Env, instance?: InstanceId): Closure {
  let [node, env] = [start, startEnv];
  for (let i = 0; i < ALIASES_MAX; i++) {
    spendSteps();
    const argument = resolveByNameArgument(node, env);
    if (argument !== undefined) ({ node, env } = argument);
    else if (node.kind === 'let') node = node.body;
    else if (node.kind === 'call' && !isVariableOf(node.definition, instance))
      [node, env] = [node.definition.body, env.bindByName(node.definition.params, node.args, env)];
    else break;
  }
  return { node, env };
}

const isVariableOf = ({ variableOf }: Definition, instance: InstanceId | undefined) =>
  instance !== undefined && variableOf === instance;

/** The variable that an expression denotes. */
export function targetOf(
  expression: CoreExpr,
  env: Env,
  instance?: InstanceId,
): AssignmentTarget | undefined {
  const { node } = unalias(expression, env, instance);
  if (node.kind === 'variable') return node.index;
  return node.kind === 'call' && isVariableOf(node.definition, instance)
    ? node.definition
    : undefined;
}

/** The variable `x` if the expression denotes `x'`. */
export function primedTargetOf(
  expression: CoreExpr,
  outerEnv: Env,
  instance?: InstanceId,
): AssignmentTarget | undefined {
  const { node, env } = unalias(expression, outerEnv, instance);
  return node.kind === 'prime' ? targetOf(node.body, env, instance) : undefined;
}
