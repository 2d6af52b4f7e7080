/** Part C at its limits: faults during a failover, diverged replicas, and long outages. */
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll } from '../../kit/faults.ts';
import { awaitMessage } from '../../kit/watch.ts';
import { clauses } from '../checks/clauses.ts';
import { REST_MS, repeatUntilCompacted } from '../checks/costs.ts';
import {
  envelope,
  MESSAGE_DELAY_MAX_MS,
  SLOWEST_FSYNC_MS,
  shortFaultEnvelope,
} from '../checks/envelope.ts';
import { CONVERGE_WITHIN_MS, RECOVERY_WITHIN_MS, REPLICATION_LAG_MS } from '../checks/limits.ts';
import {
  expectDurableOnAllReplicas,
  expectRecovered,
  expectRollbackBeforeOk,
  expectRollbackOnDisk,
} from '../checks/recovery.ts';
import { replicaSwarm, withoutReads } from '../checks/replica-swarm.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import { PART_C_SWARM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  awaitNextView,
  awaitPut,
  expectNothingLost,
  powerCycle,
  putLongValues,
  putUntilCompacted,
  replacePrimary,
  restartSlowly,
  startInMode,
} from '../checks/steps.ts';
import type { ReplicatedKvContract, ScriptedCase } from '../checks/types.ts';
import { type Mode, VIEW_SERVICE } from '../contract.ts';

const THREE_REPLICAS = { n: 3, v: 1, c: 2 };

/** The nodes with slow disks, and the node that misses the fence and so stays in the old epoch. */
const RACES = [
  { slowNodes: ['n2', 'n3'], unfencedNode: 'n1' },
  { slowNodes: ['n1'], unfencedNode: 'n3' },
  { slowNodes: ['n1', 'n2', 'n3'], unfencedNode: 'n3' },
] as const;

/** The faults injected just as a replica is named primary. */
const TAKEOVER_FAULTS: readonly ((cluster: Cluster, primary: NodeId) => void)[] = [
  (cluster, primary) => cluster.failFsyncs(primary, 200),
  (cluster, primary) => cluster.failNextFsync(primary),
  (cluster, primary) => cluster.crashAt(primary, 'write', 1),
  (cluster, primary) => cluster.crashAt(primary, 'fsync', 1),
  (cluster, primary) => cluster.crashAt(primary, 'fsync', 2),
  (cluster, primary) => cluster.crashAt(primary, 'send', 1, 'append'),
  (cluster, primary) => cluster.disk(primary, { fsyncMs: 130 }),
  (cluster, primary) => cluster.disk(primary, { fsyncMs: 400 }),
];

/** The minimum number of lost puts, and which sides of the partition compact their logs. */
const DIVERGENCES = [
  { lostCount: 5, oldPrimaryCompacts: false, newPrimaryCompacts: false },
  { lostCount: 5, oldPrimaryCompacts: true, newPrimaryCompacts: false },
  { lostCount: 5, oldPrimaryCompacts: false, newPrimaryCompacts: true },
  { lostCount: 5, oldPrimaryCompacts: true, newPrimaryCompacts: true },
  { lostCount: 1, oldPrimaryCompacts: false, newPrimaryCompacts: false },
];

/** How long a case waits for a message that a program need not send. */
const MESSAGE_WITHIN_MS = 500;
const OUTAGE_MS = 20_000;
/** Enough for epochs of two digits. */
const CLEAN_FAILOVERS = 11;

/** Replaces the primary, heals all links, and returns the new primary. */
function failOver(cluster: Cluster<ReplicatedKvContract>): NodeId {
  const nextPrimary = replacePrimary(cluster);
  cluster.heal();
  return nextPrimary;
}

/**
 * Delays each diverged replica's first snapshot until long after the replica has caught up and
 * compacted.
 */
function deliverRollbacksLate(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c2, n1, n2 } = cluster.ids;
  for (const to of [n1, n2])
    cluster.delay({ request: 'install', to }, MESSAGE_DELAY_MAX_MS, { times: 1 });
  workload.expectConverged(workload.replicas, MESSAGE_DELAY_MAX_MS + CONVERGE_WITHIN_MS);
  cluster.endMessageFaults();
  putUntilCompacted(cluster, c2, n2);
  workload.expectConverged();
  cluster.run(REPLICATION_LAG_MS);
  // A cut would also lose the delayed snapshots.
  cluster.drop({ to: [n1, n2] });
  cluster.run(MESSAGE_DELAY_MAX_MS);
  workload.expectConverged(workload.replicas, 0);
  cluster.endMessageFaults();
}

/** Many failovers in a row: first clean ones, then one for each of the takeover faults. */
function injectTakeoverFaults(cluster: Cluster<ReplicatedKvContract>, mode: Mode): void {
  const { c1, c2 } = cluster.ids;
  const workload = startInMode(cluster, mode);
  workload.expectPut(c1, 'k1', 'all is well');
  // One follower misses each of these epochs, so that `choose` must compare them.
  for (let i = 1; i <= CLEAN_FAILOVERS; i++) {
    const [laggingFollower] = cluster.rng.shuffle(workload.replicasExcept(failOver(cluster)));
    if (mode === 'quorum') cluster.cut(workload.primary, laggingFollower ?? []);
    workload.expectPut(c2, `k${i + 1}`, 'the primary was replaced', RECOVERY_WITHIN_MS);
  }
  cluster.heal();
  workload.expectConverged();
  cluster.run(REST_MS);
  for (const [i, fault] of cluster.rng.shuffle(TAKEOVER_FAULTS).entries()) {
    const nextPrimary = failOver(cluster);
    fault(cluster, nextPrimary);
    workload.put(c2, `a${i}`);
    cluster.runUntil(() => !cluster.isUp(nextPrimary), 500);
    cluster.disarm(nextPrimary);
    cluster.disk(nextPrimary, { fsyncMs: 1 });
    cluster.restart(nextPrimary);
    workload.expectPut(c1, `b${i}`, `${nextPrimary} is well again`, RECOVERY_WITHIN_MS);
  }
  expectRecovered(cluster);
  expectNothingLost(cluster);
}

/**
 * Reboots `primary` with a disk that works. Its answer to the next fence shows what was durable.
 */
function rebootAndRecover(cluster: Cluster<ReplicatedKvContract>, primary: NodeId): void {
  cluster.disarm(primary);
  cluster.disk(primary, { fsyncMs: 1 });
  powerCycle(cluster, primary);
  failOver(cluster);
  expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
}

/** The followers confirm the very first entries, which their primary cannot make durable. */
function failFsyncsOfFirstPrimary(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c1, n1 } = cluster.ids;
  cluster.invoke(VIEW_SERVICE, 'configure', 'quorum');
  awaitMessage(cluster, ({ method }) => method === 'append', MESSAGE_WITHIN_MS);
  cluster.failFsyncs(n1, envelope.longestFaultMs);
  workload.put(c1, 'k1');
  cluster.run(REPLICATION_LAG_MS);
  rebootAndRecover(cluster, n1);
}

/**
 * n1's disk stalls just as n1 is named primary of epoch 1, the only epoch without a fence.
 * Its takeover resumes after it has received entries of its successor, which is then lost.
 */
function resumeTakeoverAsFollower(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c1, c2, n1 } = cluster.ids;
  cluster.invoke(VIEW_SERVICE, 'configure', 'quorum');
  awaitMessage(
    cluster,
    ({ kind, method, to, body }) =>
      kind === 'reply' && method === 'view' && to === n1 && body.primary === n1,
    MESSAGE_WITHIN_MS,
  );
  cluster.failFsyncs(n1, envelope.longestFaultMs);
  const successor = failOver(cluster);
  workload.expectPut(c1, 'k1', `${n1} was replaced`, RECOVERY_WITHIN_MS);
  cluster.cut(successor, workload.replicasExcept(successor, n1));
  const put = workload.put(c1, 'k2');
  cluster.run(REPLICATION_LAG_MS);
  cluster.disarm(n1);
  cluster.note(`the disk of ${n1} works again`);
  awaitPut(cluster, put, RECOVERY_WITHIN_MS);
  cluster.crash(successor);
  cluster.heal();
  workload.expectPut(c2, 'k3', `${successor} has crashed`, RECOVERY_WITHIN_MS);
  cluster.restart(successor);
  expectRecovered(cluster);
  expectNothingLost(cluster);
}

/**
 * Only n1 and n3 have some acknowledged puts. n1 is promoted again, finds n3 one entry behind, and
 * is lost as soon as n3 has a snapshot. If its fsyncs are slow, n3 has heard of no commit.
 */
function crashDuringCatchUp(
  cluster: Cluster<ReplicatedKvContract>,
  { putCount, fsyncMs }: { putCount: number; fsyncMs: number },
): void {
  const { c1, c2, n1, n2, n3 } = cluster.ids;
  const workload = startInMode(cluster, 'quorum');
  workload.expectPut(c1, 'k1', 'all is well');
  cluster.crash(n2);
  cluster.disk(n1, { fsyncMs });
  const puts = Array.from({ length: putCount }, (_, i) =>
    workload.put(c1, `a${i}`, workload.newValue(100)),
  );
  cluster.run(150);
  cluster.cut(n1, n3);
  cluster.disk(n1, { fsyncMs: 1 });
  workload.awaitPendingCalls();
  workload.put(c1, 'tail');
  failOver(cluster);
  const reply = awaitMessage(
    cluster,
    ({ method, from }) => method === 'install' && from === n3,
    MESSAGE_WITHIN_MS,
  );
  cluster.crash(n1);
  const [lostPut] = workload.missingPuts(n3, puts);
  cluster.check(
    lostPut === undefined,
    clauses.lostInFailover,
    `a put of ${lostPut?.key} was acknowledged with the copies of ${n1} and ${n3}; ${n1} is lost, and ${n3} no longer has it${reply ? ', after a snapshot of the next epoch' : ''}`,
  );
  cluster.restart(n2);
  workload.expectPut(c2, 'k2', `${n1} is lost, ${n2} is back`, RECOVERY_WITHIN_MS);
  expectNothingLost(cluster);
}

const TAKEOVER_CASES: readonly ScriptedCase[] = [
  (cluster) => injectTakeoverFaults(cluster, 'quorum'),
  (cluster) => injectTakeoverFaults(cluster, 'sync'),
  (cluster) => injectTakeoverFaults(cluster, 'quorum'),
  failFsyncsOfFirstPrimary,
  (cluster) => crashDuringCatchUp(cluster, { putCount: 5, fsyncMs: 1 }),
  (cluster) => crashDuringCatchUp(cluster, { putCount: 120, fsyncMs: 300 }),
  resumeTakeoverAsFollower,
];

/** n1 and n2 apply puts that the next primary lacks, and then join it. */
function rollBack(
  cluster: Cluster<ReplicatedKvContract>,
  divergence: (typeof DIVERGENCES)[number],
): void {
  const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
  const { lostCount, oldPrimaryCompacts, newPrimaryCompacts } = divergence;
  const workload = startInMode(cluster, 'async');
  for (const key of ['k1', 'kept']) workload.expectPut(c1, key, 'all is well');
  workload.expectConverged();
  cluster.partition([n1, n2, c1], [n3, n4, n5, VIEW_SERVICE, c2]);
  for (let i = 0; i < lostCount; i++) workload.put(c1, i === 0 ? 'kept' : `lost${i}`);
  workload.awaitPendingCalls();
  if (oldPrimaryCompacts) putUntilCompacted(cluster, c1, n1);
  awaitNextView(cluster, 1);
  workload.expectPut(c2, 'k1', `${n1} and ${n2} are cut off`, RECOVERY_WITHIN_MS);
  if (newPrimaryCompacts) putUntilCompacted(cluster, c2);
  powerCycle(cluster, cluster.rng.pick([n1, n2]));
  cluster.heal();
  if (oldPrimaryCompacts && !newPrimaryCompacts) deliverRollbacksLate(cluster);
  expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
}

/**
 * While entries await an fsync on `stalledNode`, the next primary overwrites them with entries that
 * it never persists itself. The old epoch's commit index does not apply to the new entries. A node
 * that has missed an epoch rejects the first append, so it replies despite its stalled disk.
 */
function rollBackDuringWrite(
  cluster: Cluster<ReplicatedKvContract>,
  stalledNode: NodeId,
  { missesEpoch = false } = {},
): void {
  const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
  const workload = startInMode(cluster, 'async');
  workload.expectPut(c1, 'k1', 'all is well');
  workload.expectConverged();
  const sides = [
    [n1, n2, c1],
    [n3, n4, n5, VIEW_SERVICE, c2],
  ];
  cluster.partition(...sides);
  // Entries that the stalled node has not acknowledged are resent, with a commit index that covers
  // them.
  cluster.failFsyncs(stalledNode, envelope.longestFaultMs);
  for (let i = 1; i <= 10; i++) workload.put(c1, `lost${i}`);
  awaitNextView(cluster, 1);
  if (missesEpoch) {
    workload.expectPut(c2, 'k2', `${n1} and ${n2} are cut off`, RECOVERY_WITHIN_MS);
    failOver(cluster);
    cluster.partition(...sides);
  }
  const { primary } = workload;
  awaitMessage(
    cluster,
    ({ kind, method, from }) => kind === 'request' && method === 'append' && from === primary,
    MESSAGE_WITHIN_MS,
  );
  cluster.disk(primary, { fsyncMs: SLOWEST_FSYNC_MS });
  for (let i = 1; i <= 5; i++) workload.put(c2, `a${i}`);
  cluster.run(60);
  cluster.heal();
  awaitMessage(
    cluster,
    ({ kind, method, from, to, body }) =>
      kind === 'request' &&
      method === 'append' &&
      from === primary &&
      [n1, n2].includes(to) &&
      body.entries.length > 0,
    MESSAGE_WITHIN_MS,
  );
  cluster.run(30);
  cluster.disarm(stalledNode);
  cluster.note(`the disk of ${stalledNode} works again, and its writes of epoch 1 end`);
  cluster.run(50);
  rebootAndRecover(cluster, primary);
}

/**
 * n1 has compacted lost puts, so it needs a snapshot, and its log extends past the snapshot's
 * index.
 */
function rollBackBeforeCrash(cluster: Cluster<ReplicatedKvContract>): void {
  const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
  const workload = startInMode(cluster, 'async');
  workload.expectPut(c1, 'k1', 'all is well');
  cluster.partition([n1, n2, c1], [n3, n4, n5, VIEW_SERVICE, c2]);
  putUntilCompacted(cluster, c1, n1);
  workload.put(c1, 'lost');
  workload.awaitPendingCalls();
  awaitNextView(cluster, 1);
  workload.expectPut(c2, 'k1', `${n1} and ${n2} are cut off`, RECOVERY_WITHIN_MS);
  cluster.heal();
  expectRollbackOnDisk(cluster, n1, 'lost');
  expectRecovered(cluster);
}

/**
 * The log that n1 has applied ends exactly at the index of its successor's snapshot. After a
 * reboot it may no longer know that it has applied it, so only the epoch shows the conflict.
 */
function rollBackAtSnapshot(
  cluster: Cluster<ReplicatedKvContract>,
  { reboots = false } = {},
): void {
  const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
  const workload = startInMode(cluster, 'async');
  const versionOfPut = (client: NodeId, key: string, situation: string) => {
    const { result } = workload.expectPut(client, key, situation);
    return result?.ok ? result.version : 0;
  };
  const sharedIndex = versionOfPut(c1, 'k1', 'all is well');
  cluster.partition([n1, c1], [n2, n3, n4, n5, VIEW_SERVICE, c2]);
  awaitNextView(cluster, 1);
  putLongValues(cluster, c2);
  // A primary that trims its log only when it compacts needs one more compaction. n1's log must
  // stay too short to be compacted.
  const round = () => {
    workload.put(c2, 'hot1', workload.newValue(2000));
    workload.awaitPendingCalls();
  };
  repeatUntilCompacted(cluster, { node: workload.primary, roundsMax: 30, round });
  const lastIndex = versionOfPut(c2, 'k2', `${n1} is cut off`);
  const install = awaitMessage(
    cluster,
    ({ method, to }) => method === 'install' && to === n1,
    MESSAGE_WITHIN_MS,
  );
  // A primary may send no snapshot until the follower answers. n1's log may then end beyond it.
  const isSent = install?.kind === 'request' && install.method === 'install';
  const snapshotIndex = isSent ? install.body.snapshot.index : lastIndex;
  for (let i = sharedIndex; i < snapshotIndex; i++) workload.put(c1, 'lost');
  workload.awaitPendingCalls();
  if (reboots) powerCycle(cluster, n1);
  cluster.heal();
  if (reboots) expectRollbackBeforeOk(cluster, n1, 'lost');
  workload.expectConverged();
  expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
}

/**
 * n1 rolls back while a lost put awaits an fsync, which then fails. It crashes after it has
 * replaced its file, in which that put must not follow the new state.
 */
function rollBackDuringFailedFsync(cluster: Cluster<ReplicatedKvContract>): void {
  const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
  const workload = startInMode(cluster, 'async');
  workload.expectPut(c1, 'k1', 'all is well');
  cluster.partition([n1, c1], [n2, n3, n4, n5, VIEW_SERVICE, c2]);
  for (let i = 1; i <= 5; i++) workload.put(c1, `lost${i}`);
  awaitNextView(cluster, 1);
  workload.expectPut(c2, 'k2', `${n1} is cut off`, RECOVERY_WITHIN_MS);
  cluster.disk(n1, { fsyncMs: SLOWEST_FSYNC_MS });
  cluster.failNextFsync(n1);
  workload.put(c1, 'lost6');
  cluster.run(30);
  cluster.disk(n1, { fsyncMs: 1 });
  cluster.setCrashMode(n1, 'lose');
  // The usual writes are the new file, its rename, and the next append.
  cluster.crashAt(n1, 'write', 3);
  cluster.heal();
  cluster.runUntil(() => !cluster.isUp(n1), 2 * SLOWEST_FSYNC_MS);
  cluster.disarm(n1);
  cluster.isolate(n1);
  cluster.restart(n1);
  cluster.run(REPLICATION_LAG_MS);
  // Either state may be on the disk, but it must be readable.
  workload.contents(n1);
  cluster.heal();
  expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
}

const ROLLBACK_CASES: readonly ScriptedCase[] = [
  ...DIVERGENCES.map(
    (divergence): ScriptedCase =>
      (cluster) =>
        rollBack(cluster, divergence),
  ),
  rollBackAtSnapshot,
  rollBackBeforeCrash,
  (cluster) => rollBackAtSnapshot(cluster, { reboots: true }),
];

const FAILING_ROLLBACK_CASES: readonly ScriptedCase[] = [
  (cluster) => rollBackDuringWrite(cluster, cluster.ids.n1, { missesEpoch: true }),
  (cluster) => rollBackDuringWrite(cluster, cluster.ids.n2, { missesEpoch: true }),
  (cluster) => rollBackDuringWrite(cluster, cluster.ids.n2),
  rollBackDuringFailedFsync,
];

export const failingRollbackScenario: Scenario<ReplicatedKvContract> = {
  id: 'C25',
  title:
    'async: a replica whose disk fails while it gives up lost entries does not bring them back',
  points: 1,
  nodes: { n: 5, v: 1, c: 2 },
  seeds: seedsFor(FAILING_ROLLBACK_CASES),
  hint: 'a write of an old epoch ends at last: what has become of its entries meanwhile?',
  run: (cluster) => pickBySeed(cluster, FAILING_ROLLBACK_CASES)(cluster),
};

export const takeoverScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'C19',
    title:
      'an entry that is on its way to the disk when a fence comes is reported, or never counts',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: seedsFor(RACES, 2),
    hint: 'a fence comes during the fsync of an entry: what do the two answers say?',
    run(cluster) {
      const { ids } = cluster;
      const { slowNodes, unfencedNode } = pickBySeed(cluster, RACES);
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(ids.c1, 'k1', 'all is well');
      for (const node of slowNodes) cluster.disk(ids[node], { fsyncMs: 30 });
      cluster.drop({ request: 'view', from: [ids.n1, ids[unfencedNode]] });
      cluster.drop({ request: 'fence', to: ids[unfencedNode] });
      cluster.run(250);
      for (let i = 1; i <= 30; i++) {
        workload.put(ids.c1, `a${i}`);
        cluster.run(10);
      }
      cluster.run(200);
      cluster.endMessageFaults();
      for (const node of slowNodes) cluster.disk(ids[node], { fsyncMs: 1 });
      expectRecovered(cluster);
      expectNothingLost(cluster);
    },
  },
  {
    id: 'C20',
    title:
      'many failovers, and faults while a replica takes over, lose nothing and leave no traffic',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: seedsFor(TAKEOVER_CASES),
    hint: 'a replica is named primary, and cannot begin: what does it tell the view service, and what may change meanwhile?',
    run: (cluster) => pickBySeed(cluster, TAKEOVER_CASES)(cluster),
  },
  {
    id: 'C21',
    title: 'async: replicas that have applied what a failover lost give it up, on their disks too',
    points: 1,
    nodes: { n: 5, v: 1, c: 2 },
    seeds: seedsFor(ROLLBACK_CASES),
    hint: 'a follower has applied entries that the new primary lacks: how does it get rid of them?',
    run: (cluster) => pickBySeed(cluster, ROLLBACK_CASES)(cluster),
  },
  {
    id: 'C22',
    title: 'through lost answers and long outages every call ends, and no put is done twice',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a caller wait for, for how long, and what does it know when it gives up?',
    run(cluster) {
      const { c1, c2, n1 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      for (const droppedKind of ['reply', 'request']) {
        cluster.drop({ method: 'put', where: ({ kind }) => kind === droppedKind }, { times: 1 });
        workload.put(c1, 'k1');
        workload.awaitPendingCalls();
        workload.expectGet(c2, 'k1', `the ${droppedKind} of a put was lost`, c1);
      }
      // c1 still sends to n1. If n1 forwards the put to the new primary, the reply is dropped.
      workload.expectPut(c1, 'k1', 'nothing is lost any more', RECOVERY_WITHIN_MS);
      cluster.isolate(n1);
      failOver(cluster);
      workload.expectPut(c2, 'k1', `${n1} was replaced`, RECOVERY_WITHIN_MS);
      cluster.run(200);
      cluster.drop({ reply: 'put', to: n1 }, { times: 1 });
      workload.put(c1, 'k1');
      workload.awaitPendingCalls();
      cluster.endMessageFaults();
      const putAndGet = () => {
        workload.put(c1, 'k1');
        workload.get(c2, 'k1');
        workload.awaitPendingCalls();
      };
      const { primary, replicas } = workload;
      const followers = workload.replicasExcept(primary);
      const crashedReplicas = pickBySeed(cluster, [
        [primary, ...followers.slice(1)],
        followers,
        replicas,
      ]);
      crashAll(cluster, crashedReplicas);
      putAndGet();
      for (const client of cluster.clients) cluster.isolate(client);
      putAndGet();
      cluster.run(OUTAGE_MS);
      cluster.heal();
      for (const node of crashedReplicas) restartSlowly(cluster, node, 300);
      workload.expectPut(c1, 'k2', 'all replicas are back', RECOVERY_WITHIN_MS);
      workload.expectGet(c2, 'k1', 'puts are acknowledged again', c1);
      expectRecovered(cluster);
    },
  },
  {
    id: 'C23',
    title: 'any mix of faults breaks no promise, in any mode and with three to five replicas',
    points: 1,
    seeds: PART_C_SWARM_SEEDS,
    hint: 'which replica was primary of which epoch, and what had the others promised by then?',
    ...replicaSwarm(withoutReads(shortFaultEnvelope)),
  },
];
