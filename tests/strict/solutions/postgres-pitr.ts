/** Asserts what the handout of `postgres-pitr` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import * as reference from '../../../solutions/postgres-pitr/runbook.ts';
import { precondition } from '../precondition.ts';

const isSegment = (name: string) => /^[0-9A-F]{24}$/.test(name);
/** Valid for the first 4 GB of WAL. */
const segmentNumber = (name: string) => Number.parseInt(name.slice(16), 16);

// No probe mentions the table `writes`, because that would trigger, and use up, one of the races
// that A2 injects.
export async function repair(cluster: PgCluster): Promise<void> {
  await assertRoles(cluster);
  await assertCleanup(cluster.node('n1'));
  await assertBaseBackup(cluster);
  await assertNoWalLost(cluster);
  await reference.repair(cluster);
}

export async function backup(cluster: PgCluster): Promise<void> {
  await assertRoles(cluster);
  await reference.backup(cluster);
}

export async function restore(cluster: PgCluster): Promise<string> {
  for (const node of cluster.nodes) {
    const files = await node.list().catch(() => []);
    const isLost = files.length === 0 && !(await node.isRunning());
    precondition(isLost, 'both nodes have lost their disks', { node: node.name, files });
  }
  return reference.restore(cluster);
}

async function assertRoles(cluster: PgCluster): Promise<void> {
  const query = 'SELECT pg_is_in_recovery() AS standby';
  const [n1] = await cluster.node('n1').sql(query);
  precondition(n1?.standby === false, 'n1 is the primary', n1);
  const [n2] = await cluster.node('n2').sql(query);
  precondition(n2?.standby === true, 'n2 is a standby at first', n2);
}

async function assertCleanup(primary: PgNode): Promise<void> {
  const rows = await primary.sql<{ xid: number; writer: number }>(
    "SELECT xid, xmin::text::bigint AS writer FROM deploys WHERE what LIKE 'cleanup%'",
  );
  precondition(rows.length === 1, 'one row of deploys begins with cleanup', rows);
  const hasOwnXid = rows.every(({ xid, writer }) => xid === writer);
  precondition(hasOwnXid, 'deploys names the transaction of the cleanup', rows);
}

async function assertBaseBackup(cluster: PgCluster): Promise<void> {
  const base = `${cluster.archiveDir}/base`;
  for (const node of cluster.nodes) {
    const files = await node.list(base).catch((): string[] => []);
    precondition(files.includes('backup_label'), 'both nodes reach the base backup', node.name);
  }
  const wal = await cluster.node('n2').list(`${base}/pg_wal`);
  precondition(!wal.some(isSegment), 'the base backup has no WAL of its own', wal);
}

async function assertNoWalLost(cluster: PgCluster): Promise<void> {
  const primary = cluster.node('n1');
  const label = await primary.readFile(`${cluster.archiveDir}/base/backup_label`);
  const first = segmentNumber(/\(file (\w{24})\)/.exec(label)?.[1] ?? '');
  const [row] = await primary.sql('SELECT pg_walfile_name(pg_current_wal_lsn()) AS file');
  const current = segmentNumber(row?.file ?? '');
  // In this order, a segment that is archived and removed meanwhile is still seen.
  const files = [...(await primary.list('pg_wal')), ...(await primary.list(cluster.archiveDir))];
  const retainedSegments = new Set(files.filter(isSegment).map(segmentNumber));
  let firstMissing = first;
  while (retainedSegments.has(firstMissing)) firstMissing++;
  precondition(firstMissing >= current, 'no WAL is lost', { firstMissing, current });
}
