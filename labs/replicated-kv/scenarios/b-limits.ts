/**
 * Part B at its limits: larger clusters, long absences, and faults while a snapshot is installed.
 */
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { awaitMessage } from '../../kit/watch.ts';
import { MESSAGE_DELAY_MAX_MS, SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { EDGE_CASE_PAIRS } from '../checks/keys.ts';
import { CONVERGE_WITHIN_MS, RECOVERY_WITHIN_MS, REPLICATION_LAG_MS } from '../checks/limits.ts';
import { expectDurableOnAllReplicas, expectRecovered } from '../checks/recovery.ts';
import { followerSwarm } from '../checks/replica-swarm.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import { PART_B_SWARM_SEEDS } from '../checks/seeds.ts';
import {
  copiesNeeded,
  powerCycle,
  putUntilCompacted,
  restartSlowly,
  startInMode,
} from '../checks/steps.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';

const MODES = ['quorum', 'quorum', 'sync', 'sync'] as const;
/** The times between puts while too many followers are away. A primary must never give up. */
const PUT_INTERVALS_MS = [1000, 5000, 24_000];
/** An eager primary has sent an unanswered snapshot again by then. */
const RESEND_WITHIN_MS = 150;

type Fault = (cluster: Cluster<ReplicatedKvContract>, follower: NodeId) => void;

const crashAt =
  (boundary: 'write' | 'fsync', ordinal: number): Fault =>
  (cluster, follower) => {
    cluster.setCrashMode(follower, ordinal % 2 ? 'torn' : 'lose');
    cluster.crashAt(follower, boundary, ordinal);
  };

const dropInstall: Fault = (cluster) => cluster.drop({ request: 'install' }, { times: 1 });
const dropInstallReply: Fault = (cluster) => cluster.drop({ reply: 'install' }, { times: 1 });

/**
 * The failures last until the snapshot has arrived twice, wherever the primary is in its retries.
 */
const failFsyncs: Fault = (cluster, follower) => cluster.failFsyncs(follower, 600);

/** The primary sends the snapshot again before the first one is durable. */
const slowDisk: Fault = (cluster, follower) => {
  cluster.disk(follower, { fsyncMs: 300 });
  cluster.after(400, () => cluster.disk(follower, { fsyncMs: 1 }));
};

/** The snapshot arrives while the follower still reads its log. */
const slowBoot: Fault = (cluster, follower) => {
  cluster.crash(follower);
  restartSlowly(cluster, follower, 300);
};

/** The follower boots with the snapshot as the last record of its log. */
const crashAfterReply: Fault = (cluster, follower) =>
  cluster.crashAt(follower, 'send', 1, 'install.reply');

/** The faults injected as a follower rejoins, one for each absence. */
const INSTALL_FAULTS: readonly (readonly Fault[])[] = [
  [crashAt('write', 1), crashAt('fsync', 2), dropInstall, failFsyncs, slowBoot],
  [crashAt('fsync', 1), crashAt('write', 2), dropInstallReply, slowDisk, crashAfterReply],
  [crashAt('write', 3), crashAt('fsync', 3), crashAt('write', 4)],
  // No faults. This entry only adds a fourth seed, so that the last of `REORDERINGS` runs.
  [],
];

/**
 * The first snapshot for `follower` arrives after a second one, and after entries that the follower
 * has confirmed and compacted. All other messages to it are dropped by then, so its disk shows the
 * effect of the stale snapshot.
 */
function deliverInstallLate(cluster: Cluster<ReplicatedKvContract>, follower: NodeId): void {
  const workload = replicaWorkload(cluster);
  const { c1 } = cluster.ids;
  cluster.isolate(follower);
  putUntilCompacted(cluster, c1);
  const delay = cluster.delay({ request: 'install' }, MESSAGE_DELAY_MAX_MS, { times: 1 });
  cluster.heal();
  // The time limit counts from the last fault, which is the delay of that snapshot.
  cluster.runUntil(() => delay.count > 0, CONVERGE_WITHIN_MS);
  const arrivalMs = cluster.nowMs + MESSAGE_DELAY_MAX_MS;
  workload.expectConverged();
  workload.expectPut(c1, 'late', `${follower} has caught up`, RECOVERY_WITHIN_MS);
  putUntilCompacted(cluster, c1, follower);
  workload.expectConverged();
  cluster.run(REPLICATION_LAG_MS);
  // A cut would also lose the delayed snapshot.
  cluster.drop({ to: follower });
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs) + REPLICATION_LAG_MS);
  powerCycle(cluster, follower);
  workload.expectConverged(workload.replicas, 0);
  cluster.endMessageFaults();
}

/**
 * The follower catches up from one snapshot and from entries, and reboots. A newer snapshot then
 * arrives late: it is beyond the follower's commit index, and yet a prefix of its log.
 */
function installPrefixAfterBoot(cluster: Cluster<ReplicatedKvContract>, follower: NodeId): void {
  const workload = replicaWorkload(cluster);
  const { c1 } = cluster.ids;
  cluster.isolate(follower);
  putUntilCompacted(cluster, c1);
  const first = cluster.delay({ request: 'install' }, RESEND_WITHIN_MS, { times: 1 });
  cluster.delay({ request: 'install' }, MESSAGE_DELAY_MAX_MS, { skip: 1, times: 1 });
  cluster.heal();
  cluster.runUntil(() => first.count > 0, RECOVERY_WITHIN_MS);
  workload.expectPut(c1, 'hot1', `only ${follower} is behind`);
  cluster.run(RESEND_WITHIN_MS);
  cluster.endMessageFaults();
  workload.expectPut(c1, 'late', `only ${follower} is behind`);
  workload.expectConverged(workload.replicas, RECOVERY_WITHIN_MS);
  cluster.run(REPLICATION_LAG_MS);
  cluster.drop({ to: follower });
  powerCycle(cluster, follower);
  cluster.run(MESSAGE_DELAY_MAX_MS);
  cluster.endMessageFaults();
}

/** A copy of an append arrives when the follower has compacted its entries. */
function duplicateAppendLate(cluster: Cluster<ReplicatedKvContract>, follower: NodeId): void {
  const { c1 } = cluster.ids;
  cluster.duplicate({ request: 'append', to: follower }, MESSAGE_DELAY_MAX_MS);
  replicaWorkload(cluster).expectPut(c1, 'hot1', `${follower} has caught up`);
  cluster.run(REPLICATION_LAG_MS);
  cluster.endMessageFaults();
  putUntilCompacted(cluster, c1, follower);
  cluster.run(MESSAGE_DELAY_MAX_MS);
}

/** A snapshot arrives during the slow fsync of earlier entries, which then fails. */
function installDuringFailingFsync(cluster: Cluster<ReplicatedKvContract>, follower: NodeId): void {
  cluster.disk(follower, { fsyncMs: SLOWEST_FSYNC_MS });
  cluster.failNextFsync(follower);
  putUntilCompacted(cluster, cluster.ids.c1);
  cluster.disk(follower, { fsyncMs: 1 });
  cluster.run(2 * SLOWEST_FSYNC_MS);
  powerCycle(cluster, follower);
}

/** Races between a snapshot and log entries. */
const REORDERINGS: readonly Fault[] = [
  duplicateAppendLate,
  installDuringFailingFsync,
  deliverInstallLate,
  installPrefixAfterBoot,
];

export const replicationLimitScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'B10',
    title: 'four or five replicas: a put waits for as many as the mode demands, however long',
    points: 1,
    nodes: { n: 4, v: 1, c: 2 },
    sizes: [
      { n: 4, v: 1, c: 2 },
      { n: 5, v: 1, c: 2 },
    ],
    seeds: seedsFor(MODES),
    hint: 'how many different replicas are enough, and what if one is away for long?',
    run(cluster) {
      const { c1, n1 } = cluster.ids;
      const mode = pickBySeed(cluster, MODES);
      const workload = startInMode(cluster, mode);
      workload.expectPut(c1, 'k1', 'all replicas are well');
      const followers = cluster.rng.shuffle(workload.replicasExcept(n1));
      const spareCount = workload.replicas.length - copiesNeeded(mode, workload.replicas.length);
      const [requiredFollower = '', ...spareFollowers] = followers.slice(0, spareCount + 1);
      for (const node of spareFollowers) cluster.crash(node);
      workload.expectPut(
        c1,
        'k2',
        `mode ${mode} can do without ${spareFollowers.join(' and ') || 'nobody'}`,
      );
      cluster.isolate(requiredFollower);
      // The invariants fail the run if one of these puts is acknowledged.
      for (const ms of PUT_INTERVALS_MS) {
        for (const key of ['k1', 'k2', 'k3']) workload.put(c1, key);
        cluster.run(ms);
      }
      awaitMessage(
        cluster,
        ({ kind, to }) => kind === 'request' && to === requiredFollower,
        10_000,
      );
      cluster.heal();
      for (const node of spareFollowers) cluster.restart(node);
      workload.expectConverged();
      expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
    },
  },
  {
    id: 'B11',
    title:
      'a follower gets its snapshot through losses, crashes and bad disks; late ones undo nothing',
    points: 1,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: seedsFor(INSTALL_FAULTS),
    hint: 'an install stops halfway: what is on the disk, and what does the primary send next?',
    run(cluster) {
      const { c1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all replicas are well');
      for (const [i, fault] of pickBySeed(cluster, INSTALL_FAULTS).entries()) {
        cluster.isolate(n3);
        // These keys are never rewritten, so they survive only if snapshots preserve them.
        workload.put(c1, `cold${i}`);
        if (i === 0) for (const [key, value] of EDGE_CASE_PAIRS) workload.put(c1, key, value);
        putUntilCompacted(cluster, c1);
        fault(cluster, n3);
        cluster.heal();
        cluster.runUntil(() => !cluster.isUp(n3), 1000);
        cluster.disarm(n3);
        cluster.restart(n3);
        workload.expectConverged();
        cluster.run(REPLICATION_LAG_MS);
        cluster.isolate(n3);
        powerCycle(cluster, n3);
        workload.expectConverged(workload.replicas, 0);
      }
      cluster.heal();
      cluster.isolate(n2);
      const situation = `${n3} has caught up, and ${n2} is away`;
      workload.expectPut(c1, 'k1', situation, RECOVERY_WITHIN_MS);
      cluster.heal();
      workload.expectConverged();
      pickBySeed(cluster, REORDERINGS)(cluster, n3);
      expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
    },
  },
  {
    id: 'B12',
    title: 'any mix of faults of followers, disks and appends breaks no promise, in any mode',
    points: 1,
    seeds: PART_B_SWARM_SEEDS,
    hint: 'what had this follower confirmed, what was on its disk, and what did the primary count?',
    ...followerSwarm(),
  },
];
