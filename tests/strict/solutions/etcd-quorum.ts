/** Asserts what the handout of `etcd-quorum` promises, and then runs the reference. */
import type { EtcdCluster, EtcdNode } from 'faultlab/etcd';
import * as reference from '../../../solutions/etcd-quorum/runbook.ts';
import { precondition } from '../precondition.ts';

const hashesByRevision = new Map<number, Map<string, number>>();

export async function repair(cluster: EtcdCluster): Promise<void> {
  const machines = await Promise.all(cluster.nodes.map(inspect));
  const survivors = machines.filter(({ hasLog }) => hasLog);
  const snapshots = await listSnapshots(cluster);
  precondition(survivors.length + snapshots.length > 0, 'a copy of the data exists', machines);
  if (survivors.length <= machines.length / 2) {
    precondition(
      survivors.every(({ isRunning }) => isRunning),
      'when a majority of the disks is lost, the survivors still run',
      machines,
    );
  }
  await reference.repair({ ...cluster, nodes: cluster.nodes.map(withHashCheck) });
}

async function inspect(node: EtcdNode) {
  const { name } = node;
  const files = await node.list().catch(() => []);
  const hasLog = (await node.list('member/wal').catch(() => [])).length > 0;
  const isEmpty = files.length === 0;
  precondition(hasLog || isEmpty, 'a new data directory is missing or empty', { name, files });
  return { name, hasLog, isRunning: await node.isRunning() };
}

async function listSnapshots(cluster: EtcdCluster): Promise<string[]> {
  const names = await cluster.node('n1').list(cluster.archiveDir);
  const isNumbered = names.every((_, i) => names.includes(`snapshot-${i + 1}.db`));
  precondition(isNumbered, 'the archive holds snapshot-1.db, snapshot-2.db and so on', names);
  return names;
}

/** Checks the replies to the reference, because a probe would use up the injected faults. */
function withHashCheck(node: EtcdNode): EtcdNode {
  const hash = async (revision: number) => {
    const reply = await node.hash(revision);
    const byNode = hashesByRevision.get(revision) ?? new Map<string, number>();
    hashesByRevision.set(revision, byNode.set(node.name, reply));
    const hashes = [...byNode.values()];
    const isMajorityHash = (value: number) => hashes.filter((other) => other !== value).length <= 1;
    precondition(hashes.some(isMajorityHash), 'at most one member is corrupt', byNode);
    return reply;
  };
  return new Proxy(node, { get: (_, key) => (key === 'hash' ? hash : Reflect.get(node, key)) });
}
