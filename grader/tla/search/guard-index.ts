/**
 * An index of the disabled actions by the value of one variable. Most actions begin with a guard
 * such as `pc[self] = "wait"`, and in most states few of the guards hold. One table lookup replaces
 * evaluating them all.
 */
import type { Action } from '../compile/program.ts';
import { ensureCapacity } from './int-list.ts';

/** Only this many groups are indexed. The next bit marks a mask as computed. */
const GROUPS_MAX = 30;
const COMPUTED_BIT = 1 << GROUPS_MAX;
/** Larger ids are not indexed: a variable with that many values gains nothing from a table. */
const IDS_MAX = 1 << 17;

export class GuardIndex {
  readonly #variable: number;
  /** For each group, the guards of its actions; undefined if one has no guard on the variable. */
  readonly #guards: readonly ((() => boolean)[] | undefined)[];
  readonly #idsMax: number;
  /** For each value id, a bit mask of the disabled groups. */
  #masks: Int32Array = new Int32Array();

  /** @param groups actions that are run together */
  constructor(groups: readonly (readonly Action[])[]) {
    const guardsOn = (variable: number) =>
      groups.slice(0, GROUPS_MAX).map((actions) => {
        const guards = actions.flatMap(({ guard }) =>
          guard?.variable === variable ? guard.holds : [],
        );
        return guards.length === actions.length ? guards : undefined;
      });
    const countGuardedGroups = (variable: number) => guardsOn(variable).filter(Boolean).length;
    const variables = new Set(groups.flat().flatMap(({ guard }) => guard?.variable ?? []));
    this.#variable =
      [...variables].sort((a, b) => countGuardedGroups(b) - countGuardedGroups(a))[0] ?? 0;
    this.#guards = guardsOn(this.#variable);
    this.#idsMax = countGuardedGroups(this.#variable) > 1 ? IDS_MAX : 0;
  }

  /**
   * Returns the mask to pass to `isDisabled`.
   * @param load loads the state into the program
   */
  maskOf(row: Int32Array, load: () => void): number {
    const id = row[this.#variable] as number;
    if (id >= this.#idsMax) return 0;
    if (id < this.#masks.length && this.#masks[id] !== 0) return this.#masks[id] as number;
    load();
    let mask = COMPUTED_BIT;
    this.#guards.forEach((guards, group) => {
      if (guards !== undefined && !guards.some(mayHold)) mask |= 1 << group;
    });
    this.#masks = ensureCapacity(this.#masks, id);
    this.#masks[id] = mask;
    return mask;
  }
}

export function isDisabled(mask: number, group: number): boolean {
  return group < GROUPS_MAX && (mask & (1 << group)) !== 0;
}

function mayHold(guard: () => boolean): boolean {
  try {
    return guard();
  } catch {
    // Running the action raises the same error, with its location.
    return true;
  }
}
