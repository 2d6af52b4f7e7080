/** Shared helpers that fill a small disk and measure its usage. */
import type { PgServer, ScenarioContext } from 'faultlab';
import { currentWalLsn, hasReplayed } from '../../kit/postgres.ts';

export const DISK_MB = 96;

/** Keeps shared memory off the disk that fills. */
export const SETTINGS = { min_dynamic_shared_memory: '8MB' };

/** A file on the machine of a node, beside its data directory. */
export const siblingPath = (node: PgServer, name: string) => node.dataDir.replace(/[^/]*$/, name);

/** Writes about this many megabytes of WAL. @throws {SqlError} when there is no room for it */
export async function writeWal(node: PgServer, sizeMb: number): Promise<void> {
  for (let i = 0; i < sizeMb; i++) {
    await node.sql("SELECT pg_logical_emit_message(true, 'noise', repeat('x', 1000000))");
  }
}

/** How much of a node's disk is free, from 0 to 1. */
export async function freeDiskFraction(node: PgServer): Promise<number> {
  const { output } = await node.run('df', '-Pk', node.dataDir);
  const [, , used = 0, free = 0] = (output.trim().split('\n').at(-1) ?? '')
    .split(/\s+/)
    .map(Number);
  return free / (used + free);
}

/** Returns a condition to poll: the standby has replayed everything that is written by now. */
export async function caughtUpCondition({ cluster }: ScenarioContext, standby: PgServer) {
  const end = await currentWalLsn(cluster.primary);
  return () => hasReplayed(standby, end);
}

export const formatPercent = (fraction: number) => `${Math.round(100 * fraction)} %`;

/** Is n2 within 4 MB of the primary, as far as the primary knows? */
export const LOW_LAG_SQL =
  'SELECT FROM pg_stat_replication WHERE pg_current_wal_lsn() - flush_lsn < 4e6';
