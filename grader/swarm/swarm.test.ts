import { describe, expect, test } from 'vitest';
import type { Cluster } from '../cluster/interface.ts';
import type { SimulatedClause } from '../lab/clause.ts';
import { type Envelope, faultKindsOf } from '../lab/envelope.ts';
import type { Scenario } from '../lab/scenario.ts';
import { planOf } from '../runners/simulation/run.ts';
import { shrink } from '../runners/simulation/shrink.ts';
import { emptyLab, nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import { type MessageFaultStep, MessageFaults } from './message-faults.ts';
import { type NodeFaultStep, NodeFaults } from './node-faults.ts';
import { OUTAGE_EVENTS, setLabEnvelope } from './outage.ts';
import type { SwarmStep } from './steps.ts';
import { swarm } from './swarm.ts';
import { Triggers } from './triggers.ts';

const FAULTS = {
  crash: {},
  powerFailure: {},
  wipe: {},
  pause: {},
  partition: {},
  oneWayCut: {},
  loss: {},
  duplication: { maxMs: 800 },
  delay: { maxMs: 800 },
  slowDisk: { maxMs: 50 },
  fullDisk: {},
  failedFsync: {},
  slowCpu: { minSpeed: 0.1 },
  clockDrift: { minRate: 0.5, maxRate: 2 },
  clockJump: { maxMs: 1000 },
} satisfies Required<Envelope['faults']>;

const ENVELOPE: Envelope = {
  sizes: [3, 2],
  faults: FAULTS,
  longestFaultMs: 2000,
  inputs: { key: ['x', 'y'] },
};

/** Pings each peer every 100 ms, and reports each ping that it gets. */
const PINGER = nodeSource(`
  start() {
    this.c.serve('ping', () => this.c.emit('pinged', 1));
    setInterval(() => { for (const peer of this.c.peers) this.ping(peer); }, 100);
  }
  sync(count: number) { return Promise.all(Array.from({ length: count }, () => this.c.disk.fsyncDirectory())).then(() => true); }
  ping(peer: string) { return this.c.call(peer, 'ping', 1, { timeoutMs: 90 }).then(() => true, () => false); }
`);

function scenarioWith(options: Partial<Parameters<typeof swarm>[0]> = {}): Scenario {
  const fields = swarm({ envelope: ENVELOPE, clauses: [], operate: () => undefined, ...options });
  return { ...scenarioOf({ run: () => {} }), ...fields };
}

/** Fails unless exactly the nodes that `areConnected` can ping each other. */
function expectPings(cluster: Cluster, areConnected: (a: string, b: string) => boolean): void {
  const pairs = cluster.nodes.flatMap((a) =>
    cluster.nodes.flatMap((b) => (a === b ? [] : [[a, b]])),
  );
  const reachablePairs = new Set<string>();
  for (const [a = '', b = ''] of pairs)
    cluster.request(
      a,
      'ping',
      [b],
      (reply) => reply.ok && reply.value && reachablePairs.add(a + b),
    );
  cluster.run(100);
  const mismatches = pairs.filter(
    ([a = '', b = '']) => reachablePairs.has(a + b) !== areConnected(a, b),
  );
  cluster.check(
    mismatches.length === 0,
    { id: 'pings', kind: 'liveness', text: 'r' },
    mismatches.join(' '),
  );
}

async function runSeeds(scenario: Scenario, count: number, keepTrace = false) {
  const session = await openSession({ files: PINGER });
  const runs = [];
  for (let seed = 1; seed <= count; seed++)
    runs.push(await session.run(scenario, seed, { keepTrace }));
  session.close();
  return runs;
}

const failuresOf = (runs: Awaited<ReturnType<typeof runSeeds>>) =>
  runs.map(({ result }) => result).filter(({ verdict }) => verdict !== 'passed');

describe('plans', () => {
  const plans = Array.from(
    { length: 300 },
    (_, i) => planOf(emptyLab(), scenarioWith(), i + 1) as readonly SwarmStep[],
  );
  const faults = plans.flat().filter((step) => step.do === 'inject');

  test('reach every fault and every limit, and exceed none', () => {
    expect(new Set(faults.map(({ fault }) => fault))).toEqual(new Set(faultKindsOf(ENVELOPE)));
    const shortFaults = faults.filter(({ outageEvents }) => outageEvents === undefined);
    expect(Math.max(...shortFaults.map(({ forMs }) => forMs))).toBe(2000);
    expect(Math.max(...faults.map((step) => ('delayMs' in step ? step.delayMs : 0)))).toBe(800);
    expect(Math.max(...faults.map((step) => ('fsyncMs' in step ? step.fsyncMs : 0)))).toBe(50);
  });

  test('have no fault of 0 ms, and give a crash point the time to be reached', () => {
    expect(Math.min(...faults.map(({ forMs }) => forMs))).toBeGreaterThan(0);
    const crashPoints = faults.filter((step) => 'at' in step);
    expect(Math.min(...crashPoints.map(({ forMs }) => forMs))).toBe(300);
  });

  test('are nearly calm, or one long outage, for some of the first six seeds', () => {
    const [calm = [], outage] = [4, 5].map((i) => plans[i]?.filter((step) => step.do === 'inject'));
    expect(calm.length).toBeLessThanOrEqual(1);
    expect(outage).toMatchObject([{ outageEvents: OUTAGE_EVENTS }]);
  });

  test('use a subset of the inputs, and survive JSON', () => {
    const keysOf = (plan: readonly SwarmStep[]) =>
      new Set(plan.flatMap((step) => (step.do === 'operate' ? [step.input.key] : [])));
    const longPlans = plans.filter((plan) => plan.length > 30);
    expect(new Set(longPlans.map((plan) => keysOf(plan).size))).toEqual(new Set([1, 2]));
    expect(JSON.parse(JSON.stringify(plans))).toEqual(plans);
  });
});

test('a slow disk has settled only when all that was queued on it is done', async () => {
  let isSynced = false;
  const scenario = scenarioOf({
    run(cluster) {
      const { n1 } = cluster.ids;
      const faults = new NodeFaults(cluster);
      const endFault = faults.begin({ fault: 'slowDisk', fsyncMs: 50 } as NodeFaultStep, [n1]);
      cluster.request(n1, 'sync', [30], ({ ok }) => {
        isSynced = ok;
      });
      cluster.run(10);
      endFault();
      cluster.run(faults.settledAtMs - cluster.nowMs + 1);
    },
  });
  expect(failuresOf(await runSeeds(scenario, 1))).toEqual([]);
  expect(isSynced).toBe(true);
});

test.each([
  ['the end of a failed fsync leaves a crash point armed', 'failedFsync', 'crash', false],
  ['the end of a crash leaves a failed fsync armed', 'crash', 'failedFsync', true],
] as const)('%s', async (_, ending, lasting, isUp) => {
  const at = { boundary: 'fsync', after: 1 };
  const scenario = scenarioOf({
    run(cluster) {
      const faults = new NodeFaults(cluster);
      faults.begin({ fault: lasting, at } as NodeFaultStep, ['n1']);
      faults.begin({ fault: ending, at } as NodeFaultStep, ['n1'])();
      let isSynced = false;
      cluster.request('n1', 'sync', [1], ({ ok }) => {
        isSynced = ok;
      });
      cluster.run(10);
      expect([isSynced, cluster.isUp('n1')]).toEqual([false, isUp]);
    },
  });
  expect(failuresOf(await runSeeds(scenario, 1))).toEqual([]);
});

describe('an outage', () => {
  const envelope: Envelope = { ...ENVELOPE, faults: { partition: {} } };
  async function runWith(files: typeof PINGER, options: Parameters<typeof scenarioWith>[0] = {}) {
    const session = await openSession({ files });
    const scenario = scenarioWith({ envelope, profiles: ['outage'], ...options });
    const { result } = await session.run(scenario, 1);
    session.close();
    return result;
  }

  test('lasts for minutes, if that is cheap', async () =>
    expect((await runWith(nodeSource(''))).virtualMs).toBeGreaterThan(300_000));

  test('ends when it has cost its events', async () =>
    expect((await runWith(PINGER)).events).toBeLessThan(1.5 * OUTAGE_EVENTS));

  test.each([
    ['bounded', { envelope: { ...envelope, areFaultsBounded: true } }],
    [
      'narrowed',
      { prepare: (c: Cluster) => setLabEnvelope(c, { ...envelope, longestFaultMs: 9000 }) },
    ],
  ])('keeps to a %s envelope', async (_, options) =>
    expect((await runWith(nodeSource(''), options)).virtualMs).toBeLessThan(8000),
  );
});

test('a nearly calm run disturbs at most one message', async () => {
  const lossCounts = new Set<number>();
  const clause: SimulatedClause = {
    id: 'count',
    text: '',
    afterRecovery: (cluster) => void lossCounts.add(cluster.faultCount('filtered')),
  };
  const envelope = { ...ENVELOPE, faults: { loss: {} } };
  await runSeeds(scenarioWith({ envelope, clauses: [clause], profiles: ['calm'] }), 30);
  expect(lossCounts).toEqual(new Set([0, 1]));
});

test.each(['liveness', 'contract'] as const)(
  'a shrunk run does not blame a repaired program for the nodes that it leaves out (%s)',
  async (kind) => {
    const clause: SimulatedClause = {
      id: 'all-up',
      text: 'All nodes are up.',
      kind,
      afterRecovery: (cluster) =>
        cluster.check(
          cluster.nodes.every((node) => cluster.isUp(node)),
          clause,
          'one is down',
        ),
    };
    const scenario = scenarioWith({ clauses: [clause] });
    const faulty = await openSession({ files: nodeSource(`start() { throw new Error('bug'); }`) });
    const { plan = [] } = (await shrink(faulty, scenario, 1)) ?? {};
    faulty.close();
    expect(plan.map((step) => step.do)).toContain('off');
    const repaired = await openSession({ files: nodeSource('') });
    const { result } = await repaired.run(scenario, 1, { plan });
    repaired.close();
    expect(result.verdict).toBe('passed');
  },
);

test('a loss of any messages ends after its count', async () => {
  const messages = { type: 'any', side: 'any', chance: 1, count: 2 };
  const scenario = scenarioOf({
    run(cluster) {
      const triggers = new Triggers(cluster);
      const faults = new MessageFaults({
        cluster,
        limits: FAULTS,
        triggers,
        deadlineMs: () => 5000,
      });
      faults.begin({ fault: 'loss', messages } as MessageFaultStep, cluster.nodes);
      cluster.run(500);
      expectPings(cluster, () => true);
    },
  });
  expect(failuresOf(await runSeeds(scenario, 1))).toEqual([]);
});

test('checks see the faults that really persist, and none after recovery', async () => {
  let checkCount = 0;
  const clause: SimulatedClause = {
    id: 'pings',
    text: '',
    whileFaulty(cluster, { areConnected }) {
      checkCount++;
      expectPings(cluster, areConnected);
    },
    afterRecovery: (cluster) => expectPings(cluster, () => true),
  };
  const runs = await runSeeds(scenarioWith({ clauses: [clause] }), 200);
  expect(failuresOf(runs)).toEqual([]);
  expect(checkCount).toBeGreaterThan(20);
  expect(runs.slice(0, 3).map(({ names }) => names.length)).toEqual([3, 2, 3]);
});

test('bounded faults are over in time, however long a check takes', async () => {
  const clause: SimulatedClause = {
    id: 'pings',
    text: '',
    whileFaulty(cluster, { remainingMs }) {
      expect(remainingMs()).toBeLessThanOrEqual(2000);
      cluster.run(remainingMs() + 50);
      expectPings(cluster, () => true);
    },
  };
  const envelope = { ...ENVELOPE, areFaultsBounded: true };
  expect(failuresOf(await runSeeds(scenarioWith({ envelope, clauses: [clause] }), 100))).toEqual(
    [],
  );
});

test('a fault spares the nodes that the envelope excludes, whatever sets it off', async () => {
  const crashedNodes = new Set<string>();
  const envelope: Envelope = {
    ...ENVELOPE,
    sizes: [{ n: 2, w: 2 }],
    faults: { crash: { nodeKinds: ['w'] }, powerFailure: { nodeKinds: ['w'] } },
  };
  const files = {
    'node.ts': `${PINGER['node.ts']?.replace('export default ', '')} export default { n: Node, w: Node };`,
  };
  const invariants = [{ name: 'crashes', onCrash: (node: string) => void crashedNodes.add(node) }];
  const session = await openSession({ files, invariants });
  const scenario = scenarioWith({ envelope, targets: () => ['n1'], groups: () => [['n2', 'w1']] });
  for (let seed = 1; seed <= 40; seed++) await session.run(scenario, seed);
  session.close();
  expect([...crashedNodes].sort()).toEqual(['w1', 'w2']);
});

test('a failure that needs a late message and a restart is found, and shrinks to a few steps', async () => {
  // A ping that was sent before its receiver restarted stands for a stale request.
  const files = nodeSource(`
    start() {
      const bootedMs = Date.now();
      this.c.serve('ping', (sentMs: number) => { if (sentMs < bootedMs - 200) throw new Error('stale'); });
      setInterval(() => this.c.call(this.c.peers[0], 'ping', Date.now()).catch(() => {}), 300);
    }`);
  const { clockJump, clockDrift, ...faults } = FAULTS;
  const scenario = scenarioWith({ envelope: { ...ENVELOPE, faults }, profiles: ['storm'] });
  const session = await openSession({ files });
  let seed = 1;
  while (seed < 100 && (await session.run(scenario, seed)).result.verdict === 'passed') seed++;
  const shrinkResult = await shrink(session, scenario, seed);
  session.close();
  expect(shrinkResult?.finding.evidence).toContain('stale');
  expect(shrinkResult?.stepsAfter).toBeLessThanOrEqual(4);
});
