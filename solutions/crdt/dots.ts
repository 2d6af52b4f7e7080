/**
 * The dot store that the set, the register and the map share: the values that have been written and
 * not replaced. Every change has a dot, which is the incarnation that made it and a sequence
 * number. A version vector says which dots a replica has seen. A value whose dot it has seen but
 * does not hold was removed, so no tombstones are needed (Bieniusa et al. 2012).
 */
import { newIncarnation } from './incarnation.ts';

export interface Dot {
  /** Each incarnation of a replica is a site of its own. */
  readonly site: string;
  readonly number: number;
}

export interface Write<Value> extends Dot {
  readonly value: Value;
}

/** One change: it removes the writes in `replaces`, and adds `value` if there is one. */
export interface Change<Value> extends Dot {
  readonly replaces: readonly Dot[];
  readonly value?: Value;
}

/** For each incarnation, the sequence number of its last known change. */
export type VersionVector = Readonly<Record<string, number>>;

export interface State<Value> {
  readonly seen: VersionVector;
  readonly writes: readonly Write<Value>[];
}

export const hasSeen = (seen: VersionVector, { site, number }: Dot): boolean =>
  (seen[site] ?? 0) >= number;

const isSame = (a: Dot, b: Dot) => a.number === b.number && a.site === b.site;

export class DotStore<Value> {
  readonly site: string;
  readonly #seen: Record<string, number> = {};
  #writes: readonly Write<Value>[] = [];

  constructor(replica: string) {
    this.site = newIncarnation(replica);
  }

  get seen(): VersionVector {
    return this.#seen;
  }

  get values(): readonly Value[] {
    return this.#writes.map(({ value }) => value);
  }

  /** The live values, in an order that is the same on every replica. */
  get sortedValues(): readonly Value[] {
    const sorted = [...this.#writes].sort(
      (a, b) => b.number - a.number || (a.site < b.site ? -1 : 1),
    );
    return sorted.map(({ value }) => value);
  }

  /** Removes the values that match `isReplaced`, and writes `value` if one is given. */
  update(isReplaced: (value: Value) => boolean, value?: Value): Change<Value> {
    const replaces = this.#writes
      .filter((write) => isReplaced(write.value))
      .map(({ site, number }) => ({ site, number }));
    const number = (this.#seen[this.site] ?? 0) + 1;
    const change = { site: this.site, number, replaces };
    const fullChange = value === undefined ? change : { ...change, value };
    this.apply(fullChange);
    return fullChange;
  }

  /** Applies a change. All changes that its replica had seen must have been applied already. */
  apply({ site, number, replaces, value }: Change<Value>): void {
    this.#seen[site] = number;
    if (replaces.length > 0)
      this.#writes = this.#writes.filter((write) => !replaces.some((dot) => isSame(dot, write)));
    if (value !== undefined) this.#writes = [...this.#writes, { site, number, value }];
  }

  state(): State<Value> {
    return { seen: this.#seen, writes: this.#writes };
  }

  merge({ seen, writes }: State<Value>): void {
    const kept = this.#writes.filter(
      (mine) => !hasSeen(seen, mine) || writes.some((theirs) => isSame(theirs, mine)),
    );
    const newWrites = writes.filter((theirs) => !hasSeen(this.#seen, theirs));
    this.#writes = [...kept, ...newWrites];
    for (const [site, number] of Object.entries(seen))
      this.#seen[site] = Math.max(number, this.#seen[site] ?? 0);
  }
}
