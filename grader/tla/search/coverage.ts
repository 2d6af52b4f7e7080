/** What each action has led to. One that is never possible can be the reason why nothing is violated. */
import type { Action } from '../compile/program.ts';
import { type Place, placeText } from '../source.ts';

/** An action with all its arguments, or one disjunct of it. */
export interface Covered {
  readonly name: string;
  readonly at: Place;
  readonly generated: number;
  /** States that it was the first to reach. */
  readonly distinct: number;
}

export class Coverage {
  /** Two for each action: generated and distinct states. */
  readonly counts: Float64Array;
  readonly #actions: readonly Action[];

  constructor(actions: readonly Action[]) {
    this.#actions = actions;
    this.counts = new Float64Array(actions.length * 2);
  }

  generated({ index }: Action, times: number): void {
    (this.counts[index * 2] as number) += times;
  }

  discovered({ index }: Action): void {
    (this.counts[index * 2 + 1] as number) += 1;
  }

  /** In the order of the next-state relation. */
  byPlace(): Covered[] {
    const places = new Map<string, Covered>();
    for (const { index, name, at } of this.#actions) {
      const { generated = 0, distinct = 0 } = places.get(placeText(at)) ?? {};
      places.set(placeText(at), {
        name,
        at,
        generated: generated + (this.counts[index * 2] as number),
        distinct: distinct + (this.counts[index * 2 + 1] as number),
      });
    }
    return [...places.values()];
  }
}

/** The names of the actions of which no part was ever possible. */
export function neverPossible(coverage: readonly Covered[]): string[] {
  const idle = new Set(coverage.map(({ name }) => name));
  for (const { name, generated } of coverage) if (generated > 0) idle.delete(name);
  return [...idle];
}
