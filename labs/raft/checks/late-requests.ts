/**
 * Delivers stale, duplicated and overlapping requests to followers in each state of log compaction.
 * The requests are the leader's own, held back by the network, and the invariants check how the
 * follower handles them.
 */

import { without } from '../../kit/nodes.ts';
import { isLeaderMessage } from './messages.ts';
import { stateMachinesOf } from './state-machines.ts';
import { bounce, dropCampaignsOf, firstFollowerOf, lastEntryIndexOfMessage } from './steps.ts';
import type { RaftCluster, RaftMessage } from './types.ts';
import { workloadOf } from './workload.ts';

/** Most leaders resend an unanswered request within this time. */
const RESEND_MS = 1300;

const runUntilTime = (cluster: RaftCluster, atMs: number) =>
  cluster.run(Math.max(0, atMs - cluster.nowMs));

/** `lag` is the number of entries that follow the snapshot. */
export const COMPACTION_CASES = [false, true].flatMap((restarts) =>
  [0, 2].map((lag) => ({ lag, restarts })),
);

/**
 * Delivers all requests of the leader again, in any order, to one follower that has taken a
 * snapshot and to one that has installed it. Call it first in a run, so that those for an empty log
 * are included.
 */
export function redeliverAllRequests(
  cluster: RaftCluster,
  { lag, restarts }: (typeof COMPACTION_CASES)[number],
): void {
  const workload = workloadOf(cluster);
  const arrivalMs = cluster.nowMs + 3 * RESEND_MS;
  const jitterMs = 200;
  const copies = cluster.duplicate(
    { request: ['appendEntries', 'installSnapshot'] },
    () => arrivalMs - cluster.nowMs + cluster.rng.real(0, jitterMs),
    { forMs: 3 * RESEND_MS - 1 },
  );
  const crashedFollower = firstFollowerOf(cluster, workload.commit().leader);
  const nodes = without(cluster.nodes, crashedFollower);
  cluster.crash(crashedFollower);
  workload.proposeMany(workload.awaitLeader(nodes), 4);
  workload.commit({ nodes });
  for (const node of nodes) stateMachinesOf(cluster).takeSnapshot(node, { lag });
  cluster.restart(crashedFollower);
  workload.expectCaughtUp();
  copies.end();
  runUntilTime(cluster, arrivalMs);
  if (restarts)
    for (const node of without(cluster.nodes, workload.awaitLeader())) bounce(cluster, node);
  cluster.note('the followers have snapshots, and all requests from before these arrive again');
  cluster.run(jitterMs);
  workload.commit();
}

/** With `restarts`, the follower restarts after the `firstMethod` requests, before the others. */
export const OVERLAP_CASES = [false, true].flatMap((restarts) =>
  (['appendEntries', 'installSnapshot'] as const).map((firstMethod) => ({ firstMethod, restarts })),
);

/**
 * Delivers entries that are not committed yet, and a snapshot of all but the last `lag` of them.
 */
export function overlapSnapshot(
  cluster: RaftCluster,
  { firstMethod, restarts, lag }: (typeof OVERLAP_CASES)[number] & { readonly lag: number },
): void {
  const workload = workloadOf(cluster);
  const { leader, index } = workload.commit();
  const follower = firstFollowerOf(cluster, leader);
  const count = 5;
  const gapMs = 30;
  const arrivalMs = cluster.nowMs + 3 * RESEND_MS;
  let [lastSentIndex, delayedCount] = [index, 0];
  let mayCommit = false;
  stateMachinesOf(cluster).snapshotEvery = 0;
  dropCampaignsOf(cluster, cluster.nodes);
  const hasEntries = (m: RaftMessage) => lastEntryIndexOfMessage(m) > index;
  cluster.drop({
    to: without(cluster.nodes, follower),
    where: (m: RaftMessage) => hasEntries(m) && !mayCommit,
    label: `the new entries, until they are on their way to ${follower},`,
  });
  cluster.drop({
    to: follower,
    // A heartbeat between the two would tell the follower what is committed.
    where: (m: RaftMessage) =>
      isLeaderMessage(m) && (cluster.nowMs > arrivalMs - gapMs || (hasEntries(m) && mayCommit)),
    label: `requests that would tell ${follower} of the commit`,
  });
  cluster.delay(
    {
      to: follower,
      where: (m: RaftMessage) =>
        isLeaderMessage(m) && (m.method !== 'appendEntries' || hasEntries(m)),
      label: `entries and snapshots to ${follower}`,
    },
    (m) => {
      lastSentIndex = Math.max(lastSentIndex, lastEntryIndexOfMessage(m));
      const offsetMs = (m.method === firstMethod ? 0 : 2 * gapMs) + delayedCount++ / 10;
      return arrivalMs - cluster.nowMs + offsetMs;
    },
  );
  workload.proposeMany(leader, count);
  cluster.runUntil(() => lastSentIndex >= index + count, RESEND_MS);
  mayCommit = true;
  cluster.runUntil(() => workload.appliedUpTo(leader) >= index + count, RESEND_MS);
  stateMachinesOf(cluster).takeSnapshot(leader, { lag });
  cluster.note(
    `entries and a snapshot of them are late at ${follower}; ${firstMethod} arrives first`,
  );
  runUntilTime(cluster, arrivalMs + gapMs);
  if (restarts) bounce(cluster, follower);
  cluster.run(2 * gapMs);
  cluster.endMessageFaults();
  workload.commit();
}
