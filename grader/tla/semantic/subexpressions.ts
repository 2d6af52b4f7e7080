/** Resolves positional subexpression names such as `Init!2`. */
import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import type { Selector } from '../syntax/tree.ts';
import type { CoreExpr } from './core.ts';

/** `Init!2` is the second operand of the definition's outermost operator. */
export function selectSubexpression(
  reference: CoreExpr,
  selectors: readonly Selector[],
  at: TlaLocation,
): CoreExpr {
  if (reference.kind !== 'call')
    throw new TlaError('meaning', 'only parts of definitions can be selected', at);
  const { definition, args } = reference;
  let part = definition.body;
  for (const selector of selectors) {
    if (selector === ':') continue;
    const items = operandsOf(part);
    const item = items[selector - 1];
    if (item === undefined)
      throw new TlaError(
        'meaning',
        `there is no part ${selector}: ${definition.name} has ${items.length} here`,
        at,
      );
    part = item;
  }
  const { name, params } = definition;
  return { kind: 'call', definition: { name, params, at, body: part }, args, at };
}

function operandsOf(node: CoreExpr): readonly CoreExpr[] {
  switch (node.kind) {
    case 'and':
    case 'or':
    case 'set':
    case 'tuple':
      return node.items;
    case 'implies':
    case 'equivalent':
      return [node.left, node.right];
    case 'primitive':
      return node.args;
    case 'let':
      return [node.body];
    default:
      return [];
  }
}
