/** Changes of membership, one at a time, in a cluster that has a quorum. */
import type { EtcdCluster, EtcdNode } from 'faultlab/etcd';
import { retry, waitUntilServing } from './retry.ts';

/** Makes `node` a new member with an empty disk. Of the old members, only the `healthy` stay. */
export async function replace(
  cluster: EtcdCluster,
  node: EtcdNode,
  healthy: readonly EtcdNode[],
): Promise<void> {
  const contact = healthy[0] as EtcdNode;
  const nodeAt = (url: string) => cluster.nodes.find(({ peerUrl }) => peerUrl === url);
  if (await node.isRunning()) await node.stop();
  await node.remove();

  // Remove first: a member that will never vote still counts for the size of a majority.
  await removeStaleMembers(healthy);
  await retry(`${node.name} is added`, async () => {
    const isMember = (await contact.members()).some(({ peerUrl }) => peerUrl === node.peerUrl);
    if (!isMember) await contact.addMember(node.peerUrl);
  });

  // The new member checks its list against that of an arbitrary peer, so all peers must have
  // applied the change.
  if (healthy.length > 1) await Promise.all(healthy.map(waitUntilServing));
  const members = await retry('the members are listed', () => contact.members());
  const urls = members.map(({ peerUrl }) => peerUrl);
  await node.configure({
    'initial-cluster': urls.map((url) => `${nodeAt(url)?.name}=${url}`).join(','),
    'initial-cluster-state': 'existing',
  });
  await node.start();
  await waitUntilServing(node);
}

/** Removes all members but the healthy ones: etcd adds nobody while a voting member is missing. */
export async function removeStaleMembers(healthy: readonly EtcdNode[]): Promise<void> {
  const contact = healthy[0] as EtcdNode;
  const urls = healthy.map(({ peerUrl }) => peerUrl);
  await retry('the old members are removed', async () => {
    for (const member of await contact.members()) {
      const isStale = !urls.includes(member.peerUrl);
      if (isStale) await contact.removeMember(member.id);
    }
  });
}
