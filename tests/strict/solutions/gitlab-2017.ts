/** Asserts what the handout of `gitlab-2017` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import type { Backup, Copy, Resync } from '../../../outages/gitlab-2017/contract.ts';
import * as reference from '../../../solutions/gitlab-2017/runbook.ts';
import { precondition } from '../precondition.ts';

export { trigger } from '../../../solutions/gitlab-2017/runbook.ts';

const CHECKSUM_SQL = `SELECT md5(string_agg(line, ',' ORDER BY line)) AS checksum FROM (
  SELECT w::text AS line FROM writes w
  UNION ALL SELECT p::text FROM projects p
  UNION ALL SELECT h::text FROM webhooks h) AS lines`;

export async function repair(cluster: PgCluster): Promise<void> {
  precondition(await isWiped(cluster.node('n1')), 'n1 has been wiped when repair is called');
  await assertDumps(cluster);
  await assertSnapshots(cluster);
  await reference.repair(cluster);
}

export async function backup(cluster: PgCluster): Promise<Backup> {
  precondition(await isWiped(cluster.node('n2')), 'n2 has no data directory for backup');
  return reference.backup(cluster);
}

export async function resync(cluster: PgCluster, name: string): Promise<Resync> {
  const isNode = cluster.nodes.some((node) => node.name === name);
  precondition(isNode, 'resync gets the name of a node', name);
  for (const node of cluster.nodes) {
    if (!(await node.isRunning())) continue;
    const reply = await node
      .sql("SELECT FROM pg_stat_user_tables WHERE relname = 'writes' AND n_tup_del > 0")
      .catch((error: unknown) => `${node.name}: ${String(error)}`);
    precondition(typeof reply !== 'string', 'for resync a node answers or is down', reply);
    precondition(reply.length === 0, 'for resync nobody deletes rows of writes', node.name);
  }
  return reference.resync(cluster, name);
}

export async function audit(cluster: PgCluster): Promise<Copy[]> {
  const n1 = cluster.node('n1');
  const [row] = await n1.sql('SELECT pg_is_in_recovery() AS standby');
  precondition(row?.standby === false, 'n1 serves when audit is called', row);
  const [before] = await n1.sql(CHECKSUM_SQL);
  await assertDumps(cluster);
  await assertSnapshots(cluster);
  const copies = await reference.audit(cluster);
  const [after] = await n1.sql(CHECKSUM_SQL);
  precondition(before?.checksum === after?.checksum, 'no client writes during audit');
  return copies;
}

async function isWiped(node: PgNode): Promise<boolean> {
  const files = await node.list().catch(() => undefined);
  return files === undefined && !(await node.isRunning());
}

async function assertDumps(cluster: PgCluster): Promise<void> {
  const n2 = cluster.node('n2');
  const folder = `${cluster.archiveDir}/dumps`;
  for (const name of await n2.list(folder)) {
    const text = await n2.readFile(`${folder}/${name}`).catch(() => '');
    precondition(text.includes('-- PostgreSQL database dump'), 'dumps holds SQL files', name);
    const isComplete = text.includes('-- PostgreSQL database dump complete');
    const endsInTable = text.lastIndexOf('\nCOPY ') > text.lastIndexOf('\n\\.\n');
    precondition(isComplete || endsInTable, 'a dump is complete or ends within a table', name);
  }
}

async function assertSnapshots(cluster: PgCluster): Promise<void> {
  const n2 = cluster.node('n2');
  const folder = `${cluster.archiveDir}/snapshots`;
  for (const name of await n2.list(folder)) {
    const files = await n2.list(`${folder}/${name}`).catch((): string[] => []);
    precondition(files.includes('PG_VERSION'), 'snapshots holds data directories', name);
    precondition(files.includes('backup_manifest'), 'every snapshot has its manifest', name);
  }
}
