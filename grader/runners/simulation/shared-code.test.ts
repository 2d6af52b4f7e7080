/**
 * With shared code, incarnations must behave as if each had its own classes: no state survives or
 * leaks, and no correct program fails.
 */
import { describe, expect, test } from 'vitest';
import { bundleFiles, nodeSource, openSession, scenarioOf } from '../../testing/run.ts';

/** A node that emits `count()` at its start, and again after the other node has run. */
const countingNode = (preamble: string, body = '') =>
  nodeSource(
    `${body}
    start() { this.c.emit('out', count(this)); setTimeout(() => this.c.emit('out', count(this)), 10); }`,
    preamble,
  );

async function bundlesOf(files: Record<string, string>) {
  const result = await bundleFiles(files);
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  return { code: result.loaded.code, shared: result.loaded.sharedCode };
}

/** The outputs of two nodes with two incarnations each, over two runs in the same realm. */
async function outputsOverTwoRuns(files: Record<string, string>): Promise<unknown[]> {
  const session = await openSession({ files });
  let values: unknown[] = [];
  const scenario = scenarioOf({
    run(cluster) {
      values = [];
      cluster.onEmit((_node, _name, value) => values.push(value));
      cluster.run(100);
      for (const node of cluster.nodes) cluster.crash(node);
      for (const node of cluster.nodes) cluster.restart(node);
      cluster.run(100);
    },
  });
  const allValues: unknown[] = [];
  for (const seed of [1, 2]) {
    const { result } = await session.run(scenario, seed);
    expect([result.verdict, result.finding?.evidence]).toEqual(['passed', undefined]);
    allValues.push(...values);
  }
  session.close();
  return allValues;
}

const INDEPENDENT_COUNTS = Array(4).fill([1, 1, 2, 2]).flat();

describe('each incarnation has its own counter', () => {
  test.each([
    ['in a variable', 'let n = 0; function count() { return ++n; }'],
    ['in a variable without a value', 'let n; function count() { return n = (n ?? 0) + 1; }'],
    ['in an object', 'const seen = []; function count() { return seen.push(0); }'],
    [
      'in what is destructured',
      'const { seen } = { seen: [] }, one = 1; function count() { return seen.push(one); }',
    ],
    ['in a variable of a block', 'for (var n = 0; false; ); function count() { return ++n; }'],
    ['in a closure', 'const count = ((n) => () => ++n)(0);'],
    [
      'in a regular expression',
      'const each = /./g; function count() { each.test("abc"); return each.lastIndex; }',
    ],
    [
      'in a static field',
      'class C { static #n = 0; static next() { return ++this.#n; } } const count = () => C.next();',
    ],
    ['in a member of a class', 'class C {} function count() { return C.n = (C.n ?? 0) + 1; }'],
    [
      'in a private field that it adds to an object of the language',
      `class ReturnsArgument { constructor(it) { return it; } }
       class PrivateCounter extends ReturnsArgument { #n = 0; static next(it) { if (!(#n in it)) new PrivateCounter(it); return ++it.#n; } }
       const it = (() => { try { new PrivateCounter(Object.freeze({})); return Math; } catch { return {}; } })();
       function count() { return PrivateCounter.next(it); }`,
    ],
    [
      'with a class that it knows from its own modules',
      'class C { static is(it) { return it === count && new C() instanceof kinds[0]; } } const kinds = [C], seen = []; function count() { return C.is(count) && seen.push(0); }',
    ],
    [
      'with text that is not Latin',
      'const seen = ["→"]; function count() { return seen[0] === "→" && seen.push("→") - 1; }',
    ],
  ])('%s', async (_, preamble) => {
    const files = countingNode(preamble);
    expect((await bundlesOf(files)).shared).toContain('("Node",');
    expect(await outputsOverTwoRuns(files)).toEqual(INDEPENDENT_COUNTS);
  });

  test.each([
    ['in a member of a function', 'function count() { return count.n = (count.n ?? 0) + 1; }'],
    ['in a variable that is not Latin', 'let число = 0; function count() { return ++число; }'],
  ])('%s, and no code is shared', async (_, preamble) => {
    const files = countingNode(preamble);
    expect((await bundlesOf(files)).shared).toBeUndefined();
    expect(await outputsOverTwoRuns(files)).toEqual(INDEPENDENT_COUNTS);
  });

  test.each([
    ['its prototype', 'Object.getPrototypeOf(node)'],
    ['a method', 'node.start'],
    ['its class', 'node.constructor'],
  ])('in %s, which it finds frozen at first', async (_, target) => {
    const files = countingNode(
      `class PropertyCounter { static next(it) { it.n = (it.n ?? 0) + 1; return it.n; } }
       function count(node) { return PropertyCounter.next(${target}); }`,
    );
    expect(await outputsOverTwoRuns(files)).toEqual(INDEPENDENT_COUNTS);
  });

  test('with a method that it binds in place', async () => {
    const body = 'n = 0; bound = (this.next = this.next.bind(this)); next() { return ++this.n; }';
    expect(
      await outputsOverTwoRuns(countingNode('const count = (node) => node.next();', body)),
    ).toEqual(INDEPENDENT_COUNTS);
  });
});

test('shared classes and functions cannot be modified', async () => {
  const preamble = `function* walk() {}
    function count(node) {
      const all = [count, count.prototype, walk.prototype, node.constructor, node.start, Object.getPrototypeOf(node)];
      return all.filter((it) => Reflect.set(it, 'mark', 1)).length;
    }`;
  expect(await outputsOverTwoRuns(countingNode(preamble))).toEqual(Array(16).fill(0));
});

test('no incarnation sees a constant before its own modules have set it', async () => {
  const preamble =
    'const early = late(); const LATE = 1; function late() { return LATE; } const count = () => early ?? 0;';
  expect(await outputsOverTwoRuns(countingNode(preamble))).toEqual(Array(16).fill(0));
});

test('every line keeps its number', async () => {
  const { code, shared } = await bundlesOf(
    countingNode('let n = 0; function count() { return ++n; }'),
  );
  const lineOf = (text = '') => text.split('\n').findIndex((line) => line.includes('setTimeout'));
  expect(lineOf(shared)).toBe(lineOf(code));
  expect(shared?.split('\n')).toHaveLength(code.split('\n').length);
});
