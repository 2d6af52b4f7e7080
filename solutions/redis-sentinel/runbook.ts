/** Failovers that lose nothing, and a bound on the writes that an unplanned one can lose. */
import {
  type CommandArg,
  MASTER_NAME,
  type RedisCluster,
  type RedisNode,
  until,
} from 'faultlab/redis';
import { LAG_MAX_SECONDS } from './contract.ts';
import { masterOf, POLLING, promote } from './sentinels.ts';

export { append } from './ledger.ts';

const MIN_REPLICAS = 'min-replicas-to-write';

export async function harden(cluster: RedisCluster): Promise<void> {
  for (const node of cluster.servers) {
    await node.command('CONFIG', 'SET', MIN_REPLICAS, 1);
    await node.command('CONFIG', 'SET', 'min-replicas-max-lag', LAG_MAX_SECONDS - 1);
    await node.command('CONFIG', 'REWRITE');
  }
}

export async function repair(cluster: RedisCluster): Promise<void> {
  const dead = await until('the Sentinels agree', () => masterOf(cluster));
  const replicas = cluster.servers.filter((server) => server !== dead);
  const offsets = await Promise.all(replicas.map(offsetOf));
  const best = replicas[offsets.indexOf(Math.max(...offsets))] as RedisNode;
  await promote(cluster, best, replicas);
  await followMaster(replicas, best);
  // Start the old master only now. It comes up as an empty master, and a replica that still
  // followed it would lose its data too.
  await dead.start();
  await followMaster([dead], best);
  // Only now may the Sentinels act by themselves: earlier they would have chosen by priority.
  for (const sentinel of cluster.sentinels)
    await sentinel.command('SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', 30_000);
}

export async function switchOver(cluster: RedisCluster, name: string): Promise<void> {
  const successor = cluster.node(name);
  const old = await until('the Sentinels agree', () => masterOf(cluster));
  if (old === successor) return;
  const [, original] = await old.command<[string, string]>('CONFIG', 'GET', MIN_REPLICAS);
  // Fence it by requiring more replicas than exist: it refuses writes, but keeps replicating.
  await old.command('CONFIG', 'SET', MIN_REPLICAS, cluster.servers.length);
  await catchUp(successor, old);
  await promote(cluster, successor, cluster.servers);
  await followMaster(cluster.servers, successor);
  await retryCommand(old, 'CONFIG', 'SET', MIN_REPLICAS, original);
  await retryCommand(old, 'CONFIG', 'REWRITE');
}

async function offsetOf(server: RedisNode): Promise<number> {
  return Number((await server.info()).master_repl_offset);
}

async function catchUp(replica: RedisNode, master: RedisNode): Promise<void> {
  const end = await offsetOf(master);
  const hasCaughtUp = async () => (await offsetOf(replica)) >= end;
  await until(`${replica.name} has reached ${end}`, hasCaughtUp, POLLING);
}

/** Makes these servers follow the master, and lets them be promoted in the next failover. */
async function followMaster(servers: readonly RedisNode[], master: RedisNode): Promise<void> {
  const { host, port } = master.address;
  for (const server of servers) {
    if (server !== master) await retryCommand(server, 'REPLICAOF', host, port);
    await retryCommand(server, 'CONFIG', 'SET', 'replica-priority', 100);
    await retryCommand(server, 'CONFIG', 'REWRITE');
  }
}

/**
 * Retries an idempotent command, because a Sentinel closes the connections of each server that it
 * reconfigures.
 */
async function retryCommand(server: RedisNode, ...args: CommandArg[]): Promise<void> {
  await until(
    `${server.name} takes ${args.join(' ')}`,
    () => server.command(...args).catch(() => false),
    POLLING,
  );
}
