/** The ports of a member that is down. Skipped without a local etcd. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { openBackend } from '../../backend.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { InfrastructureError } from '../../wait.ts';
import { EtcdServers } from './cluster.ts';

const backend = await openBackend('etcd', 'local').catch(({ message }: Error) =>
  console.warn(`skipped: ${message}`),
);

test.skipIf(!backend)(
  'a crash closes the port, and it is an infrastructure error if another program takes it',
  { timeout: 90_000 },
  async () => {
    const cluster = await EtcdServers.create(backend as MachineBackend, { nodes: 1 });
    onTestFinished(() => cluster.destroy());
    const node = cluster.node('n1');
    await node.crash();
    await expect(node.client.get('a')).rejects.toMatchObject({ code: 'unreachable' });
    const otherServer = createServer();
    onTestFinished(() => void otherServer.close());
    await once(otherServer.listen(node.port, '127.0.0.1'), 'listening');
    await expect(node.start()).rejects.toThrow(InfrastructureError);
  },
);
