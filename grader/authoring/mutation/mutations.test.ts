import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { instrument } from '../../submission/probes.ts';
import { mutatedText, mutationsOf } from './mutations.ts';

const fileOf = (body: string) => ({ name: 'a.ts', text: `async function f() { ${body} }` });
const changesOf = (body: string) =>
  mutationsOf(fileOf(body)).map(({ key }) => key.replace('a.ts f: ', ''));

const CASES: [body: string, changes: string[]][] = [
  ['save();', ['save(); -> (nothing)']],
  ['const a = await read();', ['await read() -> read()']],
  ['try { return await read(); } finally {}', ['await read() -> read()']],
  ['if (a) return;', ['a -> true', 'a -> false']],
  ['return a ? b : c;', ['a -> true', 'a -> false']],
  ['return a && b && c;', ['a && b && c -> a && b', 'a && b -> a', 'a && b -> b']],
  ['return a ?? (b as C)!;', ['a ?? (b as C)! -> a', 'a ?? (b as C)! -> (b as C)!']],
  ['return a<b;', ['a<b -> a <= b']],
  ['return (a * b) + 1;', ['(a * b) + 1 -> (a * b) - 1', '(a * b) + 1 -> (a * b) + 0']],
  ['return { ok: true };', ['ok: true -> ok: false']],
  ['while (a) {}', ['while (a) -> (at most once)']],
  [
    'for (let i = 2; ; i++) return await a;',
    ['(at most once)', '(at most 10 times)'].map((label) => `for (let i = 2; ; i++) -> ${label}`),
  ],
  ['return setInterval(a, b);', ['setInterval(a, b) -> setTimeout(a, b)']],
  ['return Math.min(a, b);', ['Math.min(a, b) -> Math.max(a, b)']],
];

describe('the operators', () => {
  test.each(CASES)('change %s', (body, changes) => {
    expect(changesOf(body)).toEqual(changes);
  });

  test.each([
    'console.log(a + 1); if (a) this.node.log(b);',
    'throw new Error(a ? b : c);',
    'class A extends B { constructor() { super(); } }',
    'type A = 0 | true; let a: [1, false]; enum E { A = 1 }',
    'return await read();',
    "return 'slot ' + a;",
    'return { 0: a };',
    'return Math.random() < a;',
  ])('leave alone %s', (body) => {
    expect(changesOf(body)).toEqual([]);
  });

  test.each([
    ['if (a) b = true;', ['a -> true', 'b = true; -> (nothing)']],
    ['a += 1;', ['a += 1; -> (nothing)']],
    ['await ready;', ['await ready; -> (nothing)']],
    ['return a || a;', ['a || a -> a']],
  ])('make no mutant twice in %s', (body, changes) => {
    expect(changesOf(body)).toEqual(changes);
  });

  test('make code that compiles', () => {
    const mutations = mutationsOf(fileOf(CASES.map(([body]) => `{ ${body} }`).join('\n')));
    expect(mutations).toHaveLength(CASES.flatMap(([, changes]) => changes).length);
    for (const mutation of mutations) transformSync(mutatedText(mutation), { loader: 'ts' });
  });

  test('end a bounded loop', async () => {
    const file = fileOf('let n = 2; for (;;) { const _ = await n++; } return n;');
    const loops = mutationsOf(file).filter(({ key }) => key.includes('at most'));
    const counts = loops.map((loop) => new Function(`${mutatedText(loop)} return f();`)());
    expect(await Promise.all(counts)).toEqual([3, 12]);
  });
});

describe('a key', () => {
  const keysOf = (text: string) => mutationsOf({ name: 'a.ts', text }).map(({ key }) => key);

  test('names the functions around it, and counts repeats', () => {
    expect(keysOf('class A { #b() { const c = () => { d(); d(); }; } } e();')).toEqual([
      'a.ts A.#b.c: d(); -> (nothing)',
      'a.ts A.#b.c: d(); -> (nothing) (2)',
      'a.ts (top): e(); -> (nothing)',
    ]);
  });

  test('outlasts edits elsewhere, and other line ends', () => {
    const [key] = keysOf('function f() { g(a,\n b); }');
    expect(keysOf('function e() { g(a, b); }\r\nfunction f() {\r\n g(a,\r\n b); }')).toContain(key);
  });
});

test('probes report the mutations that a call reaches, and change no result', () => {
  const text = `function f(a) {
    const b = a > 5 ? a + 7 : a - 7
    if (a === 3) fail(0)
    return b
  }`;
  const file = { name: 'a.ts', text };
  const mutations = mutationsOf(file);
  const { code } = transformSync(
    instrument(
      file.text,
      mutations.map(({ probeSite }) => probeSite),
    ),
    { loader: 'ts' },
  );
  const callInstrumented = (a: number) => {
    const reached: string[] = [];
    const log = (line: string) => reached.push(mutations[Number(line.split(' ')[1])]?.key ?? '');
    const run = new Function('console', `${code} try { return f(${a}); } catch {}`);
    return { result: run({ log }), reached: reached.join('\n') };
  };
  expect(callInstrumented(9)).toEqual({
    result: 16,
    reached: expect.stringContaining('a + 7 -> a - 7'),
  });
  expect(callInstrumented(9).reached).not.toMatch(/a - 7 -> |fail/);
  // A statement that throws has been reached, too.
  expect(callInstrumented(3).reached).toContain('fail(0) -> (nothing)');
});
