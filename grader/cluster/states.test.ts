/**
 * A run with a trace inspects its nodes after each event, and does not copy an unchanged state
 * again. Neither must be observable.
 */
import { expect, test } from 'vitest';
import { nodeSource, type RunSpec, runOnce } from '../testing/run.ts';
import type { Invariant, InvariantContext } from './interface.ts';

/** One node, whose `inspect` returns `state`, and which takes a step every 10 ms. */
function steppingNode(initialState: string, steps: readonly string[]): RunSpec {
  const timers = steps.map((step, i) => `setTimeout(() => { ${step}; }, ${10 * (i + 1)});`);
  const files = nodeSource(`start() { ${timers.join('\n')} }`, `let state: any = ${initialState};`);
  return {
    files: { 'node.ts': files['node.ts']!.replace('return {};', 'return state;') },
    nodes: 1,
    run: (cluster) => cluster.run(1000),
  };
}

test.each<[string, string, string[], unknown[]]>([
  ['a value', '{ a: 1, b: 1 }', ['', 'state.a++', ''], [{ a: 1, b: 1 }, { a: 2 }]],
  ['a name', '{ a: 1 }', ['state = { b: 1 }'], [{ a: 1 }, { a: null, b: 1 }]],
  ['a value to undefined', '{ a: 1 }', ['state.a = undefined', ''], [{ a: 1 }, { a: null }]],
  [
    'a value across a missing state',
    '{ a: 1 }',
    ['state = undefined', 'state = { a: 2 }'],
    [{ a: 1 }, { a: 2 }],
  ],
  ['the number of members', '{ a: 1 }', ['state.b = 2'], [{ a: 1 }, { b: 2 }]],
  ['a list inside', '{ a: [] }', ['', 'state.a.push(1)'], [{ a: [] }, { a: [1] }]],
  ['a state after none', 'undefined', ['state = { a: 1 }'], [{ a: 1 }]],
])('a trace records a change of %s, once', async (_, initialState, steps, expected) => {
  const { trace } = await runOnce({ ...steppingNode(initialState, steps), keepTrace: true });
  const changes = trace.flatMap(({ details }) => details.changes ?? []);
  expect(JSON.parse(JSON.stringify(changes))).toEqual(expected);
});

test('an inspect that draws random numbers does not make a replay differ from its run', async () => {
  const node = steppingNode('{ get a() { return Math.random(); } }', [
    'setTimeout(() => {}, 500 * Math.random())',
  ]);
  const [run, replay] = [await runOnce(node), await runOnce({ ...node, keepTrace: true })];
  expect(replay.result.traceHash).toBe(run.result.traceHash);
});

test('an invariant that mutates a state does not affect the next one', async () => {
  const observedValues: number[] = [];
  const onState: Invariant['onState'] = (_, state) =>
    void observedValues.push((state as { a: number }).a++);
  await runOnce({
    ...steppingNode('{ a: 1 }', ['', '']),
    invariants: [{ name: 'careless', onState }],
  });
  expect(observedValues).toEqual([1, 1, 1]);
});

test('a context can be spread, which captures the current time', async () => {
  const contexts: InvariantContext[] = [];
  const onState: Invariant['onState'] = (_, __, context) => void contexts.push({ ...context });
  await runOnce({ ...steppingNode('{}', ['']), invariants: [{ name: 'spreading', onState }] });
  expect(contexts.map(({ nowMs }) => nowMs)).toEqual([0, 10]);
  expect(contexts[0]?.state('key', () => 3)).toBe(3);
});
