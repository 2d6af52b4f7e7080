/** Modules TLC, TLCExt, Randomization, IOUtils and Json, except for their file I/O. */
import { fail } from '../errors.ts';
import type { Primitive } from '../semantic/core.ts';
import { modelValue, StringValue, string } from '../values/atoms.ts';
import { format, formatUntruncated } from '../values/format.ts';
import { hash } from '../values/hash.ts';
import { ANY_SET, FunctionSet, ProductSet } from '../values/sets.ts';
import {
  asEnumerated,
  asSet,
  type Domain,
  domainOf,
  FunctionValue,
  isFunction,
  isSet,
  LazyFunction,
  recordDomain,
  SetValue,
  setOf,
  tuple,
  type Value,
} from '../values/value.ts';
import { asSequence } from './collections.ts';
import { enumerateSet, primitive } from './language.ts';
import { currentContext } from './tlc-context.ts';

/** Enumerates a lazy function or a lazy set of moderate size. */
export function forceValue(value: Value): Value {
  if (value instanceof LazyFunction) return value.enumerate();
  return isSet(value) && !(value instanceof SetValue) && value.size < 1e6
    ? value.enumerate()
    : value;
}

/** `f @@ g`. Where the domains overlap, `f` wins. */
function merge(f: Value, g: Value): Value {
  const [left, right] = [forceValue(f), forceValue(g)];
  if (!(left instanceof FunctionValue && right instanceof FunctionValue))
    return fail(`@@ needs two functions, not ${format(f)} and ${format(g)}`);
  // The right one usually has a single key, as when a message is added to a bag.
  const [keys, values]: [Value[], Value[]] = [[], []];
  let leftIndex = 0;
  const takeLeftUpTo = (end: number) => {
    for (; leftIndex < end; leftIndex++) {
      keys.push(left.domain.keys[leftIndex] as Value);
      values.push(left.values[leftIndex] as Value);
    }
  };
  right.domain.keys.forEach((key, i) => {
    const position = left.domain.set.position(key);
    if (position >= 0) return;
    takeLeftUpTo(-1 - position);
    keys.push(key);
    values.push(right.values[i] as Value);
  });
  if (keys.length === 0) return left;
  takeLeftUpTo(left.domain.size);
  return new FunctionValue(domainOf(new SetValue(keys)), values);
}

function permutations(set: Value): Value {
  const enumerated = asEnumerated(set);
  const domain: Domain = domainOf(enumerated);
  const results: Value[] = [];
  const extend = (chosen: readonly Value[], rest: readonly Value[]) => {
    if (rest.length === 0) results.push(new FunctionValue(domain, chosen));
    for (const item of rest)
      extend(
        [...chosen, item],
        rest.filter((other) => other !== item),
      );
  };
  extend([], domain.keys);
  return setOf(results);
}

function pickRandom<Item>(list: readonly Item[]): Item {
  return list[Math.floor(currentContext().random() * list.length)] as Item;
}

function randomElement(value: Value): Value {
  const set = asSet(value);
  if (set instanceof FunctionSet) {
    const from = domainOf(asEnumerated(set.from));
    return new FunctionValue(
      from,
      from.keys.map(() => randomElement(set.to)),
    );
  }
  if (set instanceof ProductSet) return new FunctionValue(set.domain, set.sets.map(randomElement));
  const elements = enumerateSet(set);
  return elements.length === 0
    ? fail('RandomElement of the empty set has no value')
    : pickRandom(elements);
}

const LEVEL = string('level');
const EXIT = string('exit');

/** A system property of TLC's, such as "-Dname". Here it is a register. */
const isSystemProperty = (key: Value) => key instanceof StringValue && key.text.startsWith('-D');

function lookUp(key: Value, level: number): Value | undefined {
  if (key === LEVEL) return level;
  const register = currentContext().registers.get(key);
  if (register !== undefined || !(key instanceof StringValue)) return register;
  // Whether actions can be composed with \cdot.
  if (key.text.endsWith('Tool.cdot')) return string('true');
  return isSystemProperty(key) ? key : currentContext().statistic(key.text);
}

function tlcGet(key: Value, level: number): Value {
  return lookUp(key, level) ?? fail(`TLCGet(${format(key)}) has no value`);
}

function tlcSet(key: Value, value: Value): boolean {
  const isNamed = key instanceof StringValue && key.text.startsWith('s:');
  if (key === EXIT) {
    if (value === true) currentContext().exit();
  } else if (isSystemProperty(key))
    currentContext().registers.set(key, string(formatUntruncated(value)));
  else if (isNamed || (typeof key === 'number' && key >= 0))
    currentContext().registers.set(key, forceValue(value));
  else fail(`TLCSet needs a natural number, "s:name" or "exit", not ${format(key)}`);
  return true;
}

export const TLC: readonly Primitive[] = [
  primitive(
    'Print',
    [0, 0],
    'any',
    (output: Value, value: Value) => {
      currentContext().print(`${formatUntruncated(output)}  ${formatUntruncated(value)}`);
      return value;
    },
    true,
  ),
  primitive(
    'PrintT',
    [0],
    'boolean',
    (output: Value) => {
      currentContext().print(formatUntruncated(output));
      return true;
    },
    true,
  ),
  primitive('Assert', [0, 0], 'boolean', (holds: Value, message: Value) =>
    holds === true
      ? true
      : fail(
          `the assertion fails: ${message instanceof StringValue ? message.text : format(message)}`,
        ),
  ),
  primitive('JavaTime', [], 'number', () => Math.floor(Date.now() / 1000) & 0x7fffffff, true),
  { ...primitive('TLCGet', [0], 'any', tlcGet, true), readsLevel: true },
  primitive('TLCSet', [0, 0], 'boolean', tlcSet, true),
  primitive('TLCEval', [0], 'any', forceValue),
  primitive(
    ':>',
    [0, 0],
    'function',
    (key: Value, value: Value) => new FunctionValue(domainOf(new SetValue([key])), [value]),
  ),
  primitive('@@', [0, 0], 'function', merge),
  primitive('Permutations', [0], 'set', permutations),
  primitive('SortSeq', [0, 2], 'function', (list: Value, precedes: (a: Value, b: Value) => Value) =>
    tuple(
      [...asSequence(list, 'SortSeq')].sort((a, b) =>
        precedes(a, b) === true ? -1 : precedes(b, a) === true ? 1 : 0,
      ),
    ),
  ),
  primitive('RandomElement', [0], 'any', randomElement, true),
  primitive('Any', [], 'set', () => ANY_SET),
  primitive('ToString', [0], 'string', (value: Value) => string(formatUntruncated(value))),
];

export const TLC_EXT: readonly Primitive[] = [
  primitive('TLCModelValue', [0], 'any', (name: Value) =>
    name instanceof StringValue
      ? modelValue(name.text)
      : fail(`TLCModelValue needs a string, not ${format(name)}`),
  ),
  primitive(
    'TLCGetOrDefault',
    [0, 0],
    'any',
    (key: Value, fallback: Value) => currentContext().registers.get(key) ?? fallback,
    true,
  ),
  primitive('TLCFP', [0], 'number', (value: Value) => hash(value) & 0x7fffffff),
  primitive('TLCNoOp', [0], 'any', (value: Value) => value),
];

function asNumber(value: Value, operator: string): number {
  return typeof value === 'number'
    ? value
    : fail(`${operator} needs a number, not ${format(value)}`);
}

/** Draws `count` elements without replacement. */
function sample(list: readonly Value[], count: number): Value {
  const rest = [...list];
  const chosen: Value[] = [];
  while (chosen.length < count && rest.length > 0)
    chosen.push(...rest.splice(Math.floor(currentContext().random() * rest.length), 1));
  return setOf(chosen);
}

export const RANDOMIZATION: readonly Primitive[] = [
  primitive(
    'RandomSubset',
    [0, 0],
    'set',
    (count: Value, set: Value) => {
      const size = asNumber(count, 'RandomSubset');
      const candidates = asSet(set);
      if (candidates instanceof SetValue || candidates.size <= 1e6)
        return sample(enumerateSet(candidates), size);
      const results: Value[] = [];
      for (let i = 0; i < size; i++) results.push(randomElement(candidates));
      return setOf(results);
    },
    true,
  ),
  primitive(
    'RandomSetOfSubsets',
    [0, 0, 0],
    'set',
    (count: Value, mean: Value, set: Value) => {
      const elements = enumerateSet(set);
      const probability = asNumber(mean, 'RandomSetOfSubsets') / Math.max(1, elements.length);
      const subset = () =>
        new SetValue(elements.filter(() => currentContext().random() < probability));
      return setOf(Array.from({ length: asNumber(count, 'RandomSetOfSubsets') }, subset));
    },
    true,
  ),
];

const unsupportedIo = (name: string, arity: number) =>
  primitive(name, new Array(arity).fill(0), 'any', () =>
    fail(`${name} works with files or programs, which a specification may not do here`),
  );

export const IO_UTILS: readonly Primitive[] = [
  primitive('IOEnv', [], 'function', () => {
    const entries = Object.entries(currentContext().environment).filter(
      ([, value]) => value !== undefined,
    );
    const pairs = entries.sort(([a], [b]) => (a < b ? -1 : 1)) as [string, string][];
    return new FunctionValue(
      recordDomain(pairs.map(([name]) => name)),
      pairs.map(([, value]) => string(value)),
    );
  }),
  primitive('atoi', [0], 'number', (text: Value) => {
    const isDecimal = text instanceof StringValue && /^[+-]?\d+$/.test(text.text);
    const parsed = isDecimal ? Number(text.text) : Number.NaN;
    return Number.isSafeInteger(parsed) ? parsed : fail(`atoi needs digits, not ${format(text)}`);
  }),
  primitive('zeroPadN', [0, 0], 'string', (value: Value, width: Value) =>
    string(format(value).padStart(asNumber(width, 'zeroPadN'), '0')),
  ),
  unsupportedIo('IOSerialize', 3),
  unsupportedIo('IODeserialize', 2),
  unsupportedIo('Serialize', 3),
  unsupportedIo('Deserialize', 2),
  unsupportedIo('IOExec', 1),
  unsupportedIo('IOEnvExec', 2),
  unsupportedIo('IOExecTemplate', 2),
  unsupportedIo('IOEnvExecTemplate', 3),
];

function toJsonData(value: Value): unknown {
  if (typeof value !== 'object') return value;
  if (value instanceof StringValue) return value.text;
  if (isSet(value)) return enumerateSet(value).map(toJsonData);
  if (!isFunction(value)) return format(value);
  const { domain: keys, values } = value instanceof FunctionValue ? value : value.enumerate();
  if (keys.isSequence) return values.map(toJsonData);
  const name = (key: Value) => (key instanceof StringValue ? key.text : formatUntruncated(key));
  return Object.fromEntries(keys.keys.map((key, i) => [name(key), toJsonData(values[i] as Value)]));
}

const jsonOperator = (name: string) =>
  primitive(name, [0], 'string', (value: Value) => string(JSON.stringify(toJsonData(value))));

export const JSON_MODULE: readonly Primitive[] = [
  jsonOperator('ToJson'),
  jsonOperator('ToJsonArray'),
  // TLC numbers the elements of a sequence from 0 here.
  primitive('ToJsonObject', [0], 'string', (value: Value) => {
    const data = toJsonData(value);
    return string(JSON.stringify(Array.isArray(data) ? { ...data } : data));
  }),
  unsupportedIo('JsonSerialize', 2),
  unsupportedIo('JsonDeserialize', 1),
  unsupportedIo('ndJsonSerialize', 2),
  unsupportedIo('ndJsonDeserialize', 1),
];

export const CSV: readonly Primitive[] = [
  unsupportedIo('CSVWrite', 3),
  unsupportedIo('CSVWriteRecord', 4),
  unsupportedIo('CSVRead', 3),
  unsupportedIo('CSVRecords', 1),
];
