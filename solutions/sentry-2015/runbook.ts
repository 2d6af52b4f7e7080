/** Finds what keeps vacuum from freezing rows: old replication slots, and locks on old tables. */
import { type PgCluster, type PgNode, until } from 'faultlab/postgres';
import type { Alarm, Holder } from './contract.ts';

export { trigger } from './trigger.ts';

/**
 * The age at which a transaction id wraps around, and how far before that the server stops writes.
 */
const XID_WRAPAROUND = 2 ** 31;
const STOP_MARGIN = 3_000_000;
const HALF_OF_WRAPAROUND = 2 ** 30;
/** Autovacuum runs every second here. A table as large as Sentry's would take much longer. */
const FREEZE_WITHIN_MS = 45_000;

export async function repair(cluster: PgCluster): Promise<void> {
  const n1 = cluster.node('n1');
  for (const holder of await findHolders(n1)) {
    if (holder.kind === 'slot') {
      await n1.sql('SELECT pg_drop_replication_slot($1)', [holder.name]);
    } else await n1.sql('SELECT pg_terminate_backend($1)', [holder.pid]);
  }
  // The server freezes every database without help, even those that take no connections.
  await until(
    'all databases are frozen',
    async () => (await oldestXidAge(n1)) < HALF_OF_WRAPAROUND,
    {
      withinMs: FREEZE_WITHIN_MS,
      everyMs: 100,
    },
  );
  await n1.sql('VACUUM (FREEZE)');
}

/** The age of the oldest transaction that is not frozen, in any database. */
async function oldestXidAge(node: PgNode): Promise<number> {
  const [row] = await node.sql<{ age: number }>(
    'SELECT max(age(datfrozenxid)) AS age FROM pg_database',
  );
  return row?.age ?? 0;
}

async function findHolders(node: PgNode): Promise<Holder[]> {
  const slots = await node.sql<{ name: string }>(
    `SELECT slot_name AS name FROM pg_replication_slots
     WHERE greatest(age(xmin), age(catalog_xmin)) > ${HALF_OF_WRAPAROUND}`,
  );
  // Vacuum of an old table cannot begin while somebody holds one of these locks on it.
  const sessions = await pidsInEachDatabase(
    node,
    `SELECT DISTINCT l.pid FROM pg_locks l
     JOIN pg_class c ON c.oid = l.relation
     JOIN pg_stat_activity a ON a.pid = l.pid AND a.datname = current_database()
     WHERE l.granted AND a.backend_type = 'client backend' AND a.pid <> pg_backend_pid()
       AND c.relfrozenxid <> '0' AND age(c.relfrozenxid) > ${HALF_OF_WRAPAROUND}
       AND l.mode IN ('ShareUpdateExclusiveLock', 'ShareLock', 'ShareRowExclusiveLock',
                      'ExclusiveLock', 'AccessExclusiveLock')`,
  );
  return [
    ...slots.map(({ name }) => ({ kind: 'slot', name }) as const),
    ...sessions.map((pid) => ({ kind: 'session', pid }) as const),
  ];
}

/** Each database has its own pg_class, and `sql` reaches only one of them. */
async function pidsInEachDatabase(node: PgNode, query: string): Promise<number[]> {
  const databases = await node.sql<{ datname: string }>(
    'SELECT datname FROM pg_database WHERE datallowconn',
  );
  const pids: number[] = [];
  for (const { datname } of databases) {
    const { exitCode, output } = await node.run('psql', '-XAt', '-d', datname, '-c', query);
    if (exitCode !== 0) throw new Error(output);
    pids.push(...(output.match(/^\d+$/gm) ?? []).map(Number));
  }
  return pids;
}

export async function alarms(cluster: PgCluster): Promise<Alarm[]> {
  const n1 = cluster.node('n1');
  if ((await oldestXidAge(n1)) < HALF_OF_WRAPAROUND) return [];
  return [{ holders: await findHolders(n1) }];
}

export async function left(cluster: PgCluster): Promise<number> {
  return XID_WRAPAROUND - STOP_MARGIN - (await oldestXidAge(cluster.node('n1')));
}
