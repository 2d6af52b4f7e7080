/** What a put costs. */
import { type Benchmark, beginCall } from 'faultlab';
import type { KvServerContract } from '../checks/types.ts';
import { SERVER } from '../contract.ts';

export const benchmark: Benchmark<KvServerContract> = {
  nodes: { n: 1, c: 1 },
  operation: 'put',
  operate: (cluster, i) => beginCall(cluster, cluster.ids.c1, 'put', `key${i}`, 'a', 0).result(),
  fault: {
    text: 'a partition of 1 s',
    inject(cluster) {
      cluster.isolate(SERVER);
      cluster.after(1000, () => cluster.heal());
    },
  },
  reference: { messages: 2, fsyncs: 0, latencyMs: 4.4, recoveryMs: 1197 },
};
