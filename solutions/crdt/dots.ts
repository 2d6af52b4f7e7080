/**
 * The dot store that the set, the register and the map share: the values that have been written and
 * not replaced. Every change has a dot, which is the incarnation that made it and a sequence
 * number. A version vector says which dots a replica has seen. A value whose dot it has seen but
 * does not hold was removed, so no tombstones are needed (Bieniusa et al. 2012).
 */
import { newIncarnation } from './incarnation.ts';

export interface Dot {
  readonly life: string;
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

export const hasSeen = (seen: VersionVector, { life, number }: Dot): boolean =>
  (seen[life] ?? 0) >= number;

const isSame = (a: Dot, b: Dot) => a.number === b.number && a.life === b.life;

export class Dots<Value> {
  readonly life: string;
  readonly #seen: Record<string, number> = {};
  #writes: readonly Write<Value>[] = [];

  constructor(replica: string) {
    this.life = newIncarnation(replica);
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
      (a, b) => b.number - a.number || (a.life < b.life ? -1 : 1),
    );
    return sorted.map(({ value }) => value);
  }

  /** Removes the values that match `isReplaced`, and writes `value` if one is given. */
  update(isReplaced: (value: Value) => boolean, value?: Value): Change<Value> {
    const replaces = this.#writes
      .filter((write) => isReplaced(write.value))
      .map(({ life, number }) => ({ life, number }));
    const number = (this.#seen[this.life] ?? 0) + 1;
    const change = { life: this.life, number, replaces };
    const fullChange = value === undefined ? change : { ...change, value };
    this.apply(fullChange);
    return fullChange;
  }

  /** Applies a change. All changes that its replica had seen must have been applied already. */
  apply({ life, number, replaces, value }: Change<Value>): void {
    this.#seen[life] = number;
    if (replaces.length > 0)
      this.#writes = this.#writes.filter((write) => !replaces.some((dot) => isSame(dot, write)));
    if (value !== undefined) this.#writes = [...this.#writes, { life, number, value }];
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
    for (const [life, number] of Object.entries(seen))
      this.#seen[life] = Math.max(number, this.#seen[life] ?? 0);
  }
}
