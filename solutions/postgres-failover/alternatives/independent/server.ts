/**
 * What a controller does to its own PostgreSQL.
 *
 * A server always starts as a standby without an upstream. A primary is kept from acknowledging by
 * making its commits wait for a standby that does not exist, which needs no restart to undo.
 */
import { type PgMachine, type PgNode, until } from 'faultlab/postgres';

const NO_STANDBY = 'nobody';
const WAIT = { withinMs: 30_000, everyMs: 40 };

export interface LogEnd {
  /** The last term that a primary has recorded in this log. */
  readonly term: number;
  readonly lsn: string;
  /** Whether the log may end on a new timeline whose term it has not recorded. */
  readonly isForked: boolean;
}

interface TermRow {
  readonly term: number;
  readonly timeline: number;
}

/** Makes the server a standby that receives nothing, and returns the final end of its log. */
export async function fence(node: PgNode): Promise<LogEnd> {
  if (await isPrimary(node)) await node.stop('immediate');
  await node.configure({ primary_conninfo: '', synchronous_standby_names: NO_STANDBY });
  if (!(await node.isRunning())) {
    await node.writeFile('standby.signal', '');
    await node.start();
  }
  const readIdle = async () => {
    const [row] = await node.sql<{ lsn: string; hasUnreplayedWal: boolean | null }>(
      `SELECT lsn, lsn < pg_last_wal_receive_lsn() AS "hasUnreplayedWal"
       FROM pg_stat_activity, pg_last_wal_replay_lsn() AS lsn
       WHERE wait_event = 'RecoveryRetrieveRetryInterval'
         AND current_setting('primary_conninfo') = ''
         AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)`,
    );
    return row;
  };
  const { lsn, hasUnreplayedWal } = await until('replay has run out of WAL', readIdle, WAIT);
  if (hasUnreplayedWal) {
    // The tail is a torn record, or is still to be replayed. A restart settles which.
    await node.stop('immediate');
    return fence(node);
  }
  const { term, timeline } = await readTerm(node);
  return { term, lsn, isForked: timeline !== (await newestTimeline(node)) };
}

/** Promotes a fenced server, records the term in its log, and returns an LSN after that record. */
export async function promote(node: PgNode, term: number): Promise<string> {
  await node.sql('SELECT pg_promote()');
  await node.sql(
    `SET synchronous_commit = local;
     CREATE TABLE IF NOT EXISTS failover_terms (term int PRIMARY KEY, timeline int NOT NULL);
     INSERT INTO failover_terms VALUES (${term}, ${await newestTimeline(node)})`,
  );
  const [row] = await node.sql<{ lsn: string }>('SELECT pg_current_wal_flush_lsn() AS lsn');
  if (!row) throw new Error('the primary has no WAL position');
  return row.lsn;
}

export function allowCommits({ node, peers }: PgMachine, isAllowed: boolean): Promise<void> {
  const names = isAllowed ? `ANY 1 (${peers.join(', ')})` : NO_STANDBY;
  return node.configure({ synchronous_standby_names: names });
}

/** Whether some standby has replayed the primary's log up to `lsn`. */
export async function isReplicated(node: PgNode, lsn: string): Promise<boolean> {
  const rows = await node.sql('SELECT 1 FROM pg_stat_replication WHERE replay_lsn >= $1', [lsn]);
  return rows.length > 0;
}

export async function isPrimary(node: PgNode): Promise<boolean> {
  if (!(await node.isRunning())) return false;
  return (await node.sql('SELECT 1 WHERE NOT pg_is_in_recovery()')).length > 0;
}

/** Whether a standby asks in vain for WAL that its primary has recycled. */
export async function hasWalGap(node: PgNode): Promise<boolean> {
  return (await node.logTail(3)).includes('has already been removed');
}

async function readTerm(node: PgNode): Promise<TermRow> {
  const tables = await node.sql(`SELECT 1 FROM pg_tables WHERE tablename = 'failover_terms'`);
  const latest = 'SELECT term, timeline FROM failover_terms ORDER BY term DESC LIMIT 1';
  const [row] = tables.length > 0 ? await node.sql<TermRow>(latest) : [];
  return row ?? { term: 0, timeline: 1 };
}

async function newestTimeline(node: PgNode): Promise<number> {
  const histories = (await node.list('pg_wal')).filter((name) => name.endsWith('.history'));
  return Math.max(1, ...histories.map((name) => Number.parseInt(name, 16)));
}
