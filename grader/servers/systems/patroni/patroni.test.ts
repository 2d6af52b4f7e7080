/** Tests what the lab does not cover: bad requests, passwords, and faults on both process trees. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { openBackend } from '../../backend.ts';
import type { Machine, MachineBackend } from '../../harness/machines/machine.ts';
import { DeadlineError, withDeadline } from '../../wait.ts';
import { PatroniServers } from './cluster.ts';
import { sendRequest } from './rest.ts';

test.each([
  [{ method: '/cluster' }, 'the method "/cluster": GET, POST'],
  [{ method: 'GET', path: 'cluster' }, 'the path "cluster"'],
  [{ method: 'GET', path: '/a b' }, 'the path "/a b"'],
  [{ method: 'GET', path: '/', withinMs: -1 }, 'withinMs -1'],
])('a malformed request is refused: %j', async (request, message) => {
  // No port has this number, so nothing can be sent.
  const endpoint = { name: 'n1', address: { host: '127.0.0.1', port: -1 } };
  await expect(sendRequest(endpoint, request as never)).rejects.toThrow(message);
});

test('changes need the password, and faults reach the detached PostgreSQL', {
  tags: ['long'],
  timeout: 240_000,
}, async ({ skip }) => {
  const backend: MachineBackend = await openBackend('patroni', 'local').catch(({ message }) =>
    skip(message),
  );
  const cluster = await PatroniServers.create(backend, { nodes: 1 });
  onTestFinished(() => cluster.destroy());
  const node = cluster.firstLeader;

  await expect(cluster.dcs.client.put('a', 'b')).rejects.toThrow('user name is empty');
  const url = `http://127.0.0.1:${node.restPort}/config`;
  expect((await fetch(url, { method: 'PATCH' })).status).toBe(401);

  await node.pause();
  const query = node.sql('SELECT 1 AS one');
  await expect(withDeadline('an answer', 300, query)).rejects.toThrow(DeadlineError);
  await node.resume();
  expect(await query).toEqual([{ one: 1 }]);

  await node.crash();
  await expect(node.sql('SELECT 1')).rejects.toMatchObject({ wasSent: false });
  await expect(node.rest('GET', '/patroni')).rejects.toThrow('did not answer');
});

test('a Patroni that hangs after PostgreSQL has stopped is ended', {
  tags: ['long', 'deep'],
  timeout: 240_000,
}, async () => {
  const cluster = await PatroniServers.create(await openBackend('patroni', 'local'), { nodes: 1 });
  onTestFinished(() => cluster.destroy());
  const node = cluster.firstLeader;
  await node.freezePatroni();
  process.kill(Number.parseInt(await node.readFile('postmaster.pid'), 10), 'SIGINT');
  vi.spyOn(Reflect.get(node, 'machine') as Machine, 'signalServer').mockResolvedValueOnce();
  await node.stop();
  expect(await node.isRunning()).toBe(false);
});
