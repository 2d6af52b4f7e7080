/** A whole check, in its order: assumptions, all states, temporal properties, the postcondition. */
import { Liveness } from './liveness/liveness.ts';
import type { Model, ModelSources } from './model.ts';
import { loadTranslated } from './pluscal/load.ts';
import type { Checkpoints } from './search/checkpoint.ts';
import { type Covered, neverPossible } from './search/coverage.ts';
import type { Finding, Limit } from './search/finding.ts';
import { sharedValues } from './search/interner.ts';
import { Machine } from './search/machine.ts';
import type { SearchOptions } from './search/meter.ts';
import { Search } from './search/search.ts';
import { type SimulationOptions, simulate } from './search/simulate.ts';
import type { Source } from './source.ts';
import { randomFrom } from './stdlib/session.ts';
import { WORKERS_MAX } from './workers/limits.ts';
import { Team } from './workers/team.ts';
import { startThread } from './workers/thread.ts';

export interface CheckOptions extends SearchOptions {
  /** Random behaviours instead of all states. */
  readonly simulation?: SimulationOptions;
  /** Lets a search of all states go on where an earlier one has ended. */
  readonly checkpoints?: Checkpoints;
  /** Threads that search all states, with this one; 1 by default. The answer does not depend on it. */
  readonly workers?: number;
}

export interface Counts {
  /** States that differ. */
  readonly distinct: number;
  /** All that were found, with those that were known already. */
  readonly generated: number;
  /** States on the longest of the shortest ways. */
  readonly depth: number;
  readonly seconds: number;
}

/** What a checker says about a model: this one, or TLC. */
export interface Answer extends Counts {
  /** In the order of the values of a step. */
  readonly variables: readonly string[];
  /** What was checked, by name; undefined for a model that has only assumptions. */
  readonly claims: readonly string[] | undefined;
  readonly outcome:
    | { readonly kind: 'holds' }
    | { readonly kind: 'found'; readonly finding: Finding }
    /** No violation so far, and no proof that there is none. */
    | { readonly kind: 'undecided'; readonly limit: Limit };
  /** What a reader should know about the verdict. */
  readonly notes: readonly string[];
}

export interface CheckResult extends Answer {
  readonly model: Model;
  /** What each action has led to. Empty for random behaviours. */
  readonly coverage: readonly Covered[];
}

/** @throws {TlaError} when the specification or its configuration has a mistake */
export function check(sources: ModelSources, options: CheckOptions = {}): CheckResult {
  return checkWith(startThread, sources, options);
}

/** @param start a helper, for each worker but the first */
export function checkWith(
  start: typeof startThread,
  sources: ModelSources,
  options: CheckOptions,
): CheckResult {
  const { simulation, checkpoints, workers = 1 } = options;
  if (!Number.isInteger(workers) || workers < 1 || workers > WORKERS_MAX)
    throw new RangeError(`workers is ${workers}; give a whole number from 1 to ${WORKERS_MAX}`);
  const { model, texts } = loadWithTexts(sources);
  const notes = [...model.notes];
  const isLive = model.temporal.length > 0 && simulation === undefined;
  // Symmetry can hide a violation of a temporal property: then there are two searches.
  const apart = isLive && model.symmetry !== undefined;
  const random =
    simulation === undefined ? {} : { random: randomFrom(simulation.seed), seed: simulation.seed };
  const machineOf = (isTemporal: boolean) => {
    const values = workers > 1 ? sharedValues() : undefined;
    return new Machine(model, { ...random, ...options, isTemporal, values });
  };
  const run = (search: Search) => {
    if (workers === 1) return search.run(checkpoints);
    const team = new Team(search, { workers, texts, start });
    try {
      const found = search.run(checkpoints, team);
      notes.push(...team.notesOn(found));
      return found;
    } finally {
      team.end();
    }
  };
  const machine = machineOf(isLive && !apart);
  let coverage: readonly Covered[] = [];
  const done = (found: Finding | Limit | undefined): CheckResult => {
    const { distinct, generated, depth, seconds } = machine.meter;
    const about = { model, variables: model.variables, claims: claimsOf(model), notes };
    return { ...about, outcome: outcomeOf(found), coverage, distinct, generated, depth, seconds };
  };
  const assumption = machine.assumptions();
  if (assumption !== undefined || model.next === undefined) return done(assumption);
  if (simulation !== undefined) {
    if (model.temporal.length > 0) notes.push('temporal properties are not checked by simulation');
    if (workers > 1) notes.push('random behaviours are made by one worker');
    return done(simulate(machine, simulation) ?? 'random');
  }
  const search = new Search(machine);
  const found = run(search);
  coverage = search.coverage.byPlace();
  if (found !== undefined) return done(found);
  const idle = neverPossible(coverage);
  if (idle.length > 0)
    notes.push(
      `never possible: ${idle.join(', ')}; what should they do, and what keeps them from it?`,
    );
  if (isLive) {
    const whole = apart ? new Search(machineOf(true)) : search;
    if (apart) {
      const second = run(whole);
      if (second !== undefined) return done(second);
      notes.push(
        `temporal properties were checked on all ${whole.machine.meter.distinct} states, as symmetry could hide a violation`,
      );
    }
    if (workers > 1) notes.push('temporal properties are judged by one worker');
    const broken = whole.within(() => new Liveness(whole).check());
    if (broken !== undefined) return done(broken);
  }
  return done(machine.postcondition());
}

/** Keeps what is read, for threads that cannot ask for it. */
function loadWithTexts(sources: ModelSources) {
  const { specification, config } = sources;
  const modules = new Map<string, Source | undefined>();
  const read = (module: string) => modules.set(module, sources.read(module)).get(module);
  const model = loadTranslated({ specification, config, read });
  return { model, texts: { specification, config, modules } };
}

export function outcomeOf(found: Finding | Limit | undefined): Answer['outcome'] {
  if (found === undefined) return { kind: 'holds' };
  return typeof found === 'string'
    ? { kind: 'undecided', limit: found }
    : { kind: 'found', finding: found };
}

function claimsOf(model: Model): Answer['claims'] {
  if (model.next === undefined) return undefined;
  const all = [model.invariants, model.steps, model.initial, model.temporal].flat();
  return [...new Set(all.map(({ name }) => name)), ...(model.checkDeadlock ? ['no deadlock'] : [])];
}
