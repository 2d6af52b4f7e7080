/** The gateway over real sockets, in front of a store that is a map. */
import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { serveMapStore } from '../../../testing/map-store.ts';
import { LIMITS } from './gateway.ts';
import { encodeReply } from './redis-protocol.ts';

const ALL_BYTES = String.fromCharCode(...Array(256).keys());

const { data, address, port } = await serveMapStore();

const exchange = async (text: string) =>
  (await buffer(connect(port, address).end(text, 'latin1'))).toString('latin1');
const redis = (...requests: string[][]) =>
  exchange(requests.map((words) => encodeReply(words)).join(''));

async function http(method: string, path: string, body = '', headers = {}) {
  const sent = request({ host: address, port, method, path, headers, agent: false });
  const [response] = await once(sent.end(Buffer.from(body, 'latin1')), 'response');
  return `${response.statusCode} ${(await buffer(response)).toString('latin1')}`;
}

test('it listens only on this machine', () => {
  expect(address).toBe('127.0.0.1');
});

test('any bytes come back as they went in, by either protocol', async () => {
  const path = `/kv/${Buffer.from(ALL_BYTES, 'latin1').toString('hex').replace(/../g, '%$&')}`;
  expect(await redis(['SET', ALL_BYTES, ALL_BYTES])).toBe('+OK\r\n');
  expect(await http('GET', path)).toBe(`200 ${ALL_BYTES}`);
  expect(await http('PUT', path, `${ALL_BYTES}!`)).toBe('200 OK\n');
  expect(await redis(['get', ALL_BYTES])).toBe(encodeReply(`${ALL_BYTES}!`));
});

test('requests in a pipeline are answered in order', async () => {
  const replies = await redis(
    ['get', 'k'],
    ['set', 'k', 'a'],
    ['cas', 'k', 'a', 'b'],
    ['get', 'k'],
  );
  expect(replies).toBe('$-1\r\n+OK\r\n:1\r\n$1\r\nb\r\n');
});

test('an unknown outcome is told from a refusal', async () => {
  expect(await redis(['set', 'unknown', '1'])).toMatch(/^-UNKNOWN it may or may not take effect/);
  expect(await redis(['set', 'refused', '1'])).toMatch(/^-REFUSED it has not taken effect/);
  expect(await http('PUT', '/kv/unknown', '1')).toMatch(/^504 UNKNOWN/);
  expect(await http('PUT', '/kv/refused', '1')).toMatch(/^503 REFUSED/);
});

test('all siblings are returned', async () => {
  expect(await redis(['get', 'siblings'])).toBe(encodeReply(['a\n', 'b']));
  expect(await http('GET', '/kv/siblings')).toBe('300 a%0A\nb\n');
});

test('what the store cannot do gets an error that says so, and has no effect', async () => {
  const tooLong = 'x'.repeat(LIMITS.valueBytes + 1);
  expect(await redis(['constructor'])).toContain(
    '"constructor": this store has get, exists, set, cas',
  );
  expect(await redis(['set', 'k', 'v', 'EX', '1'])).toContain('set takes <key> <value>');
  expect(await redis(['set', '', 'v'])).toContain('a key cannot be empty');
  expect(await redis(['set', 'k', tooLong])).toContain('the limit is 65536');
  expect(await redis(['set', 'k', tooLong.repeat(50)])).toContain('may have 65536 bytes');
  expect(await http('PUT', '/kv/k', tooLong)).toMatch(/^413 /);
  expect(await http('PUT', '/kv/k', tooLong, { 'transfer-encoding': 'chunked' })).toMatch(/^413 /);
  expect(await http('PUT', '/kv/k?form=1', 'v')).toMatch(/^400 /);
  expect(await http('POST', '/kv/k?append', 'v')).toBe('400 this store has no append\n');
  expect(await http('PUT', '/kv/k?from=other', 'v')).toMatch(/^412 /);
  expect(data.size).toBe(0);
});

test.for([
  { origin: 'https://example.org' },
  { origin: 'null' },
  { 'sec-fetch-site': 'same-site' },
  { host: 'localhost.example.org' },
])('a request of a web page, with %j, neither writes nor reads', async (headers) => {
  expect(await http('PUT', '/kv/k', 'v', headers)).toMatch(/^403 /);
  expect(await http('GET', '/kv/k', '', headers)).toMatch(/^403 /);
  expect(data.size).toBe(0);
});

test('a command of Redis in the body of an HTTP request is not run', async () => {
  const body = encodeReply(['set', 'k', 'v']);
  expect(await exchange(`POST / HTTP/1.1\r\nhost: localhost\r\n\r\n${body}`)).toMatch(/^HTTP/);
  expect(data.size).toBe(0);
});

test('a command of Redis after a path of any length is not run', async () => {
  for (const length of [10, 100_000, 1_000_000]) {
    const head = `POST /${'x'.repeat(length)} HTTP/1.1\r\nhost: localhost\r\n\r\n`;
    await exchange(`${head}set k v\r\n`).catch(() => 'the connection is reset');
  }
  expect(data.size).toBe(0);
});

test('a line in what begins as TLS is not run', async () => {
  expect(await exchange('\x16\x03\x01\r\nset k v\r\n')).toMatch(/^HTTP\/1.1 400/);
  expect(data.size).toBe(0);
});

test('a command may be a line of words', async () => {
  const replies = await exchange(`SET k "a b\\n\\x00"\r\n\r\nget 'k'\nPING\r\n`);
  expect(replies).toBe('+OK\r\n$5\r\na b\n\0\r\n+PONG\r\n');
});

test('pipelined requests of HTTP take effect in their order', async () => {
  const pairOf = (value: number) =>
    `PUT /kv/k HTTP/1.1\r\nhost: localhost\r\ncontent-length: 1\r\n\r\n${value}GET /kv/k HTTP/1.1\r\nhost: localhost\r\n\r\n`;
  const replies = await exchange([1, 2, 3].map(pairOf).join(''));
  expect(replies.match(/(?<=\r\n\r\n)(OK|\d)/g)?.join()).toBe('OK,1,OK,2,OK,3');
});

test.for([
  ['two commands', 'multi\nset a 1\nset b 2\nexec\n'],
  ['an unknown command', 'multi\nlpush a 1\nset b 2\nexec\n'],
  ['a watch', 'watch a\nmulti\nset a 1\nexec\n'],
] as const)('a transaction with %s is refused, and applies nothing', async ([, text]) => {
  expect(await exchange(`${text}set after 1\n`)).toMatch(/-EXECABORT nothing was.*\r\n\+OK\r\n$/);
  expect([...data.keys()]).toEqual(['after']);
});

test('a transaction that is discarded or never ended applies nothing', async () => {
  await exchange('multi\nset a 1\ndiscard\nmulti\nset b 1\n');
  expect(data.size).toBe(0);
});

test('increments from many connections are all counted, each once', async () => {
  const replies = await Promise.all(Array.from({ length: 20 }, () => redis(['incr', 'n'])));
  expect([new Set(replies).size, data.get('n')]).toEqual([20, '20']);
});

test('what is no number, or would overflow, is not incremented', async () => {
  data.set('text', '1x').set('large', `${2n ** 63n - 1n}`);
  expect(await redis(['incr', 'text'])).toContain('the value is not an integer');
  expect(await redis(['incr', 'large'])).toContain('the result is not an integer');
  expect(await redis(['decr', 'large'])).toBe(`:${2n ** 63n - 2n}\r\n`);
});

test('a value is removed by either protocol, which says whether there was one', async () => {
  data.set('a', '1').set('b', '1');
  expect(await redis(['del', 'a'], ['del', 'a'], ['exists', 'a'])).toBe(':1\r\n:0\r\n:0\r\n');
  expect(await http('DELETE', '/kv/b')).toBe('200 OK\n');
  expect(await http('DELETE', '/kv/b')).toMatch(/^404 /);
});
