/**
 * TLA+ values: sets and functions, and the equality and total order on all values.
 *
 * Numbers and booleans are JavaScript's own. A set is a sorted array without duplicates. Functions,
 * records and tuples are one type: a shared domain and an array of values. Values are immutable,
 * except for two caches: the hash, and the `id` assigned by the interner that `internerId` names.
 *
 * A search creates millions of sets and functions, so their fields are only `declare`d: a real
 * class field is first initialized to undefined, which costs a call and hides its type from V8. For
 * the same reason hot paths test `constructor`, which is one shape check, whereas `instanceof`
 * walks the prototype chain.
 *
 * Equality is as strict as TLC's: comparing 1 with "a" is an error rather than false, because it is
 * nearly always a bug in the specification.
 */
import { fail } from '../errors.ts';
import { ModelValue, StringValue, string } from './atoms.ts';
import { format, formatUntruncated } from './format.ts';
import { hash, mix } from './hash.ts';

export type Value = boolean | number | StringValue | ModelValue | AnySet | AnyFunction;
export type AnySet = SetValue | LazySet;
export type AnyFunction = FunctionValue | LazyFunction;

/** Larger lazy sets are printed symbolically, as in `SUBSET S`. */
const PRINTED_ELEMENTS_MAX = 64;

export class SetValue {
  /** Sorted by `compare`, without duplicates. */
  declare readonly items: readonly Value[];
  /** The sum of the items' hashes; 0 until computed. */
  declare private hashSum: number;
  declare id: number;
  declare internerId: number;
  /** Caches the result of `domainOf`. */
  declare asDomain: Domain | undefined;

  constructor(items: readonly Value[]) {
    this.items = items;
    this.hashSum = 0;
    this.id = -1;
    this.internerId = 0;
    this.asDomain = undefined;
  }

  hash(): number {
    if (this.hashSum === 0)
      for (const item of this.items) this.hashSum = (this.hashSum + hash(item)) | 0;
    return mix(this.hashSum + Math.imul(this.items.length + 1, 0x9e3779b1));
  }

  format(): string {
    return `{${this.items.map(formatUntruncated).join(', ')}}`;
  }

  has(value: Value): boolean {
    const { items } = this;
    const { length } = items;
    if (length === 0) return false;
    if (length > 8) return this.position(value) >= 0;
    for (let i = 0; i < length; i++) if (isSame(items[i] as Value, value)) return true;
    if (typeof value === 'number' || value.constructor === StringValue) {
      // Model values sort first and all other items have one type, so checking the last is enough.
      const last = items[length - 1] as Value;
      const isSameKind =
        typeof value === 'number' ? typeof last === 'number' : last.constructor === StringValue;
      return !isSameKind && kindMismatch(value, last);
    }
    for (let i = 0; i < length; i++) if (equal(items[i] as Value, value)) return true;
    return false;
  }

  /** Binary search. Returns the index of `value`, or `-1 - i` if it would be inserted at `i`. */
  position(value: Value): number {
    const { items } = this;
    let low = 0;
    let high = items.length - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const order = compare(items[middle] as Value, value);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle - 1;
    }
    return -1 - low;
  }
}

/** A set that is enumerated only on demand: `SUBSET S`, `[S -> T]`, `Nat`. */
export abstract class LazySet {
  id = -1;
  internerId = 0;
  #enumerated: SetValue | undefined;

  abstract has(value: Value): boolean;
  /** The number of elements or an upper bound on it; Infinity for an infinite set. */
  abstract readonly size: number;
  /** Whether `size` is exact. */
  get hasExactSize(): boolean {
    return true;
  }
  /**
   * Used only if `size` is Infinity, which a huge finite set also reports. Undefined if unknown.
   */
  get isFinite(): boolean | undefined {
    return false;
  }
  abstract toString(): string;
  /** Yields all elements in the order of `compare`. */
  protected abstract generate(): Iterable<Value>;

  /**
   * Enumerates the set.
   * @throws {TlaError} if it is infinite or too large
   */
  enumerate(): SetValue {
    if (this.#enumerated === undefined) {
      if (this.size > 20_000_000)
        fail(
          this.size === Number.POSITIVE_INFINITY
            ? `${this} is infinite: its elements cannot be listed`
            : `${this} has ${this.size} elements: too many to be listed`,
        );
      this.#enumerated = new SetValue([...this.generate()]);
    }
    return this.#enumerated;
  }

  elements(): Iterable<Value> {
    if (this.#enumerated !== undefined || this.size <= 4096) return this.enumerate().items;
    if (this.size === Number.POSITIVE_INFINITY) this.enumerate();
    return this.generate();
  }

  hash(): number {
    return this.enumerate().hash();
  }

  format(): string {
    return this.size <= PRINTED_ELEMENTS_MAX ? this.enumerate().format() : this.toString();
  }
}

export function isSet(value: Value): value is AnySet {
  return value instanceof SetValue || value instanceof LazySet;
}

/** @throws {TlaError} if the value is not a set */
export function asSet(value: Value): AnySet {
  if (value.constructor === SetValue || value instanceof LazySet) return value;
  return fail(`a set is needed here, not ${format(value)}`);
}

/** Like `asSet`, but enumerates a lazy set. */
export function asEnumerated(value: Value): SetValue {
  if (value.constructor === SetValue) return value;
  if (value instanceof LazySet) return value.enumerate();
  return fail(`a set is needed here, not ${format(value)}`);
}

/** Builds a set from items in any order, possibly with duplicates. Takes ownership of the array. */
export function setOf(items: Value[]): SetValue {
  const { length } = items;
  if (length > 1) {
    let sorted = true;
    for (let i = 1; sorted && i < length; i++)
      sorted = compare(items[i - 1] as Value, items[i] as Value) < 0;
    if (!sorted) {
      items.sort(compare);
      let uniqueCount = 1;
      for (let i = 1; i < length; i++) {
        const item = items[i] as Value;
        if (compare(items[uniqueCount - 1] as Value, item) !== 0) items[uniqueCount++] = item;
      }
      items.length = uniqueCount;
    }
  }
  return new SetValue(items);
}

/** Up to this many keys are searched linearly. */
const SCAN_KEYS_MAX = 12;

/** The domain of a function, with an index of its keys. Many functions share one. */
export class Domain {
  readonly keys: readonly Value[];
  readonly size: number;
  /** The first key if the keys are consecutive integers, otherwise NaN. */
  readonly low: number;
  readonly isInterval: boolean;
  readonly isRecord: boolean;
  /** The keys if they are a few strings or model values, for which a scan beats a map. */
  readonly #names: readonly Value[] | undefined;
  readonly #positions: Map<Value, number> | undefined;
  #set: SetValue | undefined;
  #hashes: Int32Array | undefined;

  constructor(keys: readonly Value[], set?: SetValue) {
    this.keys = keys;
    this.size = keys.length;
    const [first] = keys;
    const last = keys.at(-1);
    const hasIntegerKeys = typeof first === 'number' && typeof last === 'number';
    this.low =
      keys.length === 0 ? 1 : hasIntegerKeys && last - first === keys.length - 1 ? first : NaN;
    this.isInterval = !Number.isNaN(this.low);
    this.isRecord = keys.length > 0 && keys.every((key) => key instanceof StringValue);
    this.#set = set;
    const hasAtomicKeys = keys.every((key) => !isSet(key) && !isFunction(key));
    if (
      hasAtomicKeys &&
      keys.length <= SCAN_KEYS_MAX &&
      keys.every((key) => typeof key === 'object')
    )
      this.#names = keys;
    else if (!this.isInterval && hasAtomicKeys) {
      this.#positions = new Map();
      for (let i = 0; i < keys.length; i++) this.#positions.set(keys[i] as Value, i);
    }
  }

  /** Whether the domain is `1..n`. The empty function is the empty sequence. */
  get isSequence(): boolean {
    return this.low === 1;
  }

  get set(): SetValue {
    if (this.#set === undefined) {
      this.#set = new SetValue(this.keys);
      this.#set.asDomain = this;
    }
    return this.#set;
  }

  /** The hash of each key. */
  get hashes(): Int32Array {
    if (this.#hashes === undefined) {
      this.#hashes = new Int32Array(this.size);
      for (let i = 0; i < this.size; i++)
        this.#hashes[i] = Math.imul(hash(this.keys[i] as Value), 0x9e3779b1);
    }
    return this.#hashes;
  }

  /** The position of a key, or -1. */
  position(key: Value): number {
    if (this.isInterval) {
      if (typeof key !== 'number') return -1;
      const position = key - this.low;
      return position >= 0 && position < this.size ? position : -1;
    }
    const names = this.#names;
    if (names !== undefined) {
      for (let i = 0; i < names.length; i++) if (names[i] === key) return i;
      return -1;
    }
    if (this.#positions !== undefined) return this.#positions.get(key) ?? -1;
    // Try identity first: the key often comes from this domain, such as a message from a bag.
    if (this.size <= SCAN_KEYS_MAX)
      for (let i = 0; i < this.size; i++) if (isSame(this.keys[i] as Value, key)) return i;
    const position = this.set.position(key);
    return position < 0 ? -1 : position;
  }
}

/** Longer domains share a few cache slots, as one for each length would take quadratic memory. */
const PINNED_LENGTH_MAX = 4096;
const LONG_DOMAIN_SLOTS = 61;
const sequenceDomains = new Array<Domain | undefined>(PINNED_LENGTH_MAX + 1 + LONG_DOMAIN_SLOTS);

/** `1..length` */
export function sequenceDomain(length: number): Domain {
  const slot =
    length <= PINNED_LENGTH_MAX ? length : PINNED_LENGTH_MAX + 1 + (length % LONG_DOMAIN_SLOTS);
  let domain = sequenceDomains[slot];
  if (domain?.size !== length) {
    domain = new Domain(Array.from({ length }, (_, i) => i + 1));
    sequenceDomains[slot] = domain;
  }
  return domain;
}

export function domainOf(set: SetValue): Domain {
  if (set.asDomain === undefined) {
    const { items } = set;
    const isSequence = items.length === 0 || (items[0] === 1 && items.at(-1) === items.length);
    set.asDomain = isSequence
      ? sequenceDomain(items.length)
      : items.every(isString)
        ? recordDomain(items.map((item) => (item as StringValue).text))
        : new Domain(items, set);
  }
  return set.asDomain;
}

const recordDomains = new Map<string, Domain>();

/** @param names in the order of `compare` */
export function recordDomain(names: readonly string[]): Domain {
  const key = `${names.length}:${names.join('\0')}`;
  let domain = recordDomains.get(key);
  if (domain === undefined) {
    domain = new Domain(names.map(string));
    recordDomains.set(key, domain);
  }
  return domain;
}

export class FunctionValue {
  declare readonly domain: Domain;
  declare readonly values: readonly Value[];
  /** The sum of the hashes of its key-value pairs; 0 until computed. */
  declare private hashSum: number;
  declare id: number;
  declare internerId: number;

  constructor(domain: Domain, values: readonly Value[]) {
    this.domain = domain;
    this.values = values;
    this.hashSum = 0;
    this.id = -1;
    this.internerId = 0;
  }

  hash(): number {
    if (this.hashSum === 0)
      for (let i = 0; i < this.values.length; i++)
        this.hashSum =
          (this.hashSum + mix((this.domain.hashes[i] as number) + hash(this.values[i] as Value))) |
          0;
    return mix(this.hashSum + Math.imul(this.values.length + 1, 0x27d4eb2f));
  }

  format(): string {
    const { keys, isSequence, isRecord } = this.domain;
    const values = this.values.map(formatUntruncated);
    if (isSequence) return `<<${values.join(', ')}>>`;
    const names = isRecord ? keys.map((key) => (key as StringValue).text) : undefined;
    if (names?.every((name) => /^\w+$/.test(name)))
      return `[${names.map((name, i) => `${name} |-> ${values[i]}`).join(', ')}]`;
    return `(${keys.map((key, i) => `${formatUntruncated(key)} :> ${values[i]}`).join(' @@ ')})`;
  }

  /** Returns this function with the value at one position replaced. */
  with(position: number, value: Value): FunctionValue {
    const old = this.values[position] as Value;
    if (isSame(old, value)) return this;
    const values = this.values.slice();
    values[position] = value;
    return new FunctionValue(this.domain, values);
  }
}

/** A function that is evaluated on demand, because its domain is huge or it is recursive. */
export class LazyFunction {
  readonly set: AnySet;
  id = -1;
  internerId = 0;
  readonly #body: (argument: Value) => Value;
  readonly #cache: ValueMap<Value> | undefined;
  #enumerated: FunctionValue | undefined;

  /** Recursive functions set `memoize`, because they need their results repeatedly. */
  constructor(set: AnySet, body: (argument: Value) => Value, { memoize }: { memoize: boolean }) {
    this.set = set;
    this.#body = body;
    this.#cache = memoize ? new ValueMap() : undefined;
  }

  /** The argument must be in the domain. */
  apply(argument: Value): Value {
    if (this.#cache === undefined) return this.#body(argument);
    let value = this.#cache.get(argument);
    if (value === undefined) {
      value = this.#body(argument);
      this.#cache.set(argument, value);
    }
    return value;
  }

  enumerate(): FunctionValue {
    if (this.#enumerated === undefined) {
      const set = asEnumerated(this.set);
      const values = set.items.map((item) => this.apply(item));
      this.#enumerated = new FunctionValue(domainOf(set), values);
    }
    return this.#enumerated;
  }

  hash(): number {
    return this.enumerate().hash();
  }

  format(): string {
    const { set } = this;
    const isLarge = set instanceof LazySet && set.size > PRINTED_ELEMENTS_MAX;
    return isLarge ? `a function on ${format(set)}` : this.enumerate().format();
  }
}

export function isFunction(value: Value): value is AnyFunction {
  return value instanceof FunctionValue || value instanceof LazyFunction;
}

export function tuple(values: readonly Value[]): FunctionValue {
  return new FunctionValue(sequenceDomain(values.length), values);
}

/** Equivalent to `===`, which V8 compiles to a call once it has seen both numbers and objects. */
function isSame(a: Value, b: Value): boolean {
  if (typeof a === 'object') return typeof b === 'object' && a === b;
  return typeof a === 'number' && typeof b === 'number'
    ? a === b
    : a === true
      ? b === true
      : a === false && b === false;
}

function isString(value: Value): boolean {
  return value instanceof StringValue;
}

/**
 * Compares values of different kinds: false if either is an untyped model value.
 * @throws {TlaError} otherwise
 */
function kindMismatch(a: Value, b: Value): false {
  if (a instanceof ModelValue && a.type === '') return false;
  if (b instanceof ModelValue && b.type === '') return false;
  return fail(
    `${format(a)} and ${format(b)} cannot be compared: ${kindOf(a)} and ${kindOf(b)} are never equal, ` +
      'so asking is taken for a mistake',
  );
}

export function kindOf(value: Value): string {
  if (typeof value === 'number') return 'a number';
  if (typeof value === 'boolean') return 'a boolean';
  if (value instanceof StringValue) return 'a string';
  if (value instanceof ModelValue)
    return value.type === '' ? 'a model value' : `a model value of type ${value.type}`;
  if (isSet(value)) return 'a set';
  if (value instanceof FunctionValue && value.domain.size > 0) {
    if (value.domain.isRecord) return 'a record';
    if (value.domain.isSequence) return 'a sequence';
  }
  return 'a function';
}

/** @throws {TlaError} when the two are of different kinds */
export function equal(a: Value, b: Value): boolean {
  if (typeof a === 'object' && typeof b === 'object') return a === b || equalObjects(a, b);
  if (typeof a === 'number' && typeof b === 'number') return a === b;
  if (typeof a === 'boolean' && typeof b === 'boolean') return a ? b : !b;
  return kindMismatch(a, b);
}

/** `a` and `b` must be distinct objects. */
function equalObjects(a: Extract<Value, object>, b: Extract<Value, object>): boolean {
  const kind = a.constructor;
  const other = b.constructor;
  if (kind === StringValue && other === StringValue) return false;
  if (kind === FunctionValue && other === FunctionValue)
    return equalFunctions(a as FunctionValue, b as FunctionValue);
  if (kind === SetValue && other === SetValue)
    return equalItems((a as SetValue).items, (b as SetValue).items);
  if (kind === ModelValue && (a as ModelValue).type === '') return false;
  if (other === ModelValue && (b as ModelValue).type === '') return false;
  return equalSlow(a, b);
}

function equalSlow(a: Value, b: Value): boolean {
  if (a instanceof ModelValue && b instanceof ModelValue && a.type === b.type) return false;
  if (a instanceof FunctionValue || a instanceof LazyFunction) {
    if (b instanceof FunctionValue || b instanceof LazyFunction)
      return equalFunctions(
        a instanceof FunctionValue ? a : a.enumerate(),
        b instanceof FunctionValue ? b : b.enumerate(),
      );
    return kindMismatch(a, b);
  }
  if (!isSet(a) || !isSet(b)) return kindMismatch(a, b);
  return equalItems(asEnumerated(a).items, asEnumerated(b).items);
}

function equalFunctions(a: FunctionValue, b: FunctionValue): boolean {
  if (a.domain !== b.domain) {
    if (a.domain.size > 0 && b.domain.size > 0)
      if (a.domain.isRecord ? b.domain.isSequence : a.domain.isSequence && b.domain.isRecord)
        return kindMismatch(a, b);
    if (!equalItems(a.domain.keys, b.domain.keys)) return false;
  }
  return equalItems(a.values, b.values);
}

function equalItems(a: readonly Value[], b: readonly Value[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!equal(a[i] as Value, b[i] as Value)) return false;
  return true;
}

/**
 * The total order in which sets are stored and CHOOSE searches. Model values come first, ordered by
 * name; strings are ordered by their text, sets and functions by size first.
 * @throws {TlaError} if the two are of different kinds
 */
export function compare(a: Value, b: Value): number {
  if (typeof a === 'object' && typeof b === 'object') return a === b ? 0 : compareObjects(a, b);
  return typeof a === 'number' && typeof b === 'number' ? a - b : compareSlow(a, b);
}

/** `a` and `b` must be distinct objects. */
function compareObjects(a: Extract<Value, object>, b: Extract<Value, object>): number {
  const kind = a.constructor;
  if (kind !== b.constructor) return compareSlow(a, b);
  if (kind === FunctionValue) return compareFunctions(a as FunctionValue, b as FunctionValue);
  if (kind === SetValue) return compareItems((a as SetValue).items, (b as SetValue).items);
  if (kind === StringValue) return compareStrings(a as StringValue, b as StringValue);
  if (kind === ModelValue) return compareModelValues(a as ModelValue, b as ModelValue);
  return compareSlow(a, b);
}

function compareStrings(a: StringValue, b: StringValue): number {
  return a.prefix - b.prefix || (a.text < b.text ? -1 : 1);
}

function compareModelValues(a: ModelValue, b: ModelValue): number {
  if (a.type !== b.type && a.type !== '' && b.type !== '') kindMismatch(a, b);
  return a.prefix - b.prefix || (a.name < b.name ? -1 : 1);
}

function compareSlow(a: Value, b: Value): number {
  if (a instanceof ModelValue) return kindMismatch(a, b) ? 0 : -1;
  if (b instanceof ModelValue) return kindMismatch(a, b) ? 0 : 1;
  if (typeof a === 'boolean' && typeof b === 'boolean') return Number(a) - Number(b);
  if (typeof a === 'object' && typeof b === 'object') {
    if (isSet(a) && isSet(b)) return compareItems(asEnumerated(a).items, asEnumerated(b).items);
    if (isFunction(a) && isFunction(b))
      return compareFunctions(
        a instanceof FunctionValue ? a : a.enumerate(),
        b instanceof FunctionValue ? b : b.enumerate(),
      );
  }
  return kindMismatch(a, b) ? 0 : 0;
}

function compareFunctions(a: FunctionValue, b: FunctionValue): number {
  if (a.domain !== b.domain) {
    if (a.domain.size > 0 && b.domain.size > 0)
      if (a.domain.isRecord ? b.domain.isSequence : a.domain.isSequence && b.domain.isRecord)
        kindMismatch(a, b);
    const order = compareItems(a.domain.keys, b.domain.keys);
    if (order !== 0) return order;
  }
  return compareItems(a.values, b.values);
}

function compareItems(a: readonly Value[], b: readonly Value[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    const order = compare(a[i] as Value, b[i] as Value);
    if (order !== 0) return order;
  }
  return 0;
}

/** A map whose keys are compared by TLA+ equality. */
export class ValueMap<Item> {
  readonly #atoms = new Map<Value, Item>();
  readonly #buckets = new Map<number, [Value, Item][]>();

  get(key: Value): Item | undefined {
    if (!isSet(key) && !isFunction(key)) return this.#atoms.get(key);
    return this.#buckets.get(key.hash())?.find(([storedKey]) => equal(storedKey, key))?.[1];
  }

  set(key: Value, item: Item): void {
    if (!isSet(key) && !isFunction(key)) {
      this.#atoms.set(key, item);
      return;
    }
    const bucket = this.#buckets.get(key.hash());
    if (bucket === undefined) this.#buckets.set(key.hash(), [[key, item]]);
    else bucket.push([key, item]);
  }
}
