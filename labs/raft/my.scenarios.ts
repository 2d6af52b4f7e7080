/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants watch
 * each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { type Cluster, defineScenarios } from 'faultlab';
import type { RaftNode, RaftOutputs, RaftRpcs, RaftState } from './contract.ts';

type Raft = { methods: RaftNode; rpcs: RaftRpcs; outputs: RaftOutputs; state: RaftState };

function awaitLeader(cluster: Cluster<Raft>, nodes: readonly string[]): string {
  const find = () => nodes.find((node) => cluster.inspect(node)?.role === 'leader');
  cluster.runUntil(() => find() !== undefined, 5000);
  return find() ?? assert.fail(`no leader among ${nodes}`);
}

export default defineScenarios<Raft>([
  {
    title: 'a leader that is cut off loses its entry',
    part: 'B',
    nodes: 3,
    run(cluster) {
      const applied = new Set<string | null>();
      cluster.onEmit((_node, name, entry) => name === 'apply' && applied.add(entry.command));
      const old = awaitLeader(cluster, cluster.nodes);
      cluster.isolate(old);
      cluster.invoke(old, 'propose', 'lost');
      const others = cluster.nodes.filter((node) => node !== old);
      cluster.invoke(awaitLeader(cluster, others), 'propose', 'kept');
      cluster.run(1000);
      cluster.heal();
      cluster.run(2000);
      assert.deepEqual([applied.has('lost'), applied.has('kept')], [false, true]);
    },
  },
]);
