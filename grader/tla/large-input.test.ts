/** What the fuzzer has found: input that is deep, long or odd is read, or refused with its place. */
import { describe, expect, test } from 'vitest';
import { explainError, TlaError } from './errors.ts';
import { loadModel } from './model.ts';
import { translate } from './pluscal/translate.ts';
import { Evaluator } from './search/evaluator.ts';
import { inlineModel } from './testing/models.ts';

const copies = (count: number, copy: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => copy(i + 1)).join('');

function refusalOf(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    if (error instanceof TlaError) return explainError(error).join('\n');
    throw error;
  }
  return 'it was read';
}

const START = "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x\n";
const CONFIG = 'INIT Init NEXT Next\n';

/** The definitions begin in line 6. */
const compile = (definitions: string, config = CONFIG) =>
  new Evaluator(loadModel(inlineModel(START + definitions, config)), { isTemporal: true });

describe('a specification', () => {
  test.each([
    ['modules', '---- MODULE S ----\n'.repeat(5000), /^M.tla:506:1: this is nested more than 500/],
    ['subscripts', `A == ${'[x]_'.repeat(9000)}x`, /^M.tla:6:\d+: this is nested more than 500/],
    ['operators', `ASSUME 0 = 0${'+1'.repeat(30_000)}`, /^M.tla:6:\d+: this is nested too deeply/],
  ])('with deeply nested %s is refused', (_, definitions, refusal) => {
    expect(refusalOf(() => compile(definitions))).toMatch(refusal);
  });

  test.for([
    ["x' = x", '\\/', 'INIT Init NEXT D40'],
    ['x = 0', '/\\', `${CONFIG}INVARIANT D40`],
    ['<>(x = 0)', '/\\', `${CONFIG}PROPERTY D40`],
  ])('that doubles %s forty times is refused', { tags: ['long'] }, ([first, operator, config]) => {
    const chain = copies(40, (i) => `D${i} == D${i - 1} ${operator} D${i - 1}\n`);
    expect(refusalOf(() => compile(`D0 == ${first}\n${chain}`, config))).toMatch(
      /^M.(tla|cfg):\d+:\d+: this is too large to compile/,
    );
  });

  test('whose modules each instantiate the last one twice is refused', { tags: ['long'] }, () => {
    const twice = (i: number) =>
      `---- MODULE S${i} ----\n${`INSTANCE S${i - 1}\n`.repeat(2)}====\n`;
    const modules = `---- MODULE S0 ----\n====\n${copies(40, twice)}INSTANCE S40`;
    expect(refusalOf(() => compile(modules))).toMatch(/^M.tla:1:13: this is too large to compile/);
  });

  test('with a choice among billions compiles to one action, which has the first step', () => {
    const evaluator = compile("Pick == \\E n \\in 7..4000000000 : x' = n", 'INIT Init NEXT Pick');
    const [source, ...others] = evaluator.stateSourcesOf(Int32Array.of(evaluator.id(0)));
    const steps: unknown[] = [];
    evaluator.generateStates(source!, (row) => {
      steps.push(evaluator.valuesOf(row));
      return 'stop';
    });
    expect([steps, others]).toEqual([[[7]], []]);
  });

  test('with a choice of hundreds of names compiles to one action', () => {
    const pick = `Pick == \\E ${copies(700, (i) => `n${i}, `)}n \\in {1, 2} : x' = n`;
    expect(compile(pick, 'INIT Init NEXT Pick').program.actions).toHaveLength(1);
  });

  test('with nested temporal equivalences compiles to a short program', () => {
    const formula = `${'<>(x = 0) <=> ('.repeat(40)}TRUE${')'.repeat(40)}`;
    const { program } = compile(`P == ${formula}`, `${CONFIG}PROPERTY P`);
    expect(program.source.length).toBeLessThan(50_000);
  });

  test('with an unknown name of any length gets a short message that points to it', () => {
    const refusal = refusalOf(() => compile(`A == ${' '.repeat(999)}${'n'.repeat(99_000)}`));
    const [message, line = '', caret = ''] = refusal.split('\n');
    expect(message).toMatch(/^M.tla:6:1005: there is no n+…n+ here$/);
    expect(caret.indexOf('^')).toBe(line.indexOf('n'));
    expect(refusal.length).toBeLessThan(1000);
  });

  test.each([
    ['\u200b', '(U+200B) is no symbol'],
    ['😀', '"😀" (U+1F600) is no symbol'],
  ])('with the character %j is told its code', (character, refusal) => {
    expect(refusalOf(() => compile(`A == ${character}`))).toContain(refusal);
  });
});

describe('a configuration', () => {
  test.each([
    ['{'.repeat(9000), 'M.cfg:2:514: this is nested more than 500 deep'],
    ['{1, "a"}', 'M.cfg:2:10: '],
    ['9007199254740993', 'M.cfg:2:14: expected an integer below 2^53'],
    ['"\\q"', 'M.cfg:2:14: a backslash in a string'],
    ['"a', 'M.cfg:2:14: this string is never closed'],
  ])('with a bad value is refused at its place: %#', (value, refusal) => {
    expect(refusalOf(() => compile('CONSTANT N', `${CONFIG}CONSTANT N = ${value}`))).toContain(
      refusal,
    );
  });

  test('that says nothing is the place of that error', () => {
    expect(refusalOf(() => compile('', ''))).toMatch(/^M.cfg:1:1: the configuration has to say/);
  });

  test('gives an operator thousands of values', () => {
    const rows = copies(5000, (i) => `F(${i}) = ${2 * i}\n`);
    const evaluator = compile(
      'CONSTANT F(_)\nASSUME F(1) + F(5000) = 10002',
      `${CONFIG}CONSTANT ${rows}`,
    );
    expect(evaluator.checkAssumptions()).toBeUndefined();
  });
});

describe('an algorithm', () => {
  const macros = (count: number, body: (callee: string) => string) =>
    `macro m0(a) { print a } ${copies(count, (i) => `macro m${i}(a) { ${body(`m${i - 1}`)} } `)}{ skip }`;

  test('that assigns to pc is refused at that statement', () => {
    const text = '(* --algorithm A { {\na: pc := 1;\nb: skip } } *)';
    expect(refusalOf(() => translate({ name: 'A.tla', text }))).toMatch(
      /^A.tla:2:4: pc is assigned/,
    );
  });

  test.each([
    ['nested braces', '{'.repeat(9000), 'nested more than 250 deep'],
    ['nested conditions', `{ ${'if (TRUE) '.repeat(9000)}`, 'nested more than 250 deep'],
    ['names in a with', `{ with (${'a = 1, '.repeat(9000)}`, 'nested more than 250 deep'],
    [
      'macros that nest',
      macros(300, (callee) => `if (a) ${callee}(a)`),
      'nested more than 250 deep',
    ],
    [
      'macros that double their calls',
      macros(40, (callee) => `${callee}(a); ${callee}(a)`),
      'more than 200000 tokens',
    ],
    [
      'macros that double their argument',
      macros(40, (callee) => `${callee}(a + a)`),
      'more than 200000 tokens',
    ],
    ['labels', `{ ${copies(3000, (i) => `l${i}: skip; `)} }`, 'and l2000 is one more'],
  ])('with too many %s is refused', (_, body, refusal) => {
    const text = `(* --algorithm A { ${body} } *)`;
    const [message] = refusalOf(() => translate({ name: 'A.tla', text })).split('\n');
    expect(message).toMatch(/^A.tla:1:\d+: /);
    expect(message).toContain(refusal);
  });
});
