/** Stores a workload's writes as the children of one znode. */
import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import { type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import type { ZooKeeperServer } from './server.ts';
import { ZooKeeperSession } from './session.ts';

const PARENT = '/writes';
const CLIENT_SESSION = { timeoutMs: 10_000, withinMs: 2000 };

export function createWriteStore(
  links: Links,
  findServer: (name: string) => ZooKeeperServer,
): WriteStore {
  return {
    async prepare(name) {
      const session = await findServer(name).shellSession();
      await session.create(PARENT).catch((error) => {
        if (error.code !== 'node-exists') throw error;
      });
    },
    async connect(name) {
      const address = links.address(CLIENTS, name);
      const session = await ZooKeeperSession.open({ name, address, ...CLIENT_SESSION });
      return {
        write: ({ id }, body) =>
          session.create(`${PARENT}/${id}`, body).then(
            () => writeResult('ok'),
            ({ code, message }) => writeResult(code === 'no-node' ? 'fail' : 'unknown', message),
          ),
        isLost: () => session.isLost,
        close: async () => session.disconnect(),
      };
    },
    async read(name) {
      const session = await findServer(name).shellSession();
      // This write is a read barrier: it needs a quorum, so a deposed leader fails here.
      await session.set('/', '');
      const hasParent = (await session.children('/')).includes(PARENT.slice(1));
      return hasParent ? (await session.children(PARENT)).map(Number) : [];
    },
  };
}
