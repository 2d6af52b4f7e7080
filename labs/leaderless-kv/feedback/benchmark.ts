/** What a put costs on five nodes, at the level `quorum`. */
import { type Benchmark, beginCall, type NodeId } from 'faultlab';
import { ownersOf } from '../checks/placement.ts';
import type { LeaderlessContract } from '../checks/types.ts';

export const benchmark: Benchmark<LeaderlessContract> = {
  nodes: 5,
  operation: 'put',
  setUp: (cluster) => cluster.run(100),
  operate(cluster, i) {
    const key = `key${i}`;
    const owner = ownersOf(cluster, key).find((node) => cluster.isUp(node)) as NodeId;
    return beginCall(cluster, owner, 'put', key, 'a', '', 'quorum').result();
  },
  fault: { text: 'a node crashes', inject: (cluster) => cluster.crash(cluster.ids.n2) },
  reference: { messages: 4, fsyncs: 3, latencyMs: 5.5, recoveryMs: 4.9 },
};
