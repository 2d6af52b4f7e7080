/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { type Cluster, defineScenarios } from 'faultlab';
import type { RaftNode, RaftOutputs, RaftRpcs, RaftState } from './contract.ts';

type Raft = { methods: RaftNode; rpcs: RaftRpcs; outputs: RaftOutputs; state: RaftState };

function awaitLeader(cluster: Cluster<Raft>, nodes: readonly string[]): string {
  const findLeader = () => nodes.find((node) => cluster.inspect(node)?.role === 'leader');
  cluster.runUntil(() => findLeader() !== undefined, 5000);
  return findLeader() ?? assert.fail(`no leader among ${nodes}`);
}

export default defineScenarios<Raft>([
  {
    title: 'a leader that is cut off loses its entry',
    part: 'B',
    nodes: 3,
    run(cluster) {
      const appliedCommands = new Set<string | null>();
      cluster.onEmit(
        (_node, name, entry) => name === 'apply' && appliedCommands.add(entry.command),
      );
      const oldLeader = awaitLeader(cluster, cluster.nodes);
      cluster.isolate(oldLeader);
      cluster.invoke(oldLeader, 'propose', 'lost');
      const others = cluster.nodes.filter((node) => node !== oldLeader);
      cluster.invoke(awaitLeader(cluster, others), 'propose', 'kept');
      cluster.run(1000);
      cluster.heal();
      cluster.run(2000);
      assert.deepEqual([appliedCommands.has('lost'), appliedCommands.has('kept')], [false, true]);
    },
  },
]);
