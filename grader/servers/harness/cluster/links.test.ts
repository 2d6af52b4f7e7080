/** Proxies that identify their callers, and the effect of a crash on buffered bytes. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { waitFor } from '../../wait.ts';
import { Links } from './links.ts';

const host = '127.0.0.1';
const until = (condition: () => boolean) => waitFor('bytes', condition, { withinMs: 20_000 });

/** Starts n3 behind a proxy. A caller is identified if it sends its name. */
async function startProxy(rewrite?: (bytes: Buffer) => Buffer) {
  const n3 = { received: [] as string[], closed: 0 };
  const server = createServer((socket) => {
    socket
      .on('error', () => {})
      .on('data', (bytes) => n3.received.push(String(bytes)))
      .on('close', () => n3.closed++);
  });
  await once(server.listen(0, host), 'listening');
  const target = { host, port: (server.address() as AddressInfo).port };
  const links = await Links.open({
    targets: { n1: target, n2: target, n3: target },
    proxyHost: host,
    proxyAddress: host,
  });
  const inspected: string[] = [];
  const from = (bytes: Buffer) => {
    inspected.push(String(bytes));
    return /^n\d/.exec(String(bytes))?.[0];
  };
  const address = await links.listenProxy({ from, to: 'n3', target, rewrite });
  onTestFinished(() => {
    links.close();
    server.close();
  });
  const send = async (text: string) => {
    connect(address)
      .on('error', () => {})
      .end(text);
    await until(() => inspected.includes(text));
  };
  return { links, send, n3 };
}

test('a shared proxy blocks only the caller whose link is cut', async () => {
  const { links, send, n3 } = await startProxy();
  links.cut('n1', 'n3');
  for (const text of ['n1', 'n2', 'somebody']) await send(text);
  await until(() => n3.closed === 2);
  expect(n3.received.toSorted()).toEqual(['n2', 'somebody']);
  links.heal();
  await until(() => n3.received.includes('n1'));
});

test('a proxy inspects what the caller sent, and forwards what it was rewritten to', async () => {
  const { send, n3 } = await startProxy((bytes) => Buffer.from(`${bytes} by proxy`));
  await send('n1');
  await until(() => n3.closed === 1);
  expect(n3.received).toEqual(['n1 by proxy']);
});

test('a crash drops only the bytes that the crashed node had sent into a cut link', async () => {
  const { links, send, n3 } = await startProxy();
  links.isolate('n3');
  for (const text of ['n1', 'n2', 'somebody']) await send(text);
  expect(n3.received).toEqual([]);
  links.dropBufferedFrom('n1');
  links.heal();
  await until(() => n3.closed === 3);
  expect(n3.received.toSorted()).toEqual(['n2', 'somebody']);
});
