/**
 * Checks declarations. TLA+ has no shadowing, and a recursive operator must be declared RECURSIVE.
 */
import { TlaError } from '../errors.ts';
import type { Library } from '../stdlib/library.ts';
import type { Name, Unit } from '../syntax/tree.ts';
import type { Scope } from './scope.ts';

/**
 * Describes the existing declaration that a new name conflicts with. Names from the community
 * modules may be redefined, as those modules change over time.
 */
export function meaningOf({ name, at }: Name, scope: Scope, library: Library): string | undefined {
  const entity = library.owns(at.source) ? undefined : scope.find(name);
  switch (entity?.kind) {
    case 'variable':
    case 'constant':
      return `a ${entity.kind}`;
    case 'instance':
      return 'an instance';
    case 'local':
      return 'bound';
    case 'primitive':
      return library.isStandard(entity.primitive) ? 'a standard operator' : undefined;
    case 'definition': {
      const { source, line } = entity.definition.at;
      // A submodule has the whole scope of its module, though it sees only what is above it.
      if (library.owns(source) || (source === at.source && line > at.line)) return undefined;
      return `defined in ${source === at.source ? 'line ' : `${source.name}:`}${line}`;
    }
    default:
      return undefined;
  }
}

/** @throws {TlaError} if the name has a meaning already */
export function requireUndeclared(declared: Name, scope: Scope, library: Library): void {
  const meaning = meaningOf(declared, scope, library);
  if (meaning !== undefined)
    throw new TlaError(
      'meaning',
      `${declared.name} is ${meaning} already: choose another name`,
      declared.at,
    );
}

/**
 * The position of each RECURSIVE declaration, from which on its name is visible.
 * @throws {TlaError} if one has no definition with as many parameters
 */
export function recursiveOrders(units: readonly Unit[]): Map<string, number> {
  const orders = new Map<string, number>();
  units.forEach((unit, order) => {
    if (unit.kind !== 'recursive') return;
    const { name, arity, at } = unit;
    const defines = (other: Unit) =>
      other.kind === 'definition' && other.name === name && other.params.length === arity;
    if (!units.slice(order).some(defines))
      throw new TlaError(
        'meaning',
        `no definition of ${name} with as many parameters follows this RECURSIVE`,
        at,
      );
    orders.set(name, order);
  });
  return orders;
}
