/** A watch that misses nothing. You write this. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Copy } from './contract.ts';

/** Keeps a copy of all keys with this prefix up to date, by asking any members. Never returns. */
export async function mirror(cluster: EtcdCluster, prefix: string, copy: Copy): Promise<void> {
  // TODO(B): list the keys, then watch. Members crash, hang, get partitioned, and compact history.
  void [cluster, prefix, copy];
}
