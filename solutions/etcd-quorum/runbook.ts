/** Repairs an etcd cluster, trying the mildest step first and the most drastic one last. */
import type { EtcdCluster, EtcdNode } from 'faultlab/etcd';
import { findCorrupt, reclaimSpace } from './database.ts';
import { removeStaleMembers, replace } from './members.ts';
import { rebuildCluster } from './recovery.ts';
import { waitUntilServing } from './retry.ts';

/** Afterwards every node is a voting member, and has every acknowledged write. */
export async function repair(cluster: EtcdCluster): Promise<void> {
  const { nodes } = cluster;
  const survivors: EtcdNode[] = [];
  for (const node of nodes) if (await hasData(node)) survivors.push(node);
  if (survivors.length <= nodes.length / 2) return rebuildCluster(cluster, survivors);

  for (const node of survivors) if (!(await node.isRunning())) await node.start();
  await Promise.all(survivors.map(waitUntilServing));
  const corrupt = await findCorrupt(survivors);
  const healthy = survivors.filter((node) => node !== corrupt);
  const lost = nodes.filter((node) => !healthy.includes(node));
  // A removed member exits by itself, so the corrupt one is stopped first.
  await corrupt?.stop();
  if (lost.length === 0) await removeStaleMembers(healthy);
  for (const node of lost) {
    await replace(cluster, node, healthy);
    healthy.push(node);
  }
  // From its next start on, a member forgets old revisions by itself.
  for (const node of nodes) await node.configure({ 'auto-compaction-retention': '1h' });
  await reclaimSpace(nodes);
}

async function hasData(node: EtcdNode): Promise<boolean> {
  return (await node.list('member/wal').catch(() => [])).length > 0;
}
