/** Part D: session guarantees for reads from followers, and the cost of each mode. */

import {
  type Actions,
  type Cluster,
  definePlan,
  driverOf,
  type NodeId,
  type Scenario,
} from 'faultlab';
import { timedFault } from '../../kit/faults.ts';
import { clauses } from '../checks/clauses.ts';
import { shortFaultEnvelope } from '../checks/envelope.ts';
import { RECOVERY_WITHIN_MS } from '../checks/limits.ts';
import { replicaSwarm } from '../checks/replica-swarm.ts';
import { replicaWorkload } from '../checks/replica-workload.ts';
import {
  MEASUREMENT_SEEDS,
  PART_D_RANDOM_SEEDS,
  PART_D_SWARM_SEEDS,
  SCRIPTED_SEEDS,
} from '../checks/seeds.ts';
import { sessionWorkload } from '../checks/session-workload.ts';
import { awaitNextView, awaitPut, startInMode } from '../checks/steps.ts';
import { formatTable, measureMode } from '../checks/tradeoff.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { type Mode, VIEW_SERVICE } from '../contract.ts';

const THREE_REPLICAS = { n: 3, v: 1, c: 2 };

// Failed fsyncs are left to the hardening steps of parts A to C.
const { failedFsync: _failedFsync, ...faultsOfSoundDisks } = shortFaultEnvelope.faults;

const READ_HEAVY_ENVELOPE = {
  ...shortFaultEnvelope,
  faults: faultsOfSoundDisks,
  inputs: {
    ...shortFaultEnvelope.inputs,
    kinds: [
      ['put', 'read'],
      ['put', 'get', 'read', 'read'],
    ],
  },
} as const;

/** The primary can no longer send to `node`, but still hears it. */
const cutFromPrimary = (cluster: Cluster<ReplicatedKvContract>, node: NodeId) =>
  cluster.cut(cluster.ids.n1, node);

function startSessions(cluster: Cluster<ReplicatedKvContract>, mode: Mode = 'quorum') {
  const sessions = sessionWorkload(cluster);
  const workload = startInMode(cluster, mode);
  return { sessions, workload };
}

interface FaultArgs {
  readonly node: NodeId;
}

const faults = {
  crashFor: timedFault(
    (cluster, { node }: FaultArgs) => cluster.crash(node),
    (cluster, { node }) => cluster.restart(node),
  ),
  cutInboundFor: timedFault(
    (cluster, { node }: FaultArgs) => {
      for (const other of replicaWorkload(cluster).replicasExcept(node)) cluster.cut(other, node);
    },
    (cluster) => cluster.heal(),
  ),
} satisfies Actions;

export const sessionScenarios: readonly Scenario<ReplicatedKvContract>[] = [
  {
    id: 'D1',
    title: 'a client reads its own writes, even from a follower that is behind',
    points: 3,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'what does the client know that the follower does not?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const { sessions, workload } = startSessions(cluster);
      const firstPut = workload.expectPut(c1, 'k1', 'all is well');
      sessions.expectRead(c1, firstPut, n3, 'all is well');
      cutFromPrimary(cluster, n3);
      const put = sessions.put(c1, 'k1');
      awaitPut(cluster, put, 1000);
      cluster.run(1);
      for (const replica of [n3, n2, n3]) sessions.read(c1, 'k1', replica);
      workload.awaitPendingCalls();
      // The session must remember its put after a refused read, and after a read of another key.
      for (const key of ['k1', 'k2']) sessions.read(c1, key, n3);
      workload.awaitPendingCalls();
      // These reads may be waiting at n3 when it catches up.
      for (let i = 0; i < 3; i++) sessions.read(c1, 'k1', n3);
      cluster.run(20);
      cluster.heal();
      sessions.expectRead(c1, put, n3, `${n3} has caught up`);
      // The session outlives a failover, in which n3 takes part but gets no entries.
      cluster.drop({ request: ['append', 'install'], to: n3 });
      awaitPut(cluster, sessions.put(c1, 'k1'), 1000);
      cluster.crash(n1);
      sessions.read(c1, 'k1', n1);
      awaitNextView(cluster, 1);
      sessions.get(c1, 'k2');
      workload.awaitPendingCalls();
      for (const replica of [n3, n2]) sessions.read(c1, 'k1', replica);
      workload.awaitPendingCalls();
      cluster.endMessageFaults();
      const lastPut = workload.expectPut(c2, 'k2', `${n1} is lost`, RECOVERY_WITHIN_MS);
      sessions.expectRead(c1, lastPut, n3, `${n3} has caught up`);
    },
  },
  {
    id: 'D2',
    title: 'a client never reads older data than before, whichever replica it asks',
    points: 3,
    nodes: { n: 3, v: 1, c: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which answers tell a client how far the others are?',
    run(cluster) {
      const { c1, c2, c3, n2, n3 } = cluster.ids;
      // Without a failover, sessions keep their guarantees in mode async, too.
      const mode = cluster.seed % 3 === 0 ? 'async' : 'quorum';
      cluster.note(`the mode is ${mode}`);
      const { sessions, workload } = startSessions(cluster, mode);
      sessions.expectRead(c2, workload.expectPut(c1, 'k1', 'all is well'), n3, 'all is well');
      cutFromPrimary(cluster, n3);
      const put = workload.expectPut(c1, 'k1', `only ${n3} is behind`);
      cluster.run(100);
      // This reply is stale, and arrives after c2 has seen a newer value.
      cluster.delay({ reply: true, from: n3, to: c2 }, 300, { forMs: 20 });
      sessions.read(c2, 'k1', n3);
      cluster.run(20);

      // c2 learns by a read from n2, c3 by a get.
      sessions.expectRead(c2, put, n2, `${n2} is up to date`);
      cluster.run(350);
      sessions.read(c2, 'k1', n3);
      cluster.run(600);
      sessions.get(c3, 'k1');
      cluster.run(100);
      sessions.read(c3, 'k1', n3);
      cluster.run(600);
      cluster.heal();
      const lastPut = workload.expectPut(c1, 'k2', 'all is well again', RECOVERY_WITHIN_MS);
      sessions.expectRead(c2, lastPut, n3, `${n3} has caught up`);
      // A put is committed while a get waits for the followers, and n3 lacks only that put.
      cutFromPrimary(cluster, n3);
      cluster.delay({ reply: 'append' }, 30);
      sessions.put(c1, 'k2');
      cluster.run(15);
      driverOf(cluster).start(c3, function* (client) {
        yield* sessions.performGet(client, 'k2');
        yield* sessions.performRead(client, 'k2', n3);
      });
      cluster.run(600);
    },
  },
  {
    id: 'D3',
    title: 'a replica that is up to date answers alone, with one request',
    points: 2,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'whom must a replica ask before it answers?',
    run(cluster) {
      const { c1, c2, n1, n3 } = cluster.ids;
      const { sessions, workload } = startSessions(cluster);
      const put = workload.expectPut(c1, 'k1', 'all is well');
      sessions.expectRead(c1, put, n3, 'all is well');
      cluster.run(100);
      // c2 has made no call, so it knows no view. The primary, too, must answer a read alone.
      for (const [client, replica] of [
        [c1, n3],
        [c2, n3],
        [c1, n1],
      ] as const) {
        cluster.partition([...workload.replicasExcept(replica), VIEW_SERVICE], [replica, c1, c2]);
        const requestsBefore = cluster.count('requests', 'read');
        sessions.expectRead(
          client,
          put,
          replica,
          `${replica} has everything, and is cut off with ${client} from the other replicas and ${VIEW_SERVICE}`,
        );
        const requests = cluster.count('requests', 'read') - requestsBefore;
        cluster.check(requests === 1, clauses.needlessRequests, `it cost ${requests} requests`);
      }
    },
  },
  {
    id: 'D4',
    title: 'a follower does not show what is not committed',
    points: 3,
    nodes: THREE_REPLICAS,
    seeds: SCRIPTED_SEEDS,
    hint: 'the follower has the entry on its disk: what is it not sure of?',
    run(cluster) {
      const { c1, c2, n1, n2, n3 } = cluster.ids;
      const { sessions, workload } = startSessions(cluster, 'sync');
      const firstPut = workload.expectPut(c1, 'k1', 'all is well');
      sessions.expectRead(c2, firstPut, n2, 'all is well');
      cluster.isolate(n3);
      const put = workload.put(c1, 'k1');
      cluster.run(200);
      for (const replica of [n1, n2]) {
        driverOf(cluster).start(c2, function* (client) {
          const result = yield* sessions.performRead(client, 'k1', replica);
          cluster.check(
            !result.ok || result.value !== put.value,
            clauses.shownTooEarly,
            `${n3} was cut off, so ${put.value} was not acknowledged in mode sync; ${replica} answered a read with it`,
          );
        });
      }
      cluster.run(400);
      cluster.heal();
      const lastPut = workload.expectPut(c1, 'k2', 'all is well again', RECOVERY_WITHIN_MS);
      sessions.expectRead(c2, lastPut, n2, 'all is well again');
    },
  },
  {
    id: 'D5',
    title: 'through crashes and failovers every session keeps its order',
    points: 1,
    nodes: { n: 3, v: 1, c: 3 },
    seeds: PART_D_RANDOM_SEEDS,
    hint: 'how far along is a replica when it has just restarted?',
    ...definePlan(faults, (rng, { n1, n2, n3 }) =>
      Array.from({ length: 5 }, (_, i) => {
        return {
          atMs: 1 + i * 0.001,
          do: rng.pick(['crashFor', 'cutInboundFor'] as const),
          node: rng.pick([n1, n2, n3]),
          inMs: rng.int(200, 3000),
          forMs: rng.int(50, 900),
        };
      }),
    ),
    run(cluster) {
      const { c1 } = cluster.ids;
      const { sessions, workload } = startSessions(cluster);
      const { rng } = cluster;
      driverOf(cluster).repeat(cluster.clients, { forMs: 3500, thinkMs: [0, 20] }, (client) => {
        const key = `k${rng.int(1, 2)}`;
        const sample = rng.real(0, 1);
        if (sample < 0.3) return sessions.performPut(client, key);
        if (sample < 0.4) return sessions.performGet(client, key);
        return sessions.performRead(client, key, rng.pick(workload.replicas));
      });
      cluster.run(3500);
      cluster.heal();
      for (const node of workload.replicas) cluster.restart(node);
      workload.awaitPendingCalls();
      const put = workload.expectPut(c1, 'k1', 'all is well again', RECOVERY_WITHIN_MS);
      for (const node of workload.replicas) sessions.expectRead(c1, put, node, 'all is well again');
      const finalReadCount = workload.replicas.length;
      cluster.sometimes('reads were answered', sessions.successfulReadCount > finalReadCount);
    },
  },
  {
    id: 'D6',
    title: 'what each mode costs, and what it loses: your own figures',
    points: 2,
    nodes: THREE_REPLICAS,
    seeds: MEASUREMENT_SEEDS,
    hint: 'which wait does a mode save, and with which loss does it pay for that?',
    run(cluster) {
      const metrics = (['sync', 'quorum', 'async'] as const).map((mode) =>
        measureMode(cluster, mode),
      );
      for (const row of formatTable(metrics)) cluster.reportMetric(row);
      const [sync, quorum, asynchronous] = metrics;
      if (!sync || !quorum || !asynchronous) return;
      for (const { mode, lostPutCount } of [sync, quorum]) {
        cluster.check(
          lostPutCount === 0,
          clauses.durability,
          `in mode ${mode} ${lostPutCount} acknowledged puts were gone after a partition`,
        );
      }
      const fastestOtherMs = Math.min(sync.putMs, quorum.putMs);
      cluster.check(
        asynchronous.putMs < fastestOtherMs,
        clauses.asyncWaits,
        `the median put took ${asynchronous.putMs.toFixed(1)} ms, in the other modes ${fastestOtherMs.toFixed(1)} ms`,
      );
      cluster.check(
        quorum.majorityAcks > 0 && asynchronous.minorityAcks > 0,
        clauses.notAvailable,
        `acknowledged: ${quorum.majorityAcks} puts by the larger side in mode quorum, ${asynchronous.minorityAcks} by the side of the old primary in mode async`,
      );
    },
  },
  {
    id: 'D7',
    title: 'under any mix of faults, overlapping calls of a session keep its order',
    points: 1,
    seeds: PART_D_SWARM_SEEDS,
    hint: 'which calls of this client had ended before the read began, and what did they teach it?',
    // After a failover in mode async, nothing is promised to a session.
    ...replicaSwarm(READ_HEAVY_ENVELOPE, ['quorum', 'quorum', 'sync']),
  },
];
