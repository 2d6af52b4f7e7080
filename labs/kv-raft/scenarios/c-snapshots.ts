/** Part C: snapshots of a server's whole state (Raft §7, §8). */

import { type Cluster, type NodeId, planned, randomName, type Scenario } from 'faultlab';
import { healAll, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { actions, randomPlan } from '../checks/nemesis.ts';
import { LONG_RUN, RANDOM_C, SCRIPTED } from '../checks/seeds.ts';
import { isSuccessReply, readAndFinish } from '../checks/steps.ts';
import type { KvRaftContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';
import { SNAPSHOT_EVERY } from '../contract.ts';

/** Enough for 50 entries, a snapshot of a few keys and Raft's own state, with a margin. */
const DISK_BYTES_MAX = 40_000;

/** Performs `count` puts on all keys but the first. They grow the log but not the state. */
function overwrite(
  cluster: Cluster<KvRaftContract>,
  count: number,
  clients: readonly NodeId[] = cluster.clients,
) {
  const workload = kvWorkload(cluster);
  const [, ...keys] = workload.keys;
  for (let i = 0; i < count; i++)
    workload.callAndWait(clients[i % clients.length] as NodeId, {
      kind: 'put',
      key: keys[i % keys.length] as string,
      value: workload.newValue().padStart(60, 'v'),
    });
}

function expectSmallDisks(cluster: Cluster<KvRaftContract>, activity: string): void {
  for (const node of cluster.nodes) {
    const sizeBytes = cluster.diskBytes(node);
    cluster.expect(sizeBytes <= DISK_BYTES_MAX, {
      kind: 'contract',
      ruleId: 'disk-grows',
      rule: `There is a snapshot at least every ${SNAPSHOT_EVERY} entries, and it grows only with the keys and clients (contract, SNAPSHOT_EVERY)`,
      evidence: `after ${activity}, the files of ${node} hold ${sizeBytes} bytes; at most ${DISK_BYTES_MAX} are needed; the others: ${without(
        cluster.nodes,
        node,
      )
        .map((other) => `${other} ${cluster.diskBytes(other)}`)
        .join(', ')}`,
      lookAt: `when did ${node} take its last snapshot, and what is in there that nobody will ask for again?`,
    });
  }
}

export const snapshots: readonly Scenario<KvRaftContract>[] = [
  {
    id: 'C1',
    title: 'the log does not grow with the operations',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: LONG_RUN,
    lookAt: 'who calls snapshot(), when, and with which index?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      workload.awaitLeader();
      overwrite(cluster, 400);
      cluster.run(300);
      expectSmallDisks(cluster, '400 puts to three keys');
      workload.finish();
    },
  },
  {
    id: 'C2',
    title: 'after a power failure the snapshot and the log make up the state',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: SCRIPTED,
    lookAt: 'which entries are in the snapshot, and with which one does applying continue?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2 } = cluster.ids;
      workload.awaitLeader();
      for (const key of workload.keys) workload.appendAndWait(c1, key);
      overwrite(cluster, SNAPSHOT_EVERY + cluster.draw.int(0, SNAPSHOT_EVERY));
      powerFailure(cluster);
      for (const key of workload.keys) workload.callAndWait(c2, { kind: 'get', key });
      workload.finish();
    },
  },
  {
    id: 'C3',
    title: 'a retry after a snapshot and a power failure happens once',
    points: 4,
    nodes: { n: 3, c: 3 },
    seeds: SCRIPTED,
    lookAt: 'does the snapshot hold all that a server needs to decide as the others do?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x] = workload.keys;
      const other = randomName(cluster, 'v');
      workload.awaitLeader();
      workload.putAndWait(c1, x);
      const from = workload.putAndWait(c3, other);
      // These two operations take effect, their replies are lost, and snapshots compact their
      // entries.
      cluster.filter((message) =>
        message.to !== c2 && isSuccessReply(message) ? 'drop' : undefined,
      );
      workload.append(c1, x);
      workload.invoke(c3, { kind: 'cas', key: other, from, to: workload.newValue() });
      overwrite(cluster, 2 * SNAPSHOT_EVERY, [c2]);
      powerFailure(cluster);
      cluster.filter(undefined);
      workload.settle();
      readAndFinish(cluster, c2, x);
    },
  },
  {
    id: 'C4',
    title: 'a server that was away for long gets a snapshot, and can lead',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: SCRIPTED,
    lookAt:
      'how much of the old state is still true when a snapshot from another server is restored?',
    run(cluster) {
      const workload = kvWorkload(cluster);
      const { c1, c2 } = cluster.ids;
      const [x, y] = workload.keys;
      const leader = workload.awaitLeader();
      const [isolated, other] = without(cluster.nodes, leader) as [NodeId, NodeId];
      for (const key of [y, x]) workload.appendAndWait(c1, key);
      cluster.isolate(isolated);
      overwrite(cluster, 3 * SNAPSHOT_EVERY, [c2]);
      workload.appendAndWait(c1, x);
      cluster.heal();
      workload.expectConverged();
      // Every majority now includes the server that was isolated.
      cluster.crash(other);
      workload.callAndWait(c1, { kind: 'get', key: x });
      workload.appendAndWait(c2, y);
      cluster.restart(other);
      cluster.crash(leader);
      workload.get(c1, y);
      workload.settle();
      cluster.restart(leader);
      workload.finish();
    },
  },
  {
    id: 'C5',
    title: 'with snapshots, through crashes and loss, there is one history',
    points: 5,
    nodes: { n: 3, c: 5 },
    seeds: RANDOM_C,
    lookAt: 'in which state was the server that answered, and which requests did it know?',
    ...planned(
      actions,
      randomPlan({
        durationMs: 6000,
        faults: ['crashLeader', 'powerCycle', 'isolateLeader', 'crashLeader'],
        keyCount: 3,
        readShare: 0.25,
      }),
    ),
    run(cluster) {
      const workload = kvWorkload(cluster);
      healAll(cluster);
      workload.finish();
      expectSmallDisks(cluster, `${workload.completedCount} operations`);
    },
  },
];
