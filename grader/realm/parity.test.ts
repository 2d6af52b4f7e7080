/** A program has the same result whether its nodes run in this process or in their own. */
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { NODE_ENGINE } from '../runners/simulation/node-engine.ts';
import { bootScript } from '../runners/simulation/open.ts';
import { SimulationSession } from '../runners/simulation/session.ts';
import { bundleFiles, emptyLab, nodeSource, type RunSpec, scenarioOf } from '../testing/run.ts';
import { hasSandbox } from '../testing/sandbox.ts';
import { REALMS_MAX } from './realms.ts';
import { remoteRealmsFactory } from './remote-realms.ts';

const bootCode = bootScript();
const CALL_MS = 5000;

beforeEach(({ skip }) => skip(!hasSandbox));

async function openSession(classBody: string, isolation: 'home' | 'official') {
  const bundle = await bundleFiles(nodeSource(classBody));
  if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
  const createRemoteRealms = remoteRealmsFactory({ bootCode, callMs: CALL_MS });
  const session = new SimulationSession({
    engine: NODE_ENGINE,
    lab: emptyLab(),
    loaded: bundle.loaded,
    bootCode,
    ...(isolation === 'official' ? { createRemoteRealms } : {}),
  });
  onTestFinished(() => session.close());
  return session;
}

test('unhandled rejections do not outlast their run', { tags: ['long'] }, async () => {
  const session = await openSession("reject() { Promise.reject(new Error('oh')); }", 'official');
  const rejecting = scenarioOf({
    run(cluster) {
      for (const node of cluster.nodes) cluster.invoke(node, 'reject');
    },
  });
  const idle = scenarioOf({ run: (cluster) => cluster.run(1) });
  expect((await session.run(rejecting, 1)).result.finding?.ruleId).toBe('node-threw');
  expect((await session.run(idle, 1)).result.verdict).toBe('passed');
});

/** Expects the same passing run at both levels, and returns what the nodes emitted. */
async function outputsAtBothLevels(classBody: string, spec: Pick<RunSpec, 'run' | 'nodes'>) {
  async function runAt(isolation: 'home' | 'official') {
    const session = await openSession(classBody, isolation);
    let outputs: unknown[] = [];
    const run: RunSpec['run'] = (cluster) => {
      outputs = [];
      cluster.onEmit((_node, _name, value) => void outputs.push(value));
      spec.run(cluster);
    };
    const { result } = await session.run(scenarioOf({ ...spec, run }), 1);
    return { outputs, result };
  }
  const home = await runAt('home');
  expect(home.result.verdict).toBe('passed');
  expect(await runAt('official')).toEqual(home);
  return home.outputs;
}

/** Runs `body` on n1, while n2 serves `m` with `handler`. */
const outputsOfCall = (body: string, handler = '(args) => args') =>
  outputsAtBothLevels(
    `async start() { const c = this.c; c.serve('m', ${handler}); if (c.id === 'n1') { ${body} } }`,
    { run: (cluster) => cluster.run(1000) },
  );

test('requests and replies are objects of the realm', { tags: ['long'] }, async () => {
  const outputs = await outputsOfCall(
    `const reply = await c.call('n2', 'm', { bytes: new Uint8Array(1), list: [] });
     c.emit('out', reply instanceof Object && reply.list instanceof Array);`,
    "async (args) => { await c.disk.write('f', args.bytes); return args; }",
  );
  expect(outputs).toEqual([true]);
});

test('a call may wait forever', { tags: ['long'] }, async () => {
  const body = "c.emit('out', await c.call('n2', 'm', 1, { timeoutMs: Infinity }));";
  expect(await outputsOfCall(body)).toEqual([1]);
});

test('zero keeps its sign', { tags: ['long'] }, async () => {
  expect(await outputsOfCall("c.emit('out', await c.call('n2', 'm', -0));")).toEqual([-0]);
});

test('a list of one peer is not a peer', { tags: ['long'] }, async () => {
  const body = "try { await c.call(c.peers, 'm', 1); } catch (e) { c.emit('out', e.message); }";
  expect(await outputsOfCall(body)).toEqual([expect.stringContaining('not an array')]);
});

test('a node called in the event of another has its own clocks and timers', {
  tags: ['long'],
}, async () => {
  const classBody = `
    start() { this.c.serve('m', () => 1); }
    outer() { this.c.emit('go', 0); this.c.call('n3', 'm', 1); this.c.emit('out', Date.now()); }
    async inner() {
      this.c.emit('out', Date.now());
      await null;
      setTimeout(() => this.c.emit('out', this.c.id), 5);
    }`;
  const outputs = await outputsAtBothLevels(classBody, {
    nodes: REALMS_MAX + 1,
    run(cluster) {
      cluster.jumpClock('n2', 5000);
      cluster.onEmit((_node, name) => name === 'go' && cluster.invoke('n2', 'inner'));
      cluster.invoke('n1', 'outer');
      cluster.run(100);
    },
  });
  expect(outputs.at(-1)).toBe('n2');
});

test.each([
  ['to a stranger', "c.call('n9', 'm', 1)", 'is not a peer of n1'],
  ['that is too large', "c.call('n2', 'm', 'x'.repeat(2 ** 20))", 'at most 1048576 are allowed'],
  ['that is not plain data', "c.call('n2', 'm', { f() {} })", 'args.f is a function'],
])('a message %s is refused at once', { tags: ['long'] }, async (_name, call, text) => {
  const body = `try { ${call}; } catch (e) { c.emit('out', e.message); }`;
  expect(await outputsOfCall(body)).toEqual([expect.stringContaining(text)]);
});

test('one event may send more than a frame holds', { tags: ['long'] }, async () => {
  const body = `const text = 'x'.repeat(1e6);
    const calls = Array.from({ length: 70 }, () => c.call('n2', 'm', text));
    c.emit('out', (await Promise.all(calls)).length);`;
  expect(await outputsOfCall(body, '() => 1')).toEqual([70]);
});

test('a listener sees the state in the middle of an event', { tags: ['long'] }, async () => {
  const classBody = `
    step = 0;
    inspect() { return this.step; }
    go() { this.step = 1; this.c.emit('go', 0); this.step = 2; }
    report(step) { this.c.emit('out', step); }`;
  const outputs = await outputsAtBothLevels(classBody, {
    run(cluster) {
      cluster.onEmit(
        (_node, name) => name === 'go' && cluster.invoke('n2', 'report', cluster.inspect('n1')),
      );
      cluster.invoke('n1', 'go');
    },
  });
  expect(outputs).toEqual([0, 1]);
});

test('a clock that a listener sets jumps in the middle of an event', {
  tags: ['long'],
}, async () => {
  const classBody = `go() {
    const startMs = Date.now();
    this.c.emit('go', 0);
    this.c.emit('out', Date.now() - startMs);
  }`;
  const outputs = await outputsAtBothLevels(classBody, {
    run(cluster) {
      cluster.onEmit((node, name) => name === 'go' && cluster.jumpClock(node, 5000));
      cluster.invoke('n1', 'go');
    },
  });
  expect(outputs).toEqual([0, 5000]);
});

test.each([
  ['itself', 'this.count = (this.count ?? 0) + 1', [1, 2]],
  ['the clock', 'Math.round(performance.now())', [0, 7]],
])(
  'a state that changes with %s is never taken for unchanged',
  { tags: ['long'] },
  async (_name, state, states) => {
    const classBody = `inspect() { return ${state}; } report(states) { this.c.emit('out', states); }`;
    const outputs = await outputsAtBothLevels(classBody, {
      run(cluster) {
        const first = cluster.inspect('n1');
        cluster.run(7);
        cluster.invoke('n2', 'report', [first, cluster.inspect('n1')]);
      },
    });
    expect(outputs).toEqual([states]);
  },
);

test('a fresh session has the same run, and leaves the first one working', {
  tags: ['long'],
}, async () => {
  const session = await openSession("start() { this.c.emit('out', Math.random()); }", 'official');
  const scenario = scenarioOf({ run: (cluster) => cluster.run(1) });
  const { result } = await session.run(scenario, 1);
  const freshSession = session.openFreshSession();
  expect((await freshSession.run(scenario, 1)).result).toEqual(result);
  freshSession.close();
  expect((await session.run(scenario, 1)).result).toEqual(result);
});
