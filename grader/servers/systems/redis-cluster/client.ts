/** The grader's own Redis Cluster client. It follows redirects and does not cache them. */
import type { WriteStore } from '../../harness/cluster/workload.ts';
import { nodeAt } from '../redis/node-at.ts';
import { idsOf, resultOf } from '../redis/writes.ts';
import { RedisError, type Reply, type Word } from './api.ts';
import type { ShardServer } from './server.ts';

const REDIRECTS_MAX = 5;
/** Enough lists for every master to own some. */
const LISTS = Array.from({ length: 12 }, (_, i) => `writes:${i}`);

interface Route {
  readonly nodes: readonly ShardServer[];
  readonly first: ShardServer;
  readonly by: 'connect' | 'connectAsClient';
}

/** @throws {RedisError} also after too many redirects */
export async function send<T extends Reply>(
  { nodes, first, by }: Route,
  words: readonly Word[],
): Promise<T> {
  const redirects: string[] = [];
  for (let node = first, isAsking = false; redirects.length <= REDIRECTS_MAX; ) {
    const session = await node[by]();
    try {
      if (isAsking) await session.command('ASKING');
      return await session.command<T>(...words);
    } catch (error) {
      const [, kind, port] = /^(MOVED|ASK) .*:(\d+)$/.exec((error as RedisError).reply) ?? [];
      if (port === undefined) throw error;
      redirects.push(`${node.name} says ${kind}`);
      [node, isAsking] = [nodeAt(nodes, port), kind === 'ASK'];
    } finally {
      await session.close();
    }
  }
  throw new RedisError({ code: 'refused', message: `${redirects.join(', ')} …` });
}

/** Stores a workload's writes in lists that are spread over the cluster. */
export function createWriteStore(
  nodes: readonly ShardServer[],
  find: (name: string) => ShardServer,
): WriteStore {
  return {
    connect: async (name) => ({
      write({ id }, body) {
        const words = ['RPUSH', LISTS[id % LISTS.length] as string, `${id} ${body}`];
        return resultOf(send({ nodes, first: find(name), by: 'connectAsClient' }, words));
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
