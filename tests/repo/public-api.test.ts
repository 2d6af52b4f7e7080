/**
 * A program written against commit 411b252 keeps working. `api-411b252/` re-exports every name that
 * the package had then, so the compiler fails when a type is gone, and this test when a value is.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  casRegister,
  defineLab,
  judgeHistory,
  predict,
  verifyHistory,
  whatAnswerIfLost,
} from 'faultlab';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withCurrentNames, withCurrentNoOpNames } from '../../grader/lab/deprecated.ts';
import { exampleMutantOf } from '../../grader/lab/mutant.ts';
import { validateLabSchema } from '../../grader/lab/schema.ts';
import { RecordedRun } from '../../grader/questions/recorded-run.ts';
import {
  Workload,
  type WriteStore,
  writeResult,
} from '../../grader/servers/harness/cluster/workload.ts';
import { nodeSource, openSession, runOnce, scenarioOf } from '../../grader/testing/run.ts';
import { entryFromIndependent, rewritten } from '../../solutions/rewritten.ts';

const FOLDER = join(import.meta.dirname, 'api-411b252');

test.each(readdirSync(FOLDER))('%s: every value is still exported', async (file) => {
  const exported = Object.entries(await import(join(FOLDER, file)));
  expect(exported.length).toBeGreaterThan(0);
  expect(exported.filter(([, value]) => value === undefined)).toEqual([]);
});

test('the deprecated fields of a lab become the current ones', () => {
  const varies = { names: ['n'], clocksApartMs: 500 };
  const closeUp = () => undefined;
  const [messageWords, outputWords] = [{ ping: () => 'ping' }, { done: () => 'is done' }];
  const commonFields = {
    slug: 'old',
    title: 'Old',
    summary: 'Old.',
    hours: '1',
    entry: 'old.ts',
    given: [],
    methods: [],
    parts: [],
    invariants: () => [],
  };
  const lab = withCurrentNames(
    defineLab({ ...commonFields, varies, closeUp, messageWords, outputWords }),
  );
  expect(lab).toEqual({
    ...commonFields,
    randomize: { ...varies, clockSkewMs: 500 },
    diagnose: closeUp,
    messageFormatters: messageWords,
    outputFormatters: outputWords,
  });
  expect(validateLabSchema(lab)).toEqual([]);
});

test('the deprecated members of a cluster do what their successors do', async () => {
  const { result, trace } = await runOnce({
    files: nodeSource("async start() { await this.c.disk.write('f', 'x'); }"),
    keepTrace: true,
    run(cluster) {
      cluster.absent('n2');
      cluster.run(2000);
      expect(cluster.isUp('n2')).toBe(false);
      cluster.restart('n2');
      cluster.crash('n2');
      expect(cluster.cast).toEqual({ n1: 'n1', n2: 'n2' });
      expect(cluster.draw).toBe(cluster.rng);
      expect(cluster.passed('n1', 'write')).toBe(1);
      expect(cluster.hits('crash')).toBe(1);
      expect(cluster.silence('n1')).toContain('n1');
      cluster.tell('a metric');
      cluster.mark('a marker');
      cluster.cut('n1', 'n2');
      cluster.mend('n1', 'n2');
      const setCrashMode = vi.spyOn(cluster, 'setCrashMode');
      cluster.onCrash('n1', 'keep');
      expect(setCrashMode).toHaveBeenCalledWith('n1', 'keep');
    },
  });
  expect(result).toMatchObject({ verdict: 'passed', notes: ['a metric'] });
  expect(trace.map(({ text }) => text)).toContain('a marker');
  expect(trace.map(({ facts }) => facts.fault?.do)).toContain('mend');
});

test('`lookAt` becomes the hint of a scenario, a hunt and a model check', () => {
  const scenario = { lookAt: 'why?', checks: [{ lookAt: 'where?' }] };
  const lab = { parts: [{ scenarios: [scenario] }], hunts: [{ lookAt: 'when?' }] };
  expect(withCurrentNames(lab)).toEqual({
    parts: [
      {
        scenarios: [{ ...scenario, hint: 'why?', checks: [{ lookAt: 'where?', hint: 'where?' }] }],
      },
    ],
    hunts: [{ lookAt: 'when?', hint: 'when?' }],
  });
});

test('the deprecated fields of a scenario and a model check become the current ones', () => {
  const check = { claims: ['Safe'], shownBy: 'Safe' };
  const scenario = { sweepOf: ['w'], orders: 60, checks: [check] };
  expect(withCurrentNames({ parts: [{ scenarios: [scenario] }] }).parts[0]?.scenarios).toEqual([
    {
      ...scenario,
      sweepNodeKinds: ['w'],
      schedulesMax: 60,
      checks: [{ ...check, properties: ['Safe'], violatedProperty: 'Safe' }],
    },
  ]);
});

test.each([
  { hint: 'who?', diagram: ['a → b'] },
  { lookAt: 'who?', picture: ['a → b'] },
])('a report has the same fields for a failure with %j', async (fields) => {
  const rule = { kind: 'safety', ruleId: 'id', rule: 'A rule', evidence: 'seen' } as const;
  const { result } = await runOnce({
    files: nodeSource(''),
    run: (cluster) => cluster.fail({ ...rule, ...fields }),
  });
  const expected = { evidence: 'seen (at 0.000 s)', lookAt: 'who?', picture: ['a → b'], atMs: 0 };
  expect(result.finding).toEqual({ ...rule, ...expected });
});

test('solutions/rewritten.ts still takes an independent solution from `independent/`', () => {
  expect(entryFromIndependent('a.ts')).toEqual([
    { file: 'a.ts', find: '', replace: "export * from './independent/a.ts';" },
  ]);
  expect(rewritten('a.ts', 'function f() {}').find).toBe('function f(');
});

test('a mutant that is `shown` is the example', () => {
  const mutant = { name: 'a', bug: '', killedBy: 'A1', edit: [] };
  expect(exampleMutantOf([mutant, { ...mutant, name: 'b', shown: true }])?.name).toBe('b');
});

test('a write of a workload has its deprecated fields', async () => {
  const store: WriteStore = {
    connect: async () => ({
      write: async () => writeResult('fail', 'read-only'),
      isLost: () => false,
      close: async () => {},
    }),
    read: async () => [],
  };
  const workload = new Workload(store, { to: () => 'n1' });
  await workload.stop();
  const [write] = workload.writes;
  expect(write).toMatchObject({
    said: 'read-only',
    askedAtMs: write?.invokedAtMs,
    answeredAtMs: write?.completedAtMs,
  });
});

test('the deprecated fields of a no-op program become the current ones', () => {
  expect(withCurrentNoOpNames({ askedIn: ['A1'], earns: { A2: 'a reason' } })).toMatchObject({
    testedBy: ['A1'],
    expectedPasses: { A2: 'a reason' },
  });
});

test('judgeHistory returns the evidence as grounds', () => {
  const history = [
    {
      client: 'c1',
      input: { kind: 'read' },
      output: { value: 7 },
      outcome: 'ok',
      callAt: 0,
      returnAt: 1,
    },
  ] as const;
  const { verdict, evidence } = verifyHistory(history, { model: casRegister<number>(0) });
  expect(verdict).toBe('violated');
  expect(judgeHistory(history, { model: casRegister<number>(0) })).toMatchObject({
    verdict,
    grounds: JSON.parse(JSON.stringify(evidence)),
  });
});

/** Records a run in which n1 calls n2 once. The call resolves to the number of requests served. */
async function recordCall() {
  const files = nodeSource(`
    served = 0;
    start() { this.c.serve('count', () => ++this.served); }
    count() {
      const call = () => this.c.call('n2', 'count', null, { timeoutMs: 500 });
      return call().catch(call);
    }`);
  const session = await openSession({ files });
  onTestFinished(() => session.close());
  const scenario = scenarioOf({
    run(cluster) {
      cluster.run(100);
      cluster.request('n1', 'count', [], () => {});
      cluster.run(2000);
    },
  });
  return RecordedRun.record(session, scenario, 1);
}

test('predict reads its deprecated options', async () => {
  const question = predict({
    id: 'old',
    change: { drop: [] },
    unit: 'ms',
    of: () => [{ value: 100, about: [] }],
    is: (value) => `It took ${value} ms.`,
    asks: 'And now?',
    within: 0.5,
    holds: () => true,
    because: 'Nothing changed.',
  });
  expect(await question.make(await recordCall())).toMatchObject({
    text: 'It took 100 ms. And now?',
    fact: expect.stringContaining('Nothing changed.'),
    answer: { number: 100, tolerance: 50 },
  });
});

test.each([
  ['request', '1 served'],
  ['reply', '2 served'],
] as const)('whatAnswerIfLost reads its deprecated options: a lost %s', async (lose, choice) => {
  const question = whatAnswerIfLost({
    id: 'old',
    pick: () => true,
    lose,
    plausible: ['3 served'],
    answerWords: (value) => `${value} served`,
  });
  expect(await question.make(await recordCall())).toMatchObject({
    answer: { choice, wrong: expect.arrayContaining(['3 served']) },
  });
});
