/** The operators that are built into the language. */
import { fail } from '../errors.ts';
import type { Primitive } from '../semantic/core.ts';
import { StringValue } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import {
  BOOLEANS,
  difference,
  FunctionSet,
  intersection,
  isSubset,
  PowerSet,
  STRINGS,
  union,
  unionAll,
} from '../values/sets.ts';
import {
  type AnySet,
  asEnumerated,
  asSet,
  equal,
  FunctionValue,
  LazyFunction,
  sequenceDomain,
  type Value,
} from '../values/value.ts';

export type LanguageOperator =
  | Primitive
  | { readonly value: Value }
  | {
      readonly kind: 'not' | 'and' | 'or' | 'implies' | 'equivalent' | 'leadsTo' | 'compose';
      readonly arity: number;
    };

type Implementation = (...args: never[]) => Value;

export function primitive(
  name: string,
  params: readonly number[],
  result: Primitive['result'],
  run: Implementation,
  impure = false,
): Primitive {
  return { name, params, result, run, impure };
}

/** DOMAIN */
export function domain(value: Value): AnySet {
  if (value instanceof FunctionValue) return value.domain.set;
  if (value instanceof LazyFunction) return value.set;
  if (value instanceof StringValue) return sequenceDomain(value.text.length).set;
  return fail(`DOMAIN needs a function, not ${format(value)}`);
}

export const EQUAL = primitive('=', [0, 0], 'boolean', equal as Implementation);
export const UNEQUAL = primitive(
  '#',
  [0, 0],
  'boolean',
  ((a: Value, b: Value) => !equal(a, b)) as Implementation,
);
export const IN = primitive('\\in', [0, 0], 'boolean', ((value: Value, set: Value) =>
  asSet(set).has(value)) as Implementation);
export const NOT_IN = primitive(
  '\\notin',
  [0, 0],
  'boolean',
  ((value: Value, set: Value) => !asSet(set).has(value)) as Implementation,
);
export const UNION = primitive('\\cup', [0, 0], 'set', union as Implementation);
export const DIFFERENCE = primitive('\\', [0, 0], 'set', difference as Implementation);
export const SUBSET_OF = primitive('\\subseteq', [0, 0], 'boolean', isSubset as Implementation);
export const POWER_SET = primitive(
  'SUBSET',
  [0],
  'set',
  ((set: Value) => new PowerSet(asSet(set))) as Implementation,
);

const PRIMITIVES = [
  EQUAL,
  UNEQUAL,
  IN,
  NOT_IN,
  UNION,
  DIFFERENCE,
  primitive('\\cap', [0, 0], 'set', intersection as Implementation),
  SUBSET_OF,
  primitive('DOMAIN', [0], 'set', domain as Implementation),
  POWER_SET,
  primitive('UNION', [0], 'set', unionAll as Implementation),
  primitive(
    '[->]',
    [0, 0],
    'set',
    ((from: Value, to: Value) => new FunctionSet(asSet(from), asSet(to))) as Implementation,
  ),
];

export const BUILTIN_OPERATORS: ReadonlyMap<string, LanguageOperator> = new Map<
  string,
  LanguageOperator
>([
  ...PRIMITIVES.map((operator): [string, LanguageOperator] => [operator.name, operator]),
  ['TRUE', { value: true }],
  ['FALSE', { value: false }],
  ['BOOLEAN', { value: BOOLEANS }],
  ['STRING', { value: STRINGS }],
  ['~', { kind: 'not', arity: 1 }],
  ['/\\', { kind: 'and', arity: 2 }],
  ['\\/', { kind: 'or', arity: 2 }],
  ['=>', { kind: 'implies', arity: 2 }],
  ['<=>', { kind: 'equivalent', arity: 2 }],
  ['~>', { kind: 'leadsTo', arity: 2 }],
  ['\\cdot', { kind: 'compose', arity: 2 }],
]);

/** @throws {TlaError} when the set is infinite */
export function enumerateSet(set: Value): readonly Value[] {
  return asEnumerated(set).items;
}
