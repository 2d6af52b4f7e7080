/** What it costs to spread an operation to 16 nodes by gossip. */
import type { Benchmark } from 'faultlab';
import { awaitOperation } from '../../kit/benchmarks.ts';
import type { CrdtContract } from '../checks/types.ts';
import { PROPAGATION_MS } from '../contract.ts';

export const benchmark: Benchmark<CrdtContract> = {
  nodes: { g: 16 },
  operation: 'gossiped operation',
  operations: 10,
  operate(cluster, i) {
    const waiting = new Set(cluster.nodes);
    cluster.onEmit((node, _name, operation) => operation === `op${i}` && waiting.delete(node));
    cluster.invoke(cluster.rng.pick(cluster.nodes), 'publish', `op${i}`);
    awaitOperation(cluster, () => waiting.size === 0, PROPAGATION_MS);
  },
  reference: { messages: 101, fsyncs: 0, latencyMs: 592 },
};
