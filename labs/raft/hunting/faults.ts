/** What the plans of all hunts can do, beyond those of the scenarios. */
import type { Actions, Cluster, NodeId } from 'faultlab';
import { restartAll } from '../../kit/faults.ts';
import { actions as known } from '../plans.ts';
import { raft } from '../workload.ts';
import { readActions } from './extensions.ts';

interface OnNode {
  readonly node: NodeId;
}

/** Off and on again at once: what was in memory is gone while the others still count on it. */
export function bounce(cluster: Cluster, { node }: OnNode): void {
  cluster.crash(node);
  cluster.restart(node);
}

export const actions = {
  ...known,
  ...readActions,
  oneWay: (cluster, { from, to }: { from: NodeId; to: NodeId }) => cluster.cut(from, to),
  slowDisk: (cluster, { node, fsyncMs }: OnNode & { fsyncMs: number }) =>
    cluster.disk(node, { fsyncMs }),
  bounce,
  /** Several commands at once, each with so many characters more than its name. */
  burst(cluster, { commands, characters }: { commands: number; characters: number }) {
    const workload = raft(cluster);
    const leader = workload.leader();
    const ballast = characters > 0 ? ` ${'x'.repeat(characters)}` : '';
    for (let i = 0; leader !== undefined && i < commands; i++)
      workload.propose(leader, workload.newCommand() + ballast);
  },
  /** Only a bare majority is ever up, and never the same one for long (Figure 8). */
  replaceLeader(cluster, { node }: OnNode) {
    const leader = raft(cluster).leader();
    const up = cluster.nodes.filter((id) => cluster.isUp(id));
    const bare = Math.floor(cluster.nodes.length / 2) + 1;
    if (leader !== undefined) cluster.crash(leader);
    if (up.length > bare) return;
    const down = cluster.nodes.filter((id) => id !== leader && !cluster.isUp(id));
    cluster.restart(down.find((id) => id === node) ?? down[0] ?? node);
  },
  /** Before a node that wakes up has heard any news. */
  repairAndRead(cluster) {
    known.repair(cluster);
    readActions.read(cluster);
  },
  revive: (cluster) => restartAll(cluster),
} satisfies Actions;
