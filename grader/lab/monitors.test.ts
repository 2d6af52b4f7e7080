import { describe, expect, test } from 'vitest';
import type { Cluster } from '../cluster/interface.ts';
import { emptyLab, nodeSource, runOnce, scenarioOf } from '../testing/run.ts';
import { isDue } from './due-clauses.ts';
import type { SimulatedLab } from './lab.ts';
import { limitCounters, limitRate, limitSize, limitWait, type Monitor } from './monitors.ts';

const files = nodeSource(`
  start() { this.c.serve('ping', () => 1); }
  ping(count: number) { for (let i = 0; i < count; i++) this.c.call(this.c.peers[0], 'ping', 1).catch(() => {}); }
  async spike() { await this.c.disk.append('file', 'x'.repeat(100)); await this.c.disk.remove('file'); }
`);

/** The evidence with which a scripted run fails under this monitor, if it does. */
async function evidenceOf(monitor: Monitor, run: (cluster: Cluster) => void) {
  const clauses = [{ id: 'limit', text: 'A limit holds.', monitor }];
  const { result } = await runOnce({ files, clauses, run });
  expect(result.undecided).toBeUndefined();
  return result.finding?.evidence;
}

/** Sends bursts of pings from these nodes, 600 ms apart. */
const pings =
  (...bursts: (readonly [node: string, count: number])[]) =>
  (cluster: Cluster) => {
    for (const [node, count] of bursts) {
      cluster.invoke(node, 'ping', count);
      cluster.run(600);
    }
  };

describe('counters', () => {
  const countersOf = (cluster: Cluster) => ({ requests: cluster.count('requests') });
  const atMostThree = (everyMs: number) =>
    limitCounters({
      countersOf,
      perMs: 1000,
      everyMs,
      judge: ({ nowMs }, { requests }) =>
        requests > 3 ? { evidence: `${requests} before ${nowMs}` } : undefined,
    });

  test('are judged in the first window', async () => {
    expect(await evidenceOf(atMostThree(1000), pings(['n1', 2], ['n1', 2]))).toBe(
      '4 before 1000 (at 1.000 s)',
    );
  });

  test('show a burst across a boundary only if windows overlap', async () => {
    const burst = pings(['n1', 0], ['n1', 2], ['n1', 2], ['n1', 0]);
    expect(await evidenceOf(atMostThree(1000), burst)).toBeUndefined();
    expect(await evidenceOf(atMostThree(500), burst)).toBe('4 before 1500 (at 1.500 s)');
  });

  test('refuse a step that does not divide the window', () => {
    expect(() => atMostThree(300)).toThrow('everyMs (300) must divide perMs (1000)');
  });
});

describe('a rate', () => {
  const requests = { what: 'requests', max: 5, perMs: 1000 };
  const limit = (options = {}) =>
    limitRate({ ...requests, count: ({ kind }) => kind === 'request', ...options });

  test('is limited in every window, and the evidence lists what was counted', async () => {
    expect(await evidenceOf(limit(), pings(['n1', 3], ['n1', 2], ['n1', 3]))).toBeUndefined();
    expect(await evidenceOf(limit(), pings(['n1', 0], ['n1', 3], ['n1', 3]))).toBe(
      'n1 sent 6 requests from 0.600 s to 1.200 s (ping: 6); the limit is 5 in 1 s',
    );
  });

  test('is that of each node, unless all share it', async () => {
    const run = pings(['n1', 3], ['n2', 3]);
    expect(await evidenceOf(limit(), run)).toBeUndefined();
    expect(await evidenceOf(limit({ of: 'cluster' }), run)).toContain('the nodes sent 6');
  });

  test('is counted afresh for each subject', async () => {
    const during = (cluster: Cluster) => cluster.nowMs;
    expect(await evidenceOf(limit({ during }), pings(['n1', 5], ['n1', 5]))).toBeUndefined();
  });
});

test('a size is limited at its peak', async () => {
  const sizeOf = (cluster: Cluster, node: string) => cluster.diskBytes(node);
  const spike = (cluster: Cluster) => {
    cluster.request('n2', 'spike', [], () => {});
    cluster.run(100);
  };
  const evidenceFor = (max: number) => evidenceOf(limitSize({ what: 'bytes', sizeOf, max }), spike);
  expect(await evidenceFor(100)).toBeUndefined();
  expect(await evidenceFor(99)).toContain('n2 has 100 bytes; the limit is 99');
});

describe('a wait', () => {
  const wait = { withinMs: 1000, describe: () => 'n1 waited', waitingFor: () => true };

  test('is limited even if the program is silent', async () => {
    expect(await evidenceOf(limitWait(wait), (cluster) => cluster.run(5000))).toBe(
      'n1 waited from 0.000 s to 1.001 s; the limit is 1 s',
    );
  });

  test('starts afresh with each progress', async () => {
    const monitor = limitWait({ ...wait, waitingFor: (cluster) => cluster.count('requests') });
    expect(await evidenceOf(monitor, pings(['n1', 1], ['n1', 1], ['n1', 1]))).toBeUndefined();
  });

  const faults: Record<string, (cluster: Cluster) => () => void> = {
    crash: (cluster) => cluster.crash('n2') ?? (() => cluster.restart('n2')),
    pause: (cluster) => cluster.pause('n2') ?? (() => cluster.resume('n2')),
    cut: (cluster) => cluster.cut('n1', 'n2') ?? (() => cluster.heal()),
    'slow clock': (cluster) => cluster.clockRate('n2', 0.5) ?? (() => cluster.clockRate('n2', 1)),
    'failing disk': (cluster) => cluster.failFsyncs('n2', 3000) ?? (() => {}),
    'late message'(cluster) {
      cluster.delay({ request: true }, 3000);
      cluster.invoke('n1', 'ping', 1);
      return () => {};
    },
  };

  test.each(Object.entries(faults))('that needs calm starts after a %s', async (_, begin) => {
    const evidence = await evidenceOf(limitWait({ ...wait, afterCalmMs: 500 }), (cluster) => {
      const end = begin(cluster);
      cluster.run(3000);
      end();
      cluster.run(3000);
    });
    expect(evidence).toContain('from 3.500 s to 4.501 s, with no fault in effect');
  });
});

describe('a clause is due', () => {
  const partOf = (id: string, needs: string[], kinds?: ('core' | 'hardening')[]) => ({
    id,
    title: id,
    needs,
    scenarios: (kinds ?? ['']).map((_, i) => ({ ...scenarioOf({ run() {} }), id: id + (i + 1) })),
    steps: kinds?.map((kind, i) => ({ title: '', kind, scenarios: [id + (i + 1)] })),
  });
  const lab: SimulatedLab = {
    ...emptyLab(),
    parts: [
      partOf('A', [], ['core', 'core', 'hardening']),
      partOf('B', ['A'], ['core', 'hardening']),
      partOf('C', [], ['hardening']),
      partOf('X', ['B']),
    ],
  };
  const hunts = [
    { id: 'H1', needs: ['B'] },
    { id: 'H2', needs: ['C'] },
  ];
  const dueIn = (since: string | string[]) =>
    [...lab.parts.flatMap(({ scenarios }) => scenarios), ...hunts]
      .filter((scenario) => isDue(lab, { id: 'limit', text: '', since }, scenario))
      .map(({ id }) => id)
      .join(' ');

  test('from its step on, and in all that needs its part', () =>
    expect(dueIn('A2')).toBe('A2 A3 B1 B2 X1 H1'));

  test('in no core step, if it is hardening', () => expect(dueIn('A3')).toBe('A3 B2 X1 H1'));

  test('from each of several scenarios on', () =>
    expect(dueIn(['B2', 'C1'])).toBe('B2 C1 X1 H1 H2'));

  test('since a scenario that must exist', () =>
    expect(() => dueIn('A9')).toThrow('limit holds since A9, which is no scenario'));
});
