/** The run-time library of generated programs, which refer to the members of `RUNTIME` by name. */
import { type Frame, fail, TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { enumerateSet } from '../stdlib/language.ts';
import { drawRandomConstant } from '../stdlib/tlc-context.ts';
import { modelValue, StringValue } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import {
  elementsOf,
  FilteredSet,
  insert,
  interval,
  ProductSet,
  remove,
  sizeOf,
} from '../values/sets.ts';
import {
  asEnumerated,
  asSet,
  compare,
  domainOf,
  equal,
  FunctionValue,
  isFunction,
  LazyFunction,
  LazySet,
  SetValue,
  setOf,
  tuple,
  type Value,
} from '../values/value.ts';

/** Functions and filtered sets with more elements than this are evaluated lazily. */
const EAGER_ELEMENTS_MAX = 4096;

function asBoolean(value: Value): boolean {
  return typeof value === 'boolean'
    ? value
    : fail(`TRUE or FALSE is needed here, not ${format(value)}`);
}

/** `x = "a"` */
function isString(value: Value, expected: StringValue): boolean {
  return value === expected || (value.constructor !== StringValue && equal(value, expected));
}

function isNumber(value: Value, expected: number): boolean {
  return typeof value === 'number' ? value === expected : equal(value, expected);
}

/** `x \in low..high`, without making the set. */
function isInInterval(value: Value, low: Value, high: Value): boolean {
  return typeof value === 'number' && typeof low === 'number' && typeof high === 'number'
    ? low <= value && value <= high
    : interval(low, high).has(value);
}

function apply(fn: Value, argument: Value): Value {
  if (fn.constructor === FunctionValue) {
    const position = fn.domain.position(argument);
    if (position >= 0) return fn.values[position] as Value;
  }
  return applySlow(fn, argument);
}

/** The slow path is separate, because V8 inlines `apply` into every action. */
function applySlow(fn: Value, argument: Value): Value {
  if (fn instanceof FunctionValue)
    return fail(
      `${format(fn)} has no value for ${format(argument)}: its domain is ${format(fn.domain.set)}`,
    );
  if (fn instanceof LazyFunction) {
    requireInDomain(argument, fn.set);
    return fn.apply(argument);
  }
  if (fn instanceof StringValue && typeof argument === 'number')
    return fail(`${format(fn)} is a string, which has no elements here`);
  return fail(`${format(fn)} is no function, so it has no value for ${format(argument)}`);
}

/** The part of a function that EXCEPT needs. */
interface ExceptTarget extends Pick<FunctionValue, 'domain' | 'values'> {
  with(position: number, value: Value): Value;
}

/** For a function too large to enumerate, the target holds only the entry being updated. */
function asExceptTarget(fn: Value, argument: Value): ExceptTarget {
  return fn.constructor === FunctionValue ? fn : asExceptTargetSlow(fn, argument);
}

function asExceptTargetSlow(fn: Value, argument: Value): ExceptTarget {
  if (!(fn instanceof LazyFunction)) return fail(`EXCEPT needs a function, not ${format(fn)}`);
  if (sizeOf(fn.set) <= EAGER_ELEMENTS_MAX) return fn.enumerate();
  const keys = fn.set.has(argument) ? [argument] : [];
  return {
    domain: domainOf(new SetValue(keys)),
    values: keys.map((key) => fn.apply(key)),
    with(_, value) {
      const body = (key: Value) => (equal(key, argument) ? value : fn.apply(key));
      return new LazyFunction(fn.set, body, { memoize: false });
    },
  };
}

/** The position that EXCEPT updates; -1 if the argument is outside the domain. */
function position(fn: ExceptTarget, argument: Value): number {
  const index = fn.domain.position(argument);
  // An argument of the wrong kind is an error, as in TLC; `compare` throws it.
  if (index < 0 && fn.domain.size > 0) compare(argument, fn.domain.keys[0] as Value);
  return index;
}

const END_OF_SET: readonly Value[] = [];

/** For a lazy set, returns a function that yields batches of elements, and finally an empty one. */
function batchesOf(set: Value): (() => readonly Value[]) | undefined {
  return set.constructor === SetValue ? undefined : batchIterator(elementsOf(set));
}

function batchIterator(elements: Iterable<Value>): () => readonly Value[] {
  const batches = (Array.isArray(elements) ? [elements] : singletonBatches(elements))[
    Symbol.iterator
  ]();
  return () => batches.next().value ?? END_OF_SET;
}

/** Yields batches of one, so that no element is computed before the loop needs it. */
function* singletonBatches(elements: Iterable<Value>): Iterable<Value[]> {
  for (const item of elements) yield [item];
}

/** Closes the body of a lazy value over the states that it reads; see `prelude.ts`. */
type Capture = <Result>(body: (item: Value) => Result) => (item: Value) => Result;

function makeFunction(set: Value, body: (argument: Value) => Value, capture: Capture): Value {
  if (set.constructor !== SetValue && sizeOf(asSet(set)) > EAGER_ELEMENTS_MAX)
    return new LazyFunction(asSet(set), capture(body), { memoize: false });
  const domain = asEnumerated(set);
  const { length } = domain.items;
  const values = new Array<Value>(length);
  for (let i = 0; i < length; i++) values[i] = body(domain.items[i] as Value);
  return new FunctionValue(domainOf(domain), values);
}

function recursiveFunction(set: Value, body: (argument: Value) => Value): Value {
  return new LazyFunction(asSet(set), body, { memoize: true });
}

function filter(set: Value, test: (item: Value) => boolean, capture: Capture): Value {
  if (set.constructor !== SetValue) return filterLazySet(set, test, capture);
  const selected: Value[] = [];
  const elements = set.items;
  for (let i = 0; i < elements.length; i++)
    if (test(elements[i] as Value)) selected.push(elements[i] as Value);
  return selected.length === elements.length ? set : new SetValue(selected);
}

function filterLazySet(set: Value, test: (item: Value) => boolean, capture: Capture): Value {
  const base = asSet(set);
  if (base instanceof LazySet && (base.size > EAGER_ELEMENTS_MAX || base instanceof ProductSet))
    return new FilteredSet(base, capture(test));
  return filter(new SetValue(enumerateSet(base)), test, capture);
}

/** Destructures a tuple that is bound by `<<x, y>> \in S`. */
function tupleElement(value: Value, index: number, count: number): Value {
  const enumerated = isFunction(value) && value instanceof LazyFunction ? value.enumerate() : value;
  if (
    enumerated instanceof FunctionValue &&
    enumerated.domain.isSequence &&
    enumerated.domain.size === count
  )
    return enumerated.values[index] as Value;
  return fail(`a tuple of ${count} elements is bound here, not ${format(value)}`);
}

function requireInDomain(argument: Value, domain: Value): void {
  if (!asSet(domain).has(argument))
    fail(`the function has no value for ${format(argument)}: its domain is ${format(domain)}`);
}

/** Evaluates an argument for an action's label. Errors are deferred until the action uses it. */
function labelArgument(evaluate: () => Value): Value {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof TlaError) return modelValue('?');
    throw error;
  }
}

/** The Cartesian product of the sets. */
function combinations(sets: readonly Value[]): Value[][] {
  return sets.reduce<Value[][]>(
    (prefixes, set) =>
      prefixes.flatMap((chosen) => enumerateSet(set).map((item) => [...chosen, item])),
    [[]],
  );
}

/** Wraps a computation in a memoized thunk. */
function lazy(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}

function failNoChoice(set: Value): never {
  return fail(`CHOOSE finds no element with this property in ${format(set)}`);
}

function failNoCase(): never {
  return fail('no arm of this CASE is true, and it has no OTHER');
}

/** Rethrows an error with the innermost source location and a stack frame attached. */
function rethrowAt(error: unknown, at: TlaLocation, name?: string): never {
  const thrown =
    error instanceof RangeError
      ? new TlaError('evaluation', 'this recursion does not end, or is too deep')
      : error;
  if (thrown instanceof TlaError) {
    thrown.place ??= at;
    if (name !== undefined) (thrown.frames as Frame[]).push({ name, at });
  }
  throw thrown;
}

export const RUNTIME = {
  apply,
  asSet,
  combinations,
  drawRandomConstant,
  elementsOf,
  equal,
  fail,
  filter,
  FunctionValue,
  insert,
  isInInterval,
  isNumber,
  isString,
  asExceptTarget,
  makeFunction,
  failNoCase,
  failNoChoice,
  lazy,
  tupleElement,
  rethrowAt,
  batchesOf,
  position,
  ProductSet,
  recursiveFunction,
  remove,
  requireInDomain,
  labelArgument,
  setOf,
  SetValue,
  asBoolean,
  tuple,
};
