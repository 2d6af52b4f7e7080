/** Part C: failover. What the old and the new primary may answer. */

import {
  type Actions,
  type Cluster,
  definePlan,
  driverOf,
  type NodeId,
  type Scenario,
} from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { clauses } from '../checks/clauses.ts';
import { SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { PUT_WITHIN_MS, RECOVERY_WITHIN_MS, REPLICATION_LAG_MS } from '../checks/limits.ts';
import { expectRecovered } from '../checks/recovery.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import { LONG_SCRIPTED_SEEDS, PART_C_RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  awaitNextView,
  cutLink,
  expectConsistent,
  expectNothingLost,
  healLink,
  powerCycle,
  powerCycleReplicas,
  putLongValues,
  putMany,
  putUntilCompacted,
  startInMode,
} from '../checks/steps.ts';
import type { ReplicatedKvContract, ScriptedCase } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

const THREE_REPLICAS = { n: 3, v: 1, c: 2 };

/** Checks that no acknowledged put is lost when all replicas lose power. */
function expectSurvivesPowerLoss(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  powerCycleReplicas(cluster);
  workload.expectPut(cluster.ids.c2, 'end', 'all have lost power', RECOVERY_WITHIN_MS);
  expectNothingLost(cluster);
}

/**
 * Checks that a get does not return an uncommitted value: while gets wait for the followers, the
 * primary accepts a put of the same key that never reaches them.
 */
function expectNoDirtyRead(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c1, n1 } = cluster.ids;
  const uncommittedValue = workload.newValue();
  cluster.delay({ reply: 'append' }, 60);
  cluster.drop({
    request: 'append',
    where: ({ body }) => body.entries.some(({ value }) => value === uncommittedValue),
    label: 'appends with the last put',
  });
  const gets = Array.from({ length: 12 }, () => {
    const get = workload.get(c1, 'k0');
    cluster.run(10);
    return get;
  });
  const { key } = workload.put(c1, 'k0', uncommittedValue);
  cluster.run(80);
  cluster.check(
    !gets.some(({ result }) => result?.ok && result.value === uncommittedValue),
    clauses.shownTooEarly,
    `${n1} answered a get of ${key} with ${uncommittedValue}, which no other replica had`,
  );
  cluster.endMessageFaults();
}

interface FaultArgs {
  readonly inMs: number;
  readonly forMs: number;
  /** A node id, or `primary` for whichever replica is primary when the fault begins. */
  readonly target: string;
  readonly crashMode: 'lose' | 'torn' | 'seeded' | 'keep';
}

/**
 * An action whose fault begins after `inMs`. If `begin` returns a function, that ends the fault
 * `forMs` later.
 */
const delayedFault =
  (begin: (cluster: Cluster<ReplicatedKvContract>, node: NodeId) => (() => void) | undefined) =>
  (cluster: Cluster<ReplicatedKvContract>, { inMs, forMs, target, crashMode }: FaultArgs): void =>
    cluster.after(inMs, () => {
      const node =
        target === 'primary' ? replicaWorkload(cluster).primary || cluster.ids.n1 : target;
      cluster.setCrashMode(node, crashMode);
      const endFault = begin(cluster, node);
      if (endFault !== undefined) cluster.after(forMs, endFault);
    });

const faults = {
  crashFor: delayedFault((cluster, node) => {
    cluster.crash(node);
    return () => cluster.restart(node);
  }),
  isolateFor: delayedFault((cluster, node) => {
    for (const other of [...replicaWorkload(cluster).replicasExcept(node), VIEW_SERVICE])
      cutLink(cluster, node, other);
    return () => cluster.heal();
  }),
  cutFromViewServiceFor: delayedFault((cluster, node) => {
    cutLink(cluster, node, VIEW_SERVICE);
    return () => cluster.heal();
  }),
  pauseFor: delayedFault((cluster, node) => {
    cluster.pause(node);
    return () => cluster.resume(node);
  }),
  powerFailureFor: delayedFault((cluster) => {
    const { replicas } = replicaWorkload(cluster);
    crashAll(cluster, replicas);
    return () => restartAll(cluster, replicas);
  }),
  // C8 draws no failed fsync, but a saved failure may hold one.
  failFsync: delayedFault((cluster, node) => {
    cluster.failNextFsync(node);
    return undefined;
  }),
} satisfies Actions;

const FAULTS = [
  'crashFor',
  'crashFor',
  'isolateFor',
  'cutFromViewServiceFor',
  'pauseFor',
  'powerFailureFor',
] as const;

/** For a while `node` receives the commit index, but none of the entries. */
function dropEntriesTo(cluster: Cluster<ReplicatedKvContract>, node: NodeId): void {
  cluster.drop(
    {
      request: 'append',
      to: node,
      where: ({ body }) => body.entries.length > 0,
      label: `appends with entries to ${node}`,
    },
    { forMs: 1500 },
  );
  cluster.run(1500);
}

/** The next primary loses power during the first fsync of its epoch, and is back at once. */
function rebootDuringTakeover(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  cluster.crash(workload.primary);
  const nextPrimary = awaitNextView(cluster, workload.view?.epoch ?? 0);
  restartAll(cluster, workload.replicas);
  for (const fsyncMs of [SLOWEST_FSYNC_MS, 1]) {
    cluster.disk(nextPrimary, { fsyncMs });
    powerCycle(cluster, nextPrimary);
    workload.put(cluster.ids.c1, 'k1');
    cluster.run(200);
  }
  expectRecovered(cluster);
}

/**
 * A failed fsync makes the primary rewrite its log. Before it next receives the view, it replicates
 * an entry, loses its own copy in a crash, and restarts at once.
 */
function rebootAfterRewrite(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c2 } = cluster.ids;
  workload.expectPut(c2, 'k1', 'all is well');
  const { primary } = workload;
  cluster.cut(VIEW_SERVICE, primary);
  cluster.failNextFsync(primary);
  workload.put(c2, 'k1');
  cluster.run(150);
  cluster.disk(primary, { fsyncMs: 60 });
  workload.put(c2, 'k2');
  cluster.run(30);
  cluster.disk(primary, { fsyncMs: 1 });
  cluster.disarm(primary);
  powerCycle(cluster, primary);
  cluster.heal();
  expectRecovered(cluster);
}

/**
 * A paused primary resumes to many queued puts, followed by a snapshot from its successor that
 * covers some of their indexes. The fsync of the puts fails, so it rewrites its log, and later
 * boots from that log.
 */
function replaceUnwrittenTail(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c1, c2 } = cluster.ids;
  workload.expectPut(c1, 'k1', 'all is well');
  const { primary, view } = workload;
  cluster.pause(primary);
  for (let i = 1; i <= 150; i++) workload.put(c1, `tail${i}`);
  awaitNextView(cluster, view?.epoch ?? 0);
  putLongValues(cluster, c2);
  cluster.run(REPLICATION_LAG_MS);
  // With group commit the first write has one entry, and the second has the rest.
  const secondWrite = cluster.boundaryCount(primary, 'write') + 2;
  cluster.note(`${primary} gets a snapshot while entries that it covers wait for the disk`);
  cluster.resume(primary);
  cluster.runUntil(() => cluster.boundaryCount(primary, 'write') >= secondWrite, 100);
  cluster.failNextFsync(primary);
  cluster.run(REPLICATION_LAG_MS);
  cluster.disarm(primary);
  powerCycle(cluster, primary);
  expectRecovered(cluster);
}

/** A follower answers a fence despite a fault, and crashes. Then it hears only the old primary. */
function crashAfterPromise(
  cluster: Cluster<ReplicatedKvContract>,
  injectFault: (follower: NodeId) => void,
): void {
  const { c1, c2, n1, n2, n3 } = cluster.ids;
  const workload = replicaWorkload(cluster);
  workload.expectPut(c1, 'k1', 'all is well');
  cluster.run(200);
  // n3 has one entry more than n2, and will be promoted.
  cutLink(cluster, n1, n2);
  workload.expectPut(c1, 'k2', `only ${n2} is away`);
  cutLink(cluster, n2, n3);
  cutLink(cluster, n1, n3);
  cutLink(cluster, n1, VIEW_SERVICE);
  cluster.setCrashMode(n2, 'lose');
  injectFault(n2);
  awaitNextView(cluster, 1);
  cluster.disarm(n2);
  cutLink(cluster, n2, VIEW_SERVICE);
  cluster.crash(n2);
  cluster.restart(n2);
  healLink(cluster, n1, n2);
  const put = workload.put(c1, 'k2');
  cluster.run(1200);
  cluster.check(
    put.result?.ok !== true,
    clauses.promiseForgotten,
    `${n2} promised itself to epoch ${workload.view?.epoch} and crashed; then it took ${put.key}=${put.value} of epoch 1, which ${n1} acknowledged at ${formatSeconds(put.completedAtMs)}`,
  );
  cluster.heal();
  workload.awaitPendingCalls();
  workload.expectPut(c2, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
  for (const key of ['k1', 'k2']) workload.get(c2, key);
  workload.awaitPendingCalls();
  expectConsistent(cluster);
}

const FAILED_FSYNC_CASES: readonly ScriptedCase[] = [
  // While a follower cannot make its promise durable, it may refuse the fence or answer late.
  (cluster) => crashAfterPromise(cluster, (node) => cluster.failFsyncs(node, 900)),
  replaceUnwrittenTail,
  rebootAfterRewrite,
];

export const failoverScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'C1',
    title: 'the primary is lost; another one takes its place, and nothing acknowledged is gone',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a replica do when the view names it as primary?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      for (let round = 1; round <= 3; round++) {
        for (let i = 1; i <= 5; i++) {
          workload.expectPut(c1, `r${round}-${i}`, 'all is well', RECOVERY_WITHIN_MS);
        }
        const { primary, view } = workload;
        cluster.setCrashMode(primary, cluster.rng.pick(['lose', 'torn']));
        cluster.crash(primary);
        awaitNextView(cluster, view?.epoch ?? 0);
        workload.expectPut(c2, `r${round}-6`, `${primary} is lost`, RECOVERY_WITHIN_MS);
        expectNothingLost(cluster);
        workload.expectGet(c1, `r${round}-5`, `${primary} was replaced`, c2);
        cluster.restart(primary);
        cluster.run(300);
      }
      workload.expectConverged();
      expectSurvivesPowerLoss(cluster);
      workload.expectLinearizable();
    },
  },
  {
    id: 'C2',
    title: 'the replica with the most data is promoted',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'a long log of an early epoch, or a short one of a late epoch: which has more?',
    run(cluster) {
      const { c1, c2, n1, n2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'a1', 'all is well');
      cutLink(cluster, n1, n2);
      for (let i = 2; i <= 12; i++) workload.expectPut(c1, `a${i}`, `only ${n2} is away`);
      cluster.crash(n1);
      awaitNextView(cluster, 1);
      workload.expectPut(c2, 'a13', `${n1} is lost`, RECOVERY_WITHIN_MS);
      expectNothingLost(cluster);
      cluster.heal();
      cluster.restart(n1);
      workload.expectConverged();
      // Now the primary gets a long tail that nobody has acknowledged …
      const firstPrimary = workload.primary;
      const { epoch = 0 } = workload.view ?? {};
      workload.get(c1, 'a1');
      workload.awaitPendingCalls();
      cluster.partition(
        [firstPrimary, c1],
        [...workload.replicasExcept(firstPrimary), VIEW_SERVICE, c2],
      );
      for (let i = 1; i <= 9; i++) workload.put(c1, `tail${i}`);
      // … and the next primary gets a short tail that is acknowledged.
      const secondPrimary = awaitNextView(cluster, epoch);
      workload.expectPut(c2, 'b1', `${firstPrimary} is cut off`, RECOVERY_WITHIN_MS);
      cluster.crash(secondPrimary);
      cluster.heal();
      awaitNextView(cluster, workload.view?.epoch ?? 0);
      workload.expectPut(c2, 'b2', `${secondPrimary} is lost`, RECOVERY_WITHIN_MS);
      expectNothingLost(cluster);
      cluster.restart(secondPrimary);
      workload.awaitPendingCalls();
      workload.expectConverged();
      expectSurvivesPowerLoss(cluster);
    },
  },
  {
    id: 'C3',
    title: 'a primary that only the view service cannot reach is fenced, and acknowledges nothing',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what does a follower do with an append of an epoch that is over?',
    run(cluster) {
      const { c1, c2, n1 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      cutLink(cluster, n1, VIEW_SERVICE);
      awaitNextView(cluster, 1);
      // On odd seeds, n1 can learn of the new epoch only from a follower that refuses its appends.
      if (cluster.seed % 2) cutLink(cluster, n1, workload.primary);
      // c1 still has n1 cached as the primary, while c2 asks the view service.
      for (let i = 0; i < 4; i++) {
        workload.put(c1, 'k1');
        workload.put(c2, 'k1');
        workload.get(c1, 'k1');
        cluster.run(60);
        workload.get(c2, 'k1');
        cluster.run(40);
      }
      workload.awaitPendingCalls();
      workload.expectPut(c2, 'k2', `${n1} is fenced`, RECOVERY_WITHIN_MS);
      cluster.heal();
      expectConsistent(cluster);
    },
  },
  {
    id: 'C4',
    title: 'a paused primary that continues alone answers no get with old data',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'how does a primary know, when it answers a get, that it still is one?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      workload.expectPut(c1, 'k2', 'all is well');
      cluster.pause(n1);
      for (const other of [n2, n3, VIEW_SERVICE]) cutLink(cluster, n1, other);
      awaitNextView(cluster, 1);
      workload.expectPut(c2, 'k1', `${n1} has stopped`, RECOVERY_WITHIN_MS);
      cluster.run(5);
      // These requests queue at n1 until it resumes.
      workload.get(c1, 'k1');
      workload.put(c1, 'k2');
      cluster.run(40);
      cluster.resume(n1);
      cluster.run(100);
      cluster.heal();
      workload.get(c2, 'k2');
      workload.awaitPendingCalls();
      expectConsistent(cluster);
    },
  },
  {
    id: 'C5',
    title: 'a promise to a new epoch survives a crash',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: LONG_SCRIPTED_SEEDS,
    hint: 'where is the promise when the reply to fence leaves?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      crashAfterPromise(cluster, (node) => cluster.crashAt(node, 'send', 1, 'fence.reply'));
      // Repeat with a promise so old that the log has been compacted since.
      const { primary: firstPrimary, view } = workload;
      cluster.partition(
        [firstPrimary, c1],
        [...workload.replicasExcept(firstPrimary), VIEW_SERVICE, c2],
      );
      const secondPrimary = awaitNextView(cluster, view?.epoch ?? 0);
      const [thirdReplica = ''] = workload.replicasExcept(firstPrimary, secondPrimary);
      putMany(cluster, c2, 700);
      cluster.crash(secondPrimary);
      cluster.setCrashMode(thirdReplica, 'lose');
      cluster.crash(thirdReplica);
      cluster.partition([firstPrimary, thirdReplica, c1], [VIEW_SERVICE, c2]);
      cluster.restart(thirdReplica);
      workload.put(c1, 'k1');
      cluster.run(1200);
      cluster.heal();
      cluster.restart(secondPrimary);
      workload.awaitPendingCalls();
      workload.expectPut(c2, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
      workload.expectConverged();
    },
  },
  {
    id: 'C6',
    title: 'unacknowledged entries of a primary are shown to nobody, and replaced after a failover',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'an entry with the same index and another epoch: whose is right?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      const hasLongTail = cluster.seed % 2 === 0;
      if (hasLongTail) expectNoDirtyRead(cluster);
      cluster.partition([n1, c1], [n2, n3, VIEW_SERVICE, c2]);
      // On even seeds, n1's log is the longer one, and the others have compacted what it lacks.
      for (let i = 1; i <= (hasLongTail ? 80 : 5); i++) workload.put(c1, `k${1 + ((i - 1) % 5)}`);
      awaitNextView(cluster, 1);
      for (let i = 1; i <= 3; i++) {
        workload.expectPut(c2, `k${i}`, `${n1} is cut off`, RECOVERY_WITHIN_MS);
      }
      for (let i = 0; hasLongTail && i < 50; i++) {
        workload.put(c2, `k${1 + (i % 5)}`, workload.newValue(600));
      }
      cluster.setCrashMode(n1, 'keep');
      if (cluster.rng.chance(0.6)) cluster.crash(n1);
      cluster.restart(n1);
      cluster.heal();
      if (cluster.seed % 3 === 0) dropEntriesTo(cluster, n1);
      // The quorum now needs n1, whose log has diverged.
      const [thirdReplica = ''] = workload.replicasExcept(n1, workload.primary);
      cluster.isolate(thirdReplica);
      workload.awaitPendingCalls();
      workload.expectPut(
        c2,
        'k6',
        `${n1} is back, and ${thirdReplica} is away`,
        RECOVERY_WITHIN_MS,
      );
      cluster.heal();
      workload.expectConverged();
      // After a reboot, the log on its disk must be the corrected one.
      cluster.run(300);
      powerCycle(cluster, n1);
      workload.expectConverged();
      for (let i = hasLongTail ? 0 : 1; i <= 5; i++) workload.get(c2, `k${i}`);
      workload.awaitPendingCalls();
      workload.expectLinearizable();
    },
  },
  {
    id: 'C7',
    title: 'async: a failover loses the end of what was acknowledged, and nothing else',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'which replica has most of what was acknowledged?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'async');
      driverOf(cluster).start(c1, function* (client) {
        for (let i = 1; i <= 200; i++)
          if (!(yield* workload.performPut(client, `a${i}`)).result?.ok) return;
      });
      cluster.run(200);
      cutLink(cluster, n1, n2);
      cluster.run(500);
      const partitionedAtMs = cluster.nowMs;
      cutLink(cluster, n1, n3);
      const nextPutIndex = workload.puts.length;
      cluster.run(60);
      // Wait for the pending put and for the next, which no follower can have.
      cluster.runUntil(() => workload.puts[nextPutIndex]?.result !== undefined, 2 * PUT_WITHIN_MS);
      cluster.setCrashMode(n1, 'lose');
      cluster.crash(n1);
      awaitNextView(cluster, 1);
      workload.expectPut(c2, 'b1', `${n1} is lost`, RECOVERY_WITHIN_MS);
      const ackedPuts = workload.puts.filter(
        ({ keyPlaceholder, result }) => result?.ok && keyPlaceholder !== 'b1',
      );
      const missingPuts = workload.missingPuts(workload.primary, ackedPuts);
      const suffix = ackedPuts.slice(ackedPuts.length - missingPuts.length);
      const wronglyLostPut = missingPuts.find(
        (put) => !suffix.includes(put) || put.completedAtMs < partitionedAtMs - REPLICATION_LAG_MS,
      );
      cluster.check(
        wronglyLostPut === undefined,
        clauses.lostTooMuch,
        `${n3} was in touch until ${formatSeconds(partitionedAtMs)}; ${wronglyLostPut?.key}, acknowledged at ${formatSeconds(wronglyLostPut?.completedAtMs ?? 0)}, is not on ${workload.primary}, which was promoted`,
      );
      cluster.heal();
      cluster.restart(n1);
      workload.awaitPendingCalls();
      workload.expectPut(c2, 'b2', `${n1} is back`, RECOVERY_WITHIN_MS);
      workload.expectConverged();
      cluster.reportMetric(
        `lost in the failover: ${missingPuts.length} of ${ackedPuts.length} puts`,
      );
      cluster.sometimes('something was lost', missingPuts.length > 0);
    },
  },
  {
    id: 'C8',
    title: 'through crashes, cuts and pauses there is one history',
    points: 1,
    nodes: { n: 3, v: 1, c: 3 },
    seeds: PART_C_RANDOM_SEEDS,
    hint: 'what had this replica promised, what was on its disk, and what did it say?',
    ...definePlan(faults, (rng, { n1, n2, n3 }) => [
      {
        atMs: 0,
        do: 'network',
        profile: { dropChance: rng.pick([0, 0.02, 0.1]), tailChance: rng.pick([0.02, 0.1]) },
      },
      ...Array.from({ length: rng.int(2, 6) }, (_, i) => {
        return {
          atMs: 1 + i * 0.001,
          do: rng.pick(FAULTS),
          inMs: rng.int(200, 4500),
          forMs: rng.int(50, 1200),
          target: rng.pick(['primary', 'primary', n1, n2, n3]),
          crashMode: rng.pick(['lose', 'torn', 'seeded', 'keep'] as const),
        };
      }),
    ]),
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.runRandomClients(5000, 2, 40);
      cluster.heal();
      cluster.network({ dropChance: 0, tailChance: 0 });
      for (const node of workload.replicas) {
        cluster.disarm(node);
        cluster.resume(node);
        cluster.restart(node);
      }
      workload.awaitPendingCalls();
      workload.expectPut(c1, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
      for (const key of ['k1', 'k2']) workload.get(c2, key);
      workload.awaitPendingCalls();
      expectConsistent(cluster);
    },
  },
  {
    id: 'C9',
    title: 'a crash of any replica at any single disk operation breaks nothing',
    points: 1,
    nodes: { n: 3, v: 1, c: 1 },

    sweep: ['fsync', 'write'],
    hint: 'which operation was the last before the crash, and what does it leave?',
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = replicaWorkload(cluster);
      for (const node of workload.replicas)
        cluster.setCrashMode(node, cluster.seed % 2 ? 'torn' : 'lose');
      workload.configureMode('quorum');
      for (let i = 1; i <= 5; i++) {
        workload.put(c1, `k${i}`);
        cluster.run(100);
      }
      cluster.run(600);
      for (const node of workload.replicas) {
        cluster.disarm(node);
        cluster.restart(node);
      }
      workload.expectPut(c1, 'k6', 'all are up again', RECOVERY_WITHIN_MS);
      for (let i = 1; i <= 6; i++) workload.get(c1, `k${i}`);
      workload.awaitPendingCalls();
      expectNothingLost(cluster);
      expectConsistent(cluster);
    },
  },
  {
    id: 'C10',
    title: 'a primary that crashes and is back at once does not continue as primary',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what may a primary have sent that is not on its own disk?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      for (let round = 0; round < 3; round++) {
        // Compaction must preserve the record that a replica has been primary in this epoch.
        if (round === cluster.seed % 3) putUntilCompacted(cluster, c1);
        const { primary } = workload;
        // The entry is on its way to the others, and not yet on the disk of the primary.
        cluster.disk(primary, { fsyncMs: 60 });
        cluster.run(100);
        workload.put(c1, 'k1');
        workload.put(c2, 'k2');
        cluster.run(30);
        cluster.setCrashMode(primary, 'lose');
        cluster.crash(primary);
        cluster.disk(primary, { fsyncMs: 1 });
        cluster.restart(primary);
        cluster.run(100);
        workload.put(c2, 'k1');
        workload.awaitPendingCalls();
        workload.expectPut(c2, 'k3', `${primary} was away for a moment`, RECOVERY_WITHIN_MS);
        for (const key of ['k1', 'k2', 'k3']) workload.get(c1, key);
        workload.awaitPendingCalls();
      }
      expectConsistent(cluster);
      rebootDuringTakeover(cluster);
    },
  },
];

export const failedFsyncScenario: Scenario<ReplicatedKvContract> = {
  id: 'C24',
  title: 'a failed fsync around a failover costs neither a promise nor an entry',
  points: 1,
  nodes: THREE_REPLICAS,
  seeds: seedsFor(FAILED_FSYNC_CASES, 2),
  hint: 'the log is rewritten after a failed fsync: what must the new one say, and what must it not?',
  run(cluster) {
    startInMode(cluster, 'quorum');
    pickBySeed(cluster, FAILED_FSYNC_CASES)(cluster);
  },
};
