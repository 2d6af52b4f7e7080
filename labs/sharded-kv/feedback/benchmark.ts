/** What a put costs in a group of three. */
import { type Benchmark, beginCall } from 'faultlab';
import { leaderAmong } from '../../kit/nodes.ts';
import type { ShardedKvContract } from '../checks/types.ts';

const GROUP = ['p1', 'p2', 'p3'];

export const benchmark: Benchmark<ShardedKvContract> = {
  nodes: { k: 3, p: 3, c: 1 },
  operation: 'put',
  setUp: (cluster) => beginCall(cluster, cluster.ids.c1, 'join', { p: GROUP }).result(),
  operate: (cluster, i) => beginCall(cluster, cluster.ids.c1, 'put', 'key', `${i}.`).result(),
  fault: {
    text: 'the leader of the group crashes',
    inject: (cluster) => cluster.crash(leaderAmong(cluster, GROUP) ?? 'p1'),
  },
  reference: { messages: 8.4, fsyncs: 3, latencyMs: 8.4, recoveryMs: 310 },
};
