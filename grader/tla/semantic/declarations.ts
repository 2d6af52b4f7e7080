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
export function describeConflict(
  { name, at }: Name,
  scope: Scope,
  library: Library,
): string | undefined {
  const symbol = library.isLibrarySource(at.source) ? undefined : scope.find(name);
  switch (symbol?.kind) {
    case 'variable':
    case 'constant':
      return `a ${symbol.kind}`;
    case 'instance':
      return 'an instance';
    case 'local':
      return 'bound';
    case 'primitive':
      return library.isStandard(symbol.primitive) ? 'a standard operator' : undefined;
    case 'definition': {
      const { source, line } = symbol.definition.at;
      // A submodule inherits its module's whole scope, but only earlier definitions can conflict.
      if (library.isLibrarySource(source) || (source === at.source && line > at.line))
        return undefined;
      return `defined in ${source === at.source ? 'line ' : `${source.name}:`}${line}`;
    }
    default:
      return undefined;
  }
}

/** @throws {TlaError} if the name is already declared */
export function requireUndeclared(declaration: Name, scope: Scope, library: Library): void {
  const conflict = describeConflict(declaration, scope, library);
  if (conflict !== undefined)
    throw new TlaError(
      'meaning',
      `${declaration.name} is ${conflict} already: choose another name`,
      declaration.at,
    );
}

/**
 * The position of each RECURSIVE declaration, where its name comes into scope.
 * @throws {TlaError} if a declaration is not followed by a definition of the same arity
 */
export function recursivePositions(units: readonly Unit[]): Map<string, number> {
  const positions = new Map<string, number>();
  units.forEach((unit, position) => {
    if (unit.kind !== 'recursive') return;
    const { name, arity, at } = unit;
    const defines = (other: Unit) =>
      other.kind === 'definition' && other.name === name && other.params.length === arity;
    if (!units.slice(position).some(defines))
      throw new TlaError(
        'meaning',
        `no definition of ${name} with as many parameters follows this RECURSIVE`,
        at,
      );
    positions.set(name, position);
  });
  return positions;
}
