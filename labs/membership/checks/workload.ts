/** The events of the envelope, as the swarm performs them. */
import { endAfter, endFaults, type NodeId, type Rng } from 'faultlab';
import type { GroupEvent } from './envelope.ts';
import { isJoiningNode } from './ground-truth.ts';
import { groupOf } from './group.ts';
import { LOSS_CHANCE } from './limits.ts';
import type { MembershipCluster } from './types.ts';

const DAY_MS = 86_400_000;

/** Holds the newcomers back, and sets the wall clock of each member that restarts. */
export function prepareGroup(cluster: MembershipCluster): void {
  groupOf(cluster).deferJoiningNodes();
  const bootedNodes = new Set<NodeId>();
  cluster.onBoot((node) => {
    if (bootedNodes.has(node) && cluster.seed % 3 === 0)
      cluster.jumpClock(node, cluster.rng.pick([-DAY_MS, DAY_MS]));
    bootedNodes.add(node);
  });
}

/** Begins an event, and returns the member that it concerns. */
export function beginEvent(
  cluster: MembershipCluster,
  { event, forMs }: GroupEvent,
  rng: Rng,
): NodeId | undefined {
  const group = groupOf(cluster);
  // The order is drawn from all members, so that shrinking other steps away seldom changes it.
  const members = rng.shuffle(cluster.nodes);
  switch (event) {
    case 'a member is paused': {
      const node = members.find((member) => group.truth.isRunning(member));
      if (node !== undefined) group.schedulePause(node, forMs);
      return node;
    }
    case 'the network is cut in parts': {
      const splitPoints = [0, rng.int(1, members.length - 1), members.length];
      if (rng.chance(0.3)) splitPoints.push(rng.int(1, members.length - 1));
      const boundaries = [...new Set(splitPoints)].sort((a, b) => a - b);
      group.partition(...boundaries.slice(1).map((end, i) => members.slice(boundaries[i], end)));
      endAfter(cluster, forMs, () => group.heal());
      return members[0];
    }
    case 'a tenth of all messages is lost':
      setLossy(cluster, true);
      endAfter(cluster, forMs, () => setLossy(cluster, false));
      return undefined;
    case 'a member leaves': {
      const node = members.find((member) => group.canLeave(member));
      if (node !== undefined) group.scheduleLeave(node, rng.chance(0.7) ? 0 : forMs);
      return node;
    }
    case 'a member joins or returns': {
      const downNodes = members.filter((member) => !cluster.isUp(member));
      const node =
        downNodes.find((member) => isJoiningNode(member) || rng.chance(0.5)) ?? downNodes[0];
      if (node !== undefined) cluster.restart(node);
      return node;
    }
  }
}

/** Stops message loss, but leaves the current pauses and partition in place. */
export function freezeFaults(cluster: MembershipCluster): void {
  endFaults(cluster);
  setLossy(cluster, false);
  const group = groupOf(cluster);
  const pausedNodes = cluster.nodes.filter((node) => cluster.isPaused(node));
  if (pausedNodes.length > 0) cluster.note(`the pause of ${pausedNodes.join(', ')} goes on`);
  if (group.truth.isPartitioned) cluster.note('the partition goes on');
  group.awaitDepartures();
}

/** Skips redundant updates, because each update adds a line to the story. */
function setLossy(cluster: MembershipCluster, isLossy: boolean): void {
  const network = cluster.state('loss', () => ({ isLossy: false }));
  if (network.isLossy !== isLossy) cluster.network({ dropChance: isLossy ? LOSS_CHANCE : 0 });
  network.isLossy = isLossy;
}
