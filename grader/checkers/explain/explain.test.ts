import { expect, test } from 'vitest';
import type { History, Operation } from '../history.ts';
import { checkLinearizability, partition } from '../linearizability/check.ts';
import {
  casRegister,
  type KvInput,
  type KvOutput,
  kv,
  type Model,
  versionedKv,
} from '../models.ts';
import { appends, BUGS, faultyHistory, WORKLOADS } from '../testing/faulty.ts';
import { isLinearizableByBruteForce, sample } from '../testing/random.ts';
import { samplers } from '../testing/samplers.ts';
import { appendAnomalyCore } from './appends.ts';
import { asUnconstrained, prefixOf, violatingPrefixEnd } from './core.ts';
import { explainViolation } from './explain.ts';
import { staleReadCore } from './stale-read.ts';
import { windowCore } from './window.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 600);
const eachSampler = test.each(samplers.map((sampler) => [sampler.model.name, sampler] as const));

test('a put that was refused but took effect is explained by the read that saw it', () => {
  const put = { kind: 'put', key: 'k', value: 'x', version: 1 } as const;
  const other = { kind: 'put', key: 'k', value: 'y', version: 0 } as const;
  const get = { kind: 'get', key: 'k' } as const;
  const explanation = explain(versionedKv, [
    ok('c1', put, { ok: false, error: 'no-key' }, 1, 2),
    ok('c2', other, { ok: true, version: 1 }, 3, 4),
    ok('c2', get, { ok: true, value: 'x', version: 2 }, 5, 6),
  ]);
  expect([
    explanation.pattern,
    explanation.sentence,
    ...explanation.picture,
  ]).toMatchInlineSnapshot(`
    [
      "denied-write",
      "c1's put k=x at version 1 → "no-key" at 2 took effect all the same: c2's get k → x at version 2 at 6 saw it.",
      "c1  ├─────1─────┤",
      "c2                          ├─────2─────┤",
      "",
      "1  c1  put k=x at version 1 → "no-key"  1 – 2  <",
      "2  c2  get k → x at version 2  5 – 6",
    ]
  `);
});

test('the explanation of a denied write is a proof', () => {
  let proofs = 0;
  for (const sampler of samplers.filter(({ model }) => /kv|register/.test(model.name)))
    for (let seed = 1; seed <= 1500; seed++) {
      const history = sample(sampler, seed, { size: 3 + (seed % 6), clients: 3 });
      if (checkLinearizability(sampler.model, history).verdict !== 'violated') continue;
      const { pattern, core } = explain(sampler.model, history);
      if (pattern !== 'denied-write') continue;
      proofs++;
      const weakerHistory = [...core.operations, ...core.relaxed.map(asUnconstrained)];
      expect([seed, checkLinearizability(sampler.model, weakerHistory).verdict]).toEqual([
        seed,
        'violated',
      ]);
    }
  expect(proofs).toBeGreaterThan(20);
});

test('the core of a stale read that is found without a search is a proof', () => {
  let proofs = 0;
  for (const sampler of samplers.filter(({ model }) => model.name === 'register'))
    for (let seed = 1; seed <= 3000; seed++) {
      const history = sample(sampler, seed, { size: 3 + (seed % 6), clients: 3 });
      const core = staleReadCore(sampler.model, history);
      if (core === undefined) continue;
      proofs++;
      const weakerHistory = [...core.operations, ...core.relaxed.map(asUnconstrained)];
      expect([seed, checkLinearizability(sampler.model, weakerHistory).verdict]).toEqual([
        seed,
        'violated',
      ]);
    }
  expect(proofs).toBeGreaterThan(20);
});

test('a stale read is found as well before time zero', () => {
  for (const sampler of samplers.filter(({ model }) => model.name === 'register'))
    for (let seed = 1; seed <= 1000; seed++) {
      const history = sample(sampler, seed, { size: 8, clients: 3 });
      const shifted = history.map((op) => ({
        ...op,
        callAt: op.callAt - 1000,
        returnAt: op.returnAt - 1000,
      }));
      const [size, shiftedSize] = [history, shifted].map(
        (operations) => staleReadCore(sampler.model, operations)?.operations.length,
      );
      expect([seed, shiftedSize]).toEqual([seed, size]);
    }
});

test('a lost, duplicated or misplaced append proves a violation', () => {
  let proofs = 0;
  for (const sampler of samplers.filter(({ model }) => model.name.startsWith('kv')))
    for (let seed = 1; seed <= 3000; seed++) {
      const { model } = sampler;
      const [history = []] = partition(
        model,
        sample(sampler, seed, { size: 8, clients: 3 }),
      ).values();
      if (appendAnomalyCore(model, history) === undefined) continue;
      proofs++;
      expect([seed, checkLinearizability(model, history).verdict]).toEqual([seed, 'violated']);
    }
  expect(proofs).toBeGreaterThan(20);
});

test('a stale read in a long history has a core of three operations', () => {
  const history = Array.from({ length: 3000 }, (_, i) =>
    ok('a', { kind: 'write', value: i } as const, { done: true }, i, i + 0.5),
  );
  const read = ok('b', { kind: 'read' } as const, { value: 1000 }, 1002, 1003) as never;
  const { pattern, core, legalIf } = explain(casRegister<number>(0), [...history, read]);
  expect([pattern, core.operations.length, legalIf]).toEqual([
    'stale-read',
    3,
    'legal if it had begun by 1001.5',
  ]);
});

test.each([
  ['lost-append', ''],
  ['duplicate-append', '30,30,'],
])('a %s is found among many appends that are substrings of each other', (pattern, replacement) => {
  let value = '';
  const history = Array.from({ length: 300 }, (_, i): Operation<KvInput, KvOutput>[] => {
    value += i === 30 ? replacement : `${i},`;
    return [
      ok('a', { kind: 'append', key: 'k', value: `${i},` }, {}, i, i + 0.2),
      ok('b', { kind: 'get', key: 'k' }, { value }, i + 0.5, i + 0.7),
    ];
  });
  const explanation = explain(kv, history.flat());
  expect([explanation.pattern, explanation.core.operations]).toEqual([pattern, history[30]]);
  expect(explanation.sentence).toMatch(/(lacks|has) "30,"/);
});

test('overlapping appends that a put overwrites unobserved take few steps', () => {
  const history = faultyHistory(appends(100), { length: 400 });
  expect(checkLinearizability(kv, history, { stepsMax: 100_000 }).verdict).toBe('ok');
});

test.each([
  ['lost', 'lost-append'],
  ['doubled', 'duplicate-append'],
  ['early', 'read-from-the-future'],
] as const)('among overlapping appends, %s is explained without a search', (bug, pattern) => {
  const refutation = refutationOf(kv, faultyHistory(appends(100), { length: 400, bug }));
  const explanation = explainViolation({ ...kv, step: () => expect.unreachable() }, refutation);
  expect([explanation.pattern, explanation.core.operations.length]).toEqual([pattern, 2]);
});

test('among overlapping appends, a split brain is explained by two reads', () => {
  const explanation = explain(kv, faultyHistory(appends(), { length: 400, bug: 'forked' }));
  expect([explanation.pattern, explanation.core.operations.length]).toEqual(['split-brain', 2]);
});

test('appends that a read has in the wrong order are named', () => {
  const append = (value: string) => ({ kind: 'append', key: 'k', value }) as const;
  const explanation = explain<string, KvInput, KvOutput>(kv, [
    ok('a', append('x'), {}, 1, 2),
    ok('b', append('y'), {}, 3, 4),
    ok('c', { kind: 'get', key: 'k' }, { value: 'yx' }, 5, 6),
  ]);
  expect(explanation.sentence).toBe(
    `c's get k → "yx" at 6 has "x" behind "y", though a's append k "x" at 2 had been acknowledged before b began, at 3.`,
  );
});

test.each([
  ['stale-read', 'put', ''],
  ['lost-append', 'append', ''],
  ['lost-append', 'append', 'x'],
  ['read-from-the-future', 'put', 'z'],
  ['read-from-the-future', 'append', 'z'],
] as const)('%s: %s x and y, read "%s", then put that', (pattern, kind, value) => {
  const explanation = explain<string, KvInput, KvOutput>(kv, [
    ok('a', { kind, key: 'k', value: 'x' }, {}, 1, 2),
    ok('a', { kind, key: 'k', value: 'y' }, {}, 3, 4),
    ok('b', { kind: 'get', key: 'k' }, { value }, 5, 6),
    ok('a', { kind: 'put', key: 'k', value }, {}, 7, 8),
  ]);
  expect(explanation.pattern).toBe(pattern);
});

test('a long history is explained from the last point where its state is known', () => {
  const { model } = WORKLOADS.counter!;
  const history = Array.from({ length: 1000 }, (_, i) => [
    ok('a', { kind: 'add', by: 1 }, {}, i, i + 0.2),
    ok('b', { kind: 'read' }, { value: i === 900 ? 7 : i + 1 }, i + 0.5, i + 0.7),
  ]);
  expect(explain(model, history.flat() as History).sentence).toBe(
    "b's read → 7 at 900.7 cannot follow b's read → 900 at 899.7, whatever took effect between them.",
  );
});

eachSampler('a %s: no order gets past where the search is stuck', { timeout: 0 }, (_, sampler) => {
  const { model } = sampler;
  let proofs = 0;
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const history = sample(sampler, seed, { size: 3 + (seed % 6), clients: 1 + (seed % 4) });
    const result = checkLinearizability(model, history, { lookAheadAfterSteps: 0 });
    if (result.verdict !== 'violated') continue;
    proofs++;
    const { operations, stuckOperation } = result;
    const isLegalBy = (time: number) =>
      isLinearizableByBruteForce(model, prefixUpTo(operations, time));
    expect([seed, isLegalBy(violatingPrefixEnd(operations, stuckOperation))]).toEqual([
      seed,
      false,
    ]);
    const { pattern, core } = explainViolation(model, result);
    if (pattern === 'denied-write') continue;
    // Times are whole numbers.
    const { returnAt } = core.culprit;
    expect([seed, isLegalBy(returnAt - 1), isLegalBy(returnAt)]).toEqual([seed, true, false]);
  }
  expect(proofs).toBeGreaterThan(HISTORIES / 50);
});

eachSampler(
  'a %s: a violation in a window is one of the whole history',
  { timeout: 0 },
  (_, sampler) => {
    const { model } = sampler;
    let proofs = 0;
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const history = sample(sampler, seed, { size: 5 + (seed % 4), clients: 1 + (seed % 3) });
      const [operations = []] = partition(model, history).values();
      const stuckOperation = operations.findLast(({ outcome }) => outcome === 'ok');
      if (
        !stuckOperation ||
        !windowCore(model, { operations, stuckOperation, steps: 0 }, { remaining: 10_000 })
      )
        continue;
      proofs++;
      expect([seed, isLinearizableByBruteForce(model, operations)]).toEqual([seed, false]);
    }
    expect(proofs > 0).toBe(model.needs !== undefined || model.leaves !== undefined);
  },
);

test.each(Object.entries(WORKLOADS))(
  'in a long history (%s) the culprit is near the bug, and cannot be linearized',
  { timeout: 0 },
  (name, workload) => {
    const { model, clients } = workload;
    const length = name.startsWith('appends') ? 250 : 1000;
    let violations = 0;
    for (let seed = 1; seed <= Math.max(12, HISTORIES / 500); seed++) {
      const bug = BUGS[seed % BUGS.length];
      const history = faultyHistory(workload, { length, bug, seed });
      const result = checkLinearizability(model, history);
      if (result.verdict !== 'violated') continue;
      violations++;
      const { culprit } = explainViolation(model, result).core;
      const { verdict } = checkLinearizability(
        model,
        prefixUpTo(history, violatingPrefixEnd(history, culprit)),
      );
      expect([seed, verdict]).toEqual([seed, 'violated']);
      expect(culprit.returnAt, `seed ${seed}`).toBeGreaterThanOrEqual(length - 4 * clients - 12);
    }
    expect(violations).toBeGreaterThan(0);
  },
);

test('the proof of a long history has the write of each value that it reads', () => {
  const put = (n: number, callAt: number, returnAt: number) =>
    ok<KvInput, KvOutput>(
      `w${n % 2}`,
      { kind: 'put', key: 'k', value: `v${n}` },
      {},
      callAt,
      returnAt,
    );
  const get = (n: number, callAt: number) =>
    ok<KvInput, KvOutput>('r', { kind: 'get', key: 'k' }, { value: `v${n}` }, callAt, callAt + 1);
  const earlier = Array.from({ length: 247 }, (_, i) => put(i + 1, 10 * i, 10 * i + 5));
  const { core } = explain(kv, [...earlier, put(248, 2463, 2475), get(248, 2480), get(247, 2490)]);
  expect(core.operations.map(({ input, output }) => kv.describe(input, output))).toEqual([
    'put k "v247"',
    'put k "v248"',
    'get k → "v248"',
    'get k → "v247"',
  ]);
});

const prefixUpTo = <I, O>(history: History<I, O>, time: number) =>
  prefixOf(history, time).map(({ weakened }) => weakened);

function refutationOf<S, I, O>(model: Model<S, I, O>, history: History<I, O>) {
  const result = checkLinearizability(model, history);
  if (result.verdict !== 'violated') throw new Error(`the history is ${result.verdict}`);
  return result;
}

const explain = <S, I, O>(model: Model<S, I, O>, history: History<I, O>) =>
  explainViolation(model, refutationOf(model, history));

function ok<Input, Output>(
  client: string,
  input: Input,
  output: Output,
  callAt: number,
  returnAt: number,
): Operation<Input, Output> {
  return { client, input, output, outcome: 'ok', callAt, returnAt };
}
