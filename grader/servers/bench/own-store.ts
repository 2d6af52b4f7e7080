/** A student's store in a benchmark: its own client code, without proxies and without a history. */
import { withDirectLinks } from '../network/direct-links.ts';
import { StoreServers, type StoreSpec } from '../systems/store/cluster.ts';
import { openStoreBackend } from '../systems/store/installation.ts';
import type { Contender } from './contender.ts';

export async function startOwnStore(spec: StoreSpec): Promise<Contender> {
  const cluster = await StoreServers.create(withDirectLinks(openStoreBackend()), spec);
  cluster.recording.stop('the benchmark began');
  cluster.ledger.close();
  return {
    cluster,
    openClient() {
      const session = cluster.openSession();
      return {
        put: async (key, value) =>
          (await session.perform({ kind: 'put', key, value })).outcome === 'ok',
        get: async (key) => (await session.perform({ kind: 'get', key })).outcome === 'ok',
      };
    },
    [Symbol.asyncDispose]: () => cluster.destroy(),
  };
}
