/**
 * Computes the read and write sets of an action. An action with a small read set has few distinct
 * results, so the search can cache them.
 */
import type { CoreExpr } from '../semantic/core.ts';
import { dependenciesOf, levelOf } from '../semantic/levels.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import type { Analysis } from './analysis.ts';
import type { Env } from './code.ts';
import { primedTargetOf, targetOf } from './variables.ts';

export interface Effects {
  /** Undefined if the result depends on more than the variables. */
  readonly reads: readonly number[] | undefined;
  readonly writes: readonly number[];
}

export function effectsOf(node: CoreExpr, env: Env, analysis: Analysis): Effects {
  const reads = new Set<number>();
  const writes = new Set<number>();
  /** Variables that some branch of the action leaves unchanged. */
  const unchanged = new Set<number>();
  /** Variables whose next value is read. */
  const readsNext = new Set<number>();
  let pure = true;

  const addReads = (part: CoreExpr, outerEnv: Env): void => {
    const { current, next, impure } = dependenciesOf(part, outerEnv);
    if (impure) pure = false;
    for (const variable of current) reads.add(variable);
    for (const variable of next) readsNext.add(variable);
  };
  const markUnchanged = (part: CoreExpr, outerEnv: Env): void => {
    const variable = targetOf(part, outerEnv);
    if (typeof variable === 'number') unchanged.add(variable);
    else if (part.kind === 'tuple') for (const item of part.items) markUnchanged(item, outerEnv);
    else if (part.kind === 'call' && !analysis.isRecursive(part.definition)) {
      const { body, params } = part.definition;
      markUnchanged(body, outerEnv.bindByName(params, part.args, outerEnv));
    } else addReads(part, outerEnv);
  };
  const visit = (part: CoreExpr, outerEnv: Env): void => {
    if (levelOf(part, outerEnv) !== 'action') {
      addReads(part, outerEnv);
      return;
    }
    const recurse = (inner: CoreExpr) => visit(inner, outerEnv);
    switch (part.kind) {
      case 'and':
      case 'or':
        part.items.forEach(recurse);
        return;
      case 'if':
        addReads(part.test, outerEnv);
        recurse(part.whenTrue);
        recurse(part.whenFalse);
        return;
      case 'implies':
        addReads(part.left, outerEnv);
        recurse(part.right);
        return;
      case 'case':
        for (const { test, value } of part.arms) {
          addReads(test, outerEnv);
          recurse(value);
        }
        if (part.other !== undefined) recurse(part.other);
        return;
      case 'local': {
        const binding = outerEnv.find(part.local);
        if (binding?.kind !== 'expression') return;
        visit(binding.node, binding.env);
        return;
      }
      case 'quantifier':
        if (part.isUniversal) break;
        for (const { set } of part.binders) addReads(set, outerEnv);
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
        const inner = outerEnv.bindByName(part.definition.params, part.args, outerEnv);
        visit(part.definition.body, inner);
        return;
      }
      case 'primitive': {
        if (part.primitive !== EQUAL && part.primitive !== IN) break;
        const [left, right] = part.args as [CoreExpr, CoreExpr];
        const target = primedTargetOf(left, outerEnv);
        if (typeof target !== 'number') break;
        if (part.primitive === EQUAL && targetOf(right, outerEnv) === target) unchanged.add(target);
        else {
          writes.add(target);
          addReads(right, outerEnv);
        }
        return;
      }
      default:
        break;
    }
    // Any other construct may assign every variable that it mentions.
    addReads(part, outerEnv);
    for (const variable of dependenciesOf(part, outerEnv).next) writes.add(variable);
  };
  visit(node, env);
  for (const variable of unchanged)
    if (writes.has(variable) || readsNext.has(variable)) reads.add(variable);
  return {
    reads: pure ? [...reads].sort((a, b) => a - b) : undefined,
    writes: [...writes].sort((a, b) => a - b),
  };
}

/** The first conjunct of an action, if it is a simple test of one variable. */
export function guardOf(
  action: CoreExpr,
  env: Env,
  analysis: Analysis,
): { readonly node: CoreExpr; readonly variable: number } | undefined {
  let node: CoreExpr | undefined = action;
  while (node?.kind === 'and') [node] = node.items;
  if (node?.kind !== 'primitive') return undefined;
  const { reads = [], writes } = effectsOf(node, env, analysis);
  const [variable] = reads;
  if (variable === undefined || reads.length > 1 || writes.length > 0) return undefined;
  return levelOf(node, env) === 'action' ? undefined : { node, variable };
}
