/** Steps and checks that both parts share: the base backup, the archive, and the accident. */
import { type PgServer, type ScenarioContext, sleep, type Workload } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { clauses } from './clauses.ts';
import { CLEANUP_BODIES } from './rows.ts';

/** The base backup that exists when a scenario begins. */
export const baseBackupPath = (ctx: ScenarioContext) => `${ctx.cluster.archiveDir}/base`;

/** These clients need minutes to fill a segment, so waiting does not get it into the archive. */
export const SLOW_CLIENTS = { pauseMs: 80 };

export async function setUp(ctx: ScenarioContext, { pauseMs = 10 } = {}): Promise<Workload> {
  const { primary } = ctx.cluster;
  await primary.sql('CREATE TABLE deploys (at timestamptz DEFAULT now(), xid bigint, what text)');
  const workload = await ctx.workload({ to: () => primary.name, pauseMs });
  await ctx.assume('some writes', async () => workload.acknowledged > 20);
  return workload;
}

export async function takeBaseBackup(ctx: ScenarioContext): Promise<void> {
  const spare = ctx.node('n2');
  const args = ['-D', baseBackupPath(ctx), '-d', spare.conninfo('n1'), '-c', 'fast', '-X', 'none'];
  const { exitCode, output } = await spare.run('pg_basebackup', ...args, '--no-sync');
  await ctx.assume(`the base backup (${output.trim()})`, async () => exitCode === 0, {
    withinMs: 0,
  });
  ctx.note('a base backup is in the archive');
}

/** Runs the transaction that has to be undone. Clients write before, during and after it. */
export async function causeAccident(
  ctx: ScenarioContext,
  workload: Workload,
  kind: 'delete' | 'update',
): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'a new logo')",
  );
  await waitForWrites(ctx, workload, 30);
  const session = await primary.connect('cleanup');
  await session.query('BEGIN');
  await session.query(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'cleanup of old rows')",
  );
  // The cleanup also hits rows that are newer than its own entry in `deploys`.
  await waitForWrites(ctx, workload, 12);
  let where = `id % 3 = ${ctx.seed % 3}`;
  if (ctx.seed % 3 === 2) {
    // The lock blocks inserts, so no higher id appears before the commit.
    await session.query('LOCK writes IN SHARE MODE');
    where += ' OR id IN (SELECT min(id) FROM writes UNION SELECT max(id) FROM writes)';
  }
  const { rowCount } = await session.query(
    kind === 'delete'
      ? `DELETE FROM writes WHERE ${where}`
      : `UPDATE writes SET body = '${pickBySeed(ctx, CLEANUP_BODIES)}' WHERE ${where}`,
  );
  if (kind === 'update' && ctx.seed % 3 === 0) {
    await session.query('DELETE FROM writes WHERE id % 6 = 1');
    ctx.plant('a cleanup with a wrong condition deletes some rows');
  }
  await session.query('COMMIT');
  await session.close();
  ctx.plant(
    `a cleanup with a wrong condition ${kind}s ${rowCount} rows, some newer than its start; nobody notices`,
  );
  await primary.sql(
    "INSERT INTO deploys (xid, what) VALUES (pg_current_xact_id()::text::bigint, 'a banner about the cleanup')",
  );
  await waitForWrites(ctx, workload, 30);
}

export async function waitForWrites(
  ctx: ScenarioContext,
  workload: Workload,
  count: number,
): Promise<void> {
  const before = workload.acknowledged;
  await ctx.assume('more writes', async () => workload.acknowledged > before + count);
}

/**
 * With every third seed, the failing command looks right, but copies into a folder that does not
 * exist. Returns the command.
 */
export async function breakArchiving({ cluster, seed }: ScenarioContext): Promise<string> {
  const command = seed % 3 === 2 ? `cp %p ${cluster.archiveDir}-old/%f` : 'false';
  await cluster.primary.configure({ archive_command: command });
  return command;
}

/** Waits until the failure of archiving shows in `pg_stat_archiver`. */
export async function waitForArchiveFailure(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await ctx.assume('archiving to have failed', async () => {
    await primary.sql('SELECT pg_switch_wal()');
    await sleep(300);
    return (await primary.sql('SELECT FROM pg_stat_archiver WHERE failed_count > 0')).length > 0;
  });
}

/** Checks that the WAL written so far reaches the archive. */
export async function expectArchived(ctx: ScenarioContext, node: PgServer): Promise<void> {
  const [row] = await node.sql<{ file: string }>('SELECT pg_walfile_name(pg_switch_wal()) AS file');
  const file = row?.file ?? '';
  const isArchived = async () => {
    await sleep(50);
    // The file is there as soon as its copy begins.
    if ((await node.list('pg_wal/archive_status')).includes(`${file}.ready`)) return false;
    return (await node.list(ctx.cluster.archiveDir)).includes(file);
  };
  await ctx.eventually(
    isArchived,
    clauses.notArchived,
    () => `${file} is not in ${ctx.cluster.archiveDir}`,
  );
}

/** The longest time for which a repair or a backup may block clients. */
export const STALL_MS_MAX = 5000;

/**
 * Simulates a long replay: starting the spare blocks until a client has written or `STALL_MS_MAX`
 * has passed.
 */
export function prolongRecovery(ctx: ScenarioContext, workload: Workload): void {
  ctx.intercept(async ({ node, op }, perform) => {
    const result = await perform();
    if (node !== 'n2' || op !== 'start') return result;
    const { acknowledged, nowMs: startMs } = workload;
    while (workload.acknowledged === acknowledged && workload.nowMs - startMs <= STALL_MS_MAX)
      await sleep(20);
    return result;
  });
}

const REPLAY_MS = 7000;
/** Longer than a runbook may take. */
const ENDLESS_DELAY = '1h';
/** A request that takes this long may itself be waiting for the end of the replay. */
const BLOCKED_REQUEST_MS = 1000;
/** `run` may start `psql`. */
const QUERY_OPERATIONS = ['sql', 'query', 'run'];

/**
 * Makes a small archive replay slowly, like a large one. The server answers queries meanwhile. Call
 * this after the last commit to be replayed, because the delay counts from the commit time.
 *
 * The first replay also lasts until the runbook's next request has been answered, so no sleep
 * outwaits it. A repair may try many targets, or rebuild the standby. So the second replay is slow
 * only until the runbook's next query has been answered, and later ones are fast.
 */
export function slowDownReplay(ctx: ScenarioContext): void {
  const lastCommitMs = Date.now();
  // A node may have no data directory, and then its start gives the better error.
  const setDelay = (node: string, delay: string | null) =>
    ctx
      .node(node)
      .configure({ recovery_min_apply_delay: delay })
      .catch(() => {});
  let starts = 0;
  let releaseReplay: (() => Promise<void>) | undefined;
  let delayedUntilQuery: string | undefined;
  ctx.intercept(async ({ node, op }, perform) => {
    const release = releaseReplay;
    releaseReplay = undefined;
    if (release !== undefined && op !== 'start') {
      const result = perform();
      await Promise.race([result.catch(() => {}), sleep(BLOCKED_REQUEST_MS)]);
      await release();
      return result;
    }
    await release?.();
    if (delayedUntilQuery !== undefined && QUERY_OPERATIONS.includes(op)) {
      const delayed = delayedUntilQuery;
      delayedUntilQuery = undefined;
      return perform().finally(() => setDelay(delayed, null));
    }
    if (op !== 'start') return perform();
    const isSlow = starts < 2;
    if (isSlow) ctx.note(`replay on ${node} will be slow`);
    const delay = isSlow ? `${Date.now() - lastCommitMs + REPLAY_MS}ms` : null;
    await setDelay(node, delay);
    const result = await perform();
    starts++;
    if (starts === 1) {
      await setDelay(node, ENDLESS_DELAY);
      releaseReplay = () => setDelay(node, delay);
    }
    if (starts === 2) delayedUntilQuery = node;
    return result;
  });
}

/** Runs `action`, and checks that clients kept writing meanwhile. */
export async function expectAvailableDuring(
  ctx: ScenarioContext,
  workload: Workload,
  action: () => Promise<unknown>,
): Promise<void> {
  const sinceMs = workload.nowMs;
  await action();
  const untilMs = workload.nowMs;
  const ackTimesMs = workload
    .with('ok')
    .map(({ completedAtMs }) => completedAtMs)
    .filter((ms) => ms > sinceMs && ms < untilMs)
    .sort((a, b) => a - b);
  const timesMs = [sinceMs, ...ackTimesMs, untilMs];
  const gapsMs = timesMs.slice(1).map((ms, i) => ms - (timesMs[i] as number));
  const longestMs = Math.max(...gapsMs);
  const evidence = `for ${(longestMs / 1000).toFixed(1)} s no client was told that its write is committed`;
  ctx.check(longestMs <= STALL_MS_MAX, clauses.clientsWait, evidence, {
    hint: 'which of your statements holds a lock, on what, and until when?',
    waitedMs: longestMs,
  });
}
