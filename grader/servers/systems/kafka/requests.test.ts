/** What needs no broker: wrong arguments, a broker that hangs up, and who has sent a request. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { Channel, loadLibrary } from './channel.ts';
import { clientOf } from './client.ts';
import { senderOf } from './ids.ts';
import { checked, tellRequest } from './requests.ts';

// Hundreds of files: not within the time of a test.
await loadLibrary();

const host = '127.0.0.1';
const rude = createServer((socket) => socket.destroy());
await once(rude.listen(0, host), 'listening');
afterAll(() => void rude.close());

const operations = checked(
  clientOf(new Channel('n1', { host, port: (rude.address() as AddressInfo).port })),
);
const ask = async (op: string, ...args: unknown[]) => operations[op]?.(...(args as never[]));
const log = { topic: 'orders', partition: 0 };

test('a wrong argument is named, with what is allowed', async () => {
  await expect(ask('produce', log, 'x', { acks: 0 })).rejects.toMatchInlineSnapshot(
    `[ServerError: produce got {"acks":0}; options.acks: Invalid option: expected one of 1|"all"]`,
  );
  await expect(ask('fetch', log)).rejects.toMatchInlineSnapshot(
    `[ServerError: fetch got undefined; offset: Invalid input: expected number, received undefined]`,
  );
  await expect(ask('reassign', log, ['2'])).rejects.toMatchInlineSnapshot(
    `[ServerError: reassign got ["2"]; replicas.0: expected a name such as n2]`,
  );
});

test('a broker that hangs up before the request has certainly not got it', async () => {
  await expect(ask('produce', log, 'x', { acks: 'all' })).rejects.toMatchObject({
    code: 'UNREACHABLE',
    message: 'n1: UNREACHABLE: the broker takes no connection',
  });
});

test('the record names a partition as Kafka does', () => {
  expect(tellRequest({ node: 'n2', op: 'electUnclean', args: [log] })).toEqual({
    text: 'n2: electUnclean orders-0',
    isDeed: true,
  });
});

test.each([
  ['raft-client-2', 'n2'],
  ['broker-3-fetcher-0', 'n3'],
  ['12', 'n12'],
  ['adminclient-1', undefined],
])('a door takes the client %s for %s, and half a header for nobody', (id, name) => {
  const request = Buffer.concat([Buffer.alloc(13), Buffer.of(id.length), Buffer.from(id)]);
  expect(senderOf(request)).toBe(name);
  for (const end of [4, -1]) expect(senderOf(request.subarray(0, end))).toBeUndefined();
});
