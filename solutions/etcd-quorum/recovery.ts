/** The quorum is lost for good: a new cluster is made from the best copy that is left. */
import type { EtcdCluster, EtcdNode } from 'faultlab/etcd';
import { statusOf, waitUntilServing } from './retry.ts';

export async function rebuildCluster(cluster: EtcdCluster, survivors: EtcdNode[]): Promise<void> {
  const best = mostUpToDate(await snapshotAndStop(cluster, survivors));
  const files = best ? [snapshotFileOf(cluster, best)] : await archivedSnapshots(cluster);
  for (const file of files) {
    if (!(await restoreAll(cluster, file))) continue;
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await Promise.all(cluster.nodes.map(waitUntilServing));
    return;
  }
  throw new Error(`none of these can be restored: ${files.join(', ')}`);
}

function mostUpToDate(revisions: ReadonlyMap<EtcdNode, number>): EtcdNode | undefined {
  const newest = Math.max(...revisions.values());
  return [...revisions.keys()].find((node) => revisions.get(node) === newest);
}

/** Resolves to the revision of each survivor's snapshot. */
async function snapshotAndStop(cluster: EtcdCluster, survivors: readonly EtcdNode[]) {
  const running: EtcdNode[] = [];
  const stopped: EtcdNode[] = [];
  for (const node of survivors) ((await node.isRunning()) ? running : stopped).push(node);
  const revisions = new Map<EtcdNode, number>();
  // Running members go first: they would exit on hearing that a forced one has removed them.
  for (const node of [...running, ...stopped]) {
    if (stopped.includes(node)) await startAlone(node);
    revisions.set(node, (await statusOf(node)).revision);
    await saveSnapshot(node, snapshotFileOf(cluster, node));
    await node.stop();
  }
  return revisions;
}

/** A member that starts without a quorum may answer nothing, so it becomes a cluster of one. */
async function startAlone(node: EtcdNode): Promise<void> {
  await node.configure({ 'force-new-cluster': 'true' });
  await node.start();
  await node.configure({ 'force-new-cluster': null });
  await waitUntilServing(node);
}

const snapshotFileOf = ({ archiveDir }: EtcdCluster, { name }: EtcdNode) =>
  `${archiveDir}/${name}.db`;

/** A running member can save a snapshot even without a quorum. */
async function saveSnapshot(node: EtcdNode, file: string): Promise<void> {
  const { exitCode, output } = await node.run('etcdctl', 'snapshot', 'save', file);
  if (exitCode !== 0) throw new Error(output);
}

/** The newest first. */
async function archivedSnapshots(cluster: EtcdCluster): Promise<string[]> {
  const names = await cluster.node('n1').list(cluster.archiveDir);
  names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return names.toReversed().map((name) => `${cluster.archiveDir}/${name}`);
}

/** False when the snapshot is damaged. */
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
