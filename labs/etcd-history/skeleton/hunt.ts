/** A test that brings out the flaw of a client, whichever it is. You write this. */
import type { EtcdCluster } from 'faultlab/etcd';
import type { Harness } from './contract.ts';

/** Asks for operations and causes faults, so that the history is not linearizable afterwards. */
export async function hunt(cluster: EtcdCluster, bench: Harness): Promise<void> {
  for (const { name } of cluster.nodes) {
    await bench.ask(name, { kind: 'put', key: 'x', value: name });
    cluster.log(await bench.ask(name, { kind: 'get', key: 'x' }));
  }
  // TODO(B): in calm weather every client looks right. Which fault brings out which flaw?
}
