/** The common libraries for Redis work with the gateway as they come. */
import { execa } from 'execa';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import { serveMapStore } from '../../../testing/map-store.ts';

const { data, port } = await serveMapStore();
const python = process.env.FAULTLAB_REDIS_PY;
if (python === undefined) console.warn('skipped, no redis-py');

test('ioredis works with its default options', async () => {
  const errors: unknown[] = [];
  const client = new Redis(port, '127.0.0.1').on('error', (error) => errors.push(error));
  onTestFinished(() => client.disconnect());
  expect(await client.set('k', 'grüß')).toBe('OK');
  const replies = await client.pipeline().get('k').get('none').incr('n').del('k').exec();
  expect(replies?.map(([error, reply]) => error ?? reply)).toEqual(['grüß', null, 1, 1]);
  expect(await client.multi().incr('n').exec()).toEqual([[null, 2]]);
  await expect(client.multi().set('a', 1).set('b', 2).exec()).rejects.toThrow('only one command');
  expect(await client.quit()).toBe('OK');
  expect([[...data.keys()], errors]).toEqual([['n'], []]);
});

test('node-redis works with its default options', async () => {
  const errors: unknown[] = [];
  const client = createClient({ url: `redis://127.0.0.1:${port}` });
  await client.on('error', (error) => errors.push(error)).connect();
  onTestFinished(() => client.destroy());
  expect(await client.set('k', 'grüß')).toBe('OK');
  const replies = [client.get('k'), client.get('none'), client.incr('n'), client.del('k')];
  expect(await Promise.all(replies)).toEqual(['grüß', null, 1, 1]);
  expect(await client.multi().incr('n').exec()).toEqual([2]);
  await expect(client.multi().set('a', 1).set('b', 2).exec()).rejects.toThrow('only one command');
  expect([await client.ping(), [...data.keys()], errors]).toEqual(['PONG', ['n'], []]);
});

const PYTHON_PROGRAM = `
import sys, redis
client = redis.Redis(host="127.0.0.1", port=int(sys.argv[1]))
print(client.set("k", "v"))
print(client.pipeline(transaction=False).get("k").get("none").incr("n").delete("k").execute())
print(client.pipeline().incr("n").execute())
try:
    client.pipeline().set("a", 1).set("b", 2).execute()
except redis.ResponseError as error:
    print("only one command" in str(error))
print(client.exists("a"))
`;

test.skipIf(!python)('redis-py works with its default options', { tags: ['long'] }, async () => {
  const { stdout, stderr } = await execa(`${python}`, ['-c', PYTHON_PROGRAM, `${port}`]);
  expect(stdout.split('\n')).toEqual(['True', "[b'v', None, 1, 1]", '[2]', 'True', '0']);
  expect([[...data.keys()], stderr]).toEqual([['n'], '']);
});
