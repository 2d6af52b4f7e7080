/** A test that exposes a client's bug, whichever bug it has. You write this. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness } from './contract.ts';

/** Invokes operations and injects faults, so that the history is not linearizable afterwards. */
export async function hunt(cluster: EtcdCluster, harness: Harness): Promise<void> {
  for (const { name } of cluster.nodes) {
    await harness.invoke(name, { kind: 'put', key: 'x', value: name });
    cluster.log(await harness.invoke(name, { kind: 'get', key: 'x' }));
  }
  // TODO(B): without faults every client looks correct. Which fault exposes which flaw?
}
