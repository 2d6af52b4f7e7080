/** The Sentinels as a directory: look the master up by majority, or register another one. */
import { fieldsOf, MASTER_NAME, type RedisCluster, type RedisNode } from 'faultlab/redis';

const KEPT_SETTINGS = ['down-after-milliseconds', 'failover-timeout', 'parallel-syncs'];

/** The server that a majority of the Sentinels name, if there is one. */
export async function findMaster(cluster: RedisCluster): Promise<RedisNode | undefined> {
  const votes = await Promise.all(
    cluster.sentinels.map((sentinel) =>
      sentinel
        .command<string[] | null>('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME)
        .catch(() => null),
    ),
  );
  const ports = votes.map((address) => Number(address?.[1]));
  return cluster.servers.find(
    ({ address }) => ports.filter((port) => port === address.port).length > ports.length / 2,
  );
}

/** Removes a Sentinel's master. Returns a function that resumes monitoring with its settings. */
export async function suspendMonitoring(
  sentinel: RedisNode,
  password: string,
): Promise<(master: RedisNode) => Promise<void>> {
  const fields = fieldsOf(await sentinel.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME));
  const kept = Object.entries(fields).filter(([name]) => KEPT_SETTINGS.includes(name));
  await sentinel.command('SENTINEL', 'REMOVE', MASTER_NAME);
  return async ({ address: { host, port } }) => {
    await sentinel.command('SENTINEL', 'MONITOR', MASTER_NAME, host, port, Number(fields.quorum));
    await sentinel.command('SENTINEL', 'SET', MASTER_NAME, 'auth-pass', password, ...kept.flat());
  };
}
