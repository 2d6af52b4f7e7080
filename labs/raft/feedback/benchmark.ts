/** What it costs to commit a command on five nodes. */
import type { Benchmark } from 'faultlab';
import { awaitOperation } from '../../kit/benchmarks.ts';
import { leaderAmong } from '../../kit/nodes.ts';
import type { RaftCluster, RaftContract } from '../checks/types.ts';

const WAIT_MS = 5000;

function awaitLeader(cluster: RaftCluster): string {
  awaitOperation(cluster, () => leaderAmong(cluster, cluster.nodes) !== undefined, WAIT_MS);
  return leaderAmong(cluster, cluster.nodes) ?? cluster.ids.n1;
}

export const benchmark: Benchmark<RaftContract> = {
  nodes: 5,
  operation: 'command',
  operate(cluster, i) {
    const leader = awaitLeader(cluster);
    const index = cluster.invoke(leader, 'propose', `command${i}`)?.index ?? 0;
    awaitOperation(cluster, () => (cluster.inspect(leader)?.lastApplied ?? 0) >= index, WAIT_MS);
  },
  fault: { text: 'the leader crashes', inject: (cluster) => cluster.crash(awaitLeader(cluster)) },
  reference: { messages: 8.5, fsyncs: 4.8, latencyMs: 5.7, recoveryMs: 189 },
};
