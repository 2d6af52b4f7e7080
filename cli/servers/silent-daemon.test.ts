/** No command waits for ever for a daemon. The daemons here are sockets of the test. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type RunningCluster, sendToDaemon } from './daemons.ts';

/** `delayOf` says how long a request takes; undefined if it is never answered. */
async function daemonWith(delayOf: (type: string) => number | undefined): Promise<RunningCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-daemon-'));
  const socket = join(folder, 'socket');
  const server = createServer((client) =>
    client
      .on('error', () => {})
      .on('data', (line) => {
        const delayMs = delayOf(JSON.parse(String(line)).type);
        if (delayMs !== undefined) setTimeout(() => client.write('{"type":"reply"}\n'), delayMs);
      }),
  );
  await once(server.listen(socket), 'listening');
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  return { lab: 'postgres', socket } as RunningCluster;
}

const check = (cluster: RunningCluster, pingMs: number, responseMs: number) =>
  sendToDaemon(cluster, { type: 'check' }, undefined, { pingEveryMs: 10, pingMs, responseMs });

test('a daemon that answers nothing is given up early, with the way out', async () => {
  await expect(check(await daemonWith(() => undefined), 100, 60_000)).rejects.toThrow(
    'waited 0.1 s for the daemon of postgres: lab down postgres removes its cluster',
  );
});

test('a daemon that is only busy is waited for', async () => {
  const cluster = await daemonWith((type) => (type === 'check' ? 200 : 0));
  expect(await check(cluster, 60_000, 60_000)).toEqual({ type: 'reply' });
});

test('a request that never ends has a deadline too', async () => {
  const cluster = await daemonWith((type) => (type === 'check' ? undefined : 0));
  await expect(check(cluster, 60_000, 200)).rejects.toThrow('waited 0.2 s');
});
