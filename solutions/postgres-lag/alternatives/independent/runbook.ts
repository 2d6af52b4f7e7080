/**
 * Measures and ends replication lag. Each standby is asked itself, not `pg_stat_replication`: the
 * wait event of its startup process names the cause. In a conflict the oldest snapshot gives way,
 * whatever its session is doing.
 */
import { lsnToBytes, type PgCluster, type PgNode, sleep } from 'faultlab/postgres';
import type { Cause, Diagnosis } from './contract.ts';
import { PRIMARY, standbysOf } from './router.ts';

export { read, write } from './router.ts';

const NEGLIGIBLE_BYTES = 64 * 1024;
const SAMPLES_MAX = 5;
const POLL_INTERVAL_MS = 100;
const REPAIR_FOR_MS = 40_000;
/** Replay looks at its blockers once a second, so it seems blocked for a while after they end. */
const STALL_MS = 3000;

const REPLAY_STATE = `
  SELECT pg_last_wal_replay_lsn() AS lsn, CASE
    WHEN pg_is_wal_replay_paused() THEN 'replay paused'
    WHEN wait_event = 'RecoveryApplyDelay' THEN 'apply delay'
    WHEN wait_event LIKE 'RecoveryConflict%' OR wait_event_type IN ('Lock', 'BufferPin')
      THEN 'query conflict'
  END AS blocker
  FROM pg_stat_activity WHERE backend_type = 'startup'`;

/** No view shows who pins a buffer. There, the oldest snapshot is only the likeliest blocker. */
const TERMINATE_BLOCKERS = `
  WITH readers AS (
    SELECT pid, age(backend_xmin) AS age FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
  )
  SELECT pg_terminate_backend(readers.pid) FROM readers, pg_stat_activity startup
  WHERE startup.backend_type = 'startup' AND pg_last_wal_replay_lsn() = $1 AND CASE
    WHEN startup.wait_event_type = 'Lock' THEN readers.pid IN (
      SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
      WHERE held.granted AND NOT wanted.granted AND wanted.pid = startup.pid)
    ELSE age = (SELECT max(age) FROM readers)
  END`;

interface ReplayState {
  readonly lsn: string;
  readonly blocker: Cause | null;
}

/** Says of each standby how far behind it is, and why. Changes nothing. */
export function diagnose(cluster: PgCluster): Promise<Diagnosis[]> {
  return Promise.all(standbysOf(cluster).map((node) => diagnoseStandby(cluster, node)));
}

/** Ends the lag of the standbys that should have none, and ensures that it does not come back. */
export async function repair(cluster: PgCluster): Promise<void> {
  const delayed = await cluster
    .node(PRIMARY)
    .sql<{ node: string }>("SELECT node FROM inventory WHERE purpose LIKE 'delayed on purpose%'");
  const undelayedStandbys = standbysOf(cluster).filter(({ name }) =>
    delayed.every((row) => row.node !== name),
  );
  const targetBytes = await writtenBytes(cluster);
  await Promise.all(undelayedStandbys.map((node) => repairStandby(node, targetBytes)));
}

async function diagnoseStandby(cluster: PgCluster, node: PgNode): Promise<Diagnosis> {
  for (let samples = 1; ; samples++) {
    const primaryBytes = await writtenBytes(cluster);
    const { lsn, blocker } = await selectOne<ReplayState>(node, REPLAY_STATE);
    const bytesBehind = Math.max(0, Number(primaryBytes - lsnToBytes(lsn)));
    const lag = { standby: node.name, bytesBehind };
    if (bytesBehind < NEGLIGIBLE_BYTES) return { ...lag, cause: 'none' };
    if (blocker) return { ...lag, cause: blocker };
    // A burst of writes looks like a slow link, but passes.
    if (samples === SAMPLES_MAX) return { ...lag, cause: 'slow link' };
    await sleep(POLL_INTERVAL_MS);
  }
}

async function repairStandby(node: PgNode, targetBytes: bigint): Promise<void> {
  await node.configure({ recovery_min_apply_delay: '0', max_standby_streaming_delay: '7s' });
  await node.sql('SELECT pg_wal_replay_resume()');
  // Replay does not reload its settings during a conflict, so the present one is ended by hand.
  const deadlineMs = performance.now() + REPAIR_FOR_MS;
  while (performance.now() < deadlineMs) {
    const { lsn, blocker } = await selectOne<ReplayState>(node, REPLAY_STATE);
    if (lsnToBytes(lsn) >= targetBytes) return;
    if (blocker === 'query conflict') {
      await sleep(STALL_MS);
      await node.sql(TERMINATE_BLOCKERS, [lsn]);
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

async function writtenBytes(cluster: PgCluster): Promise<bigint> {
  const primary = cluster.node(PRIMARY);
  const { lsn } = await selectOne<{ lsn: string }>(primary, 'SELECT pg_current_wal_lsn() AS lsn');
  return lsnToBytes(lsn);
}

async function selectOne<Row>(node: PgNode, text: string): Promise<Row> {
  const [row] = await node.sql<Row>(text);
  if (!row) throw new Error(`${node.name} has no row for ${text}`);
  return row;
}
