/** What it costs until all of ten members regard a crashed one as dead. */
import type { Benchmark } from 'faultlab';
import { awaitOperation } from '../../kit/benchmarks.ts';
import type { MembershipContract } from '../checks/types.ts';
import { CONVERGE_MS } from '../contract.ts';

export const benchmark: Benchmark<MembershipContract> = {
  nodes: 10,
  operation: 'detected crash',
  operations: 3,
  setUp: (cluster) => cluster.run(3000),
  operate(cluster, i) {
    const [crashed = '', ...others] = cluster.nodes.slice(i);
    const unaware = new Set(others);
    cluster.onEmit((node, name, view) => {
      if (name === 'view' && view.of === crashed && view.state === 'dead') unaware.delete(node);
    });
    cluster.crash(crashed);
    awaitOperation(cluster, () => unaware.size === 0, CONVERGE_MS);
  },
  reference: { messages: 365, fsyncs: 0, latencyMs: 6794 },
};
