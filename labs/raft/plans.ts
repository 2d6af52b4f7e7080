/**
 * Random plans: what they can do, and how faults are drawn. Most faults strike the leader, and who that is shows only
 * when they do.
 */
import type { Actions, Cluster, Draw, NodeId, NodeIds, StepOf } from 'faultlab';
import { powerFailure } from '../kit/faults.ts';
import { without } from '../kit/nodes.ts';
import { type Draws, drawStep } from '../kit/plans.ts';
import { read } from './reads.ts';
import { raft } from './workload.ts';

/** Does something to the leader of that moment, if there is one. */
const toLeader = (strike: (cluster: Cluster, leader: NodeId) => void) => (cluster: Cluster) => {
  const leader = raft(cluster).leader();
  if (leader !== undefined) strike(cluster, leader);
};

export const actions = {
  propose: toLeader((cluster, leader) => raft(cluster).propose(leader)),
  snapshots(cluster, { every }: { every: number }) {
    raft(cluster).snapshotEvery = every;
  },
  isolateLeader: toLeader((cluster, leader) => cluster.isolate(leader)),
  leaderWithOne(cluster, { friend }: { friend: number }) {
    const leader = raft(cluster).leader();
    if (leader === undefined) return;
    const others = without(cluster.nodes, leader);
    const one = others[friend % others.length] as NodeId;
    cluster.partition([leader, one], without(others, one));
  },
  deafLeader: toLeader((cluster, leader) => {
    for (const node of without(cluster.nodes, leader)) cluster.cut(node, leader);
  }),
  crashLeader: toLeader((cluster, leader) => cluster.crash(leader)),
  crashLeaderAtFsync(cluster, { after }: { after: number }) {
    const leader = raft(cluster).leader();
    if (leader !== undefined) cluster.crashAt(leader, 'fsync', after);
  },
  pauseLeader: toLeader((cluster, leader) => cluster.pause(leader)),
  /** Everybody who says that they lead. */
  read(cluster) {
    const workload = raft(cluster);
    const committed = Math.max(0, ...workload.indexOf.values());
    for (const node of cluster.nodes)
      if (workload.state(node)?.role === 'leader') read(cluster, node, committed);
  },
  powerCycle: (cluster) => powerFailure(cluster),
  repair(cluster) {
    cluster.heal();
    for (const node of cluster.nodes) {
      cluster.resume(node);
      cluster.restart(node);
    }
  },
} satisfies Actions;

export type RaftStep = StepOf<typeof actions>;

const nothing = () => ({});
export const anyNode = (draw: Draw, cast: NodeIds) => ({
  node: draw.pick(Object.values<NodeId>(cast)),
});

export const FAULTS = {
  isolateLeader: nothing,
  leaderWithOne: (draw) => ({ friend: draw.int(0, 9) }),
  deafLeader: nothing,
  pauseLeader: nothing,
  crashLeader: nothing,
  crashLeaderAtFsync: (draw) => ({ after: draw.int(1, 3) }),
  isolate: anyNode,
  pause: anyNode,
  crash: anyNode,
  powerCycle: nothing,
  read: nothing,
  jumpClock: (draw, cast) => ({ ...anyNode(draw, cast), ms: draw.int(-60_000, 60_000) }),
} satisfies Draws;

export interface PlanOptions {
  readonly durationMs: number;
  readonly faults: readonly (keyof typeof FAULTS)[];
  /** A snapshot every so many entries; none when absent. */
  readonly snapshotEvery?: number;
}

/** Commands all the time, a fault every half second or so, most of them repaired before the next. */
export function drawPlan(
  [draw, cast]: readonly [Draw, NodeIds],
  { durationMs, faults, snapshotEvery }: PlanOptions,
): RaftStep[] {
  const steps: RaftStep[] = [];
  if (snapshotEvery !== undefined) steps.push({ atMs: 0, do: 'snapshots', every: snapshotEvery });
  if (draw.chance(0.5)) {
    const profile = {
      dropChance: draw.pick([0, 0.05, 0.15]),
      duplicateChance: draw.pick([0, 0.1]),
      tailChance: draw.pick([0.01, 0.1, 0.3]),
      tailMs: draw.pick([50, 300, 900]),
    };
    steps.push({ atMs: 1, do: 'network', profile });
  }
  if (draw.chance(0.4)) {
    const { node } = anyNode(draw, cast);
    steps.push({ atMs: 2, do: 'disk', node, profile: { fsyncMs: draw.pick([5, 20, 60]) } });
  }
  for (let atMs = 300; atMs < durationMs; atMs += draw.int(20, 60))
    steps.push({ atMs, do: 'propose' });
  for (let atMs = 600; atMs < durationMs; atMs += draw.int(250, 900)) {
    steps.push(drawStep(FAULTS, { atMs, do: draw.pick(faults) }, [draw, cast]));
    if (draw.chance(0.8)) steps.push({ atMs: atMs + draw.int(100, 700), do: 'repair' });
  }
  return steps;
}
