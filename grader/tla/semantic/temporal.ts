/**
 * Unfolds temporal formulas, so that their meaning does not depend on how they were named. In the
 * result, no definition, parameter or LET encloses a temporal operator.
 */
import { TlaError, withPlace } from '../errors.ts';
import type { CoreExpr, CoreExprOf } from './core.ts';
import { checkLevels } from './level-check.ts';
import { dependenciesOf, levelOf } from './levels.ts';
import { instantiate } from './substitute.ts';

/** Calls that are nested deeper than this are treated as recursion. */
const CALL_DEPTH_MAX = 100;

/**
 * Splits a formula into conjuncts, distributing `\A` over temporal conjunctions.
 * @throws {TlaError} if a temporal part cannot be checked
 */
export function conjunctsOf(formula: CoreExpr): CoreExpr[] {
  return withPlace(formula.at, () => {
    const unfolded = unfold(formula, 0);
    // Substituting an action for a parameter can introduce a level error, so check again.
    checkLevels(unfolded);
    return split(unfolded);
  });
}

function split(node: CoreExpr): CoreExpr[] {
  if (node.kind === 'and') return node.items.flatMap(split);
  if (node.kind !== 'quantifier' || !node.isUniversal || levelOf(node) !== 'temporal')
    return [node];
  return split(node.body).map((body) => ({ ...node, body }));
}

/** For `[]F` under any number of `\A`, F under the same quantifiers; otherwise undefined. */
export function operandOfAlways(node: CoreExpr): CoreExpr | undefined {
  if (node.kind === 'always') return node.body;
  if (node.kind !== 'quantifier' || !node.isUniversal) return undefined;
  const body = operandOfAlways(node.body);
  return body && { ...node, body, at: body.at };
}

function unfold(node: CoreExpr, callDepth: number): CoreExpr {
  if (levelOf(node) !== 'temporal') return node;
  const unfoldChild = (part: CoreExpr) => unfold(part, callDepth);
  switch (node.kind) {
    case 'call':
      if (callDepth === CALL_DEPTH_MAX)
        throw unsupportedError(`${node.definition.name} is a recursive temporal formula`, node);
      return unfold(instantiate(node.definition, node.args), callDepth + 1);
    case 'let':
      return unfoldChild(node.body);
    case 'and':
    case 'or':
      return { ...node, items: node.items.map(unfoldChild) };
    case 'not':
    case 'always':
    case 'eventually':
      return { ...node, body: unfoldChild(node.body) };
    case 'implies':
    case 'equivalent':
    case 'leadsTo':
      return { ...node, left: unfoldChild(node.left), right: unfoldChild(node.right) };
    case 'if': {
      const { test, whenTrue, whenFalse } = node;
      return {
        ...node,
        test: unfoldChild(test),
        whenTrue: unfoldChild(whenTrue),
        whenFalse: unfoldChild(whenFalse),
      };
    }
    case 'case':
      return unfoldChild(asConditionals(node));
    case 'quantifier':
      for (const { set } of node.binders) {
        const { current, next } = dependenciesOf(set);
        if (current.size + next.size > 0)
          throw unsupportedError(
            'a temporal formula is quantified over a set that is not constant',
            set,
          );
      }
      return { ...node, body: unfoldChild(node.body) };
    case 'fair':
      return node;
    default:
      throw unsupportedError('a temporal formula is used as a value', node);
  }
}

function asConditionals({ arms, other, at }: CoreExprOf<'case'>): CoreExpr {
  const value: CoreExpr = { kind: 'literal', value: true, at };
  // This is an error only in a state in which no arm is true.
  const exhaustivenessCheck: CoreExpr = {
    kind: 'case',
    arms: arms.map(({ test }) => ({ test, value })),
    other,
    at,
  };
  return arms.reduceRight<CoreExpr>(
    (whenFalse, { test, value: whenTrue }) => ({ kind: 'if', test, whenTrue, whenFalse, at }),
    other ?? exhaustivenessCheck,
  );
}

const unsupportedError = (problem: string, { at }: CoreExpr) =>
  new TlaError('meaning', `${problem}, which cannot be checked`, at);
