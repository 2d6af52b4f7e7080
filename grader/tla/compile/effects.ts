/**
 * Computes the read and write sets of an action. An action with a small read set has few distinct
 * results, so the search can cache them.
 */
import type { Core } from '../semantic/core.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import type { Analysis } from './analysis.ts';
import type { Env } from './code.ts';
import { primedVariableOf, variableOf } from './variables.ts';

export interface Effects {
  /** Undefined if the result depends on more than the variables. */
  readonly reads: readonly number[] | undefined;
  readonly writes: readonly number[];
}

export function effectsOf(node: Core, env: Env, analysis: Analysis): Effects {
  const reads = new Set<number>();
  const writes = new Set<number>();
  /** Variables that some branch of the action leaves unchanged. */
  const unchanged = new Set<number>();
  /** Variables whose next value is read. */
  const readsNext = new Set<number>();
  let pure = true;

  const read = (part: Core, outerEnv: Env): void => {
    const dependencies = analysis.of(part);
    if (dependencies.impure) pure = false;
    for (const variable of dependencies.current) reads.add(variable);
    for (const variable of dependencies.next) readsNext.add(variable);
    for (const local of dependencies.locals) {
      const binding = outerEnv.find(local);
      if (binding?.kind !== 'expression') continue;
      read(binding.node, binding.env);
      // The argument may be used under a prime.
      for (const variable of analysis.of(binding.node).current) readsNext.add(variable);
    }
  };
  /** Marks as written every variable whose next value is mentioned. */
  const markWritten = (part: Core, outerEnv: Env): void => {
    const dependencies = analysis.of(part);
    for (const variable of dependencies.next) writes.add(variable);
    for (const local of dependencies.locals) {
      const binding = outerEnv.find(local);
      if (binding?.kind !== 'expression') continue;
      for (const variable of analysis.of(binding.node).current) writes.add(variable);
      markWritten(binding.node, binding.env);
    }
  };
  const markUnchanged = (part: Core, outerEnv: Env): void => {
    const variable = variableOf(part, outerEnv);
    if (variable !== undefined) unchanged.add(variable);
    else if (part.kind === 'tuple') for (const item of part.items) markUnchanged(item, outerEnv);
    else if (part.kind === 'call' && part.args.length === 0)
      markUnchanged(part.definition.body, outerEnv);
    else read(part, outerEnv);
  };
  const visit = (part: Core, outerEnv: Env, depth: number): void => {
    if (depth > 60) {
      pure = false;
      return;
    }
    const recurse = (inner: Core) => visit(inner, outerEnv, depth + 1);
    switch (part.kind) {
      case 'and':
      case 'or':
        part.items.forEach(recurse);
        return;
      case 'if':
        read(part.test, outerEnv);
        recurse(part.whenTrue);
        recurse(part.whenFalse);
        return;
      case 'implies':
        read(part.left, outerEnv);
        recurse(part.right);
        return;
      case 'case':
        for (const { test, value } of part.arms) {
          read(test, outerEnv);
          recurse(value);
        }
        if (part.other !== undefined) recurse(part.other);
        return;
      case 'local': {
        const binding = outerEnv.find(part.local);
        if (binding?.kind !== 'expression') return;
        visit(binding.node, binding.env, depth + 1);
        return;
      }
      case 'quantifier':
        if (part.all) break;
        for (const { set } of part.binders) read(set, outerEnv);
        recurse(part.body);
        return;
      case 'let':
        recurse(part.body);
        return;
      case 'unchanged':
        markUnchanged(part.body, outerEnv);
        return;
      case 'call': {
        if (analysis.isRecursive(part.definition)) break;
        let inner = outerEnv;
        part.definition.params.forEach((param, i) => {
          inner = inner.with(param, {
            kind: 'expression',
            node: part.args[i] as Core,
            env: outerEnv,
          });
        });
        visit(part.definition.body, inner, depth + 1);
        return;
      }
      case 'primitive': {
        if (part.primitive !== EQUAL && part.primitive !== IN) break;
        const [left, right] = part.args as [Core, Core];
        const target = primedVariableOf(left, outerEnv);
        if (target === undefined) break;
        if (part.primitive === EQUAL && variableOf(right, outerEnv) === target)
          unchanged.add(target);
        else {
          writes.add(target);
          read(right, outerEnv);
        }
        return;
      }
      default:
        break;
    }
    // Any other construct may assign every variable that it mentions.
    read(part, outerEnv);
    markWritten(part, outerEnv);
    if (['compose', 'box', 'invoke', 'apply'].includes(part.kind)) pure = false;
  };
  visit(node, env, 0);
  for (const variable of unchanged)
    if (writes.has(variable) || readsNext.has(variable)) reads.add(variable);
  return {
    reads: pure ? [...reads].sort((a, b) => a - b) : undefined,
    writes: [...writes].sort((a, b) => a - b),
  };
}

/** The first conjunct of an action, if it is a simple test of one variable. */
export function guardOf(
  action: Core,
  env: Env,
  analysis: Analysis,
): { readonly node: Core; readonly variable: number } | undefined {
  let node: Core | undefined = action;
  while (node?.kind === 'and') [node] = node.items;
  if (node?.kind !== 'primitive') return undefined;
  const { reads = [], writes } = effectsOf(node, env, analysis);
  const [variable] = reads;
  if (variable === undefined || reads.length > 1 || writes.length > 0) return undefined;
  return analysis.of(node).next.size > 0 ? undefined : { node, variable };
}
