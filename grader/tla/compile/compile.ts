/** Compiles a model to one JavaScript program and loads it. */

import { TlaError } from '../errors.ts';
import type { CoreExpr } from '../semantic/core.ts';
import { dependenciesOf } from '../semantic/levels.ts';
import type { TlaLocation } from '../source.ts';
import { format } from '../values/format.ts';
import type { Value } from '../values/value.ts';
import type { Effects } from './effects.ts';
import { type GenerateOptions, generate } from './generate.ts';
import type {
  Action,
  CompiledProgram,
  Formula,
  Predicate,
  ProgramParts,
  SearchHost,
} from './program.ts';
import { RUNTIME } from './runtime.ts';

/**
 * `\E x \in S : A(x)` becomes an action for each element, which takes memory before any limit of
 * the search applies. Beyond this many, each `\E` stays one action.
 */
const ACTIONS_MAX = 250_000;
const TOO_MANY_ACTIONS = Symbol('too many actions');

type AddAction = (
  info: { readonly name: string; readonly at: TlaLocation; readonly effects: Effects },
  args: readonly Value[],
  run: () => void,
  guard: Action['guard'],
) => void;

interface ProgramExports {
  load: CompiledProgram['load'];
  loadNext: CompiledProgram['loadNext'];
  clearNext: CompiledProgram['clearNext'];
  init: CompiledProgram['init'];
  actions(add: AddAction): void;
  predicates: (() => boolean)[];
  formulas: (() => Formula)[];
  expressions: (() => Value)[];
}

/**
 * With `trackLocations`, evaluation errors carry their source location. Such a program is slow, so
 * it is only compiled to repeat an evaluation that has failed.
 */
export function compile(
  parts: ProgramParts,
  host: SearchHost,
  { trackLocations = false } = {},
): CompiledProgram {
  try {
    return compileWith(parts, host, { trackLocations, splitsQuantifiers: true });
  } catch (error) {
    if (error !== TOO_MANY_ACTIONS) throw error;
    return compileWith(parts, host, { trackLocations, splitsQuantifiers: false });
  }
}

function compileWith(
  parts: ProgramParts,
  host: SearchHost,
  options: GenerateOptions,
): CompiledProgram {
  const { source, constants } = generate(parts, options);
  const incompleteStateError = (names: readonly string[], at: TlaLocation) =>
    new TlaError(
      'evaluation',
      `${names.join(' and ')} ${names.length === 1 ? 'has' : 'have'} no value in the new state: the action has to say what happens to every variable, if only UNCHANGED ${names[0]}`,
      at,
    );
  const instantiate = new Function(
    'runtime',
    'constants',
    'host',
    'variableNames',
    'incompleteError',
    source,
  ) as (
    runtime: typeof RUNTIME,
    constants: readonly unknown[],
    host: SearchHost,
    names: readonly string[],
    incompleteStateError: unknown,
  ) => ProgramExports;
  const program = instantiate(RUNTIME, constants, host, parts.variables, incompleteStateError);
  const actions: Action[] = [];
  program.actions(({ name, at, effects }, args, run, guard) => {
    if (actions.length === ACTIONS_MAX && options.splitsQuantifiers) throw TOO_MANY_ACTIONS;
    // With a spread, V8 would give each action its own hidden class.
    actions.push({ name, at, effects, index: actions.length, args: args.map(format), run, guard });
  });
  const predicates = new Map<CoreExpr, Predicate>();
  [...parts.statePredicates, ...parts.actionPredicates].forEach(({ name, node }, i) => {
    const { current, impure } = dependenciesOf(node);
    const isStep = i >= parts.statePredicates.length;
    const reads = impure || isStep ? undefined : [...current].sort((a, b) => a - b);
    predicates.set(node, {
      name,
      at: node.at,
      reads,
      requiredStates: isStep ? 'both' : current.size > 0 ? 'next' : 'none',
      holds: program.predicates[i] as () => boolean,
    });
  });
  const { load, loadNext, clearNext, init } = program;
  return {
    load,
    loadNext,
    clearNext,
    init,
    actions,
    predicates,
    source,
    formulas() {
      return new Map(
        parts.temporal.map((node, i) => [node, (program.formulas[i] as () => Formula)()]),
      );
    },
    expressions: new Map(
      [...parts.expressions, ...parts.stateExpressions].map((node, i) => [
        node,
        program.expressions[i] as () => Value,
      ]),
    ),
  };
}
