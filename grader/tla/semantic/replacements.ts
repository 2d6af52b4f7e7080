/** Turns the CONSTANTS of a configuration into replacements for names of the specification. */
import { fail, TlaError, withPlace } from '../errors.ts';
import { formatLocation } from '../source.ts';
import type { Config, ConfigValue, ConstantAssignment, Override } from '../syntax/config.ts';
import { modelValue, string } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import { setOf, tuple, type Value, ValueMap } from '../values/value.ts';
import { reachableNodes } from './core.ts';
import { dependenciesOfBody } from './levels.ts';
import type { Modules, Replacement } from './modules.ts';
import { paramAritiesOf } from './resolve.ts';
import type { Scope, TlaSymbol } from './scope.ts';

/** @throws {TlaError} if an override refers to an unknown name or has the wrong arity */
export function replacementsOf({ assignments, overrides }: Config, root: Scope): Replacement[] {
  requireAcyclicNames(overrides);
  const tables = new Map<string, ValueMap<Value>>();
  return [
    ...assignments
      .filter(({ name }) => root.find(name)?.kind !== 'variable')
      .map((assignment) =>
        withPlace(assignment.at, () => replacementOfAssignment(assignment, tables)),
      ),
    ...overrides.map((override) => replacementOfOverride(override, root)),
  ];
}

/** Refuses `A <- B  B <- A`, and `A <- A`. */
function requireAcyclicNames(overrides: readonly Override[]): void {
  const ofRoot = overrides.filter(({ module }) => module === undefined);
  const targets = new Map(ofRoot.map(({ name, by }) => [name, by]));
  /** Names whose chain of replacements is known to end. */
  const ending = new Set<string>();
  for (const { name, by, at } of ofRoot) {
    const chain = new Set([by]);
    for (const link of chain) if (!ending.has(link)) chain.add(targets.get(link) ?? link);
    if (chain.has(name))
      throw new TlaError(
        'meaning',
        `${[name, ...chain].join(' <- ')} is a cycle: replace ${name} by a definition that is not replaced in turn`,
        at,
      );
    const last = [...chain].at(-1) ?? by;
    if (ending.has(last) || !targets.has(last)) for (const link of chain) ending.add(link);
  }
}

/**
 * Refuses `Safe <- Safer` where `Safer` uses `Safe`, which then means `Safer` itself. Call this after
 * the replacements have been made, and before anything follows calls.
 */
export function requireAcyclicOverrides({ overrides }: Config, modules: Modules): void {
  for (const { name, by, at } of overrides) {
    const symbol = modules.root.find(by);
    const target = symbol && modules.resolveOverrides(symbol);
    if (target?.kind !== 'definition') continue;
    for (const node of reachableNodes([target.definition.body])) {
      if (node.kind !== 'call' || node.definition !== target.definition) continue;
      // A RECURSIVE definition may call itself by its own name.
      if (!modules.resolver.replacedReferences.has(node.at)) continue;
      throw new TlaError(
        'meaning',
        `${name} <- ${by} is a cycle: ${by} depends on what it replaces, at ${formatLocation(node.at)}; give the original definition a second name, and use that there`,
        at,
      );
    }
  }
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

/** An operator with the parameters of `original` that always has this value. */
function constantSymbol(name: string, value: Value, original: TlaSymbol): TlaSymbol {
  const params = paramAritiesOf(original);
  if (params.length === 0) return { kind: 'value', value };
  return { kind: 'primitive', primitive: { name, params, result: 'any', run: () => value } };
}

function constantReplacement(name: string, module: string | undefined, value: Value): Replacement {
  // All uses share one symbol, as symbols and primitives are compared by identity.
  let symbol: TlaSymbol | undefined;
  const resolveSymbol = (original: TlaSymbol) => {
    symbol ??= constantSymbol(name, value, original);
    return symbol;
  };
  return { name, module, resolveSymbol };
}

/** @param tables the rows of each operator, such as `Cost(1) = 5`, to which this one is added */
function replacementOfAssignment(
  { name, module, value, args }: ConstantAssignment,
  tables: Map<string, ValueMap<Value>>,
): Replacement {
  if (args === undefined) return constantReplacement(name, module, configuredValue(value));
  const table = tables.getOrInsertComputed(name, () => new ValueMap<Value>());
  table.set(tuple(args.map(configuredValue)), configuredValue(value));
  const run = (...values: Value[]) =>
    table.get(tuple(values)) ??
    fail(`the configuration gives ${name}(${values.map(format).join(', ')}) no value`);
  const primitive = { name, params: args.map(() => 0), result: 'any', run } as const;
  const symbol: TlaSymbol = { kind: 'primitive', primitive };
  return { name, module, resolveSymbol: () => symbol };
}

function replacementOfOverride({ name, module, by, at }: Override, root: Scope): Replacement {
  const [original, symbol] = [module === undefined ? root.find(name) : undefined, root.find(by)];
  if (module === undefined && original === undefined)
    throw new TlaError('meaning', `the specification has no ${name}`, at);
  if (original?.kind === 'variable')
    throw new TlaError('meaning', `${name} is a variable, so it cannot be replaced`, at);
  if (by === 'TRUE' || by === 'FALSE') return constantReplacement(name, module, by === 'TRUE');
  if (symbol === undefined)
    throw new TlaError('meaning', `the specification has no ${by} to put in place of ${name}`, at);
  if (original !== undefined && paramAritiesOf(original).length !== paramAritiesOf(symbol).length)
    throw new TlaError(
      'meaning',
      `${by} cannot stand in for ${name}: it has ${paramAritiesOf(symbol).length} parameters, not ${paramAritiesOf(original).length}`,
      at,
    );
  return { name, module, by, resolveSymbol: () => symbol };
}
