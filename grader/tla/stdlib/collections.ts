/** Sequences, FiniteSets, and native loops for the recursive operators of the community modules. */
import { fail } from '../errors.ts';
import type { Primitive } from '../semantic/core.ts';
import { StringValue, string } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import { cardinality, isFiniteSet, remove, SequenceSet, subsetsOf } from '../values/sets.ts';
import {
  asEnumerated,
  asSet,
  FunctionValue,
  LazyFunction,
  setOf,
  tuple,
  type Value,
} from '../values/value.ts';
import { enumerateSet, primitive } from './language.ts';

type Unary = (a: Value) => Value;
type Binary = (a: Value, b: Value) => Value;

/** The elements of a sequence. */
export function asSequence(value: Value, operator: string): readonly Value[] {
  if (value.constructor === FunctionValue && value.domain.isSequence) return value.values;
  if (value instanceof LazyFunction && value.enumerate().domain.isSequence)
    return value.enumerate().values;
  return fail(`${operator} needs a sequence, not ${format(value)}`);
}

function asEnumeratedFunction(value: Value, operator: string): FunctionValue {
  if (value instanceof FunctionValue) return value;
  if (value instanceof LazyFunction) return value.enumerate();
  return fail(`${operator} needs a function, not ${format(value)}`);
}

function asBoolean(value: Value, operator: string): boolean {
  return typeof value === 'boolean'
    ? value
    : fail(`${operator} needs an operator that gives TRUE or FALSE, not ${format(value)}`);
}

function subSeq(value: Value, from: Value, to: Value): Value {
  if (typeof from !== 'number' || typeof to !== 'number')
    return fail(`SubSeq needs two numbers, not ${format(from)} and ${format(to)}`);
  const isText = value instanceof StringValue;
  const length = isText ? value.text.length : asSequence(value, 'SubSeq').length;
  if (from > to) return isText ? string('') : tuple([]);
  if (from < 1 || to > length)
    return fail(`SubSeq(…, ${from}, ${to}) goes beyond the ${length} elements of ${format(value)}`);
  return isText
    ? string(value.text.slice(from - 1, to))
    : tuple(asSequence(value, 'SubSeq').slice(from - 1, to));
}

function concatenate(a: Value, b: Value): Value {
  if (a instanceof StringValue && b instanceof StringValue) return string(a.text + b.text);
  const [x, y] = [asSequence(a, '\\o'), asSequence(b, '\\o')];
  return x.length === 0 ? b : y.length === 0 ? a : tuple([...x, ...y]);
}

export const SEQUENCES: readonly Primitive[] = [
  primitive('Seq', [0], 'set', (set: Value) => new SequenceSet(asSet(set))),
  primitive('Len', [0], 'number', (value: Value) =>
    value instanceof StringValue ? value.text.length : asSequence(value, 'Len').length,
  ),
  primitive('\\o', [0, 0], 'any', concatenate),
  primitive('Append', [0, 0], 'function', (list: Value, item: Value) =>
    tuple([...asSequence(list, 'Append'), item]),
  ),
  primitive('Head', [0], 'any', (list: Value) => {
    const [first] = asSequence(list, 'Head');
    return first ?? fail('Head of the empty sequence has no value');
  }),
  primitive('Tail', [0], 'any', (list: Value) => {
    if (list instanceof StringValue && list.text !== '') return string(list.text.slice(1));
    const elements = asSequence(list, 'Tail');
    return elements.length === 0
      ? fail('Tail of the empty sequence has no value')
      : tuple(elements.slice(1));
  }),
  primitive('SubSeq', [0, 0, 0], 'any', subSeq),
  primitive('SelectSeq', [0, 1], 'function', (list: Value, test: Unary) =>
    tuple(asSequence(list, 'SelectSeq').filter((item) => asBoolean(test(item), 'SelectSeq'))),
  ),
];

export const FINITE_SETS: readonly Primitive[] = [
  primitive('Cardinality', [0], 'number', cardinality),
  primitive('IsFiniteSet', [0], 'boolean', isFiniteSet),
];

/** `op(x1, op(x2, … base))` for the elements in their order. */
function foldRight(op: Binary, base: Value, values: readonly Value[]): Value {
  let result = base;
  for (let i = values.length - 1; i >= 0; i--) result = op(values[i] as Value, result);
  return result;
}

/** `op(xn, … op(x1, base))`. TLC folds sets and functions in this order, which TLA+ leaves open. */
function foldLeftFlipped(op: Binary, base: Value, values: readonly Value[]): Value {
  let result = base;
  for (const value of values) result = op(value, result);
  return result;
}

export const FOLDS: readonly Primitive[] = [
  primitive(
    'MapThenFoldSet',
    [2, 0, 1, 1, 0],
    'any',
    (op: Binary, base: Value, map: Unary, choose: Unary, set: Value) => {
      const mappedItems: Value[] = [];
      let rest = asEnumerated(set);
      while (rest.items.length > 0) {
        const next = choose(rest);
        mappedItems.push(map(next));
        rest = asEnumerated(remove(rest, next));
      }
      return foldRight(op, base, mappedItems);
    },
  ),
];

export const FINITE_SETS_EXT: readonly Primitive[] = [
  primitive('FoldSet', [2, 0, 0], 'any', (op: Binary, base: Value, set: Value) =>
    foldLeftFlipped(op, base, enumerateSet(set)),
  ),
  primitive('ReduceSet', [2, 0, 0], 'any', (op: Binary, set: Value, base: Value) =>
    foldLeftFlipped(op, base, enumerateSet(set)),
  ),
  primitive('kSubset', [0, 0], 'set', (size: Value, set: Value) => {
    if (typeof size !== 'number') return fail(`kSubset needs a number, not ${format(size)}`);
    return size < 0 ? setOf([]) : setOf([...subsetsOf(asSet(set), size)]);
  }),
  primitive('Quantify', [0, 1], 'number', (set: Value, test: Unary) =>
    enumerateSet(set).reduce<number>(
      (n, item) => (asBoolean(test(item), 'Quantify') ? n + 1 : n),
      0,
    ),
  ),
];

export const FUNCTIONS: readonly Primitive[] = [
  primitive('Range', [0], 'set', (value: Value) =>
    setOf([...asEnumeratedFunction(value, 'Range').values]),
  ),
  primitive('FoldFunction', [2, 0, 0], 'any', (op: Binary, base: Value, value: Value) =>
    foldLeftFlipped(op, base, asEnumeratedFunction(value, 'FoldFunction').values),
  ),
];

export const SEQUENCES_EXT: readonly Primitive[] = [
  primitive('ToSet', [0], 'set', (list: Value) =>
    setOf([...asEnumeratedFunction(list, 'ToSet').values]),
  ),
  primitive('SetToSeq', [0], 'function', (set: Value) => tuple(enumerateSet(set))),
  primitive('FoldSeq', [2, 0, 0], 'any', (op: Binary, base: Value, list: Value) =>
    foldLeftFlipped(op, base, asEnumeratedFunction(list, 'FoldSeq').values),
  ),
  primitive('FoldLeft', [2, 0, 0], 'any', (op: Binary, base: Value, list: Value) =>
    asSequence(list, 'FoldLeft').reduce((result, item) => op(result, item), base),
  ),
  primitive('FoldRight', [2, 0, 0], 'any', (op: Binary, list: Value, base: Value) =>
    foldRight(op, base, asSequence(list, 'FoldRight')),
  ),
  primitive('FlattenSeq', [0], 'any', (lists: Value) => {
    const elements = asSequence(lists, 'FlattenSeq');
    return elements.length === 0
      ? lists
      : elements.reduce((result, item) => concatenate(result, item));
  }),
];
