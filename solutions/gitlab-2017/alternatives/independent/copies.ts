/**
 * Trial restores. A copy is restored as far as it goes, even when it is damaged, since it may have
 * webhooks that no other has. It is whole if nothing was missing and every table can be read.
 */
import { type PgNode, ServerError, SqlError } from 'faultlab/postgres';
import { exists, run, wipe } from './host.ts';

export interface Webhook {
  readonly id: number;
  readonly url: string;
}

/** What was found in a copy. */
export interface TestRestore {
  readonly path: string;
  readonly isWhole: boolean;
  readonly writeIds: ReadonlySet<number>;
  readonly webhooks: readonly Webhook[];
}

/** Tries every dump and snapshot on `node`, whose data is lost. */
export async function tryRestoreAll(node: PgNode, archiveDir: string): Promise<TestRestore[]> {
  const trials: TestRestore[] = [];
  for (const folder of [`${archiveDir}/dumps`, `${archiveDir}/snapshots`]) {
    if (!(await exists(node, folder))) continue;
    for (const name of (await node.list(folder)).sort()) {
      trials.push(await tryRestore(node, `${folder}/${name}`));
    }
  }
  return trials;
}

/** Restores and reads one copy, and leaves `node` empty. */
export async function tryRestore(node: PgNode, path: string): Promise<TestRestore> {
  const isWhole = (await restore(node, path)) && (await canReadAll(node));
  const writes = await salvage<{ id: number }>(node, 'SELECT id FROM writes');
  const webhooks = await salvage<Webhook>(node, 'SELECT id, url FROM webhooks');
  await wipe(node);
  return { path, isWhole, writeIds: new Set(writes.map(({ id }) => id)), webhooks };
}

/** Replaces the data of `node` with a copy, and says whether all of it was there. */
export async function restore(node: PgNode, path: string): Promise<boolean> {
  await wipe(node);
  return path.endsWith('.sql') ? restoreDump(node, path) : restoreSnapshot(node, path);
}

async function restoreDump(node: PgNode, path: string): Promise<boolean> {
  await run(node, 'initdb', '-D', node.dataDir, '-U', 'postgres', '-A', 'trust', '--no-sync');
  await node.start();
  const dump = await node.readFile(path);
  const script = `${node.dataDir}/restore.sql`;
  // Half a line could load as a row that nobody wrote.
  await node.writeFile(script, dump.slice(0, dump.lastIndexOf('\n') + 1));
  const { exitCode } = await node.run('psql', '-Xq', '-v', 'ON_ERROR_STOP=1', '-f', script);
  await node.remove(script);
  return exitCode === 0 && /^-- PostgreSQL database dump complete$/m.test(dump);
}

async function restoreSnapshot(node: PgNode, path: string): Promise<boolean> {
  await run(node, 'cp', '-R', path, node.dataDir);
  await run(node, 'chmod', '700', node.dataDir);
  const isDamaged = await hasDamagedFiles(node);
  // A standby's data then goes through crash recovery, to the end of the WAL that it has.
  await node.remove('standby.signal');
  if (await tryStart(node)) return !isDamaged;

  // Without its WAL a snapshot is inconsistent, and only good for salvage.
  await node.remove('backup_label');
  await node.run('pg_resetwal', '-f', node.dataDir);
  await tryStart(node);
  return false;
}

/** Detects silent corruption. A backup manifest is valid only until the server first starts. */
async function hasDamagedFiles(node: PgNode): Promise<boolean> {
  if (!(await exists(node, `${node.dataDir}/backup_label`))) return false;
  const { output } = await node.run('pg_verifybackup', '--no-parse-wal', node.dataDir);
  return /"(base|global)\//.test(output);
}

async function canReadAll(node: PgNode): Promise<boolean> {
  return (await node.run('pg_dump', '-f', `${node.dataDir}/trial.sql`)).exitCode === 0;
}

async function tryStart(node: PgNode): Promise<boolean> {
  try {
    await node.start();
    return true;
  } catch (error) {
    if (error instanceof ServerError) return false;
    throw error;
  }
}

/** The rows of a query, or none if they cannot be read. */
async function salvage<Row>(node: PgNode, query: string): Promise<Row[]> {
  try {
    return await node.sql<Row>(query);
  } catch (error) {
    if (error instanceof SqlError) return [];
    throw error;
  }
}
