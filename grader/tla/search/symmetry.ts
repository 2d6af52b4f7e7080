/**
 * Symmetry: states that differ only in which model value is which are explored once. Each state is
 * looked up by the least of the rows that its permutations give.
 */
import { TlaError } from '../errors.ts';
import { ModelValue } from '../values/atoms.ts';
import { hash, mix } from '../values/hash.ts';
import { domainOf, FunctionValue, SetValue, setOf, type Value } from '../values/value.ts';
import type { Interner } from './interner.ts';
import { withRoom } from './numbers.ts';

type Permutation = ReadonlyMap<ModelValue, ModelValue>;

/** Permutations whose hashes of a value fill one line of the processor's cache. */
const TOGETHER = 16;

/**
 * The hashes of what some permutations make of each value, which cost less than those images themselves. One pass
 * over the parts of a value gives all of them.
 */
class Hashes {
  readonly #permutations: readonly Permutation[];
  readonly #interner: Interner;
  /** By id, and then by permutation; 0 when not known. */
  #hashes: Int32Array = new Int32Array(1024);

  constructor(permutations: readonly Permutation[], interner: Interner) {
    this.#permutations = permutations;
    this.#interner = interner;
  }

  of(id: number, permutation: number): number {
    const at = id * this.#permutations.length;
    if (!this.#isKnown(at)) this.#note(at, this.#interner.value(id));
    return this.#hashes[at + permutation] as number;
  }

  #isKnown(at: number): boolean {
    return at < this.#hashes.length && this.#hashes[at] !== 0;
  }

  /** @returns where its hashes are */
  #part(value: Value): number {
    const at = this.#interner.id(value) * this.#permutations.length;
    if (!this.#isKnown(at)) this.#note(at, value);
    return at;
  }

  #note(at: number, value: Value): void {
    const count = this.#permutations.length;
    this.#hashes = withRoom(this.#hashes, at + count);
    if (value.constructor === SetValue) this.#noteSet(at, value.items);
    else if (value.constructor === FunctionValue) this.#noteFunction(at, value);
    else
      this.#permutations.forEach((permutation, i) => {
        this.#hashes[at + i] = hash(permutation.get(value as ModelValue) ?? value) || 1;
      });
  }

  #noteSet(at: number, items: readonly Value[]): void {
    const count = this.#permutations.length;
    for (let i = 0; i < items.length; i++) {
      const item = this.#part(items[i] as Value);
      const hashes = this.#hashes;
      for (let j = 0; j < count; j++) (hashes[at + j] as number) += hashes[item + j] as number;
    }
    this.#mix(at, items.length);
  }

  #noteFunction(at: number, { domain, values }: FunctionValue): void {
    const count = this.#permutations.length;
    for (let i = 0; i < values.length; i++) {
      const key = this.#part(domain.keys[i] as Value);
      const value = this.#part(values[i] as Value);
      const hashes = this.#hashes;
      for (let j = 0; j < count; j++)
        (hashes[at + j] as number) += mix(
          (Math.imul(hashes[key + j] as number, 31) + (hashes[value + j] as number)) | 0,
        );
    }
    this.#mix(at, 0x27d4eb2f);
  }

  /** Makes hashes of sums. */
  #mix(at: number, seed: number): void {
    const hashes = this.#hashes;
    for (let j = at; j < at + this.#permutations.length; j++)
      hashes[j] = mix(((hashes[j] as number) + seed) | 0) || 1;
  }
}

/** What one permutation makes of the values of a search, by their ids. */
class Image {
  readonly #permutation: Permutation;
  readonly #interner: Interner;
  readonly #hashes: Hashes;
  /** Its place among those that share the hashes. */
  readonly #place: number;
  readonly #ids = new Map<number, number>();
  readonly #changesNothing: boolean;

  constructor(permutation: Permutation, interner: Interner, hashes: Hashes, place: number) {
    this.#permutation = permutation;
    this.#interner = interner;
    this.#hashes = hashes;
    this.#place = place;
    this.#changesNothing = [...permutation].every(([from, to]) => from === to);
  }

  hash(id: number): number {
    return this.#hashes.of(id, this.#place);
  }

  /** @param known the value that has this id, if it is at hand */
  id(id: number, known?: Value): number {
    if (this.#changesNothing) return id;
    let image = this.#ids.get(id);
    if (image === undefined) {
      image = this.#interner.id(this.#permuted(known ?? this.#interner.value(id)));
      this.#ids.set(id, image);
    }
    return image;
  }

  readonly #imageOf = (part: Value): Value =>
    typeof part === 'object' ? this.#interner.part(this.id(this.#interner.id(part), part)) : part;

  #permuted(value: Value): Value {
    if (value instanceof ModelValue) return this.#permutation.get(value) ?? value;
    if (value instanceof SetValue) return setOf(value.items.map(this.#imageOf));
    if (!(value instanceof FunctionValue)) return value;
    const values = value.values.map(this.#imageOf);
    const { domain } = value;
    if (domain.isSequence || domain.isRecord) return new FunctionValue(domain, values);
    const image = domainOf(this.#imageOf(domain.set) as SetValue);
    const ordered = new Array<Value>(values.length);
    domain.keys.forEach((key, i) => {
      ordered[image.position(this.#imageOf(key))] = values[i] as Value;
    });
    return new FunctionValue(image, ordered);
  }
}

export class Symmetry {
  readonly #images: Image[] = [];
  readonly #first: Image[];

  constructor(functions: readonly Value[], interner: Interner) {
    const all = closed(functions.map(permutationOf));
    for (let from = 0; from < all.length; from += TOGETHER) {
      const some = all.slice(from, from + TOGETHER);
      const hashes = new Hashes(some, interner);
      this.#images.push(...some.map((each, i) => new Image(each, interner, hashes, i)));
    }
    this.#first = [...this.#images];
  }

  /**
   * Writes the row that stands for all states that are the same but for names: the image whose hashes come
   * first. Should two images have the same hashes and not be equal, some states are explored twice, and none is
   * missed.
   */
  least(row: Int32Array, into: Int32Array): void {
    // Variable by variable, those that are first so far stay. Later variables are seldom looked at.
    const first = this.#first;
    let count = this.#images.length;
    for (let i = 0; i < row.length && count > 1; i++) {
      const all = i === 0 ? this.#images : first;
      let least = 0;
      let kept = 0;
      for (let j = 0; j < count; j++) {
        const image = all[j] as Image;
        const hashed = image.hash(row[i] as number);
        if (kept === 0 || hashed < least) {
          least = hashed;
          kept = 0;
        }
        if (hashed === least) first[kept++] = image;
      }
      count = kept;
    }
    for (let i = 0; i < row.length; i++) into[i] = (first[0] as Image).id(row[i] as number);
  }
}

function permutationOf(value: Value): Permutation {
  const plain = value instanceof FunctionValue ? value : undefined;
  const pairs = plain?.domain.keys.map((key, i) => [key, plain.values[i]] as const) ?? [];
  if (
    plain === undefined ||
    pairs.some((pair) => pair.some((each) => !(each instanceof ModelValue)))
  )
    throw new TlaError(
      'meaning',
      'SYMMETRY needs a set of permutations of model values, such as Permutations(Server)',
    );
  return new Map(pairs as (readonly [ModelValue, ModelValue])[]);
}

/** All compositions, and the one that changes nothing. */
function closed(generators: readonly Permutation[]): Permutation[] {
  const keyOf = (permutation: Permutation) =>
    [...permutation]
      .filter(([from, to]) => from !== to)
      .map(([from, to]) => `${from.name}>${to.name}`)
      .sort()
      .join();
  const known = new Map(generators.map((each) => [keyOf(each), each]));
  const todo = [...known.values()];
  for (let one = todo.pop(); one !== undefined; one = todo.pop())
    for (const other of generators) {
      const both = new Map<ModelValue, ModelValue>();
      for (const from of [...one.keys(), ...other.keys()]) {
        const middle = one.get(from) ?? from;
        both.set(from, other.get(middle) ?? middle);
      }
      const key = keyOf(both);
      if (known.has(key)) continue;
      known.set(key, both);
      todo.push(both);
    }
  known.set('', new Map());
  return [...known.values()];
}
