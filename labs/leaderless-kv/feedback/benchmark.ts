/** What a put costs on five nodes, at the level `quorum`. */
import { type Benchmark, beginCall } from 'faultlab';
import type { LeaderlessContract } from '../checks/types.ts';

export const benchmark: Benchmark<LeaderlessContract> = {
  nodes: 5,
  operation: 'put',
  setUp: (cluster) => cluster.run(100),
  operate: (cluster, i) =>
    beginCall(cluster, cluster.ids.n1, 'put', `key${i}`, 'a', '', 'quorum').result(),
  fault: { text: 'a node crashes', inject: (cluster) => cluster.crash(cluster.ids.n2) },
  reference: { messages: 4.8, fsyncs: 3.4, latencyMs: 5.9, recoveryMs: 6.9 },
};
