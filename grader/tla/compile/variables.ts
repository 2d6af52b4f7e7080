/** Recognizes expressions that denote a variable, through names, parameters and LET. */

import type { Core, Definition, Instance } from '../semantic/core.ts';
import type { Env } from './code.ts';

/**
 * What an action can give a value to: a variable by its index, or under ENABLED a variable of the
 * instance in which the ENABLED stands.
 */
export type Target = number | Definition;

/** No chain of aliases is this long, unless it is a recursion. */
const ALIASES_MAX = 64;

/** Replaces names by what they stand for, but keeps the variables of `instance`. */
function unalias(start: Core, startEnv: Env, instance?: Instance): { node: Core; env: Env } {
  let [node, env] = [start, startEnv];
  for (let i = 0; i < ALIASES_MAX; i++) {
    const named = node.kind === 'local' || node.kind === 'invoke';
    const argument = named && 'local' in node ? env.argumentOf(node.local) : undefined;
    if (node.kind === 'let') node = node.body;
    else if (node.kind === 'call' && !isVariableOf(node.definition, instance))
      [node, env] = [node.definition.body, env.withNamed(node.definition.params, node.args, env)];
    else if (argument === undefined) break;
    else if (node.kind === 'invoke' && argument.node.kind === 'operator')
      [node, env] = [
        argument.node.body,
        argument.env.withNamed(argument.node.params, node.args, env),
      ];
    else ({ node, env } = argument);
  }
  return { node, env };
}

const isVariableOf = ({ variableOf }: Definition, instance: Instance | undefined) =>
  instance !== undefined && variableOf === instance;

/** The variable that an expression denotes. */
export function targetOf(expression: Core, env: Env, instance?: Instance): Target | undefined {
  const { node } = unalias(expression, env, instance);
  if (node.kind === 'variable') return node.index;
  return node.kind === 'call' && isVariableOf(node.definition, instance)
    ? node.definition
    : undefined;
}

/** The variable `x` if the expression denotes `x'`. */
export function primedTargetOf(
  expression: Core,
  outerEnv: Env,
  instance?: Instance,
): Target | undefined {
  const { node, env } = unalias(expression, outerEnv, instance);
  return node.kind === 'prime' ? targetOf(node.body, env, instance) : undefined;
}
