/** Turns the CONSTANTS of a configuration into replacements for names of the specification. */
import { fail, TlaError } from '../errors.ts';
import type { Config, ConfigValue, ConstantAssignment, Override } from '../syntax/config.ts';
import { modelValue, string } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import { setOf, tuple, type Value, ValueMap } from '../values/value.ts';
import { dependenciesOfBody } from './levels.ts';
import type { Replacement } from './modules.ts';
import { paramAritiesOf } from './resolve.ts';
import type { Scope, TlaSymbol } from './scope.ts';

/** @throws {TlaError} if an override refers to an unknown name or has the wrong arity */
export function replacementsOf({ assignments, overrides }: Config, root: Scope): Replacement[] {
  const replace = (
    { name, module, by }: Omit<Replacement, 'resolveSymbol'>,
    symbol: TlaSymbol,
  ) => ({
    name,
    module,
    by,
    resolveSymbol: () => symbol,
  });
  return [
    ...assignments
      .filter(({ name }) => root.find(name)?.kind !== 'variable')
      .map((assignment) => replace(assignment, symbolOfAssignment(assignment, assignments, root))),
    ...overrides.map((override) => replace(override, symbolOfOverride(override, root))),
  ];
}

/** Returns a note for each unused constant assignment. TLC ignores these, too. */
export function unusedAssignmentNotes({ assignments }: Config, root: Scope): string[] {
  return assignments.flatMap(({ name, module, value, at }) => {
    // `r1 = r1` only says that r1 is a model value.
    const isDeclaration = typeof value === 'object' && 'model' in value && value.model === name;
    const kind = root.find(name)?.kind;
    if (isDeclaration || module !== undefined || (kind && kind !== 'variable')) return [];
    const reason = kind ? 'is a variable' : 'the specification lacks';
    return [`${at.source.name}:${at.line} gives a value to ${name}, which ${reason}`];
  });
}

/**
 * Call this after the replacements have been made, as it resolves definitions.
 * @throws {TlaError} if a declared constant is replaced by something that has variables
 */
export function requireConstantOverrides({ overrides }: Config, root: Scope): void {
  for (const { name, by, at } of overrides) {
    const [original, symbol] = [root.find(name), root.find(by)];
    if (original?.kind !== 'constant' || original.arity > 0) continue;
    const reads = symbol?.kind === 'definition' ? dependenciesOfBody(symbol.definition) : undefined;
    if (symbol?.kind === 'variable' || (reads && reads.current.size + reads.next.size > 0))
      throw new TlaError(
        'meaning',
        `${by} depends on variables, so it cannot stand in for the constant ${name}`,
        at,
      );
  }
}

function configuredValue(value: ConfigValue): Value {
  if (typeof value !== 'object') return value;
  if ('string' in value) return string(value.string);
  if ('model' in value) return modelValue(value.model);
  return setOf(value.set.map(configuredValue));
}

function symbolOfAssignment(
  { name, value, args }: ConstantAssignment,
  assignments: readonly ConstantAssignment[],
  root: Scope,
): TlaSymbol {
  if (args === undefined) {
    const [original, constant] = [root.find(name), configuredValue(value)];
    const params = original === undefined ? [] : paramAritiesOf(original);
    if (params.length === 0) return { kind: 'value', value: constant };
    return { kind: 'primitive', primitive: { name, params, result: 'any', run: () => constant } };
  }
  const table = new ValueMap<Value>();
  for (const row of assignments)
    if (row.name === name && row.args !== undefined)
      table.set(tuple(row.args.map(configuredValue)), configuredValue(row.value));
  const run = (...values: Value[]) =>
    table.get(tuple(values)) ??
    fail(`the configuration gives ${name}(${values.map(format).join(', ')}) no value`);
  return { kind: 'primitive', primitive: { name, params: args.map(() => 0), result: 'any', run } };
}

function symbolOfOverride({ name, module, by, at }: Override, root: Scope): TlaSymbol {
  const [original, symbol] = [module === undefined ? root.find(name) : undefined, root.find(by)];
  if (module === undefined && original === undefined)
    throw new TlaError('meaning', `the specification has no ${name}`, at);
  if (symbol === undefined)
    throw new TlaError('meaning', `the specification has no ${by} to put in place of ${name}`, at);
  if (original !== undefined && paramAritiesOf(original).length !== paramAritiesOf(symbol).length)
    throw new TlaError(
      'meaning',
      `${by} cannot stand in for ${name}: it has ${paramAritiesOf(symbol).length} parameters, not ${paramAritiesOf(original).length}`,
      at,
    );
  return symbol;
}
