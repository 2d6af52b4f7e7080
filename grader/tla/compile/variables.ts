/** Recognizes expressions that denote a state variable. */

import type { Core } from '../semantic/core.ts';
import type { Env } from './code.ts';

/** The index of the variable that an expression denotes, directly or through aliases. */
export function variableOf(node: Core, env: Env): number | undefined {
  if (node.kind === 'variable') return node.index;
  if (node.kind === 'call' && node.args.length === 0) return variableOf(node.definition.body, env);
  if (node.kind !== 'local') return undefined;
  const binding = env.find(node.local);
  return binding?.kind === 'expression' ? variableOf(binding.node, binding.env) : undefined;
}

/** The variable `x` if the expression is `x'`, possibly passed as an argument. */
export function primedVariableOf(node: Core, env: Env): number | undefined {
  if (node.kind === 'prime') return variableOf(node.body, env);
  if (node.kind !== 'local') return undefined;
  const binding = env.find(node.local);
  return binding?.kind === 'expression' ? primedVariableOf(binding.node, binding.env) : undefined;
}
