/** Part C: snapshots of a server's whole state (Raft §7, §8). */

import {
  type Cluster,
  definePlan,
  driverOf,
  type NodeId,
  randomName,
  type Scenario,
} from 'faultlab';
import { cutBetween, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { clauses } from '../checks/clauses.ts';
import { expectRecentSnapshots } from '../checks/costs.ts';
import { SLOWEST_FSYNC_MS } from '../checks/envelope.ts';
import { expectConverged, runFinalChecks } from '../checks/final-checks.ts';
import {
  ANSWER_WITHIN_MS,
  DISK_BYTES_MAX,
  ENTRIES_WITHOUT_SNAPSHOT_MAX,
} from '../checks/limits.ts';
import { actions, randomPlan } from '../checks/nemesis.ts';
import { LONG_RUN_SEEDS, LONG_SWARM_SEEDS, PART_C_RANDOM_SEEDS } from '../checks/seeds.ts';
import {
  EDGE_CASE_KEYS,
  EDGE_CASE_STRINGS,
  healAndFinish,
  isolateWithClients,
  readAndFinish,
  reboot,
  reelectIsolatedLeader,
  rejoinIsolatedLeader,
  SUCCESS_REPLIES,
  slowClocks,
  transferLeadership,
  warmUpClients,
} from '../checks/steps.ts';
import { shortFaultSwarm } from '../checks/swarm.ts';
import { operationOf } from '../checks/traffic.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import { type Operation, SNAPSHOT_EVERY } from '../contract.ts';

/** Performs `count` puts on all keys but the first. They grow the log but not the state. */
function growLog(
  cluster: Cluster<KvRaftContract>,
  count: number,
  clients: readonly NodeId[] = cluster.clients,
) {
  const workload = kvWorkload(cluster);
  const [, ...keys] = workload.keys;
  for (let i = 0; i < count; i++) {
    workload.callAndWait(clients[i % clients.length] as NodeId, {
      kind: 'put',
      key: keys[i % keys.length] as string,
      value: workload.newValue().padStart(60, 'v'),
    });
    expectRecentSnapshots(cluster);
  }
}

/** Grows the log by entries that change nothing. Disks are slow, so some request always waits. */
function growLogUnderLoad(cluster: Cluster<KvRaftContract>): void {
  const workload = kvWorkload(cluster);
  const ms = 2 * ENTRIES_WITHOUT_SNAPSHOT_MAX * SLOWEST_FSYNC_MS;
  for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: SLOWEST_FSYNC_MS });
  cluster.note('from here on the leader is never idle, and each operation is a cas that fails');
  driverOf(cluster).repeat(cluster.clients, { forMs: ms, thinkMs: [0, 0] }, (client) => {
    expectRecentSnapshots(cluster);
    return workload.perform(client, operationOf(cluster, 'failing cas', workload.keys[0]));
  });
  cluster.run(ms);
  for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: 1 });
}

/** Executes an operation, drops the reply and isolates the client, so no retry adds an entry. */
function executeAndDropReply(
  cluster: Cluster<KvRaftContract>,
  client: NodeId,
  operation: Operation,
): void {
  const answers = cluster.drop({ ...SUCCESS_REPLIES, to: client });
  kvWorkload(cluster).invoke(client, operation);
  cluster.runUntil(() => answers.count > 0, ANSWER_WITHIN_MS);
  cluster.endMessageFaults();
  cluster.isolate(client);
}

/**
 * A cas fails. Its duplicate arrives when it would succeed, after the original entry has been
 * compacted.
 */
function replayFailedCas(cluster: Cluster<KvRaftContract>): void {
  const workload = kvWorkload(cluster);
  const { c1, c2: writer } = cluster.ids;
  const [key] = workload.keys;
  const duplicateAfterMs = 8000;
  workload.settle();
  const from = workload.newValue();
  cluster.duplicate({ request: 'request' }, duplicateAfterMs);
  workload.callAndWait(c1, { kind: 'cas', key, from, to: workload.newValue() });
  cluster.endMessageFaults();
  const arrivalMs = cluster.nowMs + duplicateAfterMs;
  const leader = workload.awaitLeader();
  workload.callAndWait(writer, { kind: 'put', key, value: from });
  growLog(cluster, ENTRIES_WITHOUT_SNAPSHOT_MAX + 5, [writer]);
  powerFailure(cluster);
  transferLeadership(cluster, leader, writer);
  cluster.run(Math.max(0, arrivalMs - cluster.nowMs) + 100);
}

/** Appends until an entry triggers a snapshot, and isolates the client before the reply arrives. */
function appendUntilSnapshot(cluster: Cluster<KvRaftContract>, client: NodeId, key: string): void {
  const workload = kvWorkload(cluster);
  const leader = workload.awaitLeader();
  const snapshotIndex = () => workload.state(leader)?.snapshotIndex;
  const initialIndex = snapshotIndex();
  cluster.delay(SUCCESS_REPLIES, 10);
  for (let i = 0; i < ENTRIES_WITHOUT_SNAPSHOT_MAX && snapshotIndex() === initialIndex; i++) {
    workload.settle();
    workload.append(client, key);
    const isDone = () => !workload.isBusy(client) || snapshotIndex() !== initialIndex;
    cluster.runUntil(isDone, ANSWER_WITHIN_MS);
  }
  cluster.endMessageFaults();
  cluster.isolate(client);
}

function expectSmallDisks(cluster: Cluster<KvRaftContract>, activity: string): void {
  for (const node of cluster.nodes) {
    const sizeBytes = cluster.diskBytes(node);
    cluster.check(
      sizeBytes <= DISK_BYTES_MAX,
      clauses.diskGrows,
      `after ${activity}, the files of ${node} hold ${sizeBytes} bytes; at most ${DISK_BYTES_MAX} are needed; the others: ${without(
        cluster.nodes,
        node,
      )
        .map((other) => `${other} ${cluster.diskBytes(other)}`)
        .join(', ')}`,
    );
  }
}

export const snapshots: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'C1',
    title: 'the log does not grow with the operations',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: LONG_RUN_SEEDS,
    hint: 'who calls snapshot(), when, and with which index?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      workload.awaitLeader();
      growLog(cluster, 10);
      // The no-op of the next leader gets the index at which a snapshot is due.
      const fillCount = SNAPSHOT_EVERY - 1 - workload.highestApplied;
      growLog(cluster, fillCount);
      reboot(cluster, workload.awaitLeader());
      growLog(cluster, 320 - fillCount);
      // The entries of repeated requests count as well.
      cluster.duplicate({ request: 'request' }, 1);
      growLog(cluster, 70);
      cluster.run(300);
      expectSmallDisks(cluster, '400 puts to three keys');
      cluster.endMessageFaults();
      cluster.runCase('the servers are never idle', () => growLogUnderLoad(cluster));
      runFinalChecks(cluster);
    },
  },
  {
    id: 'C2',
    title: 'after a power failure the snapshot and the log make up the state',
    points: 4,
    nodes: { n: 3, c: 2 },
    hint: 'which entries are in the snapshot, and with which one does applying continue?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2 } = cluster.ids;
      workload.awaitLeader();
      for (const key of [...workload.keys, ...EDGE_CASE_KEYS]) workload.appendAndWait(c1, key);
      for (const text of EDGE_CASE_STRINGS)
        workload.callAndWait(c1, { kind: 'put', key: workload.keys[0] + text, value: text });
      growLog(cluster, SNAPSHOT_EVERY + cluster.rng.int(0, SNAPSHOT_EVERY));
      powerFailure(cluster);
      for (const key of workload.keys) workload.callAndWait(c2, { kind: 'get', key });
      // This key is not in the snapshot, but an object from `JSON.parse` inherits it.
      workload.appendAndWait(c1, 'valueOf');
      runFinalChecks(cluster);
    },
  },
  {
    id: 'C3',
    title: 'a retry after a snapshot and a power failure happens once',
    points: 4,
    nodes: { n: 3, c: 20 },
    hint: 'does the snapshot hold all that a server needs to decide as the others do?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x] = workload.keys;
      const casKey = randomName(cluster, 'v');
      workload.awaitLeader();
      workload.putAndWait(c1, x);
      const from = workload.putAndWait(c3, casKey);
      // These two operations take effect, their replies are lost, and snapshots compact their
      // entries.
      cluster.drop({ ...SUCCESS_REPLIES, to: [c1, c3] });
      workload.append(c1, x);
      workload.invoke(c3, { kind: 'cas', key: casKey, from, to: workload.newValue() });
      growLog(cluster, 2 * SNAPSHOT_EVERY, without(cluster.clients, c1, c3));
      powerFailure(cluster);
      cluster.endMessageFaults();
      workload.settle();
      // This time the request is the very last that the snapshots cover.
      appendUntilSnapshot(cluster, c1, x);
      cluster.run(300);
      powerFailure(cluster);
      cluster.heal();
      workload.settle();
      readAndFinish(cluster, c2, x);
    },
  },
  {
    id: 'C4',
    title: 'a server that was away for long gets a snapshot, and can lead',
    points: 4,
    nodes: { n: 3, c: 2 },
    hint: 'how much of the old state is still true when a snapshot from another server is restored?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2 } = cluster.ids;
      const [x, y] = workload.keys;
      const leader = workload.awaitLeader();
      const [isolatedNode, other] = without(cluster.nodes, leader) as [NodeId, NodeId];
      for (const key of [y, x]) workload.appendAndWait(c1, key);
      const clearedKey = randomName(cluster, 'v');
      workload.putAndWait(c1, clearedKey);
      expectConverged(cluster);
      cluster.isolate(isolatedNode);
      workload.callAndWait(c1, { kind: 'put', key: clearedKey, value: '' });
      growLog(cluster, 3 * SNAPSHOT_EVERY, [c2]);
      workload.appendAndWait(c1, x);
      cluster.heal();
      expectConverged(cluster, c2);
      // Every majority now includes the server that was isolated.
      cluster.crash(other);
      workload.callAndWait(c1, { kind: 'get', key: x });
      workload.appendAndWait(c2, y);
      cluster.restart(other);
      cluster.crash(leader);
      workload.get(c1, y);
      workload.settle();
      cluster.restart(leader);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'C5',
    title: 'with snapshots, through crashes and loss, there is one history',
    points: 3,
    nodes: { n: 3, c: 5 },
    seeds: PART_C_RANDOM_SEEDS,
    hint: 'in which state was the server that answered, and which requests did it know?',
    ...definePlan(
      actions,
      randomPlan({
        durationMs: 6000,
        faults: ['crashLeader', 'powerCycle', 'isolateLeader', 'crashLeader'],
        keyCount: 3,
        readShare: 0.25,
      }),
    ),
    run: healAndFinish,
  },
  {
    id: 'C6',
    title: 'a deposed leader that gets a snapshot tells nobody that their lost write is done',
    points: 1,
    nodes: { n: 3, c: 4 },
    hint: 'what does a snapshot say about the entries that this server had proposed?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3, c4: writer } = cluster.ids;
      const [x] = workload.keys;
      const leader = warmUpClients(cluster);
      const isolatedClients = [c1, c2, c3];
      const others = isolateWithClients(cluster, leader, isolatedClients);
      const isReelected = cluster.seed % 2 === 0;
      if (!isReelected) slowClocks(cluster, [leader, ...isolatedClients]);
      workload.append(c1, x);
      workload.invoke(c2, operationOf(cluster, 'cas', randomName(cluster, 'v')));
      workload.get(c3, x);
      workload.awaitLeader(others);
      growLog(cluster, ENTRIES_WITHOUT_SNAPSHOT_MAX + 5, [writer]);
      if (isReelected) reelectIsolatedLeader(cluster, leader, writer);
      else rejoinIsolatedLeader(cluster, leader, isolatedClients);
      runFinalChecks(cluster);
    },
  },
  {
    id: 'C7',
    title: 'a server that knows a request only from snapshots gives its first answer again',
    points: 1,
    nodes: { n: 3, c: 4 },
    hint: 'after restore, does a server know of each client what the others know?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3, c4: writer } = cluster.ids;
      const [x] = workload.keys;
      const [successor = ''] = without(cluster.nodes, warmUpClients(cluster));
      expectConverged(cluster);
      cluster.isolate(successor);
      const key = randomName(cluster, 'v');
      const [first, second] = [workload.newValue(), workload.newValue()];
      executeAndDropReply(cluster, c1, operationOf(cluster, 'append', x));
      executeAndDropReply(cluster, c2, { kind: 'cas', key, from: '', to: first });
      executeAndDropReply(cluster, c3, { kind: 'cas', key, from: second, to: workload.newValue() });
      workload.callAndWait(writer, { kind: 'put', key, value: second });
      growLog(cluster, ENTRIES_WITHOUT_SNAPSHOT_MAX + 5, [writer]);
      cluster.heal();
      cutBetween(cluster, cluster.nodes, [c1, c2, c3]);
      expectConverged(cluster, writer);
      growLog(cluster, ENTRIES_WITHOUT_SNAPSHOT_MAX + 5, [writer]);
      // In half of the runs, the successor also restores its own snapshot of the restored state.
      if (cluster.seed % 2 === 0) reboot(cluster, successor);
      transferLeadership(cluster, successor, writer);
      cluster.heal();
      // A follower may answer a retry from its own sessions, which would hide the successor's.
      cutBetween(cluster, without(cluster.nodes, successor), [c1, c2, c3]);
      cluster.runUntil(() => ![c1, c2, c3].some((c) => workload.isBusy(c)), ANSWER_WITHIN_MS);
      cluster.heal();
      if (cluster.seed % 2 === 1)
        cluster.runCase('a copy of a failed cas arrives after a snapshot', () =>
          replayFailedCas(cluster),
        );
      runFinalChecks(cluster);
    },
  },
  {
    id: 'C8',
    title: 'under any mix of faults, snapshots lose nothing and repeat nothing',
    points: 1,
    seeds: LONG_SWARM_SEEDS,
    hint: 'which snapshot had the server restored, and what did it know of this client then?',
    ...shortFaultSwarm({ count: [10, 40] }),
  },
];
