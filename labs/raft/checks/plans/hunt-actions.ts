/** The plan actions that hunts have in addition to those of the scenarios. */

import type { Actions, NodeId } from 'faultlab';
import { restartAll } from '../../../kit/faults.ts';
import { readOnLeaders } from '../reads.ts';
import type { RaftCluster } from '../types.ts';
import { workloadOf } from '../workload.ts';
import { actions as scenarioActions } from './steady-load.ts';

interface NodeArgs {
  readonly node: NodeId;
}

/** Crashes a node and restarts it at once, before the others can notice that it was down. */
export function bounce(cluster: RaftCluster, { node }: NodeArgs): void {
  cluster.crash(node);
  cluster.restart(node);
}

export const actions = {
  ...scenarioActions,
  oneWay: (cluster, { from, to }: { from: NodeId; to: NodeId }) => cluster.cut(from, to),
  slowDisk: (cluster, { node, fsyncMs }: NodeArgs & { fsyncMs: number }) =>
    cluster.disk(node, { fsyncMs }),
  bounce,
  /** Proposes several commands at once, each padded with `characters` characters. */
  burst(cluster, { commands, characters }: { commands: number; characters: number }) {
    const workload = workloadOf(cluster);
    const leader = workload.leader();
    const padding = characters > 0 ? ` ${'x'.repeat(characters)}` : '';
    for (let i = 0; leader !== undefined && i < commands; i++)
      workload.propose(leader, workload.newCommand() + padding);
  },
  /**
   * Crashes the leader and restarts another node, so that only a bare majority is up (Figure 8).
   */
  replaceLeader(cluster, { node }: NodeArgs) {
    const leader = workloadOf(cluster).leader();
    const runningNodes = cluster.nodes.filter((id) => cluster.isUp(id));
    const quorum = Math.floor(cluster.nodes.length / 2) + 1;
    if (leader !== undefined) cluster.crash(leader);
    if (runningNodes.length > quorum) return;
    const crashedNodes = cluster.nodes.filter((id) => id !== leader && !cluster.isUp(id));
    cluster.restart(crashedNodes.find((id) => id === node) ?? crashedNodes[0] ?? node);
  },
  /** Reads right after the repair, before a resumed node has received any message. */
  repairAndRead(cluster) {
    scenarioActions.repair(cluster);
    readOnLeaders(cluster);
  },
  restartCrashedNodes: (cluster) => restartAll(cluster),
} satisfies Actions;
