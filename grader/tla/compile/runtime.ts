/** What compiled expressions call. */
import { type Frame, fail, TlaError } from '../errors.ts';
import type { Place } from '../source.ts';
import { items } from '../stdlib/language.ts';
import { drawn } from '../stdlib/session.ts';
import { ModelValue, StringValue } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import {
  difference,
  each,
  FilteredSet,
  insert,
  ProductSet,
  remove,
  sizeOf,
  union,
} from '../values/sets.ts';
import {
  asListed,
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

/** Above this, functions and filtered sets are computed when somebody asks. */
const EAGER_MAX = 4096;

function truth(value: Value): boolean {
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

function apply(of: Value, argument: Value): Value {
  if (of.constructor === FunctionValue) {
    const position = of.domain.position(argument);
    if (position >= 0) return of.values[position] as Value;
  }
  return applyOther(of, argument);
}

/** Apart from `apply`, which V8 copies into each action. */
function applyOther(of: Value, argument: Value): Value {
  if (of instanceof FunctionValue)
    return fail(
      `${format(of)} has no value for ${format(argument)}: its domain is ${format(of.domain.set)}`,
    );
  if (of instanceof LazyFunction) {
    if (of.set.has(argument)) return of.apply(argument);
    return fail(
      `the function has no value for ${format(argument)}: its domain is ${format(of.set)}`,
    );
  }
  if (of instanceof StringValue && typeof argument === 'number')
    return fail(`${format(of)} is a string, which has no elements here`);
  return fail(`${format(of)} is no function, so it has no value for ${format(argument)}`);
}

/** For EXCEPT. */
function listed(of: Value): FunctionValue {
  return of.constructor === FunctionValue ? of : listedOther(of);
}

function listedOther(of: Value): FunctionValue {
  if (of instanceof LazyFunction) return of.list();
  return fail(`EXCEPT needs a function, not ${format(of)}`);
}

/** Where EXCEPT changes something; -1 when the function has no such argument. */
function position(of: FunctionValue, argument: Value): number {
  const found = of.domain.position(argument);
  // Asking for an argument of another kind is an error, as in TLC.
  if (found < 0 && of.domain.size > 0) compare(argument, of.domain.keys[0] as Value);
  return found;
}

const NO_MORE: readonly Value[] = [];

/** For a loop over a set that is not listed: gives some further elements, and none at the end. */
function portions(set: Value): (() => readonly Value[]) | undefined {
  return set.constructor === SetValue ? undefined : portionsOf(each(set));
}

function portionsOf(all: Iterable<Value>): () => readonly Value[] {
  const rest = (Array.isArray(all) ? [all] : singly(all))[Symbol.iterator]();
  return () => rest.next().value ?? NO_MORE;
}

/** So that no element is computed before the loop needs it. */
function* singly(all: Iterable<Value>): Iterable<Value[]> {
  for (const item of all) yield [item];
}

function makeFunction(set: Value, rule: (argument: Value) => Value): Value {
  if (set.constructor !== SetValue && sizeOf(asSet(set)) > EAGER_MAX)
    return new LazyFunction(asSet(set), rule, { memoize: false });
  const domain = asListed(set);
  const { length } = domain.items;
  const values = new Array<Value>(length);
  for (let i = 0; i < length; i++) values[i] = rule(domain.items[i] as Value);
  return new FunctionValue(domainOf(domain), values);
}

function recursiveFunction(set: Value, rule: (argument: Value) => Value): Value {
  return new LazyFunction(asSet(set), rule, { memoize: true });
}

function filter(set: Value, test: (item: Value) => boolean): Value {
  if (set.constructor !== SetValue) return filterOther(set, test);
  const kept: Value[] = [];
  const all = set.items;
  for (let i = 0; i < all.length; i++) if (test(all[i] as Value)) kept.push(all[i] as Value);
  return kept.length === all.length ? set : new SetValue(kept);
}

function filterOther(set: Value, test: (item: Value) => boolean): Value {
  const known = asSet(set);
  if (known instanceof LazySet && (known.size > EAGER_MAX || known instanceof ProductSet))
    return new FilteredSet(known, test);
  return filter(new SetValue(items(known)), test);
}

/** One of the elements that `<<x, y>> \in S` binds. */
function part(value: Value, index: number, count: number): Value {
  const whole = isFunction(value) && value instanceof LazyFunction ? value.list() : value;
  if (whole instanceof FunctionValue && whole.domain.isSequence && whole.domain.size === count)
    return whole.values[index] as Value;
  return fail(`a tuple of ${count} elements is bound here, not ${format(value)}`);
}

/** Computes a value when it is first needed. */
function once(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}

function noChoice(set: Value): never {
  return fail(`CHOOSE finds no element with this property in ${format(set)}`);
}

function noCase(): never {
  return fail('no arm of this CASE is true, and it has no OTHER');
}

/** Notes where an error happened, on its way up. */
function passOn(error: unknown, at: Place, name?: string): never {
  const known =
    error instanceof RangeError
      ? new TlaError('evaluation', 'this recursion does not end, or is too deep')
      : error;
  if (known instanceof TlaError) {
    known.place ??= at;
    if (name !== undefined) (known.frames as Frame[]).push({ name, at });
  }
  throw known;
}

export const RUNTIME = {
  apply,
  asSet,
  difference,
  drawn,
  each,
  equal,
  fail,
  filter,
  FunctionValue,
  insert,
  isNumber,
  isString,
  listed,
  makeFunction,
  ModelValue,
  noCase,
  noChoice,
  once,
  part,
  passOn,
  portions,
  position,
  ProductSet,
  recursiveFunction,
  remove,
  setOf,
  SetValue,
  truth,
  tuple,
  union,
};
