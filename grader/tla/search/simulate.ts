/** Random behaviours, for models that are too large to be explored. */

import { asProblem } from '../errors.ts';
import { randomFrom } from '../stdlib/session.ts';
import { type Finding, type Limit, type Step, Stop, type Taken, untilStopped } from './finding.ts';
import { type Machine, takenOf } from './machine.ts';

export interface SimulationOptions {
  /** How many behaviours. */
  readonly runs: number;
  /** States in each, at most. */
  readonly depth: number;
  /** The same seed gives the same behaviours. */
  readonly seed: number;
}

interface Way {
  readonly row: Int32Array;
  readonly action: Taken | undefined;
  readonly isInModel: boolean;
}

export function simulate(
  machine: Machine,
  options: SimulationOptions,
): Finding | Limit | undefined {
  const { meter, model } = machine;
  const random = randomFrom(options.seed);
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)];
  return untilStopped(() => {
    for (let run = 0; run < options.runs; run++) {
      const limit = meter.look();
      if (limit !== undefined) return limit;
      const steps: Step[] = [];
      let row: Int32Array | undefined;
      while (steps.length < options.depth) {
        meter.level = steps.length;
        const ways = waysFrom(machine, row, steps);
        const way = pick(ways.filter(({ isInModel }) => isInModel));
        if (ways.length === 0 && row !== undefined && model.checkDeadlock)
          return { kind: 'deadlock', trace: { steps } };
        if (way === undefined) break;
        row = way.row;
        steps.push({ action: way.action, values: machine.valuesOf(row) });
        meter.depth = Math.max(meter.depth, steps.length);
      }
    }
    return undefined;
  });
}

/** All ways to go on from a state, or to begin. @throws {Stop} when something is wrong with one of them */
function waysFrom(machine: Machine, from: Int32Array | undefined, before: readonly Step[]): Way[] {
  const ways: Way[] = [];
  for (const move of machine.movesFrom(from)) {
    const action = takenOf(move);
    const trace = (row: Int32Array) => ({
      steps: [...before, { action, values: machine.valuesOf(row) }],
    });
    const judge = (row: Int32Array) => {
      try {
        return machine.judge(from, row);
      } catch (error) {
        throw new Stop({ kind: 'error', error: asProblem(error), trace: trace(row) });
      }
    };
    const error = machine.take(move, (row) => {
      machine.meter.generated++;
      const { broken, bound } = judge(row);
      if (broken !== undefined) throw new Stop({ ...broken, trace: trace(row) });
      ways.push({ row, action, isInModel: bound === undefined });
      return 'more';
    });
    if (error !== undefined) throw new Stop({ kind: 'error', error, trace: { steps: before } });
  }
  return ways;
}
