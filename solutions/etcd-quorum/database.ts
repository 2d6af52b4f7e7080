/** Handles corruption and a full quota: problems in the database files that Raft does not see. */
import { type EtcdError, type EtcdNode, until } from 'faultlab/etcd';
import { QUOTA_BYTES } from './contract.ts';
import { retry, statusOf, waitUntilServing } from './retry.ts';

/**
 * Finds the member whose hash differs from all others. With fewer than three members there is no
 * majority to compare with, so it finds none.
 */
export async function findCorrupt(nodes: readonly EtcdNode[]): Promise<EtcdNode | undefined> {
  if (nodes.length < 3) return undefined;
  // Clients keep writing, so the copies are compared at one revision that all have reached.
  const revision = Math.min(...(await Promise.all(nodes.map(waitUntilServing))));
  const hashes = await Promise.all(
    nodes.map((node) => retry(`${node.name} gives its hash`, () => node.hash(revision))),
  );
  const isOutlier = (hash: number) => hashes.indexOf(hash) === hashes.lastIndexOf(hash);
  return nodes[hashes.findIndex(isOutlier)];
}

export async function reclaimSpace(nodes: readonly EtcdNode[]): Promise<void> {
  const contact = nodes[0] as EtcdNode;
  const { alarms, revision } = await statusOf(contact);
  if (!alarms.includes('NOSPACE')) return;
  await retry('old versions are forgotten', () => contact.compact(revision).catch(ignoreCompacted));
  for (const node of nodes) await shrink(node);
  await retry('the alarm is cleared', () => contact.disarm());
}

function ignoreCompacted(error: EtcdError): void {
  if (error.code !== 'compacted') throw error;
}

/** Compaction is asynchronous on each member, so the first defragmentation may free too little. */
async function shrink(node: EtcdNode): Promise<void> {
  const tryToShrink = async () => {
    await retry(`${node.name} is defragmented`, () => node.defragment());
    return (await statusOf(node)).dbBytes <= QUOTA_BYTES / 2;
  };
  await until(`${node.name} has room`, tryToShrink, { withinMs: 30_000 });
}
