/**
 * Generates the variations of a run: a crash at each crash point, and other message schedules. Each
 * is a plan of its own, so that a failing one can be replayed.
 */
import type { Scenario } from '../../lab/scenario.ts';
import type { Step } from '../../results/report.ts';
import type { ScheduleChoice } from '../../sim/delivery-scheduler.ts';
import type { SimulationRun } from './run.ts';

/** Yields plans. The caller passes back the run of each, which may reveal further schedules. */
export function* variationsOf(
  { schedulesMax = 0 }: Scenario,
  baseRun: SimulationRun,
): Generator<readonly Step[], void, SimulationRun> {
  for (const crash of baseRun.crashPoints) yield [...baseRun.plan, crash];
  const search = new ScheduleSearch();
  search.queueAlternatives([], baseRun.scheduleChoices);
  for (let scheduleCount = 0; scheduleCount < schedulesMax; scheduleCount++) {
    const picks = search.next();
    if (picks === undefined) return;
    const run = yield baseRun.plan.map((step) =>
      step.do === 'reorder' ? { ...step, picks } : step,
    );
    search.queueAlternatives(picks, run.scheduleChoices);
  }
}

/**
 * Searches schedules breadth-first: those in which one message overtakes others, then two, and so
 * on. A state in which all nodes have received the same messages is expanded only once.
 */
class ScheduleSearch {
  readonly #visitedStates = new Set<number>();
  readonly #queue: (readonly number[])[] = [];

  next(): readonly number[] | undefined {
    return this.#queue.shift();
  }

  /** Queues the alternatives to each choice that the run made after `picks` ran out. */
  queueAlternatives(picks: readonly number[], choices: readonly ScheduleChoice[]): void {
    const order = [...picks];
    for (const { pendingCount, stateHash } of choices.slice(picks.length)) {
      if (this.#visitedStates.has(stateHash)) return;
      this.#visitedStates.add(stateHash);
      for (let pick = 1; pick < pendingCount; pick++) this.#queue.push([...order, pick]);
      order.push(0);
    }
  }
}
