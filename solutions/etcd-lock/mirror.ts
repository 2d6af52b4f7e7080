/**
 * Lists the keys, then watches from the next revision. After any error it continues from there on
 * the next member.
 */
import { type EtcdCluster, EtcdError, type EtcdNode, sleep } from 'faultlab/etcd';
import type { Copy } from './contract.ts';

export async function mirror(cluster: EtcdCluster, prefix: string, copy: Copy): Promise<void> {
  /** The copy is complete up to here. */
  let revision: number | undefined;

  async function follow(node: EtcdNode): Promise<never> {
    if (revision === undefined) {
      const listing = await node.range(prefix);
      await copy.reset(listing);
      revision = listing.revision;
    }
    const watch = await node.watch(prefix, { fromRevision: revision + 1, requireLeader: true });
    try {
      for (;;) {
        for (const event of await watch.next()) {
          await copy.apply(event);
          revision = event.revision;
        }
      }
    } finally {
      await watch.close();
    }
  }

  for (;;) {
    for (const node of cluster.nodes) {
      await follow(node).catch((error) => {
        if (!(error instanceof EtcdError)) throw error;
        if (error.code === 'compacted') revision = undefined;
      });
      await sleep(50);
    }
  }
}
