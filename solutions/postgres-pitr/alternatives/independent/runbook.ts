/**
 * Point-in-time recovery. `repair` rebuilds n2 as a standby that pauses just before the cleanup
 * and again just after it. The difference is what the cleanup did, and it is undone on n1 row by
 * row, with `xmin` as an optimistic lock. n2 is never promoted, so it follows n1 again afterwards.
 */
import { type PgCluster, type PgNode, until } from 'faultlab/postgres';

const WAIT = { withinMs: 50_000, everyMs: 100 };

interface RowVersion {
  readonly id: number;
  readonly client: number;
  readonly body: string;
  readonly node: string;
  readonly xmin: string;
}

type Snapshot = ReadonlyMap<number, RowVersion>;

/** Undoes the cleanup on n1 while clients work there. */
export async function repair(cluster: PgCluster): Promise<void> {
  const primary = cluster.node('n1');
  const standby = cluster.node('n2');
  const [cleanup] = await primary.sql<{ xid: string }>(
    "SELECT xid::text FROM deploys WHERE what LIKE 'cleanup%'",
  );
  if (!cleanup) throw new Error('deploys has no cleanup');
  await resumeArchiving(primary, cluster.archiveDir);

  await unpackBackup(standby, cluster.archiveDir);
  await standby.writeFile('standby.signal', '');
  await standby.configure({
    // WAL that is not in the archive is still on the primary, and is streamed from there.
    primary_conninfo: standby.conninfo(primary.name),
    recovery_target_xid: cleanup.xid,
    recovery_target_action: 'pause',
  });
  const before = await readAtTarget(standby, 'before');
  const after = await readAtTarget(standby, 'after');
  await undo(primary, before, after);

  await standby.configure({ recovery_target_xid: null });
  await standby.start();
}

/** Replaces the base backup, once the new one is complete and the archive has its WAL. */
export async function backup(cluster: PgCluster): Promise<void> {
  const primary = cluster.node('n1');
  const base = `${cluster.archiveDir}/base`;
  const staged = `${base}.new`;
  await resumeArchiving(primary, cluster.archiveDir);
  await run(primary, 'rm', '-rf', staged);
  const address = ['-h', '127.0.0.1', '-p', `${primary.port}`];
  // With `-X none`, the server waits until the backup's last segment is archived.
  await run(primary, 'pg_basebackup', ...address, '-D', staged, '-X', 'none', '-c', 'fast');
  await run(primary, 'rm', '-rf', base);
  await run(primary, 'mv', staged, base);
}

/** Rebuilds n1 from the base backup and the whole archive. */
export async function restore(cluster: PgCluster): Promise<string> {
  const node = cluster.node('n1');
  await unpackBackup(node, cluster.archiveDir);
  await node.writeFile('recovery.signal', '');
  await node.start();
  await waitFor(node, 'NOT pg_is_in_recovery()');
  return node.name;
}

/** Installs a command that is atomic, can be repeated, and overwrites nothing. */
async function resumeArchiving(primary: PgNode, archiveDir: string): Promise<void> {
  const target = `"${archiveDir}/%f"`;
  const staged = `"${archiveDir}/.%f.tmp"`;
  const copy = `test ! -f ${target} && cp %p ${staged} && mv ${staged} ${target}`;
  await primary.configure({ archive_command: `${copy} || cmp -s %p ${target}` });
}

async function unpackBackup(node: PgNode, archiveDir: string): Promise<void> {
  if (await node.isRunning()) await node.stop('immediate');
  await node.remove();
  await run(node, 'cp', '-R', `${archiveDir}/base`, node.dataDir);
  await run(node, 'chmod', '700', node.dataDir);
  await node.configure({ restore_command: `cp "${archiveDir}/%f" %p` });
}

/** Replays a stopped standby up to one side of its target, reads it, and stops it again. */
async function readAtTarget(standby: PgNode, side: 'before' | 'after'): Promise<Snapshot> {
  await standby.configure({ recovery_target_inclusive: side === 'after' ? 'on' : 'off' });
  await standby.start();
  await waitFor(standby, "pg_get_wal_replay_pause_state() = 'paused'");
  const rows = await standby.sql<RowVersion>('SELECT *, xmin::text FROM writes');
  await standby.stop();
  return new Map(rows.map((row) => [row.id, row]));
}

/** One row per transaction, so that there can be no deadlock with a client. */
async function undo(primary: PgNode, before: Snapshot, after: Snapshot): Promise<void> {
  const session = await primary.connect();
  try {
    for (const { id, client, body, node, xmin } of before.values()) {
      const xminAfter = after.get(id)?.xmin ?? null;
      if (xminAfter === xmin) continue;
      await session.query(
        `INSERT INTO writes (id, client, body, node) VALUES ($1, $2, $3, $4)
         ON CONFLICT (id) DO UPDATE SET client = $2, body = $3, node = $4
         WHERE writes.xmin = $5::xid`,
        [id, client, body, node, xminAfter],
      );
    }
  } finally {
    await session.close();
  }
}

async function waitFor(node: PgNode, condition: string): Promise<void> {
  const holds = async () => (await node.sql(`SELECT 1 WHERE ${condition}`)).length > 0;
  await until(`${condition} on ${node.name}`, holds, WAIT);
}

async function run(node: PgNode, program: string, ...args: string[]): Promise<void> {
  const { exitCode, output } = await node.run(program, ...args);
  if (exitCode !== 0) throw new Error(`${program} failed on ${node.name}: ${output}`);
}
