/**
 * What a scenario wants to see beyond the run that a seed draws: the same run with a crash at each boundary,
 * and with its messages in other orders. Each is a plan of its own, so that what fails can be run again.
 */
import type { Scenario } from '../../lab/scenario.ts';
import type { Step } from '../../results/report.ts';
import type { Turn } from '../../sim/turnstile.ts';
import type { Run } from './run.ts';

/** Yields plans; expects the run of each, which may show more of them. */
export function* variationsOf(
  { orders = 0 }: Scenario,
  first: Run,
): Generator<readonly Step[], void, Run> {
  for (const crash of first.crashPoints) yield [...first.plan, crash];
  const search = new Orders();
  search.learn([], first.turns);
  for (let tried = 0; tried < orders; tried++) {
    const picks = search.next();
    if (picks === undefined) return;
    const run = yield first.plan.map((step) => (step.do === 'reorder' ? { ...step, picks } : step));
    search.learn(picks, run.turns);
  }
}

/**
 * The orders in which some messages can arrive: first those in which one message overtakes others, then two,
 * and so on. What follows after a point is looked at once, however the nodes came to know the same.
 */
class Orders {
  readonly #known = new Set<number>();
  readonly #waiting: (readonly number[])[] = [];

  next(): readonly number[] | undefined {
    return this.#waiting.shift();
  }

  /** The run with these picks shows where others could have been let through after them. */
  learn(picks: readonly number[], turns: readonly Turn[]): void {
    const order = [...picks];
    for (const { waiting, before } of turns.slice(picks.length)) {
      if (this.#known.has(before)) return;
      this.#known.add(before);
      for (let pick = 1; pick < waiting; pick++) this.#waiting.push([...order, pick]);
      order.push(0);
    }
  }
}
