/** Part B: end the lag without disturbing anything else. */

import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { hasRow, isInTransaction, STALE_READS } from '../../kit/incidents.ts';
import { currentWalLsn, hasReplayed, waitForReplay, waitForStandbys } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import {
  CLUSTER,
  createTables,
  injectLag,
  injectLockConflict,
  leaveTransactionOpen,
  waitForLag,
  writeWal,
} from '../checks/faults.ts';

const QUERY_CANCELED = '57014';

const succeeds = (query: Promise<unknown>) =>
  query.then(
    () => true,
    () => false,
  );

/** The standby to repair, chosen by seed, and the other one. */
function rolesOf({ cluster, seed }: ScenarioContext) {
  const [n2, n3] = cluster.standbys;
  if (n2 === undefined || n3 === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1 ? { lagging: n2, other: n3 } : { lagging: n3, other: n2 };
}

function expectCaughtUp(
  ctx: ScenarioContext,
  standby: PgServer,
  { target, hint }: { target: string; hint: string },
): Promise<void> {
  return ctx.eventually(
    () => hasReplayed(standby, target),
    clauses.stillLate,
    () => `${standby.name} has not replayed ${target}, which was written before the repair`,
    { hint },
  );
}

/** The time in which the standby must recover by itself when another transaction is left open. */
const RECOVER_WITHIN_MS = 12_000;

const hasSetting = (standby: PgServer, name: string, condition: string) =>
  hasRow(standby, `SELECT FROM pg_settings WHERE name = $1 AND setting::int ${condition}`, name);

async function plantDelay(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await injectLag(ctx, 'apply delay', standby);
  ctx.plant(
    `${standby.name} serves the shop, and has recovery_min_apply_delay = 30min`,
    hasSetting(standby, 'recovery_min_apply_delay', '> 0'),
  );
}

async function plantPause(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await injectLag(ctx, 'replay paused', standby);
  ctx.plant(
    `somebody has called pg_wal_replay_pause() on ${standby.name}`,
    hasRow(standby, 'SELECT WHERE pg_is_wal_replay_paused()'),
  );
}

/** Records what makes a conflict last: these sessions, and the setting that lets replay wait. */
async function plantConflict(ctx: ScenarioContext, standby: PgServer, what: string): Promise<void> {
  const blockers = await standby.sql<{ pid: number; name: string }>(
    `SELECT pid, application_name AS name FROM pg_stat_activity
     WHERE application_name IN ('admin shell', 'analytics') ORDER BY pid`,
  );
  for (const { pid, name } of blockers)
    ctx.plant(
      `on ${standby.name}, replay waits for ${what} of session ${pid} (${name}), whose transaction does not end`,
      isInTransaction(standby, pid),
    );
  ctx.plant(
    `${standby.name} has max_standby_streaming_delay = -1, so replay waits for a reader for ever`,
    hasSetting(standby, 'max_standby_streaming_delay', `NOT BETWEEN 0 AND ${RECOVER_WITHIN_MS}`),
  );
}

const intentionalDelay: ServerScenario = {
  id: 'B1',
  title: 'the late standby catches up; the one that is late on purpose stays so',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  byHand: true,
  incident: STALE_READS,
  hint: 'what is each of the standbys for?',
  async run(ctx) {
    await createTables(ctx);
    const { lagging, other } = rolesOf(ctx);
    const { primary } = ctx.cluster;
    await primary.sql('INSERT INTO inventory VALUES ($1, $2), ($3, $4), ($5, $6)', [
      primary.name,
      'takes all writes',
      lagging.name,
      ctx.seed % 3 === 2
        ? 'reads for the shop; no longer delayed on purpose'
        : 'reads for the shop, as fresh as can be',
      other.name,
      'delayed on purpose: 30 minutes in which a slip can be undone',
    ]);
    await waitForStandbys(ctx);
    await injectLag(ctx, 'apply delay', other);
    if (ctx.seed % 3 === 2) await injectLag(ctx, 'replay paused', other);
    ctx.note(`${other.name} is late on purpose`);
    if (ctx.seed % 3 !== 1) await plantDelay(ctx, lagging);
    if (ctx.seed % 3 !== 2) await plantPause(ctx, lagging);
    const workload = await ctx.workload({ to: () => primary.name });
    await writeWal(ctx, 600);
    await waitForLag(ctx, lagging);
    await waitForLag(ctx, other);
    const shopSession = await lagging.connect('shop');
    ctx.atEnd(() => shopSession.close());
    const target = await currentWalLsn(ctx.cluster.primary);
    await ctx.repair();
    await expectCaughtUp(ctx, lagging, {
      target,
      hint: 'which of the causes hold this standby back, and are all of them gone?',
    });
    const sessions = await lagging.sql(
      "SELECT FROM pg_stat_activity WHERE application_name = 'shop'",
    );
    ctx.check(
      sessions.length > 0,
      clauses.bystanderEnded,
      `the session "shop" on ${lagging.name} was in no transaction, and is gone`,
      { hint: 'which of your steps ends sessions, and does this cause need it?' },
    );
    const [delay] = await other.sql('SHOW recovery_min_apply_delay');
    const isDelayed = delay?.recovery_min_apply_delay === '30min';
    ctx.check(
      isDelayed && !(await hasReplayed(other, target)),
      clauses.undoButtonGone,
      `${other.name} is "delayed on purpose" in the inventory; its recovery_min_apply_delay is now ${delay?.recovery_min_apply_delay}${isDelayed ? ', and it has replayed all the same' : ''}`,
    );
    await workload.stop();
    const end = await currentWalLsn(ctx.cluster.primary);
    await ctx.eventually(
      () => hasReplayed(lagging, end),
      clauses.lateAgain,
      () => `${lagging.name} has not replayed ${end}, which was written after the repair`,
      { hint: 'what has been ended: the lag, or its cause?' },
    );
    await ctx.expectNoLostWrites(workload, lagging.name, 'has the standby replayed everything?');
    await expectLasting(ctx, { primary, standbys: [lagging] });
  },
};

/**
 * A decoy: an idle transaction whose snapshot does not see the rows that replay removes. The
 * returned function checks that it survived, then commits it so that it cannot block replay later.
 */
async function holdNonConflictingSnapshot(ctx: ScenarioContext, standby: PgServer) {
  const session = await standby.connect('export');
  ctx.atEnd(() => session.close());
  await session.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM inventory');
  ctx.note(`${standby.name}: an export has taken a new snapshot`);
  return async () => {
    ctx.check(
      await succeeds(session.query('COMMIT')),
      clauses.bystanderEnded,
      `the session "export" on ${standby.name} was idle with a snapshot for which replay did not wait, and is gone`,
      {
        hint: 'does replay on this standby wait for a snapshot, and how old is the backend_xmin of each session?',
      },
    );
  };
}

/** Starts a query that does not end. Its snapshot is older than any that is taken afterwards. */
async function startRunawayQuery(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const session = await standby.connect('analytics');
  ctx.atEnd(() => session.close());
  await session.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM accounts');
  session.query("SELECT pg_sleep_for('1 day')").catch(() => {});
  ctx.note(`${standby.name}: a query begins that does not end`);
  await writeWal(ctx, 1);
  await waitForStandbys(ctx);
}

/**
 * Makes replay wait for the locks of an idle session and an active one. A decoy queues behind
 * replay, and the returned function checks that it has got its answer and is still connected.
 */
async function buildLockQueue(ctx: ScenarioContext, standby: PgServer) {
  // The waiter connects first, to precede the holders in `pg_stat_activity`. A statement that ends
  // sessions in that order then reaches the waiter while it is still blocked on the lock.
  const waiter = await standby.connect('checkout');
  ctx.atEnd(() => waiter.close());
  const holder = await standby.connect('analytics');
  ctx.atEnd(() => holder.close());
  await holder.query('BEGIN; SELECT FROM kv');
  holder.query("SELECT pg_sleep_for('1 day')").catch(() => {});
  await injectLockConflict(ctx, standby);
  const isAnswered = succeeds(waiter.query('SELECT FROM kv'));
  await ctx.assume('a reader to queue behind replay', async () => {
    return (await standby.sql('SELECT FROM pg_locks WHERE NOT granted')).length > 1;
  });
  await plantConflict(ctx, standby, 'a lock');
  ctx.note(`${standby.name}: a checkout waits behind replay`);
  // The answer can overtake the signal that ends the session.
  return async () =>
    ctx.check(
      (await isAnswered) && (await succeeds(waiter.query('SELECT'))),
      clauses.bystanderEnded,
      `the session "checkout" on ${standby.name} only waited for a lock behind replay, and was cancelled or ended`,
      { hint: 'which column of pg_locks tells a holder from a waiter?' },
    );
}

/**
 * Which session besides the forgotten transaction holds a snapshot, and the other standby's replay
 * state.
 */
const CASES = [
  { neighbor: 'none', otherReplay: 'keeps up' },
  { neighbor: 'runaway query', otherReplay: 'paused' },
  { neighbor: 'export', otherReplay: 'waits for a lock' },
] as const;

const idleInTransaction: ServerScenario = {
  id: 'B2',
  title: 'a forgotten transaction is ended, a report is not, and the next one needs no operator',
  points: 20,
  nodes: 3,
  cluster: CLUSTER,
  byHand: true,
  incident: STALE_READS,
  hint: 'whom does replay wait for, and how long may it?',
  async run(ctx) {
    await createTables(ctx);
    const { lagging, other } = rolesOf(ctx);
    const { primary } = ctx.cluster;
    await waitForStandbys(ctx);
    const { neighbor, otherReplay } = pickBySeed(ctx, CASES);
    // The oldest transaction is harmless: at READ COMMITTED it has no snapshot between statements.
    const idleSession = await lagging.connect('shop');
    ctx.atEnd(() => idleSession.close());
    const [idle] = (await idleSession.query('BEGIN; SELECT pg_backend_pid() AS pid')).rows;
    const reportSession = await lagging.connect('quarterly report');
    const { rows } = await reportSession.query<{ pid: number }>(
      'BEGIN; SELECT pg_backend_pid() AS pid',
    );
    if (neighbor === 'runaway query') await startRunawayQuery(ctx, lagging);
    await injectLag(ctx, 'query conflict', lagging);
    await plantConflict(ctx, lagging, 'the snapshot');
    await waitForReplay(ctx, other, await currentWalLsn(primary));
    const expectOtherExportAlive = await holdNonConflictingSnapshot(ctx, other);
    if (otherReplay === 'paused') await plantPause(ctx, other);
    const expectWaiterAlive =
      otherReplay === 'waits for a lock' ? await buildLockQueue(ctx, other) : undefined;
    await writeWal(ctx, 300);
    await waitForLag(ctx, lagging);
    if (otherReplay !== 'keeps up') await waitForLag(ctx, other);
    // The report's transaction is old, but its snapshot does not see the rows to be removed.
    let isCancelled = false;
    const running = reportSession
      .query('SELECT count(*), pg_sleep(120) FROM accounts')
      .catch((error) => {
        isCancelled = error.code === QUERY_CANCELED;
      });
    ctx.note(
      `${lagging.name}: the quarterly report runs, and the shop has long been in a transaction`,
    );
    const expectExportAlive =
      neighbor === 'export' ? await holdNonConflictingSnapshot(ctx, lagging) : undefined;

    const target = await currentWalLsn(ctx.cluster.primary);
    await ctx.repair();
    const sessionExists = async (pid: number | undefined) =>
      (await lagging.sql('SELECT 1 FROM pg_stat_activity WHERE pid = $1', [pid])).length > 0;
    await expectCaughtUp(ctx, lagging, {
      target,
      hint: 'which session is replay waiting for?',
    });
    await expectCaughtUp(ctx, other, {
      target,
      hint: 'how many of the standbys were late, and what does each wait for?',
    });
    ctx.check(
      (await sessionExists(rows[0]?.pid)) && !isCancelled,
      clauses.reportEnded,
      `the session "quarterly report" on ${lagging.name} was active, took its snapshot after the conflict, and ${isCancelled ? 'its query was cancelled' : 'is gone'}`,
    );
    ctx.check(
      await sessionExists(idle?.pid),
      clauses.bystanderEnded,
      `the session "shop" on ${lagging.name} was idle in a transaction that held no snapshot, and is gone`,
      { hint: 'which column of pg_stat_activity says whether a session holds a snapshot?' },
    );
    await expectExportAlive?.();
    await expectOtherExportAlive();
    await expectWaiterAlive?.();
    // End the report first, or it would also block replay in the next conflict.
    await lagging.sql('SELECT pg_terminate_backend($1)', [rows[0]?.pid]);
    await running;
    await reportSession.close();

    // Every repaired standby must bound recovery conflicts, whatever caused its lag this time.
    const repaired = otherReplay === 'paused' ? other : lagging;
    const pid = await leaveTransactionOpen(ctx, repaired);
    ctx.note(`${repaired.name}: somebody forgets a transaction again`);
    await writeWal(ctx, 300);
    const [feedback] = await primary.sql<{ xmin_age: number }>(
      'SELECT max(age(backend_xmin)) AS xmin_age FROM pg_stat_replication',
    );
    const end = await currentWalLsn(ctx.cluster.primary);
    await ctx.eventually(
      () => hasReplayed(repaired, end),
      clauses.lateAgain,
      () =>
        `${repaired.name} has not replayed ${end}: session ${pid} has been idle in its transaction since it read`,
      {
        hint: 'which setting says how long replay of streamed WAL may wait for a reader, and which how long a session may idle?',
        withinMs: RECOVER_WITHIN_MS,
      },
    );
    ctx.check(
      (feedback?.xmin_age ?? 0) <= 1,
      clauses.bloat,
      `${primary.name} has to keep rows that have been dead for ${feedback?.xmin_age} transactions: a standby has told it that they are still read`,
    );
    await expectLasting(ctx, { primary, standbys: [lagging, other] });
  },
};

export default [intentionalDelay, idleInTransaction];
