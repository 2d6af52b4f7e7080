/**
 * The runbooks of that night. Repair, backup and audit all judge a copy by a trial restore
 * (copies.ts). The repair makes its trials on n1, which has nothing to lose, so that the data of n2
 * is only read. The nightly backup is a base backup rather than a dump.
 */
import type { PgCluster } from 'faultlab/postgres';
import type { Backup, Copy } from './contract.ts';
import { restore, tryRestore, tryRestoreAll } from './copies.ts';
import { hasData, run, takeBaseBackup } from './host.ts';

export { resync } from './resync.ts';
export { trigger } from './trigger.ts';

/** Far more ids than can have been given out since any copy. */
const PROJECT_ID_GAP = 1_000_000_000;

/** Restores the whole copy with the most writes on n1, and adds the webhooks of all others. */
export async function repair(cluster: PgCluster): Promise<void> {
  const primary = cluster.node('n1');
  const standby = cluster.node('n2');
  if (await standby.isRunning()) await standby.stop();
  if (await hasData(standby)) {
    await run(standby, 'cp', '-R', standby.dataDir, newSnapshotPath(cluster));
  }
  const trials = await tryRestoreAll(primary, cluster.archiveDir);
  // Of two copies with the same writes, the one with the later name comes first.
  trials.sort((a, b) => a.writeIds.size - b.writeIds.size).reverse();
  const best = trials.find(({ isWhole }) => isWhole);
  if (!best || !(await restore(primary, best.path))) throw new Error('no copy can be restored');
  cluster.log('restored', best.path);

  await primary.sql("SELECT setval('projects_id_seq', last_value + $1) FROM projects_id_seq", [
    PROJECT_ID_GAP,
  ]);
  await primary.sql(
    `INSERT INTO webhooks SELECT * FROM json_populate_recordset(NULL::webhooks, $1)
     ON CONFLICT DO NOTHING`,
    [JSON.stringify(trials.flatMap(({ webhooks }) => webhooks))],
  );
}

/** Takes a base backup of n1, and proves it by restoring it on n2. */
export async function backup(cluster: PgCluster): Promise<Backup> {
  const host = cluster.node('n2');
  const path = newSnapshotPath(cluster);
  try {
    await takeBaseBackup(host, 'n1', path);
    const { isWhole } = await tryRestore(host, path);
    return isWhole ? { path } : { problem: `${path} cannot be restored completely` };
  } catch (error) {
    return { problem: String(error) };
  }
}

/** Restores each copy on n2, and counts the writes of n1 that it lacks. */
export async function audit(cluster: PgCluster): Promise<Copy[]> {
  const writes = await cluster.node('n1').sql<{ id: number }>('SELECT id FROM writes');
  const trials = await tryRestoreAll(cluster.node('n2'), cluster.archiveDir);
  return trials.map(({ path, isWhole, writeIds }) => {
    if (!isWhole) return { path, isWhole };
    return { path, isWhole, lost: writes.filter(({ id }) => !writeIds.has(id)).length };
  });
}

function newSnapshotPath({ archiveDir }: PgCluster): string {
  return `${archiveDir}/snapshots/${new Date().toISOString().replaceAll(':', '.')}`;
}
