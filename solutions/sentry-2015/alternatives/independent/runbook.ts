/**
 * Transaction id exhaustion. The alarm and the repair share one search for holders, by the age of
 * what they hold. The repair is a loop: release the holders, run a plain VACUUM that waits for no
 * lock, measure again. Nothing here uses up a transaction id.
 */
import { type PgCluster, type PgNode, until } from 'faultlab/postgres';
import type { Alarm, Holder } from './contract.ts';

export { trigger } from './trigger.ts';

const ALARM_AGE_XIDS = 2 ** 30;
const STOP_AGE_XIDS = 2 ** 31 - 1 - 3_000_000;

const OLD_SLOTS = `
  SELECT slot_name AS name FROM pg_replication_slots
  WHERE greatest(age(xmin), age(catalog_xmin)) >= ${ALARM_AGE_XIDS}`;

/** Sessions with an old snapshot, or a lock that keeps vacuum from an old table of the database. */
const BLOCKING_SESSIONS = `
  SELECT pid FROM pg_stat_activity a
  WHERE datname = current_database() AND backend_type = 'client backend'
    AND pid <> pg_backend_pid() AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
    AND (greatest(age(backend_xid), age(backend_xmin)) >= ${ALARM_AGE_XIDS} OR EXISTS (
      SELECT FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
      WHERE l.pid = a.pid AND locktype = 'relation' AND granted
        AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock', 'SIReadLock')
        AND relkind IN ('r', 'm', 't') AND age(relfrozenxid) >= ${ALARM_AGE_XIDS}))`;

/**
 * Returns once every database has a low XID age. Autovacuum freezes those that allow no
 * connections.
 */
export async function repair(cluster: PgCluster): Promise<void> {
  const node = cluster.node('n1');
  const vacuumRound = async () => {
    for (const holder of await findHolders(node)) await release(node, holder);
    await runInOldDatabases(node, 'VACUUM (SKIP_LOCKED)');
    return (await oldestAgeXids(node)) < ALARM_AGE_XIDS;
  };
  await until('every database is frozen', vacuumRound, { withinMs: 55_000, everyMs: 500 });
}

/** From halfway to wraparound, returns one alarm that lists everything that blocks freezing. */
export async function alarms(cluster: PgCluster): Promise<Alarm[]> {
  const node = cluster.node('n1');
  if ((await oldestAgeXids(node)) < ALARM_AGE_XIDS) return [];
  return [{ holders: await findHolders(node) }];
}

/** The number of transactions until n1 refuses writes. */
export async function left(cluster: PgCluster): Promise<number> {
  return Math.max(0, STOP_AGE_XIDS - (await oldestAgeXids(cluster.node('n1'))));
}

async function oldestAgeXids(node: PgNode): Promise<number> {
  const rows = await node.sql<{ age: number }>('SELECT age(datfrozenxid) FROM pg_database');
  return Math.max(...rows.map(({ age }) => age));
}

async function findHolders(node: PgNode): Promise<Holder[]> {
  const slots = await node.sql<{ name: string }>(OLD_SLOTS);
  const pids = (await runInOldDatabases(node, BLOCKING_SESSIONS)).match(/^\d+$/gm) ?? [];
  return [
    ...slots.map(({ name }): Holder => ({ kind: 'slot', name })),
    ...pids.map((pid): Holder => ({ kind: 'session', pid: Number(pid) })),
  ];
}

/** Ends a session, or drops an old slot that nobody reads. */
async function release(node: PgNode, holder: Holder): Promise<void> {
  if (holder.kind === 'session') {
    await node.sql('SELECT pg_terminate_backend($1)', [holder.pid]);
    return;
  }
  await node.sql(
    `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
     WHERE slot_name = $1 AND NOT active`,
    [holder.name],
  );
}

/** Runs a statement in all old databases at once, and returns their output together. */
async function runInOldDatabases(node: PgNode, statement: string): Promise<string> {
  const databases = await node.sql<{ datname: string }>(
    'SELECT datname FROM pg_database WHERE datallowconn AND age(datfrozenxid) >= $1',
    [ALARM_AGE_XIDS],
  );
  const commands = ['-c', 'SET client_min_messages = error', '-c', statement];
  const outputs = databases.map(async ({ datname }) => {
    const { exitCode, output } = await node.run('psql', '-XAtq', '-d', datname, ...commands);
    if (exitCode !== 0) throw new Error(`psql failed in ${datname}: ${output}`);
    return output;
  });
  return (await Promise.all(outputs)).join('\n');
}
