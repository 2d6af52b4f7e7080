/**
 * Which variables an action reads and which it writes. An action that only reads a few has few different
 * outcomes, which a search can remember.
 */
import type { Core } from '../meaning/core.ts';
import { EQUAL, IN } from '../stdlib/language.ts';
import type { Env } from './code.ts';
import type { Analysis } from './facts.ts';

export interface Effects {
  /** Undefined when the outcome depends on more than variables. */
  readonly reads: readonly number[] | undefined;
  readonly writes: readonly number[];
}

export function effectsOf(node: Core, env: Env, analysis: Analysis): Effects {
  const reads = new Set<number>();
  const writes = new Set<number>();
  /** Those that keep their value in some way to take the action. */
  const copies = new Set<number>();
  /** Those whose new value is read. */
  const peeks = new Set<number>();
  let pure = true;

  const read = (part: Core, around: Env): void => {
    const facts = analysis.of(part);
    if (facts.impure) pure = false;
    for (const variable of facts.now) reads.add(variable);
    for (const variable of facts.next) peeks.add(variable);
    for (const local of facts.locals) {
      const binding = around.find(local);
      if (binding?.kind !== 'expression') continue;
      read(binding.node, binding.env);
      // It may stand below a prime.
      for (const variable of analysis.of(binding.node).now) peeks.add(variable);
    }
  };
  const variableOf = (part: Core, around: Env): number | undefined => {
    if (part.kind === 'variable') return part.index;
    if (part.kind === 'call' && part.args.length === 0)
      return variableOf(part.definition.body, around);
    if (part.kind !== 'local') return undefined;
    const binding = around.find(part.local);
    return binding?.kind === 'expression' ? variableOf(binding.node, binding.env) : undefined;
  };
  /** The variable that `x' = …` gives a value, also where `x'` is an argument. */
  const targetOf = (part: Core, around: Env): number | undefined => {
    if (part.kind === 'prime') return variableOf(part.body, around);
    if (part.kind !== 'local') return undefined;
    const binding = around.find(part.local);
    return binding?.kind === 'expression' ? targetOf(binding.node, binding.env) : undefined;
  };
  /** Everything whose next value is mentioned. */
  const touch = (part: Core, around: Env): void => {
    const facts = analysis.of(part);
    for (const variable of facts.next) writes.add(variable);
    for (const local of facts.locals) {
      const binding = around.find(local);
      if (binding?.kind !== 'expression') continue;
      for (const variable of analysis.of(binding.node).now) writes.add(variable);
      touch(binding.node, binding.env);
    }
  };
  const keep = (part: Core, around: Env): void => {
    const variable = variableOf(part, around);
    if (variable !== undefined) copies.add(variable);
    else if (part.kind === 'tuple') for (const item of part.items) keep(item, around);
    else if (part.kind === 'call' && part.args.length === 0) keep(part.definition.body, around);
    else read(part, around);
  };
  const visit = (part: Core, around: Env, depth: number): void => {
    if (depth > 60) {
      pure = false;
      return;
    }
    const go = (inner: Core) => visit(inner, around, depth + 1);
    switch (part.kind) {
      case 'and':
      case 'or':
        part.items.forEach(go);
        return;
      case 'if':
        read(part.test, around);
        go(part.whenTrue);
        go(part.whenFalse);
        return;
      case 'implies':
        read(part.left, around);
        go(part.right);
        return;
      case 'case':
        for (const { test, value } of part.arms) {
          read(test, around);
          go(value);
        }
        if (part.other !== undefined) go(part.other);
        return;
      case 'local': {
        const binding = around.find(part.local);
        if (binding?.kind !== 'expression') return;
        visit(binding.node, binding.env, depth + 1);
        return;
      }
      case 'quantifier':
        if (part.all) break;
        for (const { set } of part.binders) read(set, around);
        go(part.body);
        return;
      case 'let':
        go(part.body);
        return;
      case 'unchanged':
        keep(part.body, around);
        return;
      case 'call': {
        if (analysis.recursive(part.definition)) break;
        let inner = around;
        part.definition.params.forEach((param, i) => {
          inner = inner.with(param, {
            kind: 'expression',
            node: part.args[i] as Core,
            env: around,
          });
        });
        visit(part.definition.body, inner, depth + 1);
        return;
      }
      case 'primitive': {
        if (part.primitive !== EQUAL && part.primitive !== IN) break;
        const [left, right] = part.args as [Core, Core];
        const target = targetOf(left, around);
        if (target === undefined) break;
        if (part.primitive === EQUAL && variableOf(right, around) === target) copies.add(target);
        else {
          writes.add(target);
          read(right, around);
        }
        return;
      }
      default:
        break;
    }
    // Anything else may give any variable that it mentions a value.
    read(part, around);
    touch(part, around);
    if (['compose', 'box', 'invoke', 'apply'].includes(part.kind)) pure = false;
  };
  visit(node, env, 0);
  for (const variable of copies)
    if (writes.has(variable) || peeks.has(variable)) reads.add(variable);
  return {
    reads: pure ? [...reads].sort((a, b) => a - b) : undefined,
    writes: [...writes].sort((a, b) => a - b),
  };
}

/** The condition that an action begins with, if that is a plain one about one variable. */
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
