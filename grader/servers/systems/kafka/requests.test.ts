/** Tests that need no broker: invalid arguments, a closed connection, and identifying senders. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { BrokerChannel, loadLibrary } from './channel.ts';
import { createClient } from './client.ts';
import { parseCaller } from './ids.ts';
import { describeRequest, withValidation } from './requests.ts';

// The library has hundreds of files, so loading it could exceed a test's time limit.
await loadLibrary();

const host = '127.0.0.1';
const closingServer = createServer((socket) => socket.destroy());
await once(closingServer.listen(0, host), 'listening');
afterAll(() => void closingServer.close());

const operations = withValidation(
  createClient(
    new BrokerChannel('n1', { host, port: (closingServer.address() as AddressInfo).port }),
  ),
);
const call = async (op: string, ...args: unknown[]) => operations[op]?.(...(args as never[]));
const log = { topic: 'orders', partition: 0 };

test('a wrong argument is named, with what is allowed', async () => {
  await expect(call('produce', log, 'x', { acks: 0 })).rejects.toMatchInlineSnapshot(
    `[ServerError: produce got {"acks":0}; options.acks: Invalid option: expected one of 1|"all"]`,
  );
  await expect(call('fetch', log)).rejects.toMatchInlineSnapshot(
    `[ServerError: fetch got undefined; offset: Invalid input: expected number, received undefined]`,
  );
  await expect(call('reassign', log, ['2'])).rejects.toMatchInlineSnapshot(
    `[ServerError: reassign got ["2"]; replicas.0: expected a name such as n2]`,
  );
});

test('a broker that hangs up before the request is unreachable', async () => {
  await expect(call('produce', log, 'x', { acks: 'all' })).rejects.toMatchObject({
    code: 'UNREACHABLE',
    message: 'n1: UNREACHABLE: the broker takes no connection',
  });
});

test('the record names a partition as Kafka does', () => {
  expect(describeRequest({ node: 'n2', op: 'electUnclean', args: [log] })).toEqual({
    text: 'n2: electUnclean orders-0',
    isStoryCandidate: true,
  });
});

test.each([
  ['raft-client-2', 'n2'],
  ['broker-3-fetcher-0', 'n3'],
  ['12', 'n12'],
  ['adminclient-1', undefined],
])('the client id %s identifies %s, and a partial header identifies nobody', (id, name) => {
  const request = Buffer.concat([Buffer.alloc(13), Buffer.of(id.length), Buffer.from(id)]);
  expect(parseCaller(request)).toBe(name);
  for (const end of [4, -1]) expect(parseCaller(request.subarray(0, end))).toBeUndefined();
});
