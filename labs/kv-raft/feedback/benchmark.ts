/** What a put costs on three servers. */
import { type Benchmark, beginCall } from 'faultlab';
import { leaderAmong } from '../../kit/nodes.ts';
import type { KvRaftContract } from '../checks/types.ts';

export const benchmark: Benchmark<KvRaftContract> = {
  nodes: { n: 3, c: 1 },
  operation: 'put',
  operate: (cluster, i) => beginCall(cluster, cluster.ids.c1, 'put', 'key', `${i}.`).result(),
  fault: {
    text: 'the leader crashes',
    inject: (cluster) => cluster.crash(leaderAmong(cluster, cluster.nodes) ?? cluster.ids.n1),
  },
  reference: { messages: 6.7, fsyncs: 3, latencyMs: 8.4, recoveryMs: 311 },
};
