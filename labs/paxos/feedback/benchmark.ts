/** What it costs to choose a command with five acceptors and three replicas. */
import type { Benchmark } from 'faultlab';
import { awaitOperation } from '../../kit/benchmarks.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import { replicasIn } from '../contract.ts';

const TIMEOUT_MS = 10_000;

function awaitLeader(cluster: PaxosCluster): string {
  const findLeader = () =>
    replicasIn(cluster.nodes).find((id) => cluster.inspect(id)?.role === 'leader');
  awaitOperation(cluster, () => findLeader() !== undefined, TIMEOUT_MS);
  return findLeader() ?? cluster.ids.r1;
}

function appliedValues(cluster: PaxosCluster): ReadonlySet<unknown> {
  return cluster.state('benchmark', () => {
    const values = new Set<unknown>();
    cluster.onEmit((_node, _name, { value }) => values.add(value));
    return values;
  });
}

export const benchmark: Benchmark<PaxosContract> = {
  nodes: { a: 5, r: 3 },
  operation: 'command',
  operate(cluster, i) {
    const applied = appliedValues(cluster);
    cluster.invoke(awaitLeader(cluster), 'propose', `command${i}`);
    awaitOperation(cluster, () => applied.has(`command${i}`), TIMEOUT_MS);
  },
  fault: { text: 'the leader crashes', inject: (cluster) => cluster.crash(awaitLeader(cluster)) },
  reference: { messages: 10.4, fsyncs: 12.5, latencyMs: 6.4, recoveryMs: 372 },
};
