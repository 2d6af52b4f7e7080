/** Asserts what the handout of `postgres-patroni` promises, and then runs the reference. */
import type { PatroniCluster, PatroniNode } from 'faultlab/patroni';
import * as reference from '../../../solutions/postgres-patroni/runbook.ts';
import { precondition } from '../precondition.ts';

const get = async (node: PatroniNode, path: string) => (await node.rest('GET', path)).body;
const hasData = async (node: PatroniNode) => (await node.list().catch(() => [])).length > 0;

async function nodesWhere(
  nodes: readonly PatroniNode[],
  test: (node: PatroniNode) => Promise<boolean>,
): Promise<PatroniNode[]> {
  const results = await Promise.all(nodes.map(test));
  return nodes.filter((_, index) => results[index]);
}

export async function configure(cluster: PatroniCluster): Promise<void> {
  const statuses = await Promise.all(cluster.nodes.map((node) => get(node, '/patroni')));
  const states = statuses.map((status) => status.replication_state ?? status.role).sort();
  const isHealthy = /^(primary|master),streaming,streaming$/.test(states.join());
  precondition(isHealthy, 'configure is called on a healthy cluster', states);
  const config = await get(cluster.node('n1'), '/config');
  precondition(config.ttl === 20 && config.loop_wait === 1, 'ttl is 20, and loop_wait 1', config);
  await reference.configure(cluster);
}

export async function findPrimary(cluster: PatroniCluster): Promise<string | undefined> {
  // The probes run beside the reference, so that they do not delay its requests.
  const probes = Promise.allSettled(cluster.nodes.map((node) => node.sql('SELECT 1')));
  const primary = await reference.findPrimary(cluster);
  const failures = (await probes).filter(({ status }) => status === 'rejected');
  precondition(failures.length === 0, 'all servers run while findPrimary is asked', failures);
  return primary;
}

async function timelineOf(node: PatroniNode): Promise<number> {
  const histories = (await node.list('pg_wal')).filter((name) => name.endsWith('.history'));
  return Math.max(1, ...histories.map((name) => Number.parseInt(name, 16)));
}

async function assertNoLeaderOrTags(node: PatroniNode): Promise<void> {
  const members: { role: string; tags?: object }[] = (await get(node, '/cluster')).members;
  const hasLeader = members.some(({ role }) => role === 'leader');
  precondition(!hasLeader, 'repair is called when there is no leader', members);
  const hasTags = members.some(({ tags = {} }) => Object.keys(tags).length > 0);
  precondition(!hasTags, 'no node has a tag', members);
}

export async function repair(cluster: PatroniCluster): Promise<void> {
  const copies = await nodesWhere(cluster.nodes, hasData);
  precondition(copies.length >= 1, 'at most two nodes have an empty disk');
  const timelines = await Promise.all(copies.map(timelineOf));
  precondition(new Set(timelines).size === 1, 'all nodes are on one timeline', timelines);
  const running = await nodesWhere(cluster.nodes, (node) => node.isRunning());
  const isPrimary = async (node: PatroniNode) => !(await node.list()).includes('standby.signal');
  const primaries = (await nodesWhere(copies, isPrimary)).map(({ name }) => name);
  const isDown = running.length < 3 && !running.some(({ name }) => primaries.includes(name));
  precondition(isDown, 'the primary is down', primaries);
  if (running.length === 0) {
    precondition(primaries.length === 1, 'with all down, the old primary has its disk', primaries);
  }
  for (const node of running) await assertNoLeaderOrTags(node);
  await reference.repair(cluster);
}

export async function raiseMaxConnections(cluster: PatroniCluster, limit: number): Promise<void> {
  precondition(limit === 80, 'max_connections has to rise to 80', limit);
  for (const node of cluster.nodes) {
    const [row] = await node.sql<{ max_connections: string }>('SHOW max_connections');
    precondition(row?.max_connections === '60', 'max_connections begins at 60', row);
  }
  await reference.raiseMaxConnections(cluster, limit);
}
