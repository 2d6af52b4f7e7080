/**
 * Lists the keys, then watches from the next revision. After any error it continues from there on
 * the next member.
 */
import { type EtcdCluster, EtcdError, type EtcdNode, sleep } from 'faultlab/etcd';
import type { Copy } from './contract.ts';

const IDLE_MS = 1000;
const PROBE_TIMEOUT_MS = 1500;

export async function mirror(cluster: EtcdCluster, prefix: string, copy: Copy): Promise<void> {
  /** The copy is complete up to here. */
  let revision: number | undefined;

  async function follow(node: EtcdNode): Promise<never> {
    if (revision === undefined) {
      const listing = await node.range(prefix);
      await copy.reset(listing);
      revision = listing.revision;
    }
    const watch = await node.watch(prefix, { fromRevision: revision + 1 });
    try {
      for (;;) {
        const events = await watch.next({ withinMs: IDLE_MS });
        // An idle watch may mean a hung or partitioned member, where a linearizable read fails.
        if (events.length === 0) await node.get(prefix, { withinMs: PROBE_TIMEOUT_MS });
        for (const event of events) {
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
