/** Lazy sets and the set operators. Lazy sets yield their elements in the order of `compare`. */
import { fail } from '../errors.ts';
import { ModelValue, StringValue } from './atoms.ts';
import { format } from './format.ts';
import {
  type AnySet,
  asEnumerated,
  asSet,
  compare,
  type Domain,
  domainOf,
  FunctionValue,
  isFunction,
  isSet,
  LazyFunction,
  LazySet,
  SetValue,
  sequenceDomain,
  setOf,
  tuple,
  type Value,
} from './value.ts';

/**
 * Tests membership of a value of the wrong kind: false for an untyped model value.
 * @throws {TlaError} for anything else, as TLC does
 */
function elementKindMismatch(value: Value, set: AnySet, kind: string): false {
  if (value instanceof ModelValue && value.type === '') return false;
  return fail(
    `whether ${format(value)} is in ${format(set)} cannot be asked: the elements are ${kind}`,
  );
}

export function sizeOf(set: AnySet): number {
  return set instanceof SetValue ? set.items.length : set.size;
}

class IntervalSet extends LazySet {
  readonly #low: number;
  readonly #high: number;

  constructor(low: number, high: number) {
    super();
    this.#low = low;
    this.#high = high;
  }

  has(value: Value): boolean {
    if (typeof value !== 'number') return elementKindMismatch(value, this, 'integers');
    return value >= this.#low && value <= this.#high;
  }

  get size(): number {
    return this.#high - this.#low + 1;
  }

  protected *generate(): Iterable<Value> {
    for (let i = this.#low; i <= this.#high; i++) yield i;
  }

  override toString(): string {
    return `${this.#low}..${this.#high}`;
  }
}

const intervalCache = new Map<number, SetValue>();

export function interval(low: Value, high: Value): AnySet {
  if (typeof low !== 'number' || typeof high !== 'number')
    return fail(`.. needs two integers, not ${format(low)} and ${format(high)}`);
  const size = high - low + 1;
  if (size <= 0) return sequenceDomain(0).set;
  if (size > 256) return new IntervalSet(low, high);
  if (low === 1) return sequenceDomain(high).set;
  const key = low * 512 + size;
  let cached = intervalCache.get(key);
  if (cached === undefined) {
    cached = new SetValue(Array.from({ length: size }, (_, i) => low + i));
    if (intervalCache.size < 4096 && Number.isSafeInteger(key)) intervalCache.set(key, cached);
  }
  return cached;
}

/** `SUBSET S` */
export class PowerSet extends LazySet {
  readonly base: AnySet;

  constructor(base: AnySet) {
    super();
    this.base = base;
  }

  has(value: Value): boolean {
    if (!isSet(value)) return elementKindMismatch(value, this, 'sets');
    for (const item of elementsOf(value)) if (!this.base.has(item)) return false;
    return true;
  }

  get size(): number {
    return 2 ** sizeOf(this.base);
  }

  override get isFinite() {
    return finitenessOf(this.base);
  }

  override get hasExactSize(): boolean {
    return !(this.base instanceof LazySet) || this.base.hasExactSize;
  }

  protected *generate(): Iterable<Value> {
    const { length } = asEnumerated(this.base).items;
    for (let size = 0; size <= length; size++) yield* subsetsOf(this.base, size);
  }

  override toString(): string {
    return `SUBSET ${format(this.base)}`;
  }
}

/** Yields the subsets of one size in the order of `compare`. */
export function* subsetsOf(set: AnySet, size: number): Iterable<SetValue> {
  const { items } = asEnumerated(set);
  if (size > items.length) return;
  const indexes = Array.from({ length: size }, (_, i) => i);
  for (;;) {
    yield new SetValue(indexes.map((index) => items[index] as Value));
    let i = size - 1;
    while (i >= 0 && indexes[i] === items.length - size + i) i--;
    if (i < 0) return;
    indexes[i] = (indexes[i] as number) + 1;
    for (let j = i + 1; j < size; j++) indexes[j] = (indexes[j - 1] as number) + 1;
  }
}

/** A Cartesian product: the records `[a: S, b: T]` or the tuples `S \X T`. */
export class ProductSet extends LazySet {
  readonly domain: Domain;
  readonly sets: readonly AnySet[];

  constructor(domain: Domain, sets: readonly AnySet[]) {
    super();
    this.domain = domain;
    this.sets = sets;
  }

  has(value: Value): boolean {
    if (!isFunction(value)) return elementKindMismatch(value, this, 'functions');
    const { domain, values } = value instanceof FunctionValue ? value : value.enumerate();
    if (domain !== this.domain && !sameDomain(domain, this.domain)) return false;
    for (let i = 0; i < values.length; i++)
      if (!(this.sets[i] as AnySet).has(values[i] as Value)) return false;
    return true;
  }

  get size(): number {
    let size = 1;
    for (const set of this.sets) {
      if (sizeOf(set) === 0) return 0;
      size *= sizeOf(set);
    }
    return size;
  }

  override get isFinite() {
    return finitenessOfAll(this.sets);
  }

  override get hasExactSize(): boolean {
    return this.sets.every((set) => !(set instanceof LazySet) || set.hasExactSize);
  }

  protected *generate(): Iterable<Value> {
    yield* cartesianProduct(this.domain, this.sets);
  }

  override toString(): string {
    if (!this.domain.isRecord) return this.sets.map(format).join(' \\X ');
    const fields = this.domain.keys.map(
      (key, i) => `${(key as StringValue).text}: ${format(this.sets[i])}`,
    );
    return `[${fields.join(', ')}]`;
  }
}

function* cartesianProduct(domain: Domain, sets: readonly AnySet[]): Iterable<Value> {
  const lists = sets.map((set) => asEnumerated(set).items);
  if (lists.some((list) => list.length === 0)) return;
  const indexes = lists.map(() => 0);
  for (;;) {
    yield new FunctionValue(
      domain,
      indexes.map((index, i) => lists[i]?.[index] as Value),
    );
    let i = indexes.length - 1;
    while (i >= 0 && indexes[i] === (lists[i] as readonly Value[]).length - 1) indexes[i--] = 0;
    if (i < 0) return;
    indexes[i] = (indexes[i] as number) + 1;
  }
}

/** `[S -> T]` */
export class FunctionSet extends LazySet {
  readonly from: AnySet;
  readonly to: AnySet;

  constructor(from: AnySet, to: AnySet) {
    super();
    this.from = from;
    this.to = to;
  }

  has(value: Value): boolean {
    if (!isFunction(value)) return elementKindMismatch(value, this, 'functions');
    if (value instanceof LazyFunction && this.from instanceof LazySet && this.from.size > 1e6)
      return fail(`whether ${format(value)} is in ${this} cannot be found out: it is infinite`);
    const { domain, values } = value instanceof FunctionValue ? value : value.enumerate();
    if (
      sizeOf(this.from) !== domain.size &&
      !(this.from instanceof LazySet && !this.from.hasExactSize)
    )
      return false;
    const expected = domainOf(asEnumerated(this.from));
    if (domain !== expected && !sameDomain(domain, expected)) return false;
    for (let i = 0; i < values.length; i++) if (!this.to.has(values[i] as Value)) return false;
    return true;
  }

  get size(): number {
    const [from, to] = [sizeOf(this.from), sizeOf(this.to)];
    return from === 0 ? 1 : to <= 1 ? to : to ** from;
  }

  override get isFinite() {
    return finitenessOfAll([this.from, this.to]);
  }

  override get hasExactSize(): boolean {
    return [this.from, this.to].every((set) => !(set instanceof LazySet) || set.hasExactSize);
  }

  protected *generate(): Iterable<Value> {
    const domain = domainOf(asEnumerated(this.from));
    yield* cartesianProduct(
      domain,
      domain.keys.map(() => this.to),
    );
  }

  override toString(): string {
    return `[${format(this.from)} -> ${format(this.to)}]`;
  }
}

function sameDomain(a: Domain, b: Domain): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  if (a.isRecord !== b.isRecord && (a.isSequence || b.isSequence)) return false;
  return compare(a.set, b.set) === 0;
}

/** `S \cup T` when one of them is infinite or large. */
class UnionSet extends LazySet {
  readonly #sets: readonly [AnySet, AnySet];

  constructor(a: AnySet, b: AnySet) {
    super();
    this.#sets = [a, b];
  }

  has(value: Value): boolean {
    return this.#sets[0].has(value) || this.#sets[1].has(value);
  }

  get size(): number {
    return sizeOf(this.#sets[0]) + sizeOf(this.#sets[1]);
  }

  override get isFinite() {
    return finitenessOfAll(this.#sets);
  }

  override get hasExactSize(): boolean {
    return false;
  }

  protected generate(): Iterable<Value> {
    return setOf([...asEnumerated(this.#sets[0]).items, ...asEnumerated(this.#sets[1]).items])
      .items;
  }

  override toString(): string {
    return this.#sets.map(format).join(' \\cup ');
  }
}

/** `{x \in S : P}`, `S \ T` or `S \cap T`, where S is a lazy set. */
export class FilteredSet extends LazySet {
  readonly #base: AnySet;
  readonly #test: (value: Value) => boolean;

  constructor(base: AnySet, test: (value: Value) => boolean) {
    super();
    this.#base = base;
    this.#test = test;
  }

  has(value: Value): boolean {
    return this.#base.has(value) && this.#test(value);
  }

  get size(): number {
    return sizeOf(this.#base);
  }

  override get isFinite() {
    return finitenessOf(this.#base) || undefined;
  }

  override get hasExactSize(): boolean {
    return false;
  }

  protected *generate(): Iterable<Value> {
    for (const item of elementsOf(this.#base)) if (this.#test(item)) yield item;
  }

  override toString(): string {
    return `a subset of ${format(this.#base)}`;
  }
}

/** `Nat`, `STRING` and the like, which support only membership tests. */
export class InfiniteSet extends LazySet {
  readonly #name: string;
  readonly #kind: string;
  /** Returns undefined for a value of the wrong kind. */
  readonly #test: (value: Value) => boolean | undefined;

  constructor(name: string, kind: string, test: (value: Value) => boolean | undefined) {
    super();
    this.#name = name;
    this.#kind = kind;
    this.#test = test;
  }

  has(value: Value): boolean {
    return this.#test(value) ?? elementKindMismatch(value, this, this.#kind);
  }

  get size(): number {
    return Number.POSITIVE_INFINITY;
  }

  protected generate(): Iterable<Value> {
    return fail(`${this} is infinite`);
  }

  override toString(): string {
    return this.#name;
  }
}

const testInteger = (value: Value) => (typeof value === 'number' ? true : undefined);

export const NAT = new InfiniteSet('Nat', 'integers', (value) =>
  typeof value === 'number' ? value >= 0 : undefined,
);
export const INT = new InfiniteSet('Int', 'integers', testInteger);
export const REAL = new InfiniteSet('Real', 'numbers', testInteger);
export const STRINGS = new InfiniteSet('STRING', 'strings', (value) =>
  value instanceof StringValue ? true : undefined,
);
export const ANY_SET = new InfiniteSet('Any', 'all values', () => true);
export const BOOLEANS = new SetValue([false, true]);

/** `Seq(S)` */
export class SequenceSet extends LazySet {
  readonly #base: AnySet;

  constructor(base: AnySet) {
    super();
    this.#base = base;
  }

  has(value: Value): boolean {
    if (!isFunction(value)) return elementKindMismatch(value, this, 'sequences');
    const { domain, values } = value instanceof FunctionValue ? value : value.enumerate();
    if (!domain.isSequence) return elementKindMismatch(value, this, 'sequences');
    return values.every((item) => this.#base.has(item));
  }

  get size(): number {
    return sizeOf(this.#base) === 0 ? 1 : Number.POSITIVE_INFINITY;
  }

  protected generate(): Iterable<Value> {
    return sizeOf(this.#base) === 0 ? [tuple([])] : fail(`${this} is infinite`);
  }

  override toString(): string {
    return `Seq(${format(this.#base)})`;
  }
}

/** The elements of a set, for a loop. */
export function elementsOf(set: Value): Iterable<Value> {
  if (set instanceof SetValue) return set.items;
  const lazy = asSet(set);
  if (lazy instanceof LazySet) return lazy.elements();
  return lazy.items;
}

const ENUMERATED_MAX = 4096;

export function union(a: Value, b: Value): AnySet {
  if (a.constructor !== SetValue || b.constructor !== SetValue) {
    const [x, y] = [asSet(a), asSet(b)];
    if (sizeOf(x) === 0) return y;
    if (sizeOf(y) === 0) return x;
    if (sizeOf(x) > ENUMERATED_MAX || sizeOf(y) > ENUMERATED_MAX) return new UnionSet(x, y);
    // For sets of functions or subsets, testing membership is cheaper than enumerating.
    if (x instanceof LazySet && y instanceof LazySet) return new UnionSet(x, y);
    return union(asEnumerated(x), asEnumerated(y));
  }
  if (a.items.length === 0) return b;
  if (b.items.length === 0) return a;
  if (b.items.length === 1) return insert(a, b.items[0] as Value);
  const items: Value[] = [];
  let i = 0;
  let j = 0;
  while (i < a.items.length && j < b.items.length) {
    const order = compare(a.items[i] as Value, b.items[j] as Value);
    if (order <= 0) items.push(a.items[i++] as Value);
    else items.push(b.items[j++] as Value);
    if (order === 0) j++;
  }
  while (i < a.items.length) items.push(a.items[i++] as Value);
  while (j < b.items.length) items.push(b.items[j++] as Value);
  return items.length === a.items.length ? a : new SetValue(items);
}

/** `S \cup {x}` */
export function insert(set: Value, value: Value): AnySet {
  if (set.constructor !== SetValue) return union(set, new SetValue([value]));
  const position = set.position(value);
  if (position >= 0) return set;
  // `toSpliced` is several times slower.
  const insertIndex = -1 - position;
  const items = new Array<Value>(set.items.length + 1);
  for (let i = 0; i < set.items.length; i++)
    items[i < insertIndex ? i : i + 1] = set.items[i] as Value;
  items[insertIndex] = value;
  return new SetValue(items);
}

/** `S \ {x}` */
export function remove(set: Value, value: Value): AnySet {
  if (set.constructor !== SetValue) return difference(set, new SetValue([value]));
  if (set.items.length === 0) return set;
  const position = set.position(value);
  if (position < 0) return set;
  const items = new Array<Value>(set.items.length - 1);
  for (let i = 0; i < items.length; i++) items[i] = set.items[i < position ? i : i + 1] as Value;
  return new SetValue(items);
}

export function intersection(a: Value, b: Value): AnySet {
  const [x, y] = [asSet(a), asSet(b)];
  if (x instanceof LazySet && x.size > ENUMERATED_MAX) {
    if (y instanceof LazySet && y.size >= x.size)
      return new FilteredSet(x, (value) => y.has(value));
    return intersection(y, x);
  }
  const enumerated = asEnumerated(x);
  const items = enumerated.items.filter((item) => y.has(item));
  return items.length === enumerated.items.length ? enumerated : new SetValue(items);
}

export function difference(a: Value, b: Value): AnySet {
  const [x, y] = [asSet(a), asSet(b)];
  if (x instanceof LazySet && x.size > ENUMERATED_MAX)
    return new FilteredSet(x, (value) => !y.has(value));
  const enumerated = asEnumerated(x);
  const items = enumerated.items.filter((item) => !y.has(item));
  return items.length === enumerated.items.length ? enumerated : new SetValue(items);
}

export function isSubset(a: Value, b: Value): boolean {
  const [x, y] = [asSet(a), asSet(b)];
  if (x instanceof PowerSet && y instanceof PowerSet) return isSubset(x.base, y.base);
  for (const item of elementsOf(x)) if (!y.has(item)) return false;
  return true;
}

/** `UNION S` */
export function unionAll(sets: Value): AnySet {
  if (sets instanceof PowerSet) return sets.base;
  let lazyUnion: AnySet | undefined;
  const items: Value[] = [];
  for (const set of elementsOf(sets)) {
    const member = asSet(set);
    if (member instanceof LazySet && member.size > ENUMERATED_MAX)
      lazyUnion = lazyUnion === undefined ? member : union(lazyUnion, member);
    else for (const item of asEnumerated(member).items) items.push(item);
  }
  const enumerated = setOf(items);
  return lazyUnion === undefined ? enumerated : union(enumerated, lazyUnion);
}

/** @throws {TlaError} when the set is infinite */
export function cardinality(set: Value): number {
  const operand = asSet(set);
  if (
    operand instanceof LazySet &&
    operand.hasExactSize &&
    operand.size < Number.POSITIVE_INFINITY
  ) {
    if (operand.size <= Number.MAX_SAFE_INTEGER) return operand.size;
    return fail(`${operand} has more elements than can be counted here (2^53)`);
  }
  return asEnumerated(operand).items.length;
}

/** Whether a set is finite; undefined if unknown. */
function finitenessOf(set: AnySet): boolean | undefined {
  return set instanceof SetValue || set.size < Number.POSITIVE_INFINITY || set.isFinite;
}

/** Whether a set that is built from all elements of these sets is finite. */
function finitenessOfAll(sets: readonly AnySet[]): boolean | undefined {
  const finiteness = sets.map(finitenessOf);
  return finiteness.includes(undefined) ? undefined : !finiteness.includes(false);
}

/** @throws {TlaError} if finiteness cannot be decided */
export function isFiniteSet(set: Value): boolean {
  const operand = asSet(set);
  return (
    finitenessOf(operand) ??
    fail(`whether ${format(operand)} is finite cannot be found out: it is cut from an infinite set`)
  );
}
