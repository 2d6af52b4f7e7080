/** Asserts what the handout of `sentry-2015` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import type { Alarm } from '../../../outages/sentry-2015/contract.ts';
import * as reference from '../../../solutions/sentry-2015/runbook.ts';
import { precondition } from '../precondition.ts';

export { trigger } from '../../../solutions/sentry-2015/runbook.ts';

const OLD_AGE_XIDS = 2 ** 30;
/** The handout gives no figure for "near its limit". This is where PostgreSQL begins to warn. */
const NEAR_LIMIT_XIDS = 37_000_000;
const OTHER_CLIENTS = "backend_type = 'client backend' AND pid <> pg_backend_pid()";

export async function repair(cluster: PgCluster): Promise<void> {
  const n1 = cluster.node('n1');
  const remainingXids = await reference.left(cluster);
  precondition(remainingXids <= 0, 'n1 refuses writes when repair is called', remainingXids);
  await assertSessions(n1);
  const inUse = await n1.sql(
    `SELECT slot_name, active, state
     FROM pg_replication_slots s LEFT JOIN consumers c ON c.slot = s.slot_name::text
     WHERE greatest(age(s.xmin), age(s.catalog_xmin)) >= ${OLD_AGE_XIDS}
       AND (active OR state NOT LIKE '%shut down%')`,
  );
  precondition(inUse.length === 0, 'for repair the consumers of old slots are shut down', inUse);
  await reference.repair(cluster);
}

export async function alarms(cluster: PgCluster): Promise<Alarm[]> {
  await assertSessions(cluster.node('n1'));
  return reference.alarms(cluster);
}

export async function left(cluster: PgCluster): Promise<number> {
  await assertSessions(cluster.node('n1'));
  const remainingXids = await reference.left(cluster);
  const isNearLimit = remainingXids > 0 && remainingXids < NEAR_LIMIT_XIDS;
  precondition(isNearLimit, 'n1 is near its limit when left is called', remainingXids);
  return remainingXids;
}

async function assertSessions(node: PgNode): Promise<void> {
  const old = await node.sql(
    `SELECT pid, application_name FROM pg_stat_activity
     WHERE ${OTHER_CLIENTS} AND greatest(age(backend_xid), age(backend_xmin)) >= ${OLD_AGE_XIDS}`,
  );
  precondition(old.length === 0, 'no open transaction is old', old);
  const prepared = await node.sql('SELECT gid FROM pg_prepared_xacts');
  precondition(prepared.length === 0, 'no transaction is prepared', prepared);
  const locks = await node.sql<{ granted: boolean; shared: boolean }>(
    `SELECT application_name, relation, mode, granted,
       (locktype = 'relation' AND database = 0) AS shared
     FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE ${OTHER_CLIENTS}`,
  );
  const waiting = locks.filter(({ granted }) => !granted);
  precondition(waiting.length === 0, 'no client waits for a lock', waiting);
  const sharedCatalogLocks = locks.filter(({ shared }) => shared);
  precondition(
    sharedCatalogLocks.length === 0,
    'no client locks a shared catalog',
    sharedCatalogLocks,
  );
}
