/** The grader's own client of a Redis Cluster: it follows redirects, and remembers none. */
import type { WriteStore } from '../../harness/cluster/workload.ts';
import { nodeAt } from '../redis/node-at.ts';
import { answerTo, idsOf } from '../redis/writes.ts';
import { RedisError, type Reply, type Word } from './api.ts';
import type { ShardServer } from './server.ts';

const REDIRECTS_MAX = 5;
/** Enough that every master has some. */
const LISTS = Array.from({ length: 12 }, (_, i) => `writes:${i}`);

interface Route {
  readonly nodes: readonly ShardServer[];
  readonly first: ShardServer;
  readonly by: 'connect' | 'connectAsClient';
}

/** @throws {RedisError} also when the redirects do not end */
export async function send<T extends Reply>(
  { nodes, first, by }: Route,
  words: readonly Word[],
): Promise<T> {
  const way: string[] = [];
  for (let node = first, isAsking = false; way.length <= REDIRECTS_MAX; ) {
    const session = await node[by]();
    try {
      if (isAsking) await session.command('ASKING');
      return await session.command<T>(...words);
    } catch (error) {
      const [, kind, port] = /^(MOVED|ASK) .*:(\d+)$/.exec((error as RedisError).reply) ?? [];
      if (port === undefined) throw error;
      way.push(`${node.name} says ${kind}`);
      [node, isAsking] = [nodeAt(nodes, port), kind === 'ASK'];
    } finally {
      await session.close();
    }
  }
  throw new RedisError({ code: 'refused', message: `${way.join(', ')} …` });
}

/** The numbered writes of a workload, in lists all over the cluster. */
export function listsOfWrites(
  nodes: readonly ShardServer[],
  find: (name: string) => ShardServer,
): WriteStore {
  return {
    connect: async (name) => ({
      write({ id }, body) {
        const words = ['RPUSH', LISTS[id % LISTS.length] as string, `${id} ${body}`];
        return answerTo(send({ nodes, first: find(name), by: 'connectAsClient' }, words));
      },
      isLost: () => false,
      async close() {},
    }),
    async read(name) {
      const route: Route = { nodes, first: find(name), by: 'connect' };
      const lists = await Promise.all(
        LISTS.map((list) => send<string[]>(route, ['LRANGE', list, 0, -1])),
      );
      return idsOf(lists.flat());
    },
  };
}
