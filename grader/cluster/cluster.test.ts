import { expect, test } from 'vitest';
import { nodeSource, outputsOf, runOnce } from '../testing/run.ts';
import type { Cluster } from './interface.ts';

/** n1 calls n2 every 50 ms. n2 emits the requests that arrive, and n1 emits the outcomes. */
const PING_PROGRAM = `
  c.serve('ping', (n) => { c.emit('out', n); return n; });
  for (let n = 1; c.id === 'n1' && n <= 4; n++) {
    c.call('n2', 'ping', n, { timeoutMs: 500 }).then((v) => c.emit('out', v), (e) => c.emit('out', e.code));
    await sleep(50);
  }
`;

const cases: [string, (c: Cluster) => void, Record<string, unknown[]>][] = [
  [
    'a reliable network delivers everything',
    (c) => c.run(2000),
    { n1: [1, 2, 3, 4], n2: [1, 2, 3, 4] },
  ],
  [
    'requests cut: nothing arrives',
    (c) => {
      c.cut('n1', 'n2');
      c.run(2000);
    },
    { n1: ['timeout', 'timeout', 'timeout', 'timeout'] },
  ],
  [
    'replies cut: everything is done, but the caller does not know',
    (c) => {
      c.cut('n2', 'n1');
      c.run(2000);
    },
    { n1: ['timeout', 'timeout', 'timeout', 'timeout'], n2: [1, 2, 3, 4] },
  ],
  [
    'a partition heals',
    (c) => {
      c.partition(['n1'], ['n2']);
      c.run(75);
      c.heal();
      c.run(2000);
    },
    { n1: [3, 4, 'timeout', 'timeout'], n2: [3, 4] },
  ],
  [
    'a duplicated request runs its handler twice',
    (c) => {
      c.duplicate((m) => m.kind === 'request' && m.body === 2, 5);
      c.run(2000);
    },
    { n1: [1, 2, 3, 4], n2: [1, 2, 2, 3, 4] },
  ],
  [
    'a late request arrives after the caller gave up',
    (c) => {
      c.delay((m) => m.kind === 'request' && m.body === 1, 900);
      c.run(2000);
    },
    { n1: [2, 3, 4, 'timeout'], n2: [2, 3, 4, 1] },
  ],
  [
    'a paused node gets everything at once afterwards',
    (c) => {
      c.pause('n2');
      c.run(400);
      c.resume('n2');
      c.run(2000);
    },
    { n1: [1, 2, 3, 4], n2: [1, 2, 3, 4] },
  ],
  [
    'a node that crashes at its second reply has sent it, and does nothing more',
    (c) => {
      c.crashAt('n2', 'send', 2, 'ping.reply');
      c.run(2000);
    },
    { n1: [1, 2, 'timeout', 'timeout'], n2: [1, 2] },
  ],
];

test.each(cases)('%s', async (_name, run, expected) => {
  const { outputs } = await outputsOf(PING_PROGRAM, { nodes: 2, run });
  for (const list of Object.values(outputs)) list.sort();
  for (const list of Object.values(expected)) list.sort();
  expect(outputs).toEqual(expected);
});

test('a node that runs but sends nothing is silent since its last message or its start', async () => {
  const descriptions: string[] = [];
  await outputsOf(PING_PROGRAM, {
    nodes: 3,
    run: (c) => {
      c.run(900);
      descriptions.push(c.describeSilence('n1', 'n2', 'n3'));
      c.run(600);
      descriptions.push(c.describeSilence('n1', 'n2', 'n3'));
      c.crash('n2');
      c.restart('n3');
      c.pause('n1');
      descriptions.push(c.describeSilence('n1', 'n2', 'n3'));
    },
  });
  expect(descriptions[0]).toBe('');
  expect(descriptions[1]).toMatch(
    /^; n1 silent since 0\.1\d\d s; n2 silent since 0\.1\d\d s; n3 silent since the start$/,
  );
  expect(descriptions[2]).toBe('; n3 silent since the start');
});

const DISK_WRITE_PROGRAM = `
  const storedLog = await c.disk.read('log');
  if (storedLog !== undefined) return c.emit('out', storedLog);
  await c.disk.append('log', 'synced ');
  await c.disk.fsync('log');
  c.emit('out', 'durable');
  await c.disk.append('log', 'unsynced');
  c.emit('out', 'written');
  await c.disk.fsync('log').catch((e) => c.emit('out', e.code));
  c.emit('out', 'end');
`;

const diskCases: [string, (c: Cluster) => void, unknown[]][] = [
  ['lose', (c) => c.crashAt('n1', 'write', 2), ['durable', 'synced ']],
  ['keep', (c) => c.crashAt('n1', 'write', 2), ['durable', 'synced unsynced']],
  ['torn', (c) => c.crashAt('n1', 'write', 2), ['durable', 'synced unsy']],
  ['lose', (c) => c.crashAt('n1', 'fsync', 1), ['synced ']],
  ['lose', (c) => c.crashAt('n1', 'fsync', 2), ['durable', 'written', 'synced unsynced']],
];

test.each(diskCases)(
  'a crash that treats unsynced writes as "%s"',
  async (mode, armCrashPoint, expected) => {
    const { outputs } = await outputsOf(DISK_WRITE_PROGRAM, {
      run(cluster) {
        cluster.setCrashMode('n1', mode as 'lose');
        armCrashPoint(cluster);
        cluster.run(1000);
        cluster.restart('n1');
        cluster.run(1000);
      },
    });
    expect(outputs.n1).toEqual(expected);
  },
);

test('a failed fsync is reported, and what it covered is lost', async () => {
  const { outputs } = await outputsOf(DISK_WRITE_PROGRAM, {
    run(cluster) {
      cluster.onEmit((_node, _name, value) => {
        if (value === 'written') cluster.failNextFsync('n1');
      });
      cluster.run(1000);
      cluster.crash('n1');
      cluster.restart('n1');
      cluster.run(1000);
    },
  });
  expect(outputs.n1).toEqual(['durable', 'written', 'EIO', 'end', 'synced ']);
});

test('a fast clock makes timers fire early; a jump moves Date but no timer', async () => {
  const { outputs } = await outputsOf(
    `const t = Date.now(); await sleep(1000); c.emit('out', Math.round((Date.now() - t) / 1000));`,
    {
      nodes: 2,
      run(cluster) {
        cluster.clockRate('n1', 2);
        cluster.jumpClock('n2', -60_000);
        cluster.run(600);
        cluster.jumpClock('n2', 120_000);
        cluster.run(1000);
      },
    },
  );
  expect(outputs).toEqual({ n1: [1], n2: [121] });
});

test('clients run a program of their own; nodes cannot call them', async () => {
  const outcomes: string[] = [];
  const { result } = await runOnce({
    files: {
      'node.ts': `
        class Server {
          constructor(c) { c.serve('ping', (args, from) => ({ from, peers: c.peers })); this.c = c; }
          inspect() { return {}; }
          async reach() { await this.c.call('c1', 'ping', {}); }
        }
        class Client {
          constructor(c) { this.c = c; }
          async ping() { return this.c.call('n2', 'ping', {}); }
        }
        export default { n: Server, c: Client };`,
    },
    nodes: { n: 2, c: 1 },
    run(cluster) {
      expect([cluster.nodes, cluster.clients]).toEqual([['n1', 'n2'], ['c1']]);
      cluster.request('c1', 'ping', [], (o) => outcomes.push(JSON.stringify(o.ok && o.value)));
      cluster.request('n1', 'reach', [], (o) => outcomes.push(o.ok ? '' : o.error));
      cluster.run(100);
    },
  });
  expect(result.verdict).toBe('passed');
  expect(outcomes).toEqual([
    expect.stringContaining('"c1" is not a peer of n1 (its peers: n2)'),
    '{"from":"c1","peers":["n1"]}',
  ]);
});

test('a trace ends with the state change of the event that broke a rule', async () => {
  const { trace } = await runOnce({
    files: {
      'node.ts': `export default class {
        constructor(c) { this.c = c; this.emitCount = 0; }
        inspect() { return { emitCount: this.emitCount }; }
        emitOnce() { this.c.emit('out', 1); this.emitCount = 1; }
      }`,
    },
    nodes: 1,
    keepTrace: true,
    invariants: [
      {
        name: 'silence',
        onEmit: (_node, _name, _value, context) =>
          context.fail({
            kind: 'safety',
            ruleId: 'silence',
            rule: 'Silence',
            evidence: 'it spoke',
          }),
      },
    ],
    run: (cluster) => void cluster.invoke('n1', 'emitOnce'),
  });
  expect(trace.at(-1)?.text).toBe('emitCount 0 → 1');
});

test('a scenario reads the files of a node, also while it is down', async () => {
  const texts: (string | undefined)[] = [];
  await outputsOf(
    `await c.disk.write('f', 'café');
     await c.disk.fsync('f');
     await c.disk.append('f', ' unsynced');`,
    {
      run(c) {
        c.run(100);
        texts.push(c.readFile('n1', 'f'), c.readFile('n1', 'missing'));
        c.setCrashMode('n1', 'lose');
        c.crash('n1');
        texts.push(c.readFile('n1', 'f'));
      },
    },
  );
  expect(texts).toEqual(['café unsynced', undefined, 'café']);
});

test('an exception in a selector is the fault of the lab, not of the sender', async () => {
  const { result } = await runOnce({
    files: nodeSource(`start() {
      this.c.serve('ping', () => {});
      this.c.call(this.c.peers[0], 'ping', 1).catch(() => {});
    }`),
    run(cluster) {
      cluster.drop(() => {
        throw new Error('a slip in the lab');
      });
      cluster.run(10);
    },
  });
  expect(result).toMatchObject({
    verdict: 'undecided',
    undecided: expect.stringContaining('a slip in the lab'),
  });
});

test.each([
  ['clearTimeout(timer)', undefined],
  ['timer.refresh()', [300]],
])('%s stops a timer that fell due during a pause', async (statement, firedAtMs) => {
  const { outputs } = await outputsOf(
    `const timer = setTimeout(() => c.emit('out', performance.now()), 100);
     setTimeout(() => ${statement}, 50);`,
    {
      run(c) {
        c.run(10);
        c.pause('n1');
        c.run(190);
        c.resume('n1');
        c.run(500);
      },
    },
  );
  expect(outputs.n1).toEqual(firedAtMs);
});

test('what follows work is caused by the event that began it', async () => {
  const { trace } = await runOnce({
    files: nodeSource(
      `async start() { setTimeout(() => {}, 5); await this.c.work(20); this.c.emit('out', 1); }`,
    ),
    nodes: 1,
    keepTrace: true,
    run: (cluster) => cluster.run(100),
  });
  const output = trace.find(({ kind }) => kind === 'emit');
  expect(trace[output?.details.cause ?? -1]?.kind).toBe('boot');
});
