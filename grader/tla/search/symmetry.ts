/**
 * Symmetry reduction: states that differ only by a permutation of model values are explored once.
 * Each state is looked up by a canonical representative of its orbit.
 */
import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { ModelValue } from '../values/atoms.ts';
import { hash, mix } from '../values/hash.ts';
import { domainOf, FunctionValue, SetValue, setOf, type Value } from '../values/value.ts';
import { ensureCapacity } from './int-list.ts';
import type { Interner } from './interner.ts';

type Permutation = ReadonlyMap<ModelValue, ModelValue>;

/** The hashes of one value under this many permutations fill a cache line. */
const BATCH_SIZE = 16;

/**
 * The hashes of each value's images under a batch of permutations. They are cheaper than the images
 * themselves, and one pass over a value computes all of them.
 */
class ImageHashes {
  readonly #permutations: readonly Permutation[];
  readonly #interner: Interner;
  /** Indexed by value id, then by permutation; 0 until computed. */
  #hashes: Int32Array = new Int32Array(1024);

  constructor(permutations: readonly Permutation[], interner: Interner) {
    this.#permutations = permutations;
    this.#interner = interner;
  }

  get(id: number, permutation: number): number {
    const offset = id * this.#permutations.length;
    if (!this.#isComputed(offset)) this.#compute(offset, this.#interner.value(id));
    return this.#hashes[offset + permutation] as number;
  }

  #isComputed(offset: number): boolean {
    return offset < this.#hashes.length && this.#hashes[offset] !== 0;
  }

  /** @returns the offset of the value's hashes */
  #ensureComputed(value: Value): number {
    const offset = this.#interner.id(value) * this.#permutations.length;
    if (!this.#isComputed(offset)) this.#compute(offset, value);
    return offset;
  }

  #compute(offset: number, value: Value): void {
    const count = this.#permutations.length;
    this.#hashes = ensureCapacity(this.#hashes, offset + count);
    if (value.constructor === SetValue) this.#computeSet(offset, value.items);
    else if (value.constructor === FunctionValue) this.#computeFunction(offset, value);
    else
      this.#permutations.forEach((permutation, i) => {
        this.#hashes[offset + i] = hash(permutation.get(value as ModelValue) ?? value) || 1;
      });
  }

  #computeSet(offset: number, items: readonly Value[]): void {
    const count = this.#permutations.length;
    for (let i = 0; i < items.length; i++) {
      const item = this.#ensureComputed(items[i] as Value);
      const hashes = this.#hashes;
      for (let j = 0; j < count; j++) (hashes[offset + j] as number) += hashes[item + j] as number;
    }
    this.#mix(offset, items.length);
  }

  #computeFunction(offset: number, { domain, values }: FunctionValue): void {
    const count = this.#permutations.length;
    for (let i = 0; i < values.length; i++) {
      const key = this.#ensureComputed(domain.keys[i] as Value);
      const value = this.#ensureComputed(values[i] as Value);
      const hashes = this.#hashes;
      for (let j = 0; j < count; j++)
        (hashes[offset + j] as number) += mix(
          (Math.imul(hashes[key + j] as number, 31) + (hashes[value + j] as number)) | 0,
        );
    }
    this.#mix(offset, 0x27d4eb2f);
  }

  /** Finalizes the accumulated sums. */
  #mix(offset: number, seed: number): void {
    const hashes = this.#hashes;
    for (let j = offset; j < offset + this.#permutations.length; j++)
      hashes[j] = mix(((hashes[j] as number) + seed) | 0) || 1;
  }
}

/** Maps value ids to the ids of their images under one permutation. */
class PermutationMapper {
  readonly #permutation: Permutation;
  readonly #interner: Interner;
  readonly #hashes: ImageHashes;
  /** The permutation's index in its `ImageHashes`. */
  readonly #batchIndex: number;
  readonly #ids = new Map<number, number>();
  readonly #isIdentity: boolean;

  constructor(
    permutation: Permutation,
    interner: Interner,
    hashes: ImageHashes,
    batchIndex: number,
  ) {
    this.#permutation = permutation;
    this.#interner = interner;
    this.#hashes = hashes;
    this.#batchIndex = batchIndex;
    this.#isIdentity = [...permutation].every(([from, to]) => from === to);
  }

  hash(id: number): number {
    return this.#hashes.get(id, this.#batchIndex);
  }

  /** @param value the value with this id, if the caller has it */
  id(id: number, value?: Value): number {
    if (this.#isIdentity) return id;
    let image = this.#ids.get(id);
    if (image === undefined) {
      image = this.#interner.id(this.#permute(value ?? this.#interner.value(id)));
      this.#ids.set(id, image);
    }
    return image;
  }

  readonly #imageOf = (part: Value): Value =>
    typeof part === 'object'
      ? this.#interner.cachedValue(this.id(this.#interner.id(part), part))
      : part;

  #permute(value: Value): Value {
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
  readonly #mappers: PermutationMapper[] = [];
  readonly #candidates: PermutationMapper[];

  constructor(functions: readonly Value[], interner: Interner, at: TlaLocation) {
    const group = groupGeneratedBy(functions.map((value) => permutationOf(value, at)));
    for (let from = 0; from < group.length; from += BATCH_SIZE) {
      const batch = group.slice(from, from + BATCH_SIZE);
      const hashes = new ImageHashes(batch, interner);
      this.#mappers.push(
        ...batch.map((item, i) => new PermutationMapper(item, interner, hashes, i)),
      );
    }
    this.#candidates = [...this.#mappers];
  }

  /**
   * Writes the canonical form of a state: its image with the lexicographically least hashes. A hash
   * collision can only cause states to be explored twice; none is missed.
   */
  canonicalize(row: Int32Array, out: Int32Array): void {
    // Narrow the candidates variable by variable. Later variables are rarely needed.
    const candidates = this.#candidates;
    let count = this.#mappers.length;
    for (let i = 0; i < row.length && count > 1; i++) {
      const mappers = i === 0 ? this.#mappers : candidates;
      let minHash = 0;
      let tieCount = 0;
      for (let j = 0; j < count; j++) {
        const mapper = mappers[j] as PermutationMapper;
        const imageHash = mapper.hash(row[i] as number);
        if (tieCount === 0 || imageHash < minHash) {
          minHash = imageHash;
          tieCount = 0;
        }
        if (imageHash === minHash) candidates[tieCount++] = mapper;
      }
      count = tieCount;
    }
    for (let i = 0; i < row.length; i++)
      out[i] = (candidates[0] as PermutationMapper).id(row[i] as number);
  }
}

function permutationOf(value: Value, at: TlaLocation): Permutation {
  const permutation = value instanceof FunctionValue ? value : undefined;
  const pairs =
    permutation?.domain.keys.map((key, i) => [key, permutation.values[i]] as const) ?? [];
  if (
    permutation === undefined ||
    pairs.some((pair) => pair.some((item) => !(item instanceof ModelValue))) ||
    pairs.some(([key]) => !permutation.values.includes(key))
  )
    throw new TlaError(
      'meaning',
      'SYMMETRY needs a set of permutations of model values, such as Permutations(Server)',
      at,
    );
  return new Map(pairs as (readonly [ModelValue, ModelValue])[]);
}

/** The closure of the permutations under composition, including the identity. */
function groupGeneratedBy(generators: readonly Permutation[]): Permutation[] {
  const keyOf = (permutation: Permutation) =>
    [...permutation]
      .filter(([from, to]) => from !== to)
      .map(([from, to]) => `${from.name}>${to.name}`)
      .sort()
      .join();
  const group = new Map(generators.map((item) => [keyOf(item), item]));
  const worklist = [...group.values()];
  for (let current = worklist.pop(); current !== undefined; current = worklist.pop())
    for (const other of generators) {
      const composed = new Map<ModelValue, ModelValue>();
      for (const from of [...current.keys(), ...other.keys()]) {
        const middle = current.get(from) ?? from;
        composed.set(from, other.get(middle) ?? middle);
      }
      const key = keyOf(composed);
      if (group.has(key)) continue;
      group.set(key, composed);
      worklist.push(composed);
    }
  group.set('', new Map());
  return [...group.values()];
}
