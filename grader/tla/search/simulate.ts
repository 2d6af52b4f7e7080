/** Simulation mode: random behaviours, for models that are too large to explore. */

import { asTlaError } from '../errors.ts';
import { seededRandom } from '../stdlib/tlc-context.ts';
import { actionInstanceOf, type Evaluator } from './evaluator.ts';
import {
  type ActionInstance,
  type Finding,
  type Limit,
  runUntilStopped,
  type Step,
  StopSearch,
} from './finding.ts';

export interface SimulationOptions {
  /** The number of behaviours. */
  readonly runs: number;
  /** The maximum number of states in a behaviour. */
  readonly depth: number;
  /** The same seed gives the same behaviours. */
  readonly seed: number;
}

interface Successor {
  readonly row: Int32Array;
  readonly action: ActionInstance | undefined;
  readonly isInModel: boolean;
}

export function simulate(
  evaluator: Evaluator,
  options: SimulationOptions,
): Finding | Limit | undefined {
  const { stats, model } = evaluator;
  const random = seededRandom(options.seed);
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)];
  return runUntilStopped(() => {
    for (let run = 0; run < options.runs; run++) {
      const limit = evaluator.isExitRequested ? 'exit' : stats.checkLimits();
      if (limit !== undefined) return limit;
      const steps: Step[] = [];
      let row: Int32Array | undefined;
      while (steps.length < options.depth && !evaluator.isExitRequested) {
        stats.level = steps.length;
        const successors = successorsOf(evaluator, row, steps);
        const successor = pick(successors.filter(({ isInModel }) => isInModel));
        if (successors.length === 0 && row !== undefined && model.checkDeadlock)
          return { kind: 'deadlock', trace: { steps } };
        if (successor === undefined) break;
        row = successor.row;
        steps.push({ action: successor.action, values: evaluator.valuesOf(row) });
        stats.depth = Math.max(stats.depth, steps.length);
      }
    }
    return undefined;
  });
}

/**
 * The successors of a state, or the initial states.
 * @throws {StopSearch} on a violation or an evaluation error
 */
function successorsOf(
  evaluator: Evaluator,
  from: Int32Array | undefined,
  prefix: readonly Step[],
): Successor[] {
  const successors: Successor[] = [];
  for (const source of evaluator.stateSourcesOf(from)) {
    const action = actionInstanceOf(source);
    const trace = (row: Int32Array) => ({
      steps: [...prefix, { action, values: evaluator.valuesOf(row) }],
    });
    const checkState = (row: Int32Array) => {
      try {
        return evaluator.checkState(from, row);
      } catch (error) {
        throw new StopSearch({ kind: 'error', error: asTlaError(error), trace: trace(row) });
      }
    };
    const visit = (row: Int32Array): 'continue' => {
      evaluator.stats.generated++;
      const { violation, failedConstraint } = checkState(row);
      if (violation !== undefined) throw new StopSearch({ ...violation, trace: trace(row) });
      successors.push({ row, action, isInModel: failedConstraint === undefined });
      return 'continue';
    };
    const error = evaluator.generateStates(source, visit, { isSilent: false });
    if (error !== undefined)
      throw new StopSearch({ kind: 'error', error, trace: { steps: prefix } });
  }
  return successors;
}
