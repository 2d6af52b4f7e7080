/** The initial state of a Redis Cluster. Skipped without a local Redis. */
import { expect, onTestFinished, test } from 'vitest';
import { openBackend } from '../../backend.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { RedisClusterServers } from './cluster.ts';

const backend = await openBackend('redis-cluster', 'local').catch(({ message }: Error) =>
  console.warn(`skipped: ${message}`),
);

const MASTERS = [
  { name: 'n1', epoch: 1, slots: 5461 },
  { name: 'n2', epoch: 2, slots: 5462 },
  { name: 'n3', epoch: 3, slots: 5461 },
];

test.skipIf(!backend).each([
  { hasReplicas: false, fourth: { name: 'n4', epoch: 4, slots: 0 } },
  { hasReplicas: true, fourth: { name: 'n4', epoch: 1, slots: 0 } },
])(
  'all nodes serve and have one view, without a placeholder (replicas: $hasReplicas)',
  { timeout: 90_000 },
  async ({ hasReplicas, fourth }) => {
    const cluster = await RedisClusterServers.create(backend as MachineBackend, {
      nodes: 4,
      hasReplicas,
    });
    onTestFinished(() => cluster.destroy());
    for (const node of cluster.nodes) {
      const view = (await node.members())
        .map(({ port, epoch, slots }) => ({ name: node.nameAt(port), epoch, slots: slots.length }))
        .sort((a, b) => a.name.localeCompare(b.name));
      expect(view).toEqual([...MASTERS, fourth]);
      expect(await node.isServing()).toBe(true);
    }
  },
);

test.skipIf(!backend)(
  'after the writable delay, a master serves again as soon as all slots are covered',
  { timeout: 90_000 },
  async () => {
    const cluster = await RedisClusterServers.create(backend as MachineBackend, { nodes: 3 });
    onTestFinished(() => cluster.destroy());
    const node = cluster.node('n1');
    await cluster.waitForWritableDelay();
    await node.command('CLUSTER', 'DELSLOTS', 0);
    expect(await node.isServing()).toBe(false);
    await node.command('CLUSTER', 'ADDSLOTS', 0);
    expect(await node.isServing()).toBe(true);
  },
);
