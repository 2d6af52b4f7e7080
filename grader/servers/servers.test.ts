/** Tests that need no server: settings, links, write outcomes, the record and WAL positions. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Links } from './harness/cluster/links.ts';
import { auditWrites, type Write, type WriteOutcome } from './harness/cluster/workload.ts';
import { tryReservePorts } from './harness/machines/ports.ts';
import { processTreeOf } from './harness/machines/process-tree.ts';
import { lsnToBytes, SqlError, until } from './systems/postgres/api.ts';
import { updateAutoConf } from './systems/postgres/conf.ts';
import { describeRequest } from './systems/postgres/format.ts';
import { isSyncReplicationWarning } from './systems/postgres/writes.ts';
import { DeadlineError, waitFor } from './wait.ts';

test.each([
  ['a', "a = '1'\nb = '2'\n", { a: '3' }, "b = '2'\na = '3'\n"],
  ['a reset', "a = '1'\nb = '2'\n", { a: null }, "b = '2'\n"],
  ['mixed case', "TimeZone = 'CET'\nb = '2'\n", { TimeZone: null }, "b = '2'\n"],
  ['no equals sign', "a '1'\nb = '2'\n", { a: null }, "b = '2'\n"],
  ['backslashes and newlines', '', { a: 'x\\t\ny' }, "a = 'x\\\\t\\ny'\n"],
  ['quotes', '', { a: "it's" }, "a = 'it''s'\n"],
  ['comments stay', "# by hand\na='1'\n", { b: '2' }, "# by hand\na='1'\nb = '2'\n"],
])('changes settings of a server that is down: %s', (_, text, settings, after) => {
  expect(updateAutoConf(text, settings)).toBe(after);
});

const write = (id: number, outcome: WriteOutcome) => ({ id, outcome }) as Write;

test.each<[string, Write[], number[], number[], number[], number[]]>([
  ['all is there', [write(1, 'ok'), write(2, 'ok')], [1, 2], [], [], []],
  ['an acknowledged one is lost', [write(1, 'ok'), write(2, 'ok')], [2], [1], [], []],
  ['an unknown one may be there', [write(1, 'unknown')], [1], [], [], []],
  ['… and may not', [write(1, 'unknown')], [], [], [], []],
  ['a refused one is there', [write(1, 'fail')], [1], [], [1], []],
  ['there twice', [write(1, 'ok')], [1, 1], [], [], [1]],
  ['nobody’s', [write(1, 'ok')], [1, 9], [], [], [9]],
])('audits writes: %s', (_, writes, ids, ...expected) => {
  const { lost, failedButPresent, unexpected } = auditWrites(writes, ids);
  expect([lost.map(({ id }) => id), failedButPresent.map(({ id }) => id), unexpected]).toEqual(
    expected,
  );
});

test('a port belongs to one cluster until it is gone, even when nobody listens', () => {
  const all = mkdtempSync(join(tmpdir(), 'faultlab-ports-'));
  const [first, second] = [join(all, 'c-1'), join(all, 'c-2')];
  for (const folder of [first, second]) mkdirSync(folder);
  expect(tryReservePorts(first, [11])).toBe(true);
  expect(tryReservePorts(first, [12])).toBe(true);
  expect(tryReservePorts(first, [11])).toBe(false);
  expect(tryReservePorts(second, [12, 13])).toBe(false);
  expect(tryReservePorts(second, [11])).toBe(false);
  expect(tryReservePorts(first, [13])).toBe(true);
  rmSync(first, { recursive: true });
  expect(tryReservePorts(second, [11, 12, 13])).toBe(true);
  rmSync(all, { recursive: true });
});

test('a commit that was only local is recognised', () => {
  const message = 'canceling wait for synchronous replication due to user request';
  expect(isSyncReplicationWarning({ severity: 'WARNING', code: '01000', message })).toBe(true);
  expect(
    isSyncReplicationWarning({
      severity: 'WARNING',
      code: '01000',
      message: 'there is no transaction',
    }),
  ).toBe(false);
});

test('requests are described, and those that change something are marked', () => {
  const read = { node: 'n1', op: 'sql', args: ['SELECT\n  1'] };
  const promote = { node: 'n2', op: 'query', args: ['SELECT pg_promote()', [1]] };
  const stop = { node: 'n3', op: 'stop', args: ['fast'] };
  expect([read, promote, stop].map((request) => describeRequest(request).text)).toEqual([
    'n1: SELECT 1',
    'n2: SELECT pg_promote()  [1]',
    'n3: stop fast',
  ]);
  expect([read, promote, stop].map((request) => describeRequest(request).isStoryCandidate)).toEqual(
    [false, true, true],
  );
});

test('WAL positions are compared as numbers', () => {
  expect(lsnToBytes('0/FFFFFFFF') < lsnToBytes('1/0')).toBe(true);
  expect(() => lsnToBytes('zero')).toThrow('give an LSN such as 0/3000060');
});

test('an error says whether anything was sent', () => {
  const error = new SqlError({ message: 'refused', code: '08001', wasSent: false });
  expect(error).toMatchObject({ code: '08001', wasSent: false, message: 'refused' });
});

test('waits time out, and say what they waited for', async () => {
  const never = waitFor('rain', () => false, { withinMs: 20, seen: () => 'a cloud' });
  await expect(never).rejects.toThrow(DeadlineError);
  await expect(never).rejects.toThrow('for rain; last seen: a cloud');
  await expect(until('rain', () => false, { withinMs: 20 })).rejects.toThrow('until rain');
});

test('a process tree is a process and its descendants', () => {
  const process = (pid: number, parent: number) => ({ pid, parent, command: '', cwd: '' });
  const all = [process(1, 0), process(2, 1), process(3, 2), process(4, 1)];
  expect(processTreeOf(2, all)).toEqual([2, 3]);
});

/** Starts an echo server behind the link from n1 to n2, and connects a client to it. */
async function startEchoLink(): Promise<{
  links: Links;
  client: Socket;
  received: () => string;
  end(): void;
}> {
  const server = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const host = '127.0.0.1';
  const targets = { n1: { host, port: 1 }, n2: { host, port } };
  const links = await Links.open({ targets, proxyHost: host, proxyAddress: host });
  const client = connect(links.address('n1', 'n2'));
  client.on('error', () => {});
  let text = '';
  client.on('data', (bytes) => {
    text += String(bytes);
  });
  await once(client, 'connect');
  const end = () => {
    client.destroy();
    links.close();
    server.close();
  };
  return { links, client, received: () => text, end };
}

test('a link that is cut holds bytes back, and one that is healed delivers them in order', async () => {
  const { links, client, received, end } = await startEchoLink();
  client.write('a');
  await waitFor('the echo', () => received() === 'a', { withinMs: 2000 });
  links.shape('n2', 'n1', { cut: true });
  client.write('b');
  client.write('c');
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(received()).toBe('a');
  links.heal();
  await waitFor('the rest', () => received() === 'abc', { withinMs: 2000 });
  end();
});

test('a slow link keeps to its rate', async () => {
  const { links, client, received, end } = await startEchoLink();
  links.shape('n1', 'n2', { kbPerSecond: 100 });
  const startMs = performance.now();
  client.write('x'.repeat(20_000));
  await waitFor('the echo', () => received().length === 20_000, { withinMs: 5000 });
  expect(performance.now() - startMs).toBeGreaterThan(100);
  end();
});

test('shaping a link to an unknown node is an error', async () => {
  const { links, end } = await startEchoLink();
  expect(() => links.shape('n3', 'n2', { cut: true })).toThrow('the ends are clients, n1, n2');
  expect(() => links.cut('n2', 'n4')).toThrow('no link has the end n4');
  end();
});

test('a link that is reset ends its connections', async () => {
  const { links, client, end } = await startEchoLink();
  // An echo proves that the proxy has accepted the connection.
  client.write('x');
  await once(client, 'data');
  const closed = once(client, 'close');
  links.reset('n1', 'n2');
  await closed;
  end();
});
