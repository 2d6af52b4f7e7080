/**
 * Which actions cannot happen, by the value of one variable. Most actions begin with a condition such as
 * `pc[self] = "wait"`, and in most states few of these are true. One look at a table says which.
 */
import type { Action } from '../compile/program.ts';
import { withRoom } from './numbers.ts';

/** Groups beyond these are always open. The highest bit says that a mask is known. */
const GROUPS_MAX = 30;
const KNOWN = 1 << GROUPS_MAX;
/** A variable with later values has too many for a table to pay. */
const IDS_MAX = 1 << 17;

export class Gates {
  readonly #variable: number;
  /** For each group the guards of all its actions; undefined if one of them has none about the variable. */
  readonly #guards: readonly ((() => boolean)[] | undefined)[];
  readonly #idsMax: number;
  /** By id, a bit for each group that is closed. */
  #masks: Int32Array = new Int32Array();

  /** @param groups of actions that are taken together */
  constructor(groups: readonly (readonly Action[])[]) {
    const about = (variable: number) =>
      groups.slice(0, GROUPS_MAX).map((actions) => {
        const guards = actions.flatMap(({ guard }) =>
          guard?.variable === variable ? guard.holds : [],
        );
        return guards.length === actions.length ? guards : undefined;
      });
    const count = (variable: number) => about(variable).filter(Boolean).length;
    const variables = new Set(groups.flat().flatMap(({ guard }) => guard?.variable ?? []));
    this.#variable = [...variables].sort((a, b) => count(b) - count(a))[0] ?? 0;
    this.#guards = about(this.#variable);
    this.#idsMax = count(this.#variable) > 1 ? IDS_MAX : 0;
  }

  /** For `isClosed`. @param load gives the program this state */
  maskOf(row: Int32Array, load: () => void): number {
    const id = row[this.#variable] as number;
    if (id >= this.#idsMax) return 0;
    if (id < this.#masks.length && this.#masks[id] !== 0) return this.#masks[id] as number;
    load();
    let mask = KNOWN;
    this.#guards.forEach((guards, group) => {
      if (guards !== undefined && !guards.some(mayHold)) mask |= 1 << group;
    });
    this.#masks = withRoom(this.#masks, id);
    this.#masks[id] = mask;
    return mask;
  }
}

export function isClosed(mask: number, group: number): boolean {
  return group < GROUPS_MAX && (mask & (1 << group)) !== 0;
}

function mayHold(guard: () => boolean): boolean {
  try {
    return guard();
  } catch {
    // The action comes to the same mistake, and tells its place.
    return true;
  }
}
