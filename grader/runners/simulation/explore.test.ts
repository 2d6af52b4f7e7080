import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/interface.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { nodeSource, openSession, scenarioOf } from '../../testing/run.ts';
import { runTwice } from './determinism.ts';
import { shrink } from './shrink.ts';

/** Appends to a journal three times, with an fsync each. `bootLength` is its length at boot. */
const JOURNAL_SOURCE = nodeSource(`
  async start() {
    const found = (await this.c.disk.read('journal')) ?? '';
    this.c.emit('out', { bootLength: found.length });
    for (let i = found.length; i < 3; i++) {
      await this.c.disk.append('journal', 'x');
      await this.c.disk.fsync('journal');
    }
    this.c.emit('out', { done: true });
  }
  late() { throw new Error('too late'); }
`);

async function withSession<T>(
  overrides: Partial<Scenario> & Pick<Scenario, 'run'>,
  callback: (session: Awaited<ReturnType<typeof openSession>>, scenario: Scenario) => Promise<T>,
): Promise<T> {
  const session = await openSession({ files: JOURNAL_SOURCE });
  try {
    return await callback(session, {
      ...scenarioOf({ run: overrides.run, nodes: 1 }),
      ...overrides,
    });
  } finally {
    session.close();
  }
}

test('a sweep crashes at each boundary once, and passes when all runs do', async () => {
  const crashCounts: number[] = [];
  const { result } = await withSession(
    {
      sweep: ['fsync', 'write'],
      run(cluster) {
        cluster.run(50);
        crashCounts.push(cluster.faultCount('crash'));
        cluster.restart('n1');
        cluster.run(50);
      },
    },
    (session, scenario) => session.run(scenario, 1),
  );
  expect(result.verdict).toBe('passed');
  expect(crashCounts).toEqual([0, 1, 1, 1, 1, 1, 1]); // three appends, three fsyncs
});

test('a sweep can follow a set-up, even one that crashes the node', async () => {
  const outcomes: string[] = [];
  const { result } = await withSession(
    {
      sweep: ['write', 'failedFsync'],
      run(cluster) {
        cluster.run(50);
        cluster.wipe('n1');
        const victim = cluster.sweep(['n1'], () => {
          cluster.restart('n1');
          cluster.run(50);
        });
        outcomes.push(`${victim} ${cluster.isUp('n1') ? 'up' : 'down'}`);
      },
    },
    (session, scenario) => session.run(scenario, 1),
  );
  expect(outcomes.slice(0, 4)).toEqual(['undefined up', 'n1 down', 'n1 down', 'n1 down']);
  // The program does not catch the error of its first fsync.
  expect(result.finding?.evidence).toContain('EIO');
  expect(result.finding?.atMs).toBeGreaterThan(50);
});

test('a sweep of one kind of nodes leaves the others alone', async () => {
  const runs: string[] = [];
  const runSweep = (sweepNodeKinds: readonly string[]) =>
    withSession(
      {
        sweep: ['fsync'],
        sweepNodeKinds,
        run: (cluster) => runs.push(sweepNodeKinds[0] ?? '') && cluster.run(50),
      },
      (session, scenario) => session.run(scenario, 1),
    );
  await runSweep(['n']);
  await runSweep(['f']);
  expect(runs).toEqual(['n', 'n', 'n', 'n', 'f']);
});

test('a sweep ends with the run that fails, and its plan holds the crash', async () => {
  const { result, plan } = await withSession(
    {
      sweep: ['fsync'],
      run(cluster) {
        const bootLengths: number[] = [];
        cluster.onEmit((_node, _name, value) =>
          bootLengths.push((value as { bootLength: number }).bootLength),
        );
        cluster.run(50);
        cluster.restart('n1');
        cluster.run(50);
        const [, second] = bootLengths.filter((n) => n !== undefined);
        cluster.check(second !== 2, { id: 'two', kind: 'liveness', text: 'never two' }, 'two');
      },
    },
    (session, scenario) => session.run(scenario, 1),
  );
  expect(result.finding?.ruleId).toBe('two');
  expect(plan).toEqual([{ atMs: 0, do: 'crashAt', node: 'n1', boundary: 'fsync', after: 2 }]);
});

/** Nodes that emit the words that they receive, in order of arrival. */
const RECEIVER_SOURCE = nodeSource(`
  start() {
    this.c.serve('receive', (word) => {
      this.c.emit('out', word);
      return null;
    });
  }
  send(to, word) { this.c.call(to, 'receive', word, { timeoutMs: 5000 }).catch(() => {}); }
`);

/**
 * Has n1 send these words, tries up to `schedulesMax` more schedules, and returns what arrived in
 * each run.
 */
async function arrivalOrdersOf(
  sends: readonly (readonly [to: string, word: string])[],
  schedulesMax: number,
) {
  const arrivals: string[] = [];
  const session = await openSession({ files: RECEIVER_SOURCE });
  const scenario: Scenario = {
    ...scenarioOf({
      nodes: 4,
      run(cluster) {
        const deliveries: unknown[] = [];
        cluster.onEmit((node, _name, payload) => deliveries.push(`${node}:${payload}`));
        for (const [to, payload] of sends) cluster.invoke('n1', 'send', to, payload);
        cluster.run(1000);
        arrivals.push(deliveries.join(' '));
        cluster.check(
          !deliveries.join().startsWith('n2:c,n2:a'),
          { id: 'c-first', kind: 'liveness', text: 'never c, then a' },
          deliveries.join(),
        );
      },
    }),
    plan: () => [{ atMs: 0, do: 'reorder', messages: 2 * sends.length }],
    schedulesMax,
  };
  const run = await session.run(scenario, 1);
  const rerun = await session.run(scenario, 1, { plan: run.plan });
  session.close();
  return { arrivals, run, rerun };
}

test('messages arrive in every order, until one breaks a rule; its plan holds that order', async () => {
  const twoMessages = await arrivalOrdersOf(
    ['a', 'b'].map((payload) => ['n2', payload] as const),
    100,
  );
  expect(twoMessages.run.result).toMatchObject({
    verdict: 'passed',
    notes: [expect.stringMatching(/^\d+ other orders/)],
  });
  expect(new Set(twoMessages.arrivals)).toEqual(new Set(['n2:a n2:b', 'n2:b n2:a']));
  const { run, rerun } = await arrivalOrdersOf(
    ['a', 'b', 'c'].map((payload) => ['n2', payload] as const),
    100,
  );
  expect(run.result.finding).toMatchObject({
    ruleId: 'c-first',
    evidence: expect.stringContaining('n2:c,n2:a,n2:b'),
  });
  expect(run.plan).toEqual([{ atMs: 0, do: 'reorder', messages: 6, picks: [2] }]);
  expect(rerun.result.finding).toEqual(run.result.finding);
});

test('payloads with the same hash arrive in every order', { tags: ['long'] }, async () => {
  const sends = ['a', 'b', 'c'].map((letter) => ['n2', letter.padStart(100, '-')] as const);
  const { arrivals } = await arrivalOrdersOf(sends, 100);
  expect(new Set(arrivals).size).toBe(6);
});

test('orders that no node can tell apart are tried once', async () => {
  const sends = [
    ['n2', 'x'],
    ['n3', 'x'],
    ['n4', 'x'],
  ] as const;
  const { arrivals, run } = await arrivalOrdersOf(sends, 1000);
  expect(run.result.verdict).toBe('passed');
  // Three requests and three replies: 90 orders in which no reply comes before its request.
  expect(arrivals.length).toBeLessThan(45);
});

test('shrinking keeps the steps that the failure needs, and the rule', async () => {
  const steps = Array.from({ length: 20 }, (_, i) => ({
    atMs: 100 + i,
    do: i === 13 ? 'late' : 'jumpClock',
    node: 'n1',
    ms: 1,
  }));
  const shrinkResult = await withSession(
    {
      plan: () => steps,
      actions: { late: (cluster) => void cluster.invoke('n1', 'late') },
      run: (cluster) => cluster.run(10),
    },
    (session, scenario) => shrink(session, scenario, 1),
  );
  expect(shrinkResult?.plan).toEqual([{ atMs: 0, do: 'late', node: 'n1', ms: 1 }]);
  expect(shrinkResult).toMatchObject({ stepsBefore: 20, stepsAfter: 1 });
  expect(shrinkResult?.finding.evidence).toContain('too late');
});

test('what the scenario does after its plan does not come earlier in a shrunk run', async () => {
  const shrinkResult = await withSession(
    {
      plan: () => [100, 300, 400].map((atMs) => ({ atMs, do: atMs === 100 ? 'arm' : 'rest' })),
      actions: {
        arm: (cluster) => cluster.after(100, () => void cluster.invoke('n1', 'late')),
        rest: () => {},
      },
      run(cluster) {
        cluster.crash('n1');
        cluster.run(500);
      },
    },
    (session, scenario) => shrink(session, scenario, 1),
  );
  expect(shrinkResult?.plan.map(({ atMs }) => atMs)).toEqual([0, 100]);
});

/** Nodes that greet each other, and throw when a second greeting arrives late. */
const GREETER_SOURCE = nodeSource(`
  start() {
    let late = 0;
    this.c.serve('greet', ({ atMs }) => {
      if (Date.now() - atMs > 100 && ++late === 2) throw new Error('twice late');
      return null;
    });
    setInterval(() => {
      for (const peer of this.c.peers)
        this.c.call(peer, 'greet', { atMs: Date.now() }, { timeoutMs: 5000 }).catch(() => {});
    }, 50);
  }
`);

test('shrinking switches off nodes, and keeps only the network noise that the failure needs', async () => {
  const session = await openSession({ files: GREETER_SOURCE });
  const scenario: Scenario = {
    ...scenarioOf({ run: (cluster) => cluster.run(3000), nodes: 3 }),
    plan: () => [
      {
        atMs: 0,
        do: 'network',
        profile: { dropChance: 0.1, tailChance: 0.1, tailMs: 400 },
      },
    ],
  };
  const shrinkResult = await shrink(session, scenario, 3);
  const rerun = await shrink(session, scenario, 3);
  session.close();
  const remainingSteps = shrinkResult?.plan.map((step) => [step.do, step.what ?? step.node]);
  expect(remainingSteps).toEqual(
    expect.arrayContaining([
      ['calm', 'drop'],
      ['calm', 'late'],
      ['calm', 'jitter'],
    ]),
  );
  const lateNoiseStep = shrinkResult?.plan.find((step) => step.what === 'late');
  expect(lateNoiseStep?.except).toHaveLength(2);
  expect(remainingSteps?.filter(([action]) => action === 'off')).toHaveLength(1);
  expect(shrinkResult?.finding.evidence).toContain('twice late');
  expect(rerun).toEqual(shrinkResult);
});

test('shrinking leaves a node of each kind: without any server all calls are lost alike', async () => {
  const session = await openSession({ files: GREETER_SOURCE });
  const scenario: Scenario = {
    ...scenarioOf({ nodes: { n: 1, c: 2 }, run: (cluster) => failAt(cluster, 100) }),
    plan: () => [],
  };
  const shrinkResult = await shrink(session, scenario, 1);
  session.close();
  expect(
    shrinkResult?.plan.filter(({ do: action }) => action === 'off').map(({ node }) => node),
  ).toEqual(['c2']);
});

function failAt(cluster: Cluster, ms: number): void {
  cluster.run(ms);
  cluster.fail({ kind: 'safety', ruleId: 'always', rule: 'always', evidence: 'always' });
}

test('two runs of a seed that differ are undecided, with the first event that differs', async () => {
  let runs = 0;
  const { result } = await withSession(
    {
      run(cluster) {
        cluster.run(10);
        cluster.note(`this is run ${++runs}`);
        cluster.jumpClock('n1', runs);
      },
    },
    (session, scenario) => runTwice(session, scenario, 7),
  );
  expect(result.verdict).toBe('undecided');
  expect(result.undecided).toMatch(
    /^seed 7 gave two different runs; .* "0.010 cluster note this is run 3" and .* 4"$/,
  );
});

test('a difference between two runs counts, even if it does not show again', async () => {
  let runs = 0;
  const { result } = await withSession(
    { run: (cluster) => cluster.note(++runs === 1 ? 'the first run' : 'a later run') },
    (session, scenario) => runTwice(session, scenario, 7),
  );
  expect(result.undecided).toBe('seed 7 gave two different runs; two further runs were equal');
});

test('a plan that is drawn differently the second time is a difference', async () => {
  let draws = 0;
  const { result } = await withSession(
    { plan: () => [{ atMs: ++draws, do: 'crash', node: 'n1' }], run: (cluster) => cluster.run(50) },
    (session, scenario) => runTwice(session, scenario, 7),
  );
  expect(result.undecided).toContain('they first differ at event');
});

test('the check of determinism repeats one run of a sweep, and keeps the result of all', async () => {
  let runs = 0;
  const run = (cluster: Cluster) => {
    runs++;
    cluster.run(50);
  };
  await withSession({ sweep: ['fsync'], run }, async (session, scenario) => {
    const { result } = await session.run(scenario, 7);
    const sweepRuns = runs;
    expect((await runTwice(session, scenario, 7)).result).toEqual(result);
    expect([sweepRuns, runs - sweepRuns]).toEqual([4, 5]);
  });
});

test('a seed that gives the same run twice keeps its result', async () => {
  const { result } = await withSession({ run: (cluster) => cluster.run(50) }, (session, scenario) =>
    runTwice(session, scenario, 7),
  );
  expect(result.verdict).toBe('passed');
});

test('shrinking moves steps closer together, as far as the failure allows', async () => {
  const shrinkResult = await withSession(
    {
      plan: () => [
        { atMs: 400, do: 'crash', node: 'n1' },
        { atMs: 900, do: 'restart', node: 'n1' },
        { atMs: 2000, do: 'late' },
      ],
      actions: {
        // This step fails the run only from 300 ms on.
        late: (cluster) => void (cluster.nowMs >= 300 && cluster.invoke('n1', 'late', 'now')),
      },
      run: (cluster) => cluster.run(10),
    },
    (session, scenario) => shrink(session, { ...scenario, nodes: 1 }, 1),
  );
  expect(shrinkResult?.plan).toHaveLength(1);
  expect(shrinkResult?.plan[0]?.atMs).toBeLessThan(2000);
  expect(shrinkResult?.plan[0]?.atMs).toBeGreaterThanOrEqual(300);
});
