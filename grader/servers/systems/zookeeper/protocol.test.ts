/** Tests of ZooKeeper's wire format, and of sessions on a stand-in. They need no ZooKeeper. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { encodeFrame, splitFrames } from './jute.ts';
import { stripCallbackAddress } from './peers.ts';
import { ZooKeeperSession } from './session.ts';

test('a frame has its length, and so has each string in it', () => {
  expect(encodeFrame([-1, true, 'é']).toString('hex')).toBe('0000000bffffffff0100000002c3a9');
});

test('frames are read alike wherever the stream is split', () => {
  const bytes = Buffer.concat([encodeFrame([2n ** 60n, 'é']), encodeFrame([-2n, -1])]);
  for (let at = 0; at <= bytes.length; at++) {
    const fields: unknown[] = [];
    const feed = splitFrames((frame) => fields.push(frame.long(), frame.string()));
    feed(bytes.subarray(0, at));
    feed(bytes.subarray(at));
    expect(fields).toEqual([2n ** 60n, 'é', -2n, '']);
  }
});

test('an initial message loses its address, and votes pass unchanged', () => {
  const vote = encodeFrame([0, 3n, 0n, 1n]);
  const initialMessage = encodeFrame([-65536n, 2n, '127.0.0.1:23456']).subarray(4);
  const id = encodeFrame([2n]).subarray(4);
  expect(stripCallbackAddress(Buffer.concat([initialMessage, vote]))).toEqual(
    Buffer.concat([id, vote]),
  );
  expect(stripCallbackAddress(vote)).toEqual(vote);
});

const SESSION_OPENED = encodeFrame([0, 3_600_000, 1n, '']);

/** Opens a session on a server that is told of each frame, by its number among all connections. */
async function openOn(onFrame: (number: number, first: Socket) => void) {
  const sockets: Socket[] = [];
  let frameCount = 0;
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on(
      'data',
      splitFrames(() => onFrame(++frameCount, sockets[0] as Socket)),
    );
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  return ZooKeeperSession.open({ name: 'n1', address });
}

test('a server that sleeps until the next request answers a write', async () => {
  const session = await openOn((number, first) => {
    if (number === 1) first.write(SESSION_OPENED);
    if (number === 3) first.write(encodeFrame([1, 1n, 0]));
  });
  await expect(session.set('/', '')).resolves.toBeUndefined();
});

test('a server that sleeps until the next request opens a session', async () => {
  const session = await openOn((number, first) => number === 2 && first.write(SESSION_OPENED));
  expect(await session.id()).toBe('0x1');
});
