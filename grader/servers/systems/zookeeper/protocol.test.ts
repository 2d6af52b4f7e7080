/** Tests of ZooKeeper's wire format. They need no server. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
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

test('a write is answered by a server that sleeps until the next request', async () => {
  await using server = createServer((socket) => {
    let frameCount = 0;
    const onFrame = () => {
      frameCount++;
      if (frameCount === 1) socket.write(encodeFrame([0, 3_600_000, 1n, '']));
      if (frameCount === 3) socket.end(encodeFrame([1, 1n, 0]));
    };
    socket.on('data', splitFrames(onFrame));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const session = await ZooKeeperSession.open({ name: 'n1', address });
  onTestFinished(() => session.disconnect());
  await expect(session.set('/', '')).resolves.toBeUndefined();
});
