/** Diagnoses replication lag, and ends it. */
import { type PgCluster, type PgNode, sleep, until } from 'faultlab/postgres';
import type { Cause, Diagnosis } from './contract.ts';

export { read, write } from './router.ts';

const PRIMARY = 'n1';
/** A smaller difference is not lag: a few records are always in flight. */
const LAG_TOLERANCE_BYTES = 64 * 1024;
/** Replay checks about once a second whether the queries that block it have ended. */
const REPLAY_RESUMES_WITHIN_MS = 5000;

/** How far a standby has got. */
interface Progress {
  /** Written by the primary, not durable on the standby. */
  readonly receiveLagBytes: number;
  /** Written by the primary, not replayed by the standby. */
  readonly replayLagBytes: number;
}

/** Asks the standby itself, because the primary has no row for it while it reconnects. */
const PROGRESS = `
  SELECT pg_wal_lsn_diff($1::pg_lsn, pg_last_wal_receive_lsn()) AS "receiveLagBytes",
    pg_wal_lsn_diff($1::pg_lsn, pg_last_wal_replay_lsn()) AS "replayLagBytes"`;

async function progressOf(cluster: PgCluster, standby: PgNode): Promise<Progress> {
  const [end] = await cluster.node(PRIMARY).sql('SELECT pg_current_wal_lsn() AS lsn');
  const [progress] = await standby.sql<Progress>(PROGRESS, [end?.lsn]);
  return progress ?? { receiveLagBytes: 0, replayLagBytes: 0 };
}

/** Ends the sessions with the oldest snapshot. Newer snapshots may not block replay. */
const TERMINATE_OLDEST_READERS = `
  SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE pid <> pg_backend_pid()
    AND age(backend_xmin) = (SELECT max(age(backend_xmin)) FROM pg_stat_activity)`;

/** Ends the sessions whose table locks block replay. They need not have a snapshot. */
const TERMINATE_LOCK_HOLDERS = `
  SELECT pg_terminate_backend(held.pid)
  FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
  WHERE held.granted AND NOT wanted.granted AND wanted.mode = 'AccessExclusiveLock'`;

export async function diagnose(cluster: PgCluster): Promise<Diagnosis[]> {
  const standbys = cluster.nodes.filter(({ name }) => name !== PRIMARY);
  return Promise.all(
    standbys.map(async (standby) => {
      const progress = await progressOf(cluster, standby);
      const cause = await causeOf(standby, progress);
      return { standby: standby.name, bytesBehind: progress.replayLagBytes, cause };
    }),
  );
}

async function causeOf(
  standby: PgNode,
  { receiveLagBytes, replayLagBytes }: Progress,
): Promise<Cause> {
  if (replayLagBytes < LAG_TOLERANCE_BYTES) return 'none';
  if (receiveLagBytes > LAG_TOLERANCE_BYTES) return 'slow link';
  const [state] = await standby.sql<{ pause: string; delay: string; wait_event: string | null }>(`
    SELECT pg_get_wal_replay_pause_state() AS pause,
      current_setting('recovery_min_apply_delay') AS delay,
      (SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup') AS wait_event`);
  if (state?.pause !== 'not paused') return 'replay paused';
  if (state.delay !== '0') return 'apply delay';
  if (/^RecoveryConflict/.test(state.wait_event ?? '')) return 'query conflict';
  if (state.wait_event === 'relation') return 'query conflict';
  return 'none';
}

export async function repair(cluster: PgCluster): Promise<void> {
  const inventory = await cluster
    .node(PRIMARY)
    .sql<{ node: string; purpose: string }>('SELECT node, purpose FROM inventory');
  const isDelayedOnPurpose = (name: string) =>
    inventory.some(
      ({ node, purpose }) => node === name && purpose.startsWith('delayed on purpose'),
    );
  for (const { standby, cause } of await diagnose(cluster)) {
    if (cause === 'none' || isDelayedOnPurpose(standby)) continue;
    await resolveLag(cluster, cluster.node(standby));
  }
}

/** Diagnoses again after each remedy, because one cause can hide another. */
async function resolveLag(cluster: PgCluster, standby: PgNode): Promise<void> {
  // Limit how long later queries can block replay. The setting does not affect a wait that has
  // already begun.
  await standby.configure({ max_standby_streaming_delay: '2s' });
  const catchUp = async () => {
    const progress = await progressOf(cluster, standby);
    await removeCause(standby, await causeOf(standby, progress));
    return progress.replayLagBytes < LAG_TOLERANCE_BYTES;
  };
  await until(`${standby.name} has caught up`, catchUp, { withinMs: 4 * REPLAY_RESUMES_WITHIN_MS });
}

async function removeCause(standby: PgNode, cause: Cause): Promise<void> {
  if (cause === 'replay paused') await standby.sql('SELECT pg_wal_replay_resume()');
  else if (cause === 'apply delay') await standby.configure({ recovery_min_apply_delay: null });
  else if (cause === 'query conflict') await terminateBlockers(standby);
}

/** Ends the blockers, and waits for replay to advance: its wait event outlasts the conflict. */
async function terminateBlockers(standby: PgNode): Promise<void> {
  const position = async () =>
    (await standby.sql('SELECT pg_last_wal_replay_lsn() AS lsn'))[0]?.lsn;
  const blockedAt = await position();
  const lockHolders = await standby.sql(TERMINATE_LOCK_HOLDERS);
  if (lockHolders.length === 0) await standby.sql(TERMINATE_OLDEST_READERS);
  const endMs = performance.now() + REPLAY_RESUMES_WITHIN_MS;
  while ((await position()) === blockedAt && performance.now() < endMs) await sleep(50);
}
