/** The quorum is lost for good: a new cluster is made from the best copy that is left. */
import type { EtcdCluster, EtcdNode } from 'faultlab/etcd';
import { statusOf, waitUntilServing } from './retry.ts';

export async function rebuildCluster(cluster: EtcdCluster, survivors: EtcdNode[]): Promise<void> {
  const best = await mostUpToDate(survivors);
  const files = best ? [await snapshotOf(cluster, best)] : await archivedSnapshots(cluster);
  for (const node of survivors) await node.stop();
  for (const file of files) {
    if (!(await restoreAll(cluster, file))) continue;
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await Promise.all(cluster.nodes.map(waitUntilServing));
    return;
  }
  throw new Error(`none of these can be restored: ${files.join(', ')}`);
}

async function mostUpToDate(nodes: readonly EtcdNode[]): Promise<EtcdNode | undefined> {
  const indexes = await Promise.all(nodes.map(async (node) => (await statusOf(node)).raftIndex));
  return nodes[indexes.indexOf(Math.max(...indexes))];
}

/** A running member can save a snapshot even without a quorum. */
async function snapshotOf({ archiveDir }: EtcdCluster, node: EtcdNode): Promise<string> {
  const file = `${archiveDir}/survivor.db`;
  const { exitCode, output } = await node.run('etcdctl', 'snapshot', 'save', file);
  if (exitCode !== 0) throw new Error(output);
  return file;
}

/** Lists the archived snapshots, newest first. */
async function archivedSnapshots(cluster: EtcdCluster): Promise<string[]> {
  const names = await cluster.node('n1').list(cluster.archiveDir);
  names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return names.toReversed().map((name) => `${cluster.archiveDir}/${name}`);
}

/** Restores the snapshot on every node. Returns false if it is damaged. */
async function restoreAll({ nodes, log }: EtcdCluster, file: string): Promise<boolean> {
  // A new token yields new ids, so an old member that reappears is rejected.
  const token = `restored-${Date.now()}`;
  try {
    for (const node of nodes) {
      await node.remove();
      await node.configure({ 'initial-cluster-token': token });
      await node.restore(file);
    }
    return true;
  } catch (error) {
    log(`${file}: ${(error as Error).message}`);
    return false;
  }
}
