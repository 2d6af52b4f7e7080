/** An error that a node does not catch is the finding, wherever it is thrown and whatever follows. */
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../cluster/interface.ts';
import { REALMS_MAX } from '../../realm/realms.ts';
import { remoteRealmsFactory } from '../../realm/remote-realms.ts';
import { bundleFiles, emptyLab, nodeSource, scenarioOf } from '../../testing/run.ts';
import { hasSandbox } from '../../testing/sandbox.ts';
import { NODE_ENGINE } from './node-engine.ts';
import { bootScript } from './open.ts';
import { SimulationSession } from './session.ts';

/** Lets time pass, and then complains as a scenario does whose cluster has made no progress. */
function stall(cluster: Cluster): void {
  cluster.run(3000);
  cluster.violate({ id: 'stall', kind: 'liveness', text: 'Something must happen' }, 'nothing');
}

describe.each([
  ['home', []],
  ['official', ['long']],
] as const)('at the level %s', (isolation, tags) => {
  const options = { tags: [...tags], skip: isolation === 'official' && !hasSandbox };

  /** Runs `body` in a timer of n2 at 100 ms. Line 2 of `slip.ts` throws, and nothing serves `m`. */
  async function runWith(body: string, { nodes = 3, run = stall } = {}) {
    const bundle = await bundleFiles({
      'slip.ts': `export function slip(log: any[] = []) {\n  return log[1].term;\n}
        export const ask = (c: any) =>\n  c.call('n1', 'm', 1, { timeoutMs: 50 });
        export const sync = (c: any) =>\n  c.disk.fsync('none');`,
      ...nodeSource(
        `start() {
          const c = this.c;
          c.serve('m', () => new Promise(() => {}));
          if (c.id === 'n2') setTimeout(async () => { ${body} }, 100);
        }`,
        "import { ask, slip, sync } from './slip.ts';",
      ),
    });
    if ('problems' in bundle) throw new Error(JSON.stringify(bundle.problems));
    const bootCode = bootScript();
    const session = new SimulationSession({
      engine: NODE_ENGINE,
      lab: emptyLab(),
      loaded: bundle.loaded,
      bootCode,
      runTimeoutMs: 4000,
      ...(isolation === 'official' && {
        createRemoteRealms: remoteRealmsFactory({ bootCode, callMs: 2000 }),
      }),
    });
    onTestFinished(() => session.close());
    return (await session.run(scenarioOf({ nodes, run }), 1, { keepTrace: true })).result;
  }

  const SLIP = /^n2, in .*: TypeError: .* at slip\.ts:2:\d+ \(at 0\.100 s\)$/;

  test.each([
    ['a timer', 'slip();'],
    ['a microtask', 'queueMicrotask(() => slip());'],
    ['an async function that nothing awaits', 'void (async () => slip())();'],
    ['a callback of then', 'Promise.resolve().then(() => slip());'],
    ['a callback of finally', 'Promise.resolve().finally(() => slip());'],
    ['the executor of a promise', 'new Promise(() => slip());'],
    ['an async callback of forEach', '[1].forEach(async () => slip());'],
    ['a member of a Promise.all that nothing awaits', 'Promise.all([(async () => slip())()]);'],
  ])('an error in %s ends the run at once, with its line and steps', options, async (_, body) => {
    const { finding, virtualMs } = await runWith(body);
    expect(finding).toMatchObject({ ruleId: 'node-threw', evidence: expect.stringMatching(SLIP) });
    expect(finding?.steps?.entries.at(-1)).toMatchObject({
      atMs: 100,
      text: expect.stringMatching(/^n2/),
    });
    expect(virtualMs).toBe(100);
  });

  test.each([
    ['a later error', "setTimeout(() => { throw new Error('later'); }, 5);"],
    ['a later rejection', "setTimeout(() => void Promise.reject(new Error('later')), 5);"],
    ['a run of many steps', 'for (let i = 0; i < 10; i++) setInterval(() => {}, 2);'],
  ])('an error that nothing awaits comes before %s', options, async (_, later) => {
    const { finding } = await runWith(`void (async () => slip())(); ${later}`);
    expect(finding?.evidence).toMatch(SLIP);
  });

  test('it comes before an endless loop, too', { ...options, tags: ['long'] }, async () => {
    const body = 'void (async () => slip())(); setTimeout(() => { for (;;); }, 5);';
    expect((await runWith(body)).finding?.evidence).toMatch(SLIP);
  });

  test('it names its node in a cluster that shares one realm', options, async () => {
    const { finding } = await runWith('void (async () => slip())();', { nodes: REALMS_MAX + 1 });
    expect(finding?.evidence).toMatch(SLIP);
  });

  test.each([
    ['a call', 'await ask(c);', /RpcError: .* at slip\.ts:5:/],
    ['a call that nothing awaits', 'void ask(c);', /RpcError: .* at slip\.ts:5:/],
    ['a disk operation', 'void sync(c);', /ENOENT.* at slip\.ts:7:/],
  ])('the error of %s has the line that began it', options, async (_, body, evidence) => {
    expect((await runWith(body)).finding?.evidence).toMatch(evidence);
  });

  test('a rejection that is caught later fails nothing', options, async () => {
    const body = 'const reply = ask(c); await sleep(200); await reply.catch(() => {});';
    expect((await runWith(body)).finding?.ruleId).toBe('stall');
  });
});
