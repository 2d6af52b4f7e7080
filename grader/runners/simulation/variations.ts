/**
 * Generates the variations of a run: a crash at each crash point, and other message schedules. Each
 * is a plan of its own, so that a failing one can be replayed.
 */
import type { Scenario } from '../../lab/scenario.ts';
import type { Step } from '../../results/report.ts';
import type { Turn } from '../../sim/turnstile.ts';
import type { Run } from './run.ts';

/** Yields plans. The caller passes back the run of each, which may reveal further schedules. */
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
 * Searches schedules breadth-first: those in which one message overtakes others, then two, and so
 * on. A state in which all nodes have received the same messages is expanded only once.
 */
class Orders {
  readonly #known = new Set<number>();
  readonly #waiting: (readonly number[])[] = [];

  next(): readonly number[] | undefined {
    return this.#waiting.shift();
  }

  /** Queues the alternatives to each choice that the run made after `picks` ran out. */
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
