import { expect, test } from 'vitest';
import { nodeSource, outputsOf, runOnce } from '../testing/run.ts';
import type { FaultStep } from './faults.ts';

/** The error with which this step is rejected, or undefined if the step is valid. */
async function rejectionOf(step: Readonly<Record<string, unknown>>): Promise<string | undefined> {
  const { result } = await runOnce({
    files: nodeSource(''),
    run: (cluster) => cluster.perform({ atMs: 0, ...step } as never),
  });
  return /Error: (.*)/.exec(result.undecided ?? '')?.[1];
}

test.each([
  [{ do: 'crahs', node: 'n1' }, /^there is no fault "crahs"; there are: crash, restart,/],
  [{ do: 'crash', nod: 'n1' }, 'crash has no "nod"; it has: node, unsynced'],
  [{ do: 'crash' }, 'crash: node is missing; allowed: a node'],
  [{ do: 'crash', node: 'n7' }, 'there is no node "n7" (the nodes are: n1, n2)'],
  [{ do: 'heal', node: 'n1' }, 'heal has no "node"; it has: nothing'],
  [
    { do: 'network', profile: { dropChanse: 1 } },
    /^network: profile has no "dropChanse"; it has: minMs, typicalMs, /,
  ],
  [
    { do: 'network', profile: { dropChance: 5 } },
    'network: profile.dropChance is 5; allowed: from 0 to 1',
  ],
  [
    { do: 'network', profile: { dropChance: 1 }, link: { from: 'n1' } },
    'network: link.to is missing; allowed: a node',
  ],
  [{ do: 'partition', groups: [['n1'], 'n2'] }, 'partition: groups[1] is "n2"; allowed: a list'],
  [{ do: 'jumpClock', node: 'n1', ms: Number.NaN }, 'jumpClock: ms is NaN; allowed: a number'],
  [{ do: 'flipBit', node: 'n1', atByte: 0, bit: 8 }, 'flipBit: bit is 8; allowed: from 0 to 7'],
  [
    { do: 'crashAt', node: 'n1', boundary: 'sync', after: 1 },
    'crashAt: boundary is "sync"; allowed: fsync, write, send',
  ],
])('%j is refused with what is allowed', async (step, expected) => {
  const rejection = await rejectionOf(step);
  if (typeof expected === 'string') expect(rejection).toBe(expected);
  else expect(rejection).toMatch(expected);
});

test('every fault can be a step', async () => {
  const steps: readonly FaultStep[] = [
    { atMs: 0, do: 'cpu', node: 'n1', workers: 2 },
    { atMs: 0, do: 'flipBit', node: 'n1', atByte: 0, bit: 1 },
    { atMs: 0, do: 'failFsyncs', node: 'n1', forMs: 10 },
    { atMs: 0, do: 'cut', from: 'n1', to: ['n2'] },
    { atMs: 0, do: 'network', profile: { dropChance: 1 }, link: { from: 'n1', to: 'n2' } },
  ];
  for (const step of steps) expect(await rejectionOf(step)).toBeUndefined();
});

test('wiping a disk removes durable data too', async () => {
  const { outputs } = await outputsOf(
    `c.emit('out', (await c.disk.read('f')) ?? 'nothing');
     await c.disk.write('f', 'kept');
     await c.disk.fsync('f');`,
    {
      run(cluster) {
        cluster.run(100);
        cluster.crash('n1');
        cluster.restart('n1');
        cluster.run(100);
        cluster.wipe('n1');
        expect(cluster.isUp('n1')).toBe(false);
        cluster.restart('n1');
        cluster.run(100);
      },
    },
  );
  expect(outputs.n1).toEqual(['nothing', 'kept', 'nothing']);
});

test('a node that is absent joins when it is switched on', async () => {
  const { outputs } = await outputsOf('c.emit("out", performance.now() >= 0);', {
    nodes: 2,
    run(cluster) {
      cluster.deferBoot('n2');
      cluster.run(100);
      expect([cluster.isUp('n1'), cluster.isUp('n2')]).toEqual([true, false]);
      cluster.restart('n2');
      cluster.run(100);
    },
  });
  expect(outputs).toEqual({ n1: [true], n2: [true] });
});

test('fsyncs fail until the last of two overlapping windows ends', async () => {
  const { outputs } = await outputsOf(
    `for (const file of ['f', 'g']) {
       await sleep(500);
       await c.disk.write(file, 'x');
       c.emit('out', await c.disk.fsync(file).then(() => 'ok', () => 'failed'));
     }`,
    {
      run(cluster) {
        cluster.failFsyncs('n1', 100);
        cluster.failFsyncs('n1', 800);
        cluster.run(2000);
      },
    },
  );
  expect(outputs.n1).toEqual(['failed', 'ok']);
});
