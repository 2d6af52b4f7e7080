/**
 * Tests `randomize`: the seed decides node ids, dates and uptimes, but only if the lab asks for it.
 */

import { expect, test } from 'vitest';
import type { Randomization } from '../../cluster/node-config.ts';
import { nodeIdsForSeed, nodeIdsOf } from '../../sim/names.ts';
import { nodeSource, runOnce } from '../../testing/run.ts';

const SOURCE = nodeSource(`
  async start() { this.emitBootInfo(); }
  emitBootInfo() { this.c.emit('out', [this.c.id, this.c.peers.join(), performance.now(), Date.now()]); }`);

/** Returns the id, peers, uptime and wall clock at each boot. The first node boots twice. */
async function bootsOf(seed: number, randomize?: Randomization) {
  const boots: [string, string, number, number][] = [];
  const { result, names } = await runOnce({
    files: SOURCE,
    nodes: 3,
    seed,
    ...(randomize ? { randomize } : {}),
    run(cluster) {
      cluster.onEmit((_node, _name, value) => boots.push(value as (typeof boots)[number]));
      cluster.run(1000);
      cluster.crash(cluster.ids.n1);
      cluster.restart(cluster.ids.n1);
      cluster.run(1);
    },
  });
  expect(result.verdict).toBe('passed');
  return { boots, names };
}

test('by default, ids, dates and uptimes are fixed', async () => {
  const { boots } = await bootsOf(1);
  const epoch = Date.parse('2024-01-01');
  expect(boots).toEqual([
    ['n1', 'n2,n3', 0, epoch],
    ['n2', 'n1,n3', 0, epoch],
    ['n3', 'n1,n2', 0, epoch],
    ['n1', 'n2,n3', 1000, epoch + 1000],
  ]);
});

test('a lab may leave names, dates and uptimes to the seed', async () => {
  const randomize = { names: ['n'], clockSkewMs: 5000 };
  const { boots, names } = await bootsOf(1, randomize);
  const [firstBoot, secondBoot, , reboot] = boots;
  expect(boots.map(([name]) => name)).toEqual([...names, names[0]]);
  // A monotonic clock that continued across incarnations would be state that survives a crash.
  expect(Math.abs((reboot?.[2] ?? 0) - (firstBoot?.[2] ?? 0) - 1000)).toBeGreaterThan(1000);
  expect(reboot?.[3]).toBe((firstBoot?.[3] ?? 0) + 1000);
  const skewMs = Math.abs((firstBoot?.[3] ?? 0) - (secondBoot?.[3] ?? 0));
  expect(skewMs).toBeGreaterThan(0);
  expect(skewMs).toBeLessThanOrEqual(5000);
  const otherSeedRun = await bootsOf(2, randomize);
  expect(otherSeedRun.names).not.toEqual(names);
  expect((await bootsOf(1, randomize)).boots).toEqual(boots);
});

test('only the first seed calls its nodes n1, n2, n3', async () => {
  const randomize = { names: ['n'], clockSkewMs: 0 };
  expect((await bootsOf(1, randomize)).names).toEqual(['n1', 'n2', 'n3']);
  expect((await bootsOf(2, randomize)).names).toEqual(nodeIdsForSeed(3, 2, ['n']));
});

test('ids are unique, random only for the listed kinds, and stable as the cluster grows', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const names = nodeIdsForSeed({ n: 5, v: 1, c: 3 }, seed, ['n', 'c']);
    expect(new Set(names).size).toBe(9);
    expect(names.map((name) => name[0]).join('')).toBe('nnnnnvccc');
    expect(names[5]).toBe('v1');
    expect(nodeIdsForSeed({ n: 7 }, seed, ['n']).slice(0, 5)).toEqual(names.slice(0, 5));
    expect(nodeIdsOf({ n: 5, v: 1, c: 3 }, names).c2).toBe(names[7]);
  }
  expect(new Set(nodeIdsForSeed(300, 1, ['n'])).size).toBe(300);
});
