/** Shadow boots find what a crash would lose, in runs without any crash. */
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../cluster/interface.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { remoteRealmsFactory } from '../../realm/remote-realms.ts';
import type { ShadowProbe } from '../../shadows/probe.ts';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../../testing/run.ts';
import { hasSandbox } from '../../testing/sandbox.ts';
import { NODE_ENGINE } from './node-engine.ts';
import { bootScript } from './open.ts';
import { SimulationSession } from './session.ts';
import { shrink } from './shrink.ts';

const KEPT = { id: 'kept', text: 'What was confirmed is kept.' };

/** Asks for the last number that the node has confirmed. */
const probe: ShadowProbe = {
  nodeKinds: ['n'],
  watch(cluster) {
    const confirmed = new Map<string, number>();
    cluster.onEmit((node, _, value) => void confirmed.set(node, value as number));
    return (node) => {
      const promised = confirmed.get(node) ?? 0;
      return (shadow) => {
        const found = shadow.call(node === 'n1' ? 'n2' : 'n1', 'last', null) as number;
        if (found < promised) shadow.violate(KEPT, `it would have forgotten ${promised}`);
      };
    };
  },
};

const SYNC = "await c.disk.fsync('log');";
const RECOVER = "(text ?? '').split('\\n').length - 1";

/** A node that appends a line for each number, and counts the lines at boot. */
const counter = ({ sync = SYNC, recover = RECOVER, afterBoot = '' }) => `
  async start() {
    const c = this.c;
    const text = await c.disk.read('log');
    this.last = ${recover};
    c.serve('last', () => this.last);
    ${afterBoot}
  }
  async count() {
    const c = this.c;
    const next = ++this.last;
    await c.disk.append('log', JSON.stringify({ next }) + '\\n');
    ${sync}
    c.emit('confirms', next);
    c.call(c.peers[0], 'last', null).catch(() => {});
  }`;

const counting = (prepare: (cluster: Cluster) => void = () => {}): Scenario => ({
  ...scenarioOf({ run: (cluster) => cluster.run(50) }),
  prepare,
  plan: () => Array.from({ length: 8 }, (_, i) => ({ atMs: 50 * (i + 1), do: 'count' })),
  actions: { count: (cluster) => cluster.request('n2', 'count', [], () => {}) },
});

describe.each([
  ['home', []],
  ['official', ['long']],
] as const)('at the level %s', (isolation, tags) => {
  const options = { tags: [...tags], skip: isolation === 'official' && !hasSandbox };

  async function open(program: Parameters<typeof counter>[0], shadowProbes = [probe]) {
    const bundle = await bundleFiles(nodeSource(counter(program)));
    if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
    const bootCode = bootScript();
    const session = new SimulationSession({
      engine: NODE_ENGINE,
      lab: { ...emptyLab(), shadowProbes },
      loaded: bundle.loaded,
      bootCode,
      ...(isolation === 'official' && {
        createRemoteRealms: remoteRealmsFactory({ bootCode, callMs: 2000 }),
      }),
    });
    onTestFinished(() => session.close());
    return session;
  }

  async function firstFailureOf(session: SimulationSession, scenario = counting()) {
    for (let seed = 1; seed <= 20; seed++) {
      const run = await session.run(scenario, seed);
      if (run.result.verdict !== 'passed') return run;
    }
    return undefined;
  }

  test('a correct program passes, with the run that it has without shadows', options, async () => {
    const session = await open({});
    expect(await firstFailureOf(session)).toBeUndefined();
    const [run, plainRun] = [
      await session.run(counting(), 1),
      await (await open({}, [])).run(counting(), 1),
    ];
    expect(run.shadowCount).toBeGreaterThan(0);
    expect(run.result).toEqual(plainRun.result);
  });

  test('a missing fsync reads as a crash that did not happen', options, async () => {
    const run = await firstFailureOf(await open({ sync: '' }));
    expect(run?.result.finding).toMatchObject({
      ruleId: 'kept',
      evidence: expect.stringMatching(
        /^had n2 lost power at 0\.\d+ s, it would have forgotten \d$/,
      ),
    });
  });

  test('the plan of a failure replays it, and its trace ends in the shadow', options, async () => {
    const session = await open({ sync: '' });
    const { plan, result } = (await firstFailureOf(session)) ?? expect.unreachable();
    const replay = await session.run(counting(), result.seed, { plan, keepTrace: true });
    expect(replay.result).toMatchObject({
      ...result,
      finding: { ...result.finding, lookAt: expect.any(String) },
    });
    const timesMs = replay.trace.map(({ atMs }) => atMs);
    expect(timesMs).toEqual(timesMs.toSorted((a, b) => a - b));
    const kinds = replay.trace.filter(({ node }) => node === 'n2').map(({ kind }) => kind);
    expect(kinds.slice(kinds.indexOf('crash'))).toEqual([
      'crash',
      'restart',
      'disk',
      'deliver',
      'send',
    ]);
    const sent = replay.trace.flatMap(({ kind, details }) =>
      kind === 'send' ? details.message : [],
    );
    expect(new Set(sent).size).toBe(sent.length);
  });

  test('a failure shrinks to one operation and its shadow', options, async () => {
    const session = await open({ sync: '' });
    const { result } = (await firstFailureOf(session)) ?? expect.unreachable();
    const shrunk = await shrink(session, counting(), result.seed);
    const steps = shrunk?.plan
      .map((step) => step.do)
      .filter((name) => name !== 'calm' && name !== 'off');
    expect(steps?.toSorted()).toEqual(['count', 'shadowBoot']);
  });

  test('a boot that throws at a torn write is named with its line', options, async () => {
    const recover =
      "(text ?? '').split('\\n').filter(Boolean).map((line) => JSON.parse(line)).length";
    const run = await firstFailureOf(await open({ recover }));
    expect(run?.result.finding).toMatchObject({
      ruleId: 'node-threw',
      evidence: expect.stringMatching(
        /^had n2 lost power .* would have failed: .*SyntaxError.* at \S+\.ts:\d+/,
      ),
    });
  });

  test('an error that nothing awaits is found in a shadow, too', options, async () => {
    const afterBoot = 'if (text) void (async () => null.length)();';
    const run = await firstFailureOf(await open({ afterBoot }));
    expect(run?.result.finding?.evidence).toMatch(
      /^had n2 lost power .* nothing awaits: TypeError/,
    );
  });

  test('a node whose disk was lost has no shadows', options, async () => {
    const scenario = counting((cluster) =>
      cluster.after(1, () => {
        cluster.wipe('n2');
        cluster.restart('n2');
      }),
    );
    expect(await firstFailureOf(await open({ sync: '' }), scenario)).toBeUndefined();
  });
});
