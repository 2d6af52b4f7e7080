/** Naturals, Integers, Reals and Bitwise. Integers are exact up to 2^53; TLC stops at 2^31. */
import { fail } from '../errors.ts';
import type { Primitive } from '../semantic/core.ts';
import { format } from '../values/format.ts';
import { INT, interval, NAT, REAL } from '../values/sets.ts';
import type { Value } from '../values/value.ts';
import { primitive } from './language.ts';

function requireSafeInteger(value: number, a: number, symbol: string, b: number): number {
  if (Number.isSafeInteger(value)) return value;
  return fail(`${a}${symbol}${b} is beyond the integers that can be computed here (2^53)`);
}

function failNotIntegers(symbol: string, a: Value, b: Value): never {
  const detail =
    typeof a === 'number' ? `the right one is ${format(b)}` : `the left one is ${format(a)}`;
  return fail(`${symbol} needs two integers, and ${detail}`);
}

export function add(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('+', a, b);
  const sum = a + b;
  return sum <= 0x7fffffff && sum >= -0x7fffffff ? sum : requireSafeInteger(sum, a, ' + ', b);
}

export function subtract(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('-', a, b);
  const difference = a - b;
  return difference <= 0x7fffffff && difference >= -0x7fffffff
    ? difference
    : requireSafeInteger(difference, a, ' - ', b);
}

export function less(a: Value, b: Value): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('<', a, b);
  return a < b;
}

function lessOrEqual(a: Value, b: Value): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('<=', a, b);
  return a <= b;
}

export function greater(a: Value, b: Value): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('>', a, b);
  return a > b;
}

function greaterOrEqual(a: Value, b: Value): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('>=', a, b);
  return a >= b;
}

function multiply(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('*', a, b);
  return requireSafeInteger(a * b, a, ' * ', b) + 0;
}

function divide(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('\\div', a, b);
  if (b === 0) return fail(`${a} \\div 0 has no value`);
  return Math.floor(a / b) + 0;
}

function modulo(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('%', a, b);
  if (b <= 0) return fail(`% needs a positive number on its right, not ${b}`);
  const remainder = a % b;
  return remainder < 0 ? remainder + b : remainder + 0;
}

function power(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('^', a, b);
  if (b < 0) return fail(`^ needs a natural number on its right, not ${b}`);
  if (a === 0 && b === 0) return fail('0^0 has no value');
  return requireSafeInteger(a ** b, a, '^', b);
}

function negate(a: Value): number {
  return typeof a === 'number' ? 0 - a : fail(`- needs an integer, not ${format(a)}`);
}

function divideExactly(a: Value, b: Value): number {
  if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers('/', a, b);
  if (b !== 0 && a % b === 0) return a / b + 0;
  return fail(`${a} / ${b} is no integer, and there are no other numbers here`);
}

export const INTERVAL = primitive('..', [0, 0], 'set', interval);

const COMPARISONS = [
  primitive('<', [0, 0], 'boolean', less),
  primitive('>', [0, 0], 'boolean', greater),
  primitive('<=', [0, 0], 'boolean', lessOrEqual),
  primitive('>=', [0, 0], 'boolean', greaterOrEqual),
];

export const NATURALS: readonly Primitive[] = [
  primitive('Nat', [], 'set', () => NAT),
  primitive('+', [0, 0], 'number', add),
  primitive('-', [0, 0], 'number', subtract),
  primitive('*', [0, 0], 'number', multiply),
  primitive('^', [0, 0], 'number', power),
  primitive('%', [0, 0], 'number', modulo),
  primitive('\\div', [0, 0], 'number', divide),
  ...COMPARISONS,
  INTERVAL,
];

export const INTEGERS: readonly Primitive[] = [
  primitive('Int', [], 'set', () => INT),
  primitive('-.', [0], 'number', negate),
];

export const REALS: readonly Primitive[] = [
  primitive('Real', [], 'set', () => REAL),
  primitive('/', [0, 0], 'number', divideExactly),
  primitive('Infinity', [], 'number', () =>
    fail('Infinity cannot be computed with: replace it in the configuration'),
  ),
];

const bitwiseOperator = (name: string, run: (a: bigint, b: bigint) => bigint) =>
  primitive(name, [0, 0], 'number', (a: Value, b: Value) => {
    if (typeof a !== 'number' || typeof b !== 'number') return failNotIntegers(name, a, b);
    return Number(run(BigInt(a), BigInt(b)));
  });

export const BITWISE: readonly Primitive[] = [
  bitwiseOperator('&', (a, b) => a & b),
  bitwiseOperator('|', (a, b) => a | b),
  bitwiseOperator('^^', (a, b) => a ^ b),
  bitwiseOperator('shiftR', (a, b) => a >> b),
  primitive('Not', [0], 'number', (a: Value) => {
    if (typeof a !== 'number' || a < 0) return fail(`Not needs a natural number, not ${format(a)}`);
    return a === 0 ? 0 : 2 ** a.toString(2).length - 1 - a;
  }),
];
