/**
 * Stores a workload's writes in a list. Like most Redis clients, the writers do not wait for
 * replicas.
 */
import { type WriteResult, type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import type { RedisError } from './api.ts';
import type { RedisServer } from './server.ts';

export function toWriteResult(write: Promise<unknown>): Promise<WriteResult> {
  return write.then(
    () => writeResult('ok'),
    ({ code, message }: RedisError) =>
      writeResult(code === 'no-answer' ? 'unknown' : 'fail', message),
  );
}

export const parseWriteIds = (entries: readonly string[]) =>
  entries.map((entry) => Number.parseInt(entry, 10));

export function createWriteStore(findServer: (name: string) => RedisServer): WriteStore {
  return {
    async connect(name) {
      const session = await findServer(name).connectAsClient();
      return {
        write: ({ id }, body) => toWriteResult(session.command('RPUSH', 'writes', `${id} ${body}`)),
        isLost: () => session.isLost,
        close: () => session.close(),
      };
    },
    read: async (name) =>
      parseWriteIds(await findServer(name).command<string[]>('LRANGE', 'writes', 0, -1)),
  };
}
