/** A healthy standby that lags when the repair begins. */
import { type PgServer, type ScenarioContext, sleep } from 'faultlab';
import { currentWalLsn, waitForReplay } from '../../kit/postgres.ts';
import { hasCaughtUp, writeSegment } from './wal.ts';

const LSN_QUERY_PATTERN = /pg_last_wal_|\b(sent|write|flush|replay)_lsn/i;
const RELOAD_PATTERN = /configure|reload/i;
const SLEEP_PATTERN = /^\s*(SELECT\s+pg_)?sleep/i;
/** A request that takes this long may be waiting for the standby. */
const BLOCKED_MS = 2000;
/** Ends the lag during a manual repair, which sends no requests. A runbook must finish sooner. */
const MANUAL_LAG_MS = 60_000;
const CATCH_UP_TIMEOUT_MS = 5000;

/**
 * Stalls a standby's stream at a segment boundary, and moves the `orphans` there. After a
 * checkpoint the standby needs the first byte of the oldest segment. No client may write meanwhile.
 */
export async function startLag(
  ctx: ScenarioContext,
  standby: PgServer,
  orphans: readonly string[],
): Promise<void> {
  const { primary, links } = ctx.cluster;
  await primary.configure({ wal_sender_timeout: '0' });
  await standby.configure({ wal_receiver_timeout: '0' });
  // The background writer may log a record between the switch and the cut.
  await ctx.assume(`${standby.name} to stall at a segment boundary`, async () => {
    links.heal();
    await writeSegment(ctx);
    links.shape(primary.name, standby.name, { cut: true });
    return (await currentWalLsn(primary)).endsWith('00000');
  });
  for (const orphan of orphans)
    await primary.sql('SELECT pg_replication_slot_advance($1, pg_current_wal_lsn())', [orphan]);
  ctx.plant(`${standby.name} streams but lags from now on, and its slot keeps what it needs`);
}

/** The standby goes on receiving, so it does not need the WAL that the primary removes. */
export async function startReplayLag(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  // While replay is paused, nothing restarts a WAL receiver that has timed out.
  await ctx.cluster.primary.configure({ wal_sender_timeout: '60s' });
  await standby.configure({ wal_receiver_timeout: '60s' });
  await waitForReplay(ctx, standby, await currentWalLsn(ctx.cluster.primary));
  await standby.sql('SELECT pg_wal_replay_pause()');
  ctx.plant(`${standby.name} receives all WAL, but its replay is paused for a while`);
}

/**
 * Runs `repair`, and ends the lag once the runbook has read a position or may be waiting for the
 * standby: it repeats a request, blocks in one, or sends one after it has made the standby
 * reload. A sleep does not end it.
 */
export async function endLagDuring(
  ctx: ScenarioContext,
  standby: PgServer,
  repair: () => Promise<void>,
): Promise<void> {
  let caughtUp: Promise<void> | undefined;
  const endLag = () => {
    caughtUp ??= resumeStream(ctx, standby);
    return caughtUp;
  };
  const manualTimer = setTimeout(endLag, MANUAL_LAG_MS);
  const requests = new Set<string>();
  let hasReloaded = false;
  ctx.intercept(async ({ node, op, args }, perform) => {
    if (SLEEP_PATTERN.test(String(args[0]))) return perform();
    const request = `${node} ${op} ${args[0]}`;
    const isLsnQuery = LSN_QUERY_PATTERN.test(request);
    if (!isLsnQuery && (hasReloaded || requests.has(request))) await endLag();
    requests.add(request);
    hasReloaded ||= node === standby.name && RELOAD_PATTERN.test(request);
    const blockedTimer = setTimeout(endLag, BLOCKED_MS);
    return perform().finally(async () => {
      clearTimeout(blockedTimer);
      if (isLsnQuery) await endLag();
    });
  });
  await repair().finally(() => {
    ctx.intercept(undefined);
    clearTimeout(manualTimer);
  });
  await endLag();
}

/** Lets the standby catch up. A timeout is no failure: the runbook may be replacing its slot. */
async function resumeStream(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  ctx.cluster.links.heal();
  ctx.note(`the WAL for ${standby.name} is no longer delayed`);
  const deadlineMs = ctx.nowMs + CATCH_UP_TIMEOUT_MS;
  try {
    await standby.sql('SELECT pg_wal_replay_resume()');
    const end = await currentWalLsn(ctx.cluster.primary);
    while (ctx.nowMs < deadlineMs && !(await hasCaughtUp(standby, end))) await sleep(25);
  } catch {
    // A server that the runbook has stopped is reported after the repair.
  }
}
