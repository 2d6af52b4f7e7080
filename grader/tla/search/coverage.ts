/** State counts per action. An action that is never enabled can make a property hold vacuously. */
import type { Action } from '../compile/program.ts';
import { formatLocation, type TlaLocation } from '../source.ts';

/** The counts of an action, or of one of its disjuncts, summed over all arguments. */
export interface ActionCoverage {
  readonly name: string;
  readonly at: TlaLocation;
  readonly generated: number;
  /** The number of states that it was the first to reach. */
  readonly distinct: number;
}

export class Coverage {
  /** Two counters per action: generated and distinct states. */
  readonly counts: Float64Array;
  readonly #actions: readonly Action[];

  constructor(actions: readonly Action[]) {
    this.#actions = actions;
    this.counts = new Float64Array(actions.length * 2);
  }

  countGenerated({ index }: Action, multiplicity: number): void {
    (this.counts[index * 2] as number) += multiplicity;
  }

  countDistinct({ index }: Action): void {
    (this.counts[index * 2 + 1] as number) += 1;
  }

  /** The counts per source location, in the order of the next-state relation. */
  byLocation(): ActionCoverage[] {
    const byLocation = new Map<string, ActionCoverage>();
    for (const { index, name, at } of this.#actions) {
      const { generated = 0, distinct = 0 } = byLocation.get(formatLocation(at)) ?? {};
      byLocation.set(formatLocation(at), {
        name,
        at,
        generated: generated + (this.counts[index * 2] as number),
        distinct: distinct + (this.counts[index * 2 + 1] as number),
      });
    }
    return [...byLocation.values()];
  }
}

/** The names of the actions of which no disjunct was ever enabled. */
export function neverEnabledActions(coverage: readonly ActionCoverage[]): string[] {
  const names = new Set(coverage.map(({ name }) => name));
  for (const { name, generated } of coverage) if (generated > 0) names.delete(name);
  return [...names];
}
