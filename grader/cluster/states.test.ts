/** A state that has not changed is not copied again. Whoever watches states must still see every change. */
import { expect, test } from 'vitest';
import { nodeSource, tryOut } from '../testing/run.ts';
import type { Watch } from './interface.ts';

/** What an invariant sees after the boot, and after each of these steps. */
async function seenAfter(first: string, steps: readonly string[]): Promise<unknown[]> {
  const seen: unknown[] = [];
  const timers = steps.map((step, i) => `setTimeout(() => { ${step}; }, ${10 * (i + 1)});`);
  const files = nodeSource(`start() { ${timers.join('\n')} }`, `let state: any = ${first};`);
  await tryOut({
    files: { 'node.ts': files['node.ts']!.replace('return {};', 'return state;') },
    nodes: 1,
    invariants: [{ name: 'watching', onState: (_, state) => void seen.push(state) }],
    run: (cluster) => cluster.run(1000),
  });
  return JSON.parse(JSON.stringify(seen));
}

test.each<[string, string, string[], unknown[]]>([
  ['a value', '{ a: 1 }', ['', 'state.a++', ''], [{ a: 1 }, { a: 1 }, { a: 2 }, { a: 2 }]],
  ['a name', '{ a: 1 }', ['state = { b: 1 }'], [{ a: 1 }, { b: 1 }]],
  [
    'the last member, which comes and goes',
    '{ a: 1, b: 2 }',
    ['delete state.b', 'state.b = 2'],
    [{ a: 1, b: 2 }, { a: 1 }, { a: 1, b: 2 }],
  ],
  ['a list inside', '{ a: [] }', ['state.a.push(1)'], [{ a: [] }, { a: [1] }]],
  [
    'its kind',
    '{ 0: 1 }',
    ['state = [1]', 'state = { 0: 1 }', 'state = 7', 'state = {}'],
    [{ 0: 1 }, [1], { 0: 1 }, 7, {}],
  ],
])('an invariant sees a change of %s', async (_, first, steps, expected) => {
  expect(await seenAfter(first, steps)).toEqual(expected);
});

test('a scenario gets a copy of its own each time', async () => {
  const files = nodeSource('');
  await tryOut({
    files: { 'node.ts': files['node.ts']!.replace('return {};', 'return { a: 1 };') },
    run: (cluster) => expect(cluster.inspect('n1')).not.toBe(cluster.inspect('n1')),
  }).then(({ result }) => expect(result.verdict).toBe('passed'));
});

test('a watch can be spread, and tells the time of then', async () => {
  const watches: Watch[] = [];
  await tryOut({
    files: nodeSource('start() { setTimeout(() => {}, 5); }'),
    nodes: 1,
    invariants: [{ name: 'watching', onState: (_, __, watch) => void watches.push({ ...watch }) }],
    run: (cluster) => cluster.run(10),
  });
  expect(watches.map(({ nowMs }) => nowMs)).toEqual([0, 5]);
  expect(watches[0]?.state('room', () => 3)).toBe(3);
});
