/** Doors, which learn who calls, and what a power cut does to bytes that wait. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { waitFor } from '../../wait.ts';
import { Links } from './links.ts';

const host = '127.0.0.1';
const until = (holds: () => boolean) => waitFor('bytes', holds, { withinMs: 20_000 });

/** n3 behind a door. Callers are known by their name, if they send it. */
async function door() {
  const n3 = { heard: [] as string[], closed: 0 };
  const server = createServer((socket) => {
    socket
      .on('error', () => {})
      .on('data', (bytes) => n3.heard.push(String(bytes)))
      .on('close', () => n3.closed++);
  });
  await once(server.listen(0, host), 'listening');
  const target = { host, port: (server.address() as AddressInfo).port };
  const links = await Links.open({
    targets: { n1: target, n2: target, n3: target },
    proxyHost: host,
    proxyAddress: host,
  });
  const shown: string[] = [];
  const from = (bytes: Buffer) => {
    shown.push(String(bytes));
    return /^n\d/.exec(String(bytes))?.[0];
  };
  const address = await links.openDoor({ from, to: 'n3', target });
  onTestFinished(() => {
    links.close();
    server.close();
  });
  const send = async (text: string) => {
    connect(address)
      .on('error', () => {})
      .end(text);
    await until(() => shown.includes(text));
  };
  return { links, send, n3 };
}

test('a door holds back only the caller whose link is cut', async () => {
  const { links, send, n3 } = await door();
  links.cut('n1', 'n3');
  for (const text of ['n1', 'n2', 'somebody']) await send(text);
  await until(() => n3.closed === 2);
  expect(n3.heard.toSorted()).toEqual(['n2', 'somebody']);
  links.heal();
  await until(() => n3.heard.includes('n1'));
});

test('what waits behind a cut is lost with the power of its sender, and of no other', async () => {
  const { links, send, n3 } = await door();
  links.isolate('n3');
  for (const text of ['n1', 'n2', 'somebody']) await send(text);
  expect(n3.heard).toEqual([]);
  links.dropHeldFrom('n1');
  links.heal();
  await until(() => n3.closed === 3);
  expect(n3.heard.toSorted()).toEqual(['n2', 'somebody']);
});
