/** Asserts what the handout of `redis-sentinel` promises, and then runs the reference. */
import type { RedisCluster, RedisNode } from 'faultlab/redis';
import type { Outcome } from '../../../labs/redis-sentinel/contract.ts';
import * as reference from '../../../solutions/redis-sentinel/runbook.ts';
import { masterOf } from '../../../solutions/redis-sentinel/sentinels.ts';
import { precondition } from '../precondition.ts';

const namesOf = (nodes: readonly RedisNode[]) => nodes.map(({ name }) => name).join();

export async function append(cluster: RedisCluster, entry: string): Promise<Outcome> {
  assertTopology(cluster);
  return reference.append(cluster, entry);
}

export async function harden(cluster: RedisCluster): Promise<void> {
  assertTopology(cluster);
  const master = await masterOf(cluster);
  precondition(master?.name === 'n1', 'n1 begins as the master', master?.name);
  await reference.harden(cluster);
}

export async function repair(cluster: RedisCluster): Promise<void> {
  assertTopology(cluster);
  const master = await masterOf(cluster);
  precondition(
    master?.name === 'n1',
    'the Sentinels do not replace the lost master unless they are asked to',
    master?.name,
  );
  await assertReachable(cluster);
  await reference.repair(cluster);
}

export async function switchOver(cluster: RedisCluster, name: string): Promise<void> {
  assertTopology(cluster);
  const { role } = await cluster.node(name).info();
  precondition(role === 'slave', 'switchOver is given a replica', { name, role });
  await reference.switchOver(cluster, name);
}

function assertTopology(cluster: RedisCluster): void {
  const servers = namesOf(cluster.servers);
  const sentinels = namesOf(cluster.sentinels);
  precondition(servers === 'n1,n2,n3', 'the servers are n1, n2 and n3', servers);
  precondition(sentinels === 'n4,n5,n6', 'the Sentinels are n4, n5 and n6', sentinels);
}

async function assertReachable(cluster: RedisCluster): Promise<void> {
  for (const node of cluster.nodes) {
    if (!(await node.isRunning())) continue;
    const reply = await node.command('PING').catch(String);
    precondition(reply === 'PONG', 'every node that runs is reachable', [node.name, reply]);
  }
}
