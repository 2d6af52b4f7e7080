/** F2: an alarm that comes in time, and names what blocks freezing. */
import type { ScenarioContext, ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  assumeOldSlot,
  connectStuckConsumer,
  createStandbySlot,
  holdLocks,
  RETIRED_STANDBY_SLOT,
} from '../checks/holders.ts';
import {
  createOtherDatabase,
  createSlotInOtherDatabase,
  lockInOtherDatabase,
  startDecoyInOtherDatabase,
} from '../checks/other-database.ts';
import {
  ABANDONED_SLOT,
  advanceXid,
  createSlot,
  freezeConnectableDatabases,
  freezeTemplate0,
  HALF_OF_WRAPAROUND,
  nextXid,
  oldestXidAge,
  SETTINGS,
  setUp,
} from '../checks/wraparound.ts';
import type { Alarm, Holder } from '../contract.ts';

const THRESHOLD_MILLIONS = HALF_OF_WRAPAROUND / 1_000_000;
const MARGIN_MILLIONS = 10;

/** Lists the slots, and the sessions that the scenario has opened. */
async function listSlotsAndSessions({ cluster }: ScenarioContext): Promise<string[]> {
  const rows = await cluster.primary.sql<{ what: string }>(`
    SELECT 'slot ' || slot_name AS what FROM pg_replication_slots
    UNION SELECT 'session ' || pid FROM pg_stat_activity WHERE application_name LIKE '% report'`);
  return rows.map(({ what }) => what);
}

/**
 * The sum of `relfrozenxid` over the application's tables. A vacuum that freezes one changes it.
 */
async function sumFrozenXids({ cluster }: ScenarioContext): Promise<string | undefined> {
  const [row] = await cluster.primary.sql<{ sum: string }>(`
    SELECT sum(relfrozenxid::text::int8)::text FROM pg_class
    WHERE relname IN ('events', 'writes', 'consumers')`);
  return row?.sum;
}

async function callAlarms(ctx: ScenarioContext): Promise<readonly Alarm[]> {
  const before = await listSlotsAndSessions(ctx);
  const frozenXidsBefore = await sumFrozenXids(ctx);
  const result = await ctx.call<unknown>('alarms');
  const after = await listSlotsAndSessions(ctx);
  const removed = before.find((what) => !after.includes(what));
  ctx.check(
    removed === undefined,
    clauses.alarmActs,
    `${removed} was there when alarms was called, and is gone`,
    { hint: 'who may decide that it is no longer needed?' },
  );
  ctx.check(
    (await sumFrozenXids(ctx)) === frozenXidsBefore,
    clauses.alarmActs,
    'a table was vacuumed while alarms ran, and autovacuum is off',
    { hint: 'which views show what holds freezing back, without a vacuum?' },
  );
  ctx.check(
    Array.isArray(result),
    clauses.noList,
    `alarms returned ${JSON.stringify(result) ?? 'undefined'}`,
  );
  return result as readonly Alarm[];
}

async function expectNoAlarm(ctx: ScenarioContext, situation: string): Promise<void> {
  const result = await callAlarms(ctx);
  const evidence = `${situation}, and alarms said ${JSON.stringify(result)}`;
  ctx.check(result.length === 0, clauses.falseAlarm, evidence);
}

const formatHolder = (
  holder: Partial<Holder> & { readonly pid?: number; readonly name?: string },
) => `${holder.kind} ${holder.name ?? holder.pid}`;

/** Checks that there is exactly one alarm, and that it names exactly these holders. */
async function expectAlarm(
  ctx: ScenarioContext,
  holders: readonly Holder[],
  noAlarmHint: string,
): Promise<void> {
  const { primary } = ctx.cluster;
  const [alarm, ...extraAlarms] = await callAlarms(ctx);
  const age = await oldestXidAge(primary);
  ctx.check(
    alarm !== undefined && extraAlarms.length === 0,
    clauses.noAlarm,
    `the oldest transaction is ${age} transactions old, and alarms said ${alarm === undefined ? 'nothing' : 'more than one thing'}`,
    { hint: noAlarmHint },
  );
  const reported = (alarm?.holders ?? []).map(formatHolder).sort();
  const expected = holders.map(formatHolder).sort();
  ctx.check(
    reported.join() === expected.join(),
    clauses.wrongHolder,
    `alarms named ${reported.join(' and ') || 'nobody'}; it was ${expected.join(' and ') || 'nobody'}`,
  );
}

/** Starts a session that keeps vacuum from `events` while it runs a statement. */
async function startActiveHolder(ctx: ScenarioContext): Promise<Holder> {
  const { primary } = ctx.cluster;
  const session = await primary.connect('yearly report');
  ctx.atEnd(() => session.close());
  await session.query('BEGIN; LOCK TABLE events IN SHARE MODE');
  const { rows } = await session.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
  const pid = rows[0]?.pid ?? 0;
  // The statement fails when the scenario ends the session.
  session.query('SELECT pg_sleep(86400)').catch(() => {});
  await ctx.assume('the yearly report to run', async () => {
    const [row] = await primary.sql('SELECT state FROM pg_stat_activity WHERE pid = $1', [pid]);
    return row?.state === 'active';
  });
  return { kind: 'session', pid };
}

/** A slot and a session that hold back nothing old. */
async function startDecoys(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql("SELECT pg_create_physical_replication_slot('offsite', true)");
  await primary.sql('CREATE TABLE imported_today (id int PRIMARY KEY)');
  await primary.sql('CREATE TABLE daily (day date) PARTITION BY RANGE (day)');
  const session = await primary.connect('short report');
  ctx.atEnd(() => session.close());
  // The index and the partitioned table have a relfrozenxid of 0, and so the greatest age of all.
  const { rows } = await session.query<{ pid: number }>(`
    BEGIN ISOLATION LEVEL SERIALIZABLE;
    SELECT count(*) FROM consumers;
    SELECT FROM consumers FOR UPDATE;
    INSERT INTO consumers VALUES ('planned', 'not yet');
    TRUNCATE imported_today, daily;
    SELECT pg_backend_pid() AS pid`);
  ctx.note(`session ${rows[0]?.pid} reads and writes rows, and locks two new tables and an index`);
}

const earlyAlarm: ServerScenario = {
  id: 'F2',
  title: 'an alarm comes halfway, and names all that holds freezing back, and nothing else',
  points: 25,
  nodes: 1,
  // The ages stay just below this limit, so no vacuum runs, and old transaction ids stay old.
  cluster: {
    settings: { ...SETTINGS, autovacuum: 'off', autovacuum_freeze_max_age: '1100000000' },
  },
  requires: ['pg_resetwal', 'psql'],
  hint: 'what is the age of each slot, and who waits for whom?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await workload.stop();
    const hasBlockingSlot = ctx.seed % 3 !== 2;
    const hasBlockingSession = ctx.seed % 3 !== 1;
    const hasOtherDatabase = ctx.seed % 3 === 0;
    if (hasOtherDatabase) await createOtherDatabase(ctx);
    const oldSlots = hasBlockingSlot ? [ABANDONED_SLOT, 'warehouse_export'] : [];
    for (const name of oldSlots) await createSlot(primary, name);
    if (hasOtherDatabase) {
      await createSlotInOtherDatabase(primary, 'invoice_feed');
      oldSlots.push('invoice_feed');
    }
    if (!hasBlockingSession) {
      await createStandbySlot(primary, RETIRED_STANDBY_SLOT);
      oldSlots.push(RETIRED_STANDBY_SLOT);
    }
    const earlyXid = await nextXid(primary);
    await advanceXid(ctx, primary, THRESHOLD_MILLIONS - MARGIN_MILLIONS);
    await expectNoAlarm(ctx, 'a little less than half of the transactions are used up');
    // A decoy: this slot has an xmin, but a recent one.
    await createStandbySlot(primary, 'away_today');
    if (!hasBlockingSession) {
      // Only the catalog_xmin of this slot is old, and it is not the oldest.
      await createStandbySlot(primary, 'analytics', { catalogXmin: earlyXid });
      oldSlots.push('analytics');
    }
    await advanceXid(ctx, primary, THRESHOLD_MILLIONS + MARGIN_MILLIONS);
    for (const name of oldSlots) await assumeOldSlot(ctx, name);
    const holders = oldSlots.map((name): Holder => ({ kind: 'slot', name }));
    // A new logical slot is harmless only if there is no old catalog_xmin to inherit.
    if (hasBlockingSlot) holders.push(await connectStuckConsumer(ctx));
    else await createSlot(primary, 'created_today');
    await startDecoys(ctx);
    if (hasBlockingSession) {
      const mode = hasBlockingSlot ? 'SHARE UPDATE EXCLUSIVE' : 'SHARE';
      const catalogMode = hasBlockingSlot ? 'SHARE ROW EXCLUSIVE' : 'EXCLUSIVE';
      holders.push(
        await holdLocks(ctx, 'nightly report', `LOCK TABLE events, writes IN ${mode} MODE`),
        await holdLocks(ctx, 'storage report', `LOCK TABLE pg_largeobject IN ${catalogMode} MODE`),
        await holdLocks(ctx, 'weekly report', 'REFRESH MATERIALIZED VIEW totals'),
      );
    }
    if (!hasBlockingSlot) holders.push(await startActiveHolder(ctx));
    if (hasOtherDatabase) {
      holders.push(await lockInOtherDatabase(ctx));
      await startDecoyInOtherDatabase(ctx);
    }
    ctx.note(
      `${holders.map(formatHolder).join(' and ')} ${holders.length > 1 ? 'hold' : 'holds'} freezing back`,
    );
    await expectAlarm(ctx, holders, 'from which age on is an alarm due?');

    await primary.sql(
      "SELECT pg_terminate_backend(pid, 15000) FROM pg_stat_activity WHERE application_name LIKE '% report'",
    );
    for (const name of oldSlots) await primary.sql('SELECT pg_drop_replication_slot($1)', [name]);
    ctx.note('nothing holds freezing back any more, and nobody has vacuumed');
    await expectAlarm(ctx, [], 'is the danger over when nobody is to blame?');
    await freezeConnectableDatabases(ctx);
    ctx.note('all databases that take connections are frozen');
    await expectAlarm(ctx, [], 'which databases are there, including those that nobody uses?');
    await freezeTemplate0(ctx);
    await ctx.assume(
      'every database to be young',
      async () => (await oldestXidAge(primary)) < HALF_OF_WRAPAROUND,
      { withinMs: 0 },
    );
    await expectNoAlarm(ctx, 'every database has been frozen');
  },
};

export default [earlyAlarm];
