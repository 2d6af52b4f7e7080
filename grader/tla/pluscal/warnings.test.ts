/**
 * Tests of the warnings about mistranslated algorithms, each with a similar algorithm that gets
 * none.
 */
import { expect, it } from 'vitest';
import { check } from '../check.ts';
import { inlineModel } from '../testing/models.ts';
import { translate } from './translate.ts';

const sourcesOf = (algorithm: string) =>
  inlineModel(
    `EXTENDS Naturals, Sequences\n(* --algorithm A {\n${algorithm} } *)`,
    'SPECIFICATION Spec',
  );
const warningsOf = (algorithm: string) =>
  translate(sourcesOf(algorithm).specification).warnings.map(({ text }) => text);

const DROP_MACRO =
  'variables q = {1, 2}, k = 1; macro drop(n) { with (k \\in q) { q := q \\ {k + n} } }';
const CALL_IN_MACRO =
  'variables n = 0; macro go() { call work() } procedure work() { w: n := 1; return }';
const RECURSIVE_TAIL_CALL =
  'procedure inner() { i: return } procedure outer(d) { o: if (d = 1) { call outer(0); r: return } else { call inner(); return } } { a: call outer(1) }';

it.each([
  [
    `${DROP_MACRO} macro leave(k) { drop(0) } { a: leave(1) }`,
    'leave(k)',
    'leave(j)',
    'the k in macro drop is replaced',
  ],
  [
    `${DROP_MACRO} { a: drop(k) }`,
    'drop(k)',
    'drop(0)',
    'the k in this argument becomes the k that macro drop binds',
  ],
  [
    `${CALL_IN_MACRO} fair process (p = 1) { a: go() }`,
    'a: go()',
    'a: call work()',
    'its steps are not fair',
  ],
  [RECURSIVE_TAIL_CALL, 'inner(); return', 'inner(); l: return', 'does not restore the parameters'],
  [
    'variables n = 0 fair process (p = 1) { a: skip }',
    '0 fair',
    '0; fair',
    'put a ; before "fair"',
  ],
])('warns of %s', (algorithm, faultyText, fixedText, warning) => {
  expect(warningsOf(algorithm)).toEqual([expect.stringContaining(warning)]);
  expect(warningsOf(algorithm.replace(faultyText, fixedText))).toEqual([]);
});

it.each([
  ['{ l: x := VALUE }', 'a ∧ b'],
  ['{ l: x := VALUE }', 'a\n /\\ b'],
  ['y = VALUE; { l: skip }', 'a ∨ b'],
  ['macro set() { x := VALUE } { l: set() }', 'a ⇒ b'],
  ['procedure p(y) { r: return } { l: call p(VALUE) }', 'a ∧ b'],
  ['process (p = 1) variables y = VALUE; { l: skip }', 'a /\\ b'],
])('warns of missing parentheses in %s with %j', (body, value) => {
  const algorithm = `variables a, b, x; ${body}`;
  expect(warningsOf(algorithm.replace('VALUE', value))).toEqual([
    expect.stringContaining('put the value in parentheses'),
  ]);
  expect(warningsOf(algorithm.replace('VALUE', `(${value})`))).toEqual([]);
});

it.each([
  '{ l: x := a /\\ b }',
  '{ l: x := IF a\n THEN a /\\ b ELSE b }',
  '{ l: x[1] := a ∧ b }',
  'process (p \\in 1..2) variables y = a ∧ b; { l: y := a ∧ b }',
])('%j needs no further parentheses', (body) => {
  expect(warningsOf(`variables a, b, x; ${body}`)).toEqual([]);
});

it('a check repeats the warning', () => {
  const sources = sourcesOf(`${CALL_IN_MACRO} fair process (p = 1) { a: go() }`);
  const specification = { name: 'M.tla', text: translate(sources.specification).text };
  expect(check({ ...sources, specification }).notes).toEqual([
    expect.stringMatching(/^M.tla:4:\d+: work is called only through a macro/),
  ]);
});

it('a define block may be empty', () => {
  expect(warningsOf('variables n = 0; define { } { a: n := 1 }')).toEqual([]);
});
