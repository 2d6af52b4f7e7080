/**
 * Delivers stale, duplicated and overlapping requests to followers in each state of log compaction.
 * The requests are the leader's own, held back by the network, and the invariants check how the
 * follower handles them.
 */

import { without } from '../../kit/nodes.ts';
import { isLeaderMessage } from './messages.ts';
import { bounce } from './plans/hunt-actions.ts';
import { machinesOf } from './state-machines.ts';
import { firstFollowerOf, isCampaign, lastIndexIn } from './steps.ts';
import type { RaftCluster } from './types.ts';
import { RECOVERY_COMMIT_WITHIN_MS, raft } from './workload.ts';

/** Most leaders have repeated an unanswered request by then. */
const RESEND_MS = 1300;

const runTo = (cluster: RaftCluster, atMs: number) =>
  cluster.run(Math.max(0, atMs - cluster.nowMs));

/** `lag` is the number of entries that follow the snapshot. */
export const COMPACTED_LOGS = [false, true].flatMap((restarts) =>
  [0, 2].map((lag) => ({ lag, restarts })),
);

/**
 * Delivers all requests of the leader again, in any order, to one follower that has taken a snapshot
 * and to one that has installed it. Call it first in a run, so that those for an empty log are included.
 */
export function duplicateHistory(
  cluster: RaftCluster,
  { lag, restarts }: (typeof COMPACTED_LOGS)[number],
): void {
  const workload = raft(cluster);
  const arrivesMs = cluster.nowMs + 3 * RESEND_MS;
  const spreadMs = 200;
  cluster.filter((m) =>
    isLeaderMessage(m) && cluster.nowMs < arrivesMs
      ? { duplicateAfterMs: arrivesMs - cluster.nowMs + cluster.draw.real(0, spreadMs) }
      : undefined,
  );
  const absent = firstFollowerOf(cluster, workload.commit().leader);
  const nodes = without(cluster.nodes, absent);
  cluster.crash(absent);
  workload.proposeMany(workload.elect(nodes), 4);
  workload.commit({ nodes });
  for (const node of nodes) machinesOf(cluster).takeSnapshot(node, { lag });
  cluster.restart(absent);
  workload.expectCaughtUp();
  cluster.filter(undefined);
  runTo(cluster, arrivesMs);
  if (restarts)
    for (const node of without(cluster.nodes, workload.elect())) bounce(cluster, { node });
  cluster.note('the followers have snapshots, and all requests from before these arrive again');
  cluster.run(spreadMs);
  workload.commit();
}

/** The follower may restart between the first requests and the second. */
export const OVERLAPS = [false, true].flatMap((restarts) =>
  (['appendEntries', 'installSnapshot'] as const).map((first) => ({ first, restarts })),
);

/** Delivers entries that are not committed yet, and a snapshot of all but the last `lag` of them. */
export function overlapSnapshot(
  cluster: RaftCluster,
  { first, restarts, lag }: (typeof OVERLAPS)[number] & { readonly lag: number },
): void {
  const workload = raft(cluster);
  const { leader, index } = workload.commit();
  const follower = firstFollowerOf(cluster, leader);
  const count = 5;
  const gapMs = 30;
  const arrivesMs = cluster.nowMs + 3 * RESEND_MS;
  let [sentUpTo, heldCount] = [index, 0];
  let mayCommit = false;
  machinesOf(cluster).snapshotEvery = 0;
  cluster.filter((m) => {
    if (isCampaign(m)) return 'drop';
    if (!isLeaderMessage(m)) return undefined;
    const hasEntries = lastIndexIn(m) > index;
    if (m.to !== follower) return hasEntries && !mayCommit ? 'drop' : undefined;
    // A heartbeat between the two would tell the follower what is committed.
    if (cluster.nowMs > arrivesMs - gapMs || (hasEntries && mayCommit)) return 'drop';
    if (m.method === 'appendEntries' && !hasEntries) return undefined;
    sentUpTo = Math.max(sentUpTo, lastIndexIn(m));
    const orderMs = (m.method === first ? 0 : 2 * gapMs) + heldCount++ / 10;
    return arrivesMs - cluster.nowMs + orderMs;
  });
  workload.proposeMany(leader, count);
  cluster.runUntil(() => sentUpTo >= index + count, RESEND_MS);
  mayCommit = true;
  cluster.runUntil(() => workload.appliedUpTo(leader) >= index + count, RESEND_MS);
  machinesOf(cluster).takeSnapshot(leader, { lag });
  cluster.note(`entries and a snapshot of them are late at ${follower}; ${first} arrives first`);
  runTo(cluster, arrivesMs + gapMs);
  if (restarts) bounce(cluster, { node: follower });
  cluster.run(2 * gapMs);
  cluster.filter(undefined);
  workload.commit({ withinMs: RECOVERY_COMMIT_WITHIN_MS });
}
