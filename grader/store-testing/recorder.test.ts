import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { readHistory } from '../checkers/exports/formats.ts';
import { requestOfFile, runChecker } from '../checkers/index.ts';
import '../vitest.ts';
import { Recorder, startProxy } from './index.ts';

const neverResolves = () => new Promise<never>(() => {});
const failWith = (error: unknown) => () => Promise.reject(error);
const NO_PAGE = { html: false } as const;

test('only a definite error is a failure; all others, and silence, are unknown', async () => {
  const recorder = new Recorder({ timeoutMs: 1, isDefiniteFailure: (error) => error !== 'reset' });
  const signals: AbortSignal[] = [];
  const results = [
    await recorder.call('a', 1, () => {}),
    await recorder.call('a', 2, failWith('rolled back')),
    await recorder.call('a', 3, failWith('reset')),
    await recorder.call('a', 4, (signal) => signals.push(signal) && neverResolves()),
  ];
  void recorder.call('a', 5, neverResolves);
  expect(results.map(({ outcome }) => outcome)).toEqual(['ok', 'fail', 'unknown', 'unknown']);
  expect(signals[0]?.aborted).toBe(true);
  expect(recorder.history).toMatchObject([
    { outcome: 'ok', output: null },
    { outcome: 'fail' },
    ...[3, 4, 5].map((input) => ({ input, outcome: 'unknown', returnAt: Infinity })),
  ]);
});

test('mistakes of the test are thrown, and a network error of fetch is not', async () => {
  const recorder = new Recorder();
  await expect(
    recorder.call('a', 1, failWith(new TypeError('x is not a function'))),
  ).rejects.toThrow('x is');
  await expect(recorder.call('a', 1, Promise.resolve() as never)).rejects.toThrow('a function');
  const fetchError = new TypeError('fetch failed', { cause: new Error('ECONNRESET') });
  expect(await recorder.call('a', 1, failWith(fetchError))).toEqual({
    outcome: 'unknown',
    error: fetchError,
  });
  void recorder.call('a', 1, neverResolves);
  await expect(recorder.call('a', 1, neverResolves)).rejects.toThrow('client a is still busy');
});

test('calls in a row are ordered, however fast, and results are copied', async () => {
  const recorder = new Recorder();
  const elements = new Set<number>();
  for (let value = 0; value < 100; value++) {
    await recorder.call('a', { kind: 'add', value }, () => void elements.add(value));
    await recorder.call('b', { kind: 'read' }, () => elements);
  }
  const times = recorder.history.flatMap(({ callAt, returnAt }) => [callAt, returnAt]);
  expect(times.filter((time, i) => time <= (times[i - 1] ?? 0))).toEqual([]);
  expect(recorder).toBeLinearizable('set');
});

test('the file of a recorder gets the same verdict', async () => {
  const recorder = new Recorder();
  await recorder.call(1, { kind: 'put', key: 'k', value: 2n ** 70n }, () => {});
  recorder.annotate('cut');
  await recorder.call(2, { kind: 'put', key: 'k', value: 'b' }, failWith('reset'));
  const verdictOfFile = () => {
    const rawHistory = readHistory(recorder.toJsonLines());
    return runChecker(requestOfFile(rawHistory, { model: 'kv' }, { isEtcdLog: false })).verdict;
  };
  await recorder.call(1, { kind: 'get', key: 'k' }, () => 2n ** 70n);
  expect(verdictOfFile()).toBe('ok');
  await recorder.call(1, { kind: 'get', key: 'k' }, () => undefined);
  expect(verdictOfFile()).toBe('violated');
  expect(recorder).not.toBeLinearizable('kv');
});

test('the matchers fail on violated and on undecided, and so does their negation on undecided', async () => {
  const recorder = new Recorder();
  await recorder.call('a', { kind: 'write', value: 1 }, failWith(new Error('refused')));
  const undecidedPattern =
    /undecided: none of the 1 operation succeeded.*\n {2}1 call threw, first: Error: refused/;
  expect(() => expect(recorder).toBeLinearizable('register', NO_PAGE)).toThrow(undecidedPattern);
  expect(() => expect(recorder).not.toBeLinearizable('register', NO_PAGE)).toThrow(
    undecidedPattern,
  );
  await recorder.call('a', { kind: 'read' }, () => 0);
  expect(() => expect(recorder).toBeConsistent({ model: 'register', ...NO_PAGE })).toThrow(
    /never\s+written/,
  );
  expect(recorder.history).toBeLinearizable('register', { initial: 0 });
  expect(() =>
    expect(recorder).not.toBeLinearizable('register', { initial: 0, ...NO_PAGE }),
  ).toThrow('expected a violation');
});

test('a proxy with its replies cut lets a request take effect unanswered', async () => {
  let received = '';
  const server = createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (bytes) => {
        received += bytes;
        socket.write('done');
      }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = await startProxy({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
  });
  onTestFinished(() => {
    proxy.close();
    server.close();
  });
  let reply = '';
  proxy.cut('replies');
  const client = connect(proxy.port, proxy.host).on('error', () => {});
  client.on('data', (bytes) => (reply += bytes)).write('put');
  const longTimeout = { timeout: 60_000 };
  await expect.poll(() => received, longTimeout).toBe('put');
  expect(reply).toBe('');
  proxy.heal();
  await expect.poll(() => reply, longTimeout).toBe('done');
  proxy.reset();
  await expect.poll(() => client.closed, longTimeout).toBe(true);
});
