/** Asks the Sentinels for the master, and makes them choose another. */
import { fieldsOf, MASTER_NAME, type RedisCluster, type RedisNode, until } from 'faultlab/redis';

export const POLLING = { withinMs: 45_000, everyMs: 150 };

/** The master that each Sentinel names, or undefined for a Sentinel that does not answer. */
export function reportedMasters(cluster: RedisCluster): Promise<(RedisNode | undefined)[]> {
  return Promise.all(
    cluster.sentinels.map((sentinel) =>
      sentinel.command<[string, string]>('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME).then(
        ([, port]) => cluster.nodeAt(port),
        () => undefined,
      ),
    ),
  );
}

/** The master that a majority names. A Sentinel that is cut off keeps naming the old one. */
export async function masterOf(cluster: RedisCluster): Promise<RedisNode | undefined> {
  const votes = await reportedMasters(cluster);
  const hasMajority = (node: RedisNode) =>
    votes.filter((vote) => vote === node).length > votes.length / 2;
  return cluster.servers.find(hasMajority);
}

/**
 * SENTINEL FAILOVER takes no target, so the priorities make `successor` the only choice. They stay
 * changed afterwards.
 */
export async function promote(
  cluster: RedisCluster,
  successor: RedisNode,
  running: readonly RedisNode[],
): Promise<void> {
  const leader = cluster.sentinels[0] as RedisNode;
  for (const server of running)
    await server.command('CONFIG', 'SET', 'replica-priority', server === successor ? 1 : 0);
  const isOnlyCandidate = async () => {
    const replicas = await leader.command<string[][]>('SENTINEL', 'REPLICAS', MASTER_NAME);
    return replicas
      .map(fieldsOf)
      .every(
        (replica) =>
          Number(replica.port) === successor.address.port || replica['slave-priority'] === '0',
      );
  };
  await until(`${leader.name} knows the priorities`, isOnlyCandidate, POLLING);
  const isDone = async () => {
    const votes = await reportedMasters(cluster);
    // This is refused while a failover is in progress, or while the Sentinel knows too little about
    // the successor.
    if (!votes.includes(successor))
      await leader.command('SENTINEL', 'FAILOVER', MASTER_NAME).catch(() => {});
    return votes.every((vote) => vote === successor);
  };
  await until(`all Sentinels name ${successor.name}`, isDone, POLLING);
}
