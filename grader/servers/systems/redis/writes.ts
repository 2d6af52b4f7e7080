/** Stores a workload's writes in a list. Like most Redis clients, these trust every reply. */
import type { WriteResult, WriteStore } from '../../harness/cluster/workload.ts';
import type { RedisError } from './api.ts';
import type { RedisServer } from './server.ts';

export function resultOf(write: Promise<unknown>): Promise<WriteResult> {
  return write.then(
    () => ({ outcome: 'ok', said: 'acknowledged' }),
    ({ code, message }: RedisError) => ({
      outcome: code === 'no-answer' ? 'unknown' : 'fail',
      said: message,
    }),
  );
}

export const idsOf = (entries: readonly string[]) =>
  entries.map((entry) => Number.parseInt(entry, 10));

export function createWriteStore(find: (name: string) => RedisServer): WriteStore {
  return {
    async connect(name) {
      const session = await find(name).connectAsClient();
      return {
        write: ({ id }, body) => resultOf(session.command('RPUSH', 'writes', `${id} ${body}`)),
        isLost: () => session.isLost,
        close: () => session.close(),
      };
    },
    read: async (name) => idsOf(await find(name).command<string[]>('LRANGE', 'writes', 0, -1)),
  };
}
