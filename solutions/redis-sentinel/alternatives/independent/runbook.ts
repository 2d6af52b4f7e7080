/**
 * Failovers in which the Sentinels choose nothing: they stop monitoring, the servers change roles,
 * and they are told the result. A planned switch is the server's own FAILOVER, which pauses writes
 * until the replica has caught up.
 */
import { MASTER_NAME, type RedisCluster, type RedisNode, until } from 'faultlab/redis';
import { LAG_MAX_SECONDS } from './contract.ts';
import { findMaster, suspendMonitoring } from './sentinels.ts';

export { append } from './ledger.ts';

const DEFAULT_PRIORITY = 100;
const FAILOVER_TIMEOUT_MS = 25_000;
const POLLING = { withinMs: 30_000, everyMs: 100 };

/** From now on, a master that is cut from all its replicas soon refuses writes. */
export async function harden(cluster: RedisCluster): Promise<void> {
  await Promise.all(
    cluster.servers.map(async (server) => {
      // Redis counts the lag in whole seconds, and refuses only above the limit.
      await server.command('CONFIG', 'SET', 'min-replicas-max-lag', LAG_MAX_SECONDS - 1);
      await server.command('CONFIG', 'SET', 'min-replicas-to-write', 1);
      await server.command('CONFIG', 'REWRITE');
    }),
  );
}

/** The master has lost its disk. Afterwards all three servers run, and have every write. */
export async function repair(cluster: RedisCluster): Promise<void> {
  await replaceMaster(cluster, async (lost) => {
    const replicas = cluster.servers.filter((server) => server !== lost);
    const copies = await Promise.all(
      replicas.map(async (server) => ({ server, offset: await offsetOf(server) })),
    );
    const { server } = copies.reduce((best, copy) => (copy.offset > best.offset ? copy : best));
    await server.command('REPLICAOF', 'NO', 'ONE');
    return server;
  });
  await Promise.all(
    cluster.sentinels.map((sentinel) =>
      sentinel.command('SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', 20_000),
    ),
  );
}

/** Makes the replica `name` the master, while clients write. */
export async function switchOver(cluster: RedisCluster, name: string): Promise<void> {
  const target = cluster.node(name);
  const { host, port } = target.address;
  await replaceMaster(cluster, async (master) => {
    if (master === target) return target;
    const isOnline = async () =>
      Object.values(await master.info()).some((line) => line.includes(`=${port},state=online`));
    await until(`${name} is online`, isOnline, POLLING);
    await master.command('FAILOVER', 'TO', host, port, 'TIMEOUT', FAILOVER_TIMEOUT_MS);
    const hasEnded = async () => (await master.info()).master_failover_state === 'no-failover';
    await until('the failover has ended', hasEnded, POLLING);
    if ((await target.info()).role !== 'master') throw new Error(`${name} has not taken over`);
    return target;
  });
}

/** Rebuilds the cluster around the server that `promote` has made the master. */
async function replaceMaster(
  cluster: RedisCluster,
  promote: (oldMaster: RedisNode) => Promise<RedisNode>,
): Promise<void> {
  const oldMaster = await until('the Sentinels agree', () => findMaster(cluster), POLLING);
  const resumers = await Promise.all(
    cluster.sentinels.map((sentinel) => suspendMonitoring(sentinel, cluster.password)),
  );
  let master = oldMaster;
  try {
    master = await promote(oldMaster);
    await persistRole(master);
    // The old master comes last: it may start empty, and by then nobody must follow it.
    for (const server of [...cluster.servers.filter((other) => other !== oldMaster), oldMaster]) {
      if (server !== master) await follow(server, master);
    }
  } finally {
    await Promise.all(resumers.map((resume) => resume(master)));
  }
}

async function follow(replica: RedisNode, master: RedisNode): Promise<void> {
  if (!(await replica.isRunning())) await replica.start();
  await replica.command('REPLICAOF', master.address.host, master.address.port);
  await persistRole(replica);
  // The stream carries the Sentinels' old announcements, which they must not hear again.
  const offset = await offsetOf(master);
  const hasCaughtUp = async () =>
    (await replica.info()).master_link_status === 'up' && (await offsetOf(replica)) >= offset;
  await until(`${replica.name} has caught up`, hasCaughtUp, POLLING);
}

/** Writes the role to the server's file, with the priority that all servers have. */
async function persistRole(server: RedisNode): Promise<void> {
  await server.command('CONFIG', 'SET', 'replica-priority', DEFAULT_PRIORITY);
  await server.command('CONFIG', 'REWRITE');
}

async function offsetOf(server: RedisNode): Promise<number> {
  return Number((await server.info()).master_repl_offset);
}
