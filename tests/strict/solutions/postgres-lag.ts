/** Asserts what the handout of `postgres-lag` promises, and then runs the reference. */
import type { PgCluster, PgNode } from 'faultlab/postgres';
import type { Diagnosis, Token } from '../../../labs/postgres-lag/contract.ts';
import * as reference from '../../../solutions/postgres-lag/runbook.ts';
import { precondition } from '../precondition.ts';

const STANDBYS = ['n2', 'n3'];
const LSN = /^[0-9A-F]{1,8}\/[0-9A-F]{1,8}$/i;

/** One sample cannot tell a slow link from WAL in flight, so that cause is left out. */
const CAUSES = `
  SELECT 'replay paused' AS cause WHERE pg_is_wal_replay_paused()
  UNION SELECT 'apply delay' WHERE current_setting('recovery_min_apply_delay') <> '0'
  UNION SELECT 'query conflict' FROM pg_stat_activity
    WHERE backend_type = 'startup' AND wait_event ~ '^(RecoveryConflict|relation$)'`;

export async function diagnose(cluster: PgCluster): Promise<Diagnosis[]> {
  await checkCluster(cluster);
  for (const name of STANDBYS) {
    const causes = await cluster.node(name).sql(CAUSES);
    precondition(causes.length <= 1, 'for diagnose a standby has at most one cause', causes);
  }
  return reference.diagnose(cluster);
}

export async function repair(cluster: PgCluster): Promise<void> {
  await checkCluster(cluster);
  await reference.repair(cluster);
}

export async function write(cluster: PgCluster, key: string, value: string): Promise<Token> {
  return checkPrimaryAnswers(reference.write(cluster, key, value));
}

export async function read(
  cluster: PgCluster,
  key: string,
  after?: Token,
): Promise<string | undefined> {
  precondition(after === undefined || LSN.test(after), 'a token is an LSN as text', after);
  return checkPrimaryAnswers(reference.read(cluster, key, after));
}

/** The reference catches the errors of standbys, so any other comes from the primary. */
async function checkPrimaryAnswers<T>(call: Promise<T>): Promise<T> {
  const [result] = await Promise.allSettled([call]);
  precondition(result.status === 'fulfilled', 'write and read can count on n1', result);
  return call;
}

async function checkCluster(cluster: PgCluster): Promise<void> {
  await Promise.all(cluster.nodes.map(checkNode));
  const senders = await cluster
    .node('n1')
    .sql<{ standby: string }>('SELECT application_name AS standby FROM pg_stat_replication');
  const areConnected = STANDBYS.every((name) => senders.some(({ standby }) => standby === name));
  precondition(areConnected, 'diagnose and repair find both standbys connected', senders);
}

async function checkNode(node: PgNode): Promise<void> {
  precondition(await node.isRunning(), 'diagnose and repair find all servers running', node.name);
  const isPrimary = (await node.sql('SELECT WHERE NOT pg_is_in_recovery()')).length > 0;
  precondition(isPrimary === (node.name === 'n1'), 'the only primary is n1', node.name);
  const databases = await node.sql(
    "SELECT DISTINCT datname FROM pg_stat_activity WHERE backend_type = 'client backend'" +
      ' AND datname IS NOT NULL',
  );
  precondition(databases.length === 1, 'all sessions use one database', databases);
  const pinWaits = await node.sql(
    "SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event = 'BufferPin'",
  );
  precondition(pinWaits.length === 0, 'no query conflict is over a buffer pin', node.name);
}
