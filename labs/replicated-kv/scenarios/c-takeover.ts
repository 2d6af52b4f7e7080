/** Part C at its limits: faults during a failover, diverged replicas, and long outages. */
import type { Cluster, NodeId, Scenario } from 'faultlab';
import { caseOf, seedsFor } from '../../kit/cases.ts';
import { crashAll, dropFirst } from '../../kit/faults.ts';
import { expectLowIdleTraffic } from '../checks/costs.ts';
import { MESSAGE_DELAY_MAX_MS, shortFaultEnvelope } from '../checks/envelope.ts';
import { expectOnAllDisks, expectRecovered, REPLICATION_LAG_MS } from '../checks/recovery.ts';
import { replicaSwarm, withoutReads } from '../checks/replica-swarm.ts';
import {
  FAILOVER_WITHIN_MS,
  RECOVERY_WITHIN_MS,
  replicaWorkload,
} from '../checks/replica-workload.ts';
import { SCRIPTED_SEEDS, SWARM_SEEDS_C } from '../checks/seeds.ts';
import {
  awaitNextView,
  expectNothingLost,
  powerCycle,
  putUntilCompacted,
  restartSlowly,
  startInMode,
} from '../checks/steps.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

const THREE_REPLICAS = { n: 3, v: 1, c: 2 };

/** Whose disks are slow, and who never hears of the next epoch and so helps the old primary. */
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

const OUTAGE_MS = 20_000;
/** Enough for epochs of two digits. */
const CLEAN_FAILOVERS = 11;

/** Loses the polls of the primary until the next view, heals all links, and returns its primary. */
function replacePrimary(cluster: Cluster<ReplicatedKvContract>): NodeId {
  const { primary, view } = replicaWorkload(cluster);
  cluster.filter(({ method, from }) =>
    method === 'view' && from === primary ? 'drop' : undefined,
  );
  const nextPrimary = awaitNextView(cluster, view?.epoch ?? 0);
  cluster.filter(undefined);
  cluster.heal();
  return nextPrimary;
}

/**
 * The first snapshot for each diverged replica arrives when it has long caught up and compacted.
 */
function deliverRollbacksLate(cluster: Cluster<ReplicatedKvContract>): void {
  const workload = replicaWorkload(cluster);
  const { c2, n1, n2 } = cluster.ids;
  const undelayedReplicas = new Set([n1, n2]);
  cluster.filter(({ kind, method, to }) =>
    kind === 'request' && method === 'install' && undelayedReplicas.delete(to)
      ? MESSAGE_DELAY_MAX_MS
      : undefined,
  );
  workload.expectConverged();
  cluster.filter(undefined);
  putUntilCompacted(cluster, c2, n2);
  workload.expectConverged();
  cluster.run(REPLICATION_LAG_MS);
  // A cut would also lose the late snapshots.
  cluster.filter(({ to }) => (to === n1 || to === n2 ? 'drop' : undefined));
  cluster.run(MESSAGE_DELAY_MAX_MS);
  workload.expectConverged(workload.replicas, 0);
  cluster.filter(undefined);
}

export const takeoverScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'C19',
    title:
      'an entry that is on its way to the disk when a fence comes is reported, or never counts',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: seedsFor(RACES, 2),
    lookAt: 'a fence comes during the fsync of an entry: what do the two answers say?',
    run(cluster) {
      const { ids } = cluster;
      const { slowNodes, unfencedNode } = caseOf(cluster, RACES);
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(ids.c1, 'k1', 'all is well');
      for (const node of slowNodes) cluster.disk(ids[node], { fsyncMs: 30 });
      cluster.filter(({ method, from, to }) => {
        const isBlockedPoll = method === 'view' && (from === ids.n1 || from === ids[unfencedNode]);
        return isBlockedPoll || (method === 'fence' && to === ids[unfencedNode])
          ? 'drop'
          : undefined;
      });
      cluster.run(250);
      for (let i = 1; i <= 30; i++) {
        workload.put(ids.c1, `a${i}`);
        cluster.run(10);
      }
      cluster.run(200);
      cluster.filter(undefined);
      for (const node of slowNodes) cluster.disk(ids[node], { fsyncMs: 1 });
      expectRecovered(cluster);
      expectNothingLost(cluster);
    },
  },
  {
    id: 'C20',
    title: 'a replica whose disk fails, or that crashes, as it becomes primary blocks nobody',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    lookAt: 'a replica is named primary, and cannot begin: what does it tell the view service?',
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      const mode = caseOf(cluster, ['quorum', 'sync', 'quorum'] as const);
      const workload = startInMode(cluster, mode);
      workload.expectPut(c1, 'k1', 'all is well');
      // One follower misses each of these epochs, so that `choose` must compare them.
      for (let i = 1; i <= CLEAN_FAILOVERS; i++) {
        const [laggingFollower] = cluster.draw.shuffle(
          workload.replicasExcept(replacePrimary(cluster)),
        );
        if (mode === 'quorum') cluster.cut(workload.primary, laggingFollower ?? []);
        workload.expectPut(c2, `k${i + 1}`, 'the primary was replaced', FAILOVER_WITHIN_MS);
      }
      cluster.heal();
      workload.expectConverged();
      expectLowIdleTraffic(cluster, `after ${CLEAN_FAILOVERS} failovers`);
      for (const [i, fault] of cluster.draw.shuffle(TAKEOVER_FAULTS).entries()) {
        const nextPrimary = replacePrimary(cluster);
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
    },
  },
  {
    id: 'C21',
    title: 'async: replicas that have applied what a failover lost give it up, on their disks too',
    points: 1,
    nodes: { n: 5, v: 1, c: 2 },
    seeds: seedsFor(DIVERGENCES),
    lookAt:
      'a follower has applied entries that the new primary lacks: how does it get rid of them?',
    run(cluster) {
      const { c1, c2, n1, n2, n3, n4, n5 } = cluster.ids;
      const { lostCount, oldPrimaryCompacts, newPrimaryCompacts } = caseOf(cluster, DIVERGENCES);
      const workload = startInMode(cluster, 'async');
      for (const key of ['k1', 'kept']) workload.expectPut(c1, key, 'all is well');
      workload.expectConverged();
      cluster.partition([n1, n2, c1], [n3, n4, n5, VIEW_SERVICE, c2]);
      for (let i = 0; i < lostCount; i++) workload.put(c1, i === 0 ? 'kept' : `lost${i}`);
      workload.awaitPendingCalls();
      if (oldPrimaryCompacts) putUntilCompacted(cluster, c1, n1);
      awaitNextView(cluster, 1);
      workload.expectPut(c2, 'k1', `${n1} and ${n2} are cut off`, FAILOVER_WITHIN_MS);
      if (newPrimaryCompacts) putUntilCompacted(cluster, c2);
      powerCycle(cluster, cluster.draw.pick([n1, n2]));
      cluster.heal();
      if (oldPrimaryCompacts && !newPrimaryCompacts) deliverRollbacksLate(cluster);
      expectOnAllDisks(cluster, expectRecovered(cluster));
    },
  },
  {
    id: 'C22',
    title: 'through lost answers and long outages every call ends, and no put is done twice',
    points: 1,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    lookAt: 'what does a caller wait for, for how long, and what does it know when it gives up?',
    run(cluster) {
      const { c1, c2, n1 } = cluster.ids;
      const workload = startInMode(cluster, 'quorum');
      workload.expectPut(c1, 'k1', 'all is well');
      for (const droppedKind of ['reply', 'request']) {
        dropFirst(cluster, 1, ({ kind, method }) => method === 'put' && kind === droppedKind);
        workload.put(c1, 'k1');
        workload.awaitPendingCalls();
        workload.expectGet(c2, 'k1', `the ${droppedKind} of a put was lost`, c1);
      }
      // c1 still asks n1. If that passes puts on to the new primary, it hears no answer.
      workload.expectPut(c1, 'k1', 'nothing is lost any more');
      cluster.isolate(n1);
      replacePrimary(cluster);
      workload.expectPut(c2, 'k1', `${n1} was replaced`, FAILOVER_WITHIN_MS);
      cluster.run(200);
      dropFirst(
        cluster,
        1,
        ({ method, to, kind }) => method === 'put' && kind === 'reply' && to === n1,
      );
      workload.put(c1, 'k1');
      workload.awaitPendingCalls();
      cluster.filter(undefined);
      const putAndGet = () => {
        workload.put(c1, 'k1');
        workload.get(c2, 'k1');
        workload.awaitPendingCalls();
      };
      const { primary, replicas } = workload;
      const followers = workload.replicasExcept(primary);
      const crashedReplicas = caseOf(cluster, [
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
    seeds: SWARM_SEEDS_C,
    lookAt: 'which replica was primary of which epoch, and what had the others promised by then?',
    ...replicaSwarm(withoutReads(shortFaultEnvelope)),
  },
];
