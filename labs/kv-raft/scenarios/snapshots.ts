/** Part C: snapshots of all that a server knows (Raft §7, §8). */
import { type Cluster, type NodeId, planned, randomName, type Scenario } from 'faultlab';
import { calm, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { SNAPSHOT_EVERY } from '../contract.ts';
import { kv } from '../workload.ts';
import { actions, isDone, plan } from './once.ts';

const DIRECTED = { test: 4, grade: 20 };
const RANDOM = { test: 8, grade: 60 };
/** What 50 entries, a snapshot of a few keys and a Raft beside them take, with some room to spare. */
const DISK_BYTES_MAX = 40_000;

/** Operations that leave three small values behind, at all keys but the first, however many there are. */
function overwrite(cluster: Cluster, count: number, clients: readonly NodeId[] = cluster.clients) {
  const workload = kv(cluster);
  const [, ...keys] = workload.keys;
  for (let i = 0; i < count; i++)
    workload.ask1(clients[i % clients.length] as NodeId, {
      kind: 'put',
      key: keys[i % keys.length] as string,
      value: workload.newValue().padStart(60, 'v'),
    });
}

function expectSmallDisks(cluster: Cluster, after: string): void {
  for (const node of cluster.nodes) {
    const sizeBytes = cluster.diskBytes(node);
    cluster.expect(sizeBytes <= DISK_BYTES_MAX, {
      kind: 'contract',
      ruleId: 'disk-grows',
      rule: `There is a snapshot at least every ${SNAPSHOT_EVERY} entries, and it grows only with the keys and clients (contract, SNAPSHOT_EVERY)`,
      evidence: `after ${after}, the files of ${node} hold ${sizeBytes} bytes; at most ${DISK_BYTES_MAX} are needed; the others: ${without(
        cluster.nodes,
        node,
      )
        .map((other) => `${other} ${cluster.diskBytes(other)}`)
        .join(', ')}`,
      lookAt: `when did ${node} take its last snapshot, and what is in there that nobody will ask for again?`,
    });
  }
}

export const snapshots: readonly Scenario[] = [
  {
    id: 'C1',
    title: 'the log does not grow with the operations',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: { test: 2, grade: 10 },
    lookAt: 'who calls snapshot(), when, and with which index?',
    run(cluster) {
      const workload = kv(cluster);
      workload.elect();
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
    seeds: DIRECTED,
    lookAt: 'which entries are in the snapshot, and with which one does applying continue?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      workload.elect();
      for (const key of workload.keys) workload.append1(c1, key);
      overwrite(cluster, SNAPSHOT_EVERY + cluster.draw.int(0, SNAPSHOT_EVERY));
      powerFailure(cluster);
      for (const key of workload.keys) workload.ask1(c2, { kind: 'get', key });
      workload.finish();
    },
  },
  {
    id: 'C3',
    title: 'a retry after a snapshot and a power failure happens once',
    points: 4,
    nodes: { n: 3, c: 3 },
    seeds: DIRECTED,
    lookAt: 'does the snapshot hold all that a server needs to decide as the others do?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x] = workload.keys;
      const other = randomName(cluster, 'v');
      workload.elect();
      workload.put1(c1, x);
      const from = workload.put1(c3, other);
      // These two are done, their answers are lost, and snapshots push them out of the log.
      cluster.filter((m) => (m.to !== c2 && isDone(m) ? 'drop' : undefined));
      workload.append(c1, x);
      workload.ask(c3, { kind: 'cas', key: other, from, to: workload.newValue() });
      overwrite(cluster, 2 * SNAPSHOT_EVERY, [c2]);
      powerFailure(cluster);
      cluster.filter(undefined);
      workload.settle();
      workload.get(c2, x);
      workload.finish();
    },
  },
  {
    id: 'C4',
    title: 'a server that was away for long gets a snapshot, and can lead',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt:
      'how much of the old state is still true when a snapshot from another server is restored?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x, y] = workload.keys;
      const leader = workload.elect();
      const [away, other] = without(cluster.nodes, leader) as [NodeId, NodeId];
      for (const key of [y, x]) workload.append1(c1, key);
      cluster.isolate(away);
      overwrite(cluster, 3 * SNAPSHOT_EVERY, [c2]);
      workload.append1(c1, x);
      cluster.heal();
      workload.expectConverged();
      // There is a majority now only with the one that was away.
      cluster.crash(other);
      workload.ask1(c1, { kind: 'get', key: x });
      workload.append1(c2, y);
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
    seeds: RANDOM,
    lookAt: 'in which state was the server that answered, and which requests did it know?',
    ...planned(
      actions,
      plan({
        durationMs: 6000,
        faults: ['crashLeader', 'powerCycle', 'isolateLeader', 'crashLeader'],
        keys: 3,
        reads: 0.25,
      }),
    ),
    run(cluster) {
      const workload = kv(cluster);
      calm(cluster);
      workload.finish();
      expectSmallDisks(cluster, `${workload.answered} operations`);
    },
  },
];
