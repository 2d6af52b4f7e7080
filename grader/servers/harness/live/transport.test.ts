import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Channel } from './channel.ts';
import { RpcCaller } from './transport.ts';

/** A peer that answers each call with its arguments. */
async function startEcho() {
  const server = createServer((socket) => {
    const channel: Channel<unknown[], unknown[]> = new Channel(socket, ([id, , , args]) =>
      channel.send([id, args]),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const caller = new RpcCaller({ n1: address });
  onTestFinished(() => {
    caller.close();
    server.close();
  });
  const echo = (args: unknown) =>
    caller.call('n1', { from: 'n2', method: 'echo', args, timeoutMs: Infinity });
  return { address, echo };
}

test('plain data arrives unchanged, also where JSON would change it', async () => {
  const { echo } = await startEcho();
  const values = [
    { text: 'ü\ud800\0', list: [1.5, null, true] },
    JSON.parse('{"__proto__": 1}'),
    [Number.NaN, Infinity, -0, undefined],
    { absent: undefined, bytes: new Uint8Array([1, 2]) },
    'x'.repeat(3_000_000),
    undefined,
  ];
  expect(await Promise.all(values.map(echo))).toStrictEqual(values);
});

test('a message is copied when it is sent', async () => {
  const args = [1];
  const reply = (await startEcho()).echo(args);
  args.push(2);
  expect(await reply).toEqual([1]);
});

test('a caller that speaks HTTP is turned away, and others are still served', async () => {
  const { address, echo } = await startEcho();
  const socket = connect(address);
  socket.resume().write('POST / HTTP/1.1\r\n\r\n');
  await once(socket, 'close');
  expect(await echo(1)).toBe(1);
});

test('a long message arrives although more are sent while it waits', async () => {
  const { echo } = await startEcho();
  const long = echo('x'.repeat(17 * 2 ** 20));
  void echo('a heartbeat').catch(() => {});
  expect(await long).toHaveLength(17 * 2 ** 20);
});
