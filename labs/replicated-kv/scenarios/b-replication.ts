/** Part B: replication. The guarantees of each mode, and followers that fall behind. */

import {
  type Actions,
  type Cluster,
  definePlan,
  driverOf,
  type NodeId,
  type Scenario,
} from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { timedFault } from '../../kit/faults.ts';
import { formatSeconds } from '../../kit/format.ts';
import { sentDuring } from '../../kit/sent-messages.ts';
import { clauses } from '../checks/clauses.ts';
import { REST_MS } from '../checks/costs.ts';
import { expectBoundedDiskUsage } from '../checks/disk-usage.ts';
import { VALUE_LENGTH_MAX } from '../checks/keys.ts';
import {
  CONVERGE_WITHIN_MS,
  PUT_WITHIN_MS,
  RECOVERY_WITHIN_MS,
  REPLICATION_LAG_MS,
} from '../checks/limits.ts';
import { expectDurableOnAllReplicas, expectRecovered } from '../checks/recovery.ts';
import { type Put, replicaWorkload } from '../checks/replica-workload.ts';
import { LONG_SCRIPTED_SEEDS, PART_B_RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import {
  awaitPut,
  cutLink,
  healLink,
  powerCycle,
  rebootAllIsolated,
  restartSlowly,
  startInMode,
} from '../checks/steps.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

/** Checks that each acknowledged key holds a value put to it, since empty replicas also agree. */
function expectAcknowledgedPuts(cluster: Cluster<ReplicatedKvContract>, node: NodeId): void {
  const { puts } = replicaWorkload(cluster);
  const contents = replicaWorkload(cluster).contents(node);
  const isPresent = ({ key }: Put) =>
    puts.some((put) => put.key === key && put.value === contents[key]);
  const lostPut = puts.find((put) => put.result?.ok && !isPresent(put));
  cluster.check(
    lostPut === undefined,
    clauses.durability,
    `${lostPut?.key}=${lostPut?.value} was acknowledged at ${formatSeconds(lostPut?.completedAtMs ?? 0)}; ${node} has ${contents[lostPut?.key ?? ''] ?? 'nothing'} there`,
  );
}

const formatPuts = (puts: readonly Put[]) =>
  puts
    .slice(0, 4)
    .map(({ key, value }) => `${key}=${value}`)
    .join(', ');

/** Copies of appends arrive when followers have confirmed later entries, which are not committed. */
function duplicateBeforeCommit(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { primary } = workload;
  cluster.disk(primary, { fsyncMs: 100 });
  cluster.duplicate({ request: 'append' }, 40, { forMs: 60 });
  for (const key of ['k1', 'k2', 'k3']) {
    workload.put(cluster.ids.c1, key);
    cluster.run(20);
  }
  cluster.disk(primary, { fsyncMs: 1 });
  workload.awaitPendingCalls();
}

interface FaultArgs {
  readonly node: NodeId;
  /** What a crash does to unsynced writes. */
  readonly crashMode: 'lose' | 'torn' | 'seeded';
}

const faults = {
  crashFor: timedFault(
    (cluster, { node, crashMode }: FaultArgs) => {
      cluster.setCrashMode(node, crashMode);
      cluster.crash(node);
    },
    (cluster, { node }) => cluster.restart(node),
  ),
  isolateFor: timedFault(
    (cluster, { node }: FaultArgs) => {
      for (const other of replicaWorkload(cluster).replicasExcept(node))
        cutLink(cluster, node, other);
    },
    (cluster) => cluster.heal(),
  ),
} satisfies Actions;

export const replicationScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'B1',
    title: 'sync: what was acknowledged is on every disk, and any one of them is enough',
    points: 2,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'whose disks have the entry when the put is acknowledged?',
    run(cluster) {
      const { c1, c2, n2, n3 } = cluster.ids;
      const workload = replicaWorkload(cluster);
      for (const node of [n2, n3]) cluster.disk(node, { fsyncMs: cluster.rng.int(5, 40) });
      workload.configureMode('sync');
      for (let i = 1; i <= 8; i++) workload.expectPut(c1, `a${i}`, 'all replicas are well');
      for (let i = 1; i <= 6; i++) workload.put(i % 2 ? c1 : c2, `b${i}`);
      const lastPut = workload.puts.at(-1) as Put;
      awaitPut(cluster, lastPut, 1000);
      rebootAllIsolated(cluster);
      for (const node of workload.replicas) {
        const lostPuts = workload.missingPuts(node);
        cluster.check(
          lostPuts.length === 0,
          clauses.durability,
          `the mode is sync, and power was lost at ${formatSeconds(cluster.nowMs)}; ${node} came back without ${formatPuts(lostPuts)}, which were acknowledged`,
        );
      }
    },
  },
  {
    id: 'B2',
    title:
      'sync: without one of the replicas nothing is acknowledged; once it is back, everything is',
    points: 2,
    nodes: { n: 3, v: 1, c: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how many are "all"?',
    run(cluster) {
      const { c1, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'sync');
      workload.expectPut(c1, 'a1', 'all replicas are well');
      cluster.isolate(n3);
      const put = workload.put(c1, 'a2');
      cluster.run(1000);
      cluster.check(
        put.result?.ok !== true,
        clauses.tooFewCopies,
        `${n3} was cut off, and ${put.key} was acknowledged at ${formatSeconds(put.completedAtMs)}`,
      );
      cluster.heal();
      workload.expectPut(c1, 'a3', `${n3} is back`, RECOVERY_WITHIN_MS);
      workload.expectConverged();
    },
  },
  {
    id: 'B3',
    title: 'quorum: one replica may be away; what was acknowledged is on two disks, always',
    points: 2,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which copies count, and when is one a copy?',
    run(cluster) {
      const { c1, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'a1', 'all replicas are well');
      cluster.isolate(n3);
      for (let i = 2; i <= 8; i++)
        workload.expectPut(c1, `a${i}`, `${n3} is away, ${n1} and ${n2} are not`);
      cluster.isolate(n2);
      const unreplicatedPut = workload.put(c1, 'alone');
      cluster.run(1000);
      cluster.check(
        unreplicatedPut.result?.ok !== true,
        clauses.tooFewCopies,
        `${n2} and ${n3} were cut off, and a put was acknowledged at ${formatSeconds(unreplicatedPut.completedAtMs)}`,
      );
      rebootAllIsolated(cluster);
      for (const put of workload.puts.filter(({ result }) => result?.ok)) {
        const replicasWithPut = workload.replicas.filter(
          (node) => workload.missingPuts(node, [put]).length === 0,
        );
        cluster.check(
          replicasWithPut.length >= 2,
          clauses.durability,
          `${put.key}=${put.value} was acknowledged at ${formatSeconds(put.completedAtMs)}; after a power loss it is only on ${replicasWithPut.join(', ') || 'no replica'}, which is no quorum`,
        );
      }
    },
  },
  {
    id: 'B4',
    title: 'async: puts wait for no follower; a follower may lack only the end of the log',
    points: 2,
    nodes: { n: 3, v: 1, c: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which puts may be missing on a follower, and which may not?',
    run(cluster) {
      const { c1, n1, n2, n3 } = cluster.ids;
      const workload = replicaWorkload(cluster);
      cluster.disk(n1, { fsyncMs: 15 });
      workload.configureMode('async');
      workload.expectPut(c1, 'a1', 'all replicas are well');
      cluster.network({ dropChance: 0.2 }, { from: n1, to: n2 });
      driverOf(cluster).start(c1, function* (client) {
        for (let i = 2; i <= 40; i++) yield* workload.performPut(client, `a${i}`);
      });
      cluster.run(cluster.rng.int(200, 400));
      for (const node of [n2, n3]) cluster.isolate(node);
      workload.awaitPendingCalls();
      workload.expectPut(c1, 'alone', 'nobody is waited for', 500);
      // This outlasts any lease, from the followers or from the view service.
      cutLink(cluster, n1, VIEW_SERVICE);
      cluster.run(10_000);
      workload.expectPut(
        c1,
        'later',
        `the mode is async, and ${n1} has reached only ${c1} for 10 s`,
      );
      rebootAllIsolated(cluster);
      const ackedPuts = workload.puts.filter(({ result }) => result?.ok);
      const lostPuts = workload.missingPuts(n1);
      cluster.check(
        lostPuts.length === 0,
        clauses.durability,
        `after a power loss ${n1} came back without ${formatPuts(lostPuts)}`,
      );
      for (const node of [n2, n3]) {
        const missingPuts = workload.missingPuts(node, ackedPuts);
        const suffix = ackedPuts.slice(ackedPuts.length - missingPuts.length);
        const [first] = missingPuts;
        cluster.check(
          missingPuts.every((put) => suffix.includes(put)),
          clauses.durability,
          `a follower may lack only the end, but ${node} lacks ${missingPuts.length} of ${ackedPuts.length} puts, the first of them ${first?.key}, and has later ones`,
        );
      }
    },
  },
  {
    id: 'B5',
    title: 'followers stay close behind, and learn of commits soon',
    points: 2,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how does a follower learn that an entry is committed, when no put follows it?',
    run(cluster) {
      const { c1, n3 } = cluster.ids;
      const workload = startInMode(
        cluster,
        pickBySeed(cluster, ['async', 'quorum', 'sync'] as const),
      );
      const appliedIndexes = new Map<NodeId, number>();
      cluster.onBoot((node) => appliedIndexes.delete(node));
      cluster.onEmit((node, name, value) => {
        if (name !== 'view') appliedIndexes.set(node, value.index);
      });
      for (let i = 1; i <= 20; i++) workload.expectPut(c1, `a${i}`, 'all replicas are well');
      cluster.run(300);
      const { result } = workload.expectPut(c1, 'last', 'all replicas are well');
      const version = result?.ok ? result.version : 0;
      const expectApplied = (withinMs: number, startEvent: string) => {
        cluster.run(withinMs);
        const laggingReplica = workload.replicas.find(
          (node) => (appliedIndexes.get(node) ?? 0) < version,
        );
        cluster.check(
          laggingReplica === undefined,
          clauses.lags,
          `${withinMs} ms after ${startEvent}, ${laggingReplica} has applied only up to index ${appliedIndexes.get(laggingReplica ?? '') ?? 0} of ${version}`,
          { about: { indices: [(appliedIndexes.get(laggingReplica ?? '') ?? 0) + 1] } },
        );
      };
      expectApplied(REPLICATION_LAG_MS, 'the last put was acknowledged');
      workload.expectConverged(workload.replicas, 0);
      cluster.run(2000);
      powerCycle(cluster, n3);
      expectApplied(CONVERGE_WITHIN_MS, `${n3} restarted`);
    },
  },
  {
    id: 'B6',
    title: 'a follower gets what it lacks, however long, and little more; an idle cluster is quiet',
    points: 2,
    nodes: { n: 3, v: 1, c: 2 },
    seeds: SCRIPTED_SEEDS,
    hint: 'how does the primary learn where the log of the follower ends?',
    run(cluster) {
      const { c1, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      for (let i = 1; i <= 30; i++) workload.expectPut(c1, `a${i}`, 'all replicas are well');
      const fault = cluster.rng.chance(0.5) ? 'crash' : 'isolate';
      cluster[fault](n3);
      for (let i = 1; i <= 10; i++) workload.expectPut(c1, `b${i}`, `only ${n3} is away`);
      const sentEntries = sentDuring(
        cluster,
        ({ to }) => to === n3,
        () => {
          cluster.heal();
          restartSlowly(cluster, n3);
          workload.expectConverged();
        },
      ).flatMap(({ kind, method, body }) =>
        kind === 'request' && method === 'append' ? body.entries : [],
      );
      expectAcknowledgedPuts(cluster, n3);
      cluster.check(
        sentEntries.length <= 150,
        clauses.sentAgain,
        `it was sent ${sentEntries.length} entries`,
      );
      workload.expectPut(c1, 'c1', 'all replicas are well again', RECOVERY_WITHIN_MS);
      cluster.run(REST_MS);
      // An entry must be sent even if it alone exceeds the primary's limit for one append.
      workload.put(c1, 'long', workload.newValue(VALUE_LENGTH_MAX));
      workload.awaitPendingCalls();
      workload.expectPut(c1, 'c2', `a value has ${VALUE_LENGTH_MAX} characters`);
      expectDurableOnAllReplicas(cluster, expectRecovered(cluster));
    },
  },
  {
    id: 'B7',
    title: 'a follower that was away for too long gets a snapshot; the logs stay short',
    points: 2,
    nodes: { n: 3, v: 1, c: 8 },
    seeds: LONG_SCRIPTED_SEEDS,
    hint: 'what does the primary do when it has thrown away what a follower lacks?',
    run(cluster) {
      const { c1, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      const runPutRound = (puts: number) => {
        for (const node of cluster.clients)
          driverOf(cluster).start(node, function* (client) {
            for (let i = 0; i < puts; i++)
              yield* workload.performPut(
                client,
                `k${cluster.rng.int(1, 6)}`,
                workload.newValue(60),
              );
          });
        driverOf(cluster).runUntilIdle(PUT_WITHIN_MS);
        workload.awaitPendingCalls();
      };
      runPutRound(10);
      cluster.isolate(n3);
      runPutRound(60);
      // The first snapshot takes so long that another one arrives before it.
      cluster.delay({ request: 'install' }, 900, { times: 1 });
      cluster.heal();
      if (cluster.rng.chance(0.5)) {
        powerCycle(cluster, n3);
      }
      workload.expectConverged(workload.replicas, CONVERGE_WITHIN_MS + 900);
      runPutRound(5);
      cluster.run(900);
      workload.expectPut(c1, 'k1', 'an old snapshot has come late', RECOVERY_WITHIN_MS);
      workload.expectConverged();
      cluster.run(300);
      // What n3 received must be durable.
      cluster.isolate(n3);
      powerCycle(cluster, n3);
      workload.expectConverged(workload.replicas, 0);
      cluster.heal();
      runPutRound(10);
      for (const node of workload.replicas)
        expectBoundedDiskUsage(cluster, node, `after ${workload.puts.length} puts`);
      cluster.run(300);
      rebootAllIsolated(cluster);
      workload.expectConverged(workload.replicas, 0);
      expectAcknowledgedPuts(cluster, n3);
    },
  },
  {
    id: 'B8',
    title: 'through loss, delays, copies and crashes of followers everything is applied in order',
    points: 1,
    nodes: { n: 3, v: 1, c: 3 },
    seeds: PART_B_RANDOM_SEEDS,
    hint: 'an append comes late, or twice: what does it find, and what does it do?',
    ...definePlan(faults, (rng, { n2, n3 }) => [
      {
        atMs: 0,
        do: 'network',
        profile: {
          dropChance: rng.pick([0, 0.02, 0.1]),
          tailChance: rng.pick([0.02, 0.1]),
          tailMs: 120,
        },
      },
      ...Array.from({ length: 5 }, (_, i) => ({
        atMs: 1 + i * 0.001,
        do: rng.pick(['crashFor', 'crashFor', 'isolateFor'] as const),
        node: rng.pick([n2, n3]),
        inMs: rng.int(200, 2500),
        forMs: rng.int(20, 500),
        crashMode: rng.pick(['lose', 'torn', 'seeded'] as const),
      })),
    ]),
    run(cluster) {
      const { c1 } = cluster.ids;
      const workload = replicaWorkload(cluster);
      cluster.duplicate({ method: 'append' }, 3, {
        chance: cluster.rng.pick([0, 0.1, 0.3]),
      });
      workload.configureMode(cluster.rng.pick(['quorum', 'quorum', 'async']));
      workload.runRandomClients(3000, 3);
      cluster.heal();
      cluster.endMessageFaults();
      cluster.network({ dropChance: 0, tailChance: 0 });
      for (const node of workload.replicas) cluster.restart(node);
      workload.awaitPendingCalls();
      workload.expectPut(c1, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
      duplicateBeforeCommit(cluster);
      workload.expectConverged();
      // Lost polls of the view service can cause a failover.
      if (!workload.mayHaveLostPuts) workload.expectLinearizable();
    },
  },
  {
    id: 'B9',
    title: 'a disk that is slow, or refuses its fsyncs, delays an answer but makes none wrong',
    points: 2,
    nodes: { n: 3, v: 1, c: 1 },
    seeds: SCRIPTED_SEEDS,
    hint: 'an fsync of a replica has failed: what of its log is on the disk, and who may know?',
    run(cluster) {
      const { c1, n1, n2, n3 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'a1', 'all replicas are well');
      cluster.isolate(n3);
      // The fsync is so slow that the primary retries before the reply arrives.
      cluster.disk(n2, { fsyncMs: 400 });
      const slowPut = workload.put(c1, 'slow');
      awaitPut(cluster, slowPut, 2000);
      const expectSurvivesCrash = (node: NodeId, puts: readonly Put[], reason: string) => {
        cluster.setCrashMode(node, 'lose');
        cluster.crash(node);
        cluster.disk(node, { fsyncMs: 1 });
        cluster.isolate(node);
        cluster.restart(node);
        const lostPuts = workload.missingPuts(node, puts);
        cluster.check(
          lostPuts.length === 0,
          clauses.durability,
          `${n3} was away; ${formatPuts(lostPuts)} was acknowledged at ${formatSeconds(lostPuts[0]?.completedAtMs ?? 0)}; ${node}, ${reason}, came back from a power loss without it`,
        );
      };
      expectSurvivesCrash(n2, [slowPut], 'whose disk was slow');
      for (const node of [n1, VIEW_SERVICE]) healLink(cluster, node, n2);
      workload.expectPut(c1, 'a2', `${n2} is back`, RECOVERY_WITHIN_MS);
      cluster.failFsyncs(n2, 40);
      const putDuringFailure = workload.expectPut(
        c1,
        'a3',
        `the fsyncs of ${n2} failed for 40 ms`,
        RECOVERY_WITHIN_MS,
      );
      expectSurvivesCrash(n2, [putDuringFailure], 'which had refused its fsyncs');
      for (const node of [n1, VIEW_SERVICE]) healLink(cluster, node, n2);
      workload.expectPut(c1, 'a4', `${n2} is back`, RECOVERY_WITHIN_MS);
      cluster.failFsyncs(n1, 40);
      for (const key of ['b1', 'b2']) workload.put(c1, key);
      cluster.run(40);
      workload.expectPut(c1, 'a5', `the fsyncs of ${n1} failed for 40 ms`, RECOVERY_WITHIN_MS);
      if (cluster.seed % 2) cluster.failFsyncs(n1, 40);
      else cluster.disk(n1, { fsyncMs: 300 });
      const primaryPut = workload.put(c1, 'own');
      awaitPut(cluster, primaryPut, 2000);
      expectSurvivesCrash(
        n1,
        [primaryPut],
        cluster.seed % 2 ? 'which had refused its fsyncs' : 'whose disk was slow',
      );
    },
  },
];
