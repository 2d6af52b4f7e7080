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
    const [victim = '', ...others] = cluster.nodes.slice(i);
    const pendingObservers = new Set(others);
    cluster.onEmit((node, name, view) => {
      if (name === 'view' && view.of === victim && view.state === 'dead')
        pendingObservers.delete(node);
    });
    cluster.crash(victim);
    awaitOperation(cluster, () => pendingObservers.size === 0, CONVERGE_MS);
  },
  reference: { messages: 470, fsyncs: 0, latencyMs: 6397 },
};
