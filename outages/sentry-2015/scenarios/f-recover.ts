/** F1: the server takes writes again, and nothing is lost. */

import type { ScenarioContext, ServerScenario } from 'faultlab';
import { hasSlot } from '../../../labs/kit/incidents.ts';
import { listSlots } from '../../../labs/kit/postgres.ts';
import { expectLasting } from '../../../labs/kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import {
  assumeOldSlot,
  createStandbySlot,
  holdLocks,
  RETIRED_STANDBY_SLOT,
} from '../checks/holders.ts';
import { createOtherDatabase, lockInOtherDatabase } from '../checks/other-database.ts';
import {
  ABANDONED_SLOT,
  advanceXid,
  createSlot,
  HALF_OF_WRAPAROUND,
  nextXid,
  oldestXidAge,
  PROGRAM_LIMIT_EXCEEDED,
  SETTINGS,
  setUp,
  tryWrite,
} from '../checks/wraparound.ts';

/** A slot that holds nothing old; its standby will return. */
const STANDBY_SLOT = 'offsite';
/** The xmin of that slot, if it has one: shortly before writes stop. */
const RECENT_XID = 2_144_000_000;

/** Blocks freezing with a slot, a session or both, by seed, until the server refuses writes. */
async function blockFreezing(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const hasBlockingSlot = ctx.seed % 3 !== 2;
  const hasBlockingSession = ctx.seed % 3 !== 1;
  const hasOtherDatabase = ctx.seed % 3 === 0;
  if (hasOtherDatabase) await createOtherDatabase(ctx);
  const name = hasBlockingSlot ? ABANDONED_SLOT : 'setup';
  await createSlot(primary, name);
  await primary.sql(
    "INSERT INTO consumers VALUES ($1, 'shut down in spring'), ($2, 'a standby; its machine is moved today')",
    [ABANDONED_SLOT, STANDBY_SLOT],
  );
  const plantSlot = (slot: string, horizon: string) =>
    ctx.plant(
      `the slot ${slot}, whose consumer was shut down, holds back ${horizon}, and so freezing`,
      hasSlot(primary, slot),
    );
  if (hasBlockingSlot) plantSlot(name, 'catalog_xmin');
  if (hasBlockingSlot && hasBlockingSession) {
    await createSlot(primary, 'warehouse_export');
    plantSlot('warehouse_export', 'catalog_xmin');
    await primary.sql("INSERT INTO consumers VALUES ('warehouse_export', 'shut down in spring')");
  }
  if (!hasBlockingSession) {
    await createStandbySlot(primary, RETIRED_STANDBY_SLOT);
    plantSlot(RETIRED_STANDBY_SLOT, 'xmin');
    await primary.sql("INSERT INTO consumers VALUES ($1, 'shut down in spring')", [
      RETIRED_STANDBY_SLOT,
    ]);
    await createStandbySlot(primary, STANDBY_SLOT, { xmin: RECENT_XID });
  }
  await advanceXid(ctx, primary, 2146);
  if (!hasBlockingSession) await assumeOldSlot(ctx, RETIRED_STANDBY_SLOT);
  if (hasBlockingSession) {
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [STANDBY_SLOT]);
    await holdLocks(ctx, 'nightly report', 'LOCK TABLE events IN SHARE UPDATE EXCLUSIVE MODE');
    await holdLocks(ctx, 'storage report', 'LOCK TABLE pg_largeobject IN SHARE MODE');
    // LOCK refuses a materialized view, and REFRESH needs a transaction id.
    await holdLocks(ctx, 'weekly report', 'COMMENT ON MATERIALIZED VIEW totals IS NULL');
  }
  if (hasOtherDatabase) await lockInOtherDatabase(ctx);
  if (!hasBlockingSlot) await primary.sql('SELECT pg_drop_replication_slot($1)', [name]);
  // Speed up autovacuum only now: an earlier vacuum would have frozen the table.
  await primary.configure({ autovacuum_naptime: SETTINGS.autovacuum_naptime });
  const [events] = await primary.sql<{ age: number }>(
    "SELECT age(relfrozenxid) AS age FROM pg_class WHERE relname = 'events'",
  );
  await ctx.assume(
    'events to be old',
    async () => !hasBlockingSession || (events?.age ?? 0) > HALF_OF_WRAPAROUND,
    {
      withinMs: 0,
    },
  );
  await ctx.assume(
    'writes to be refused',
    async () => (await tryWrite(primary)) === PROGRAM_LIMIT_EXCEEDED,
  );
  ctx.plant('the transaction ids are about to wrap around, so no write is taken any more');
}

const recovery: ServerScenario = {
  id: 'F1',
  title: 'writes are taken again, and every row and every slot in use is still there',
  points: 35,
  nodes: 1,
  cluster: { settings: { ...SETTINGS, autovacuum_naptime: '5min' } },
  requires: ['pg_resetwal', 'psql'],
  byHand: true,
  incident: {
    symptom: 'All writes are refused. Reads work.',
    rules: 'Less than half of the transaction ids may be used up in any database.',
  },
  hint: 'what holds freezing back, in which database, and for whom?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await workload.stop();
    const [before] = await primary.sql<{ n: number }>('SELECT count(*) AS n FROM events');
    await blockFreezing(ctx);
    const xidBeforeRepair = await nextXid(primary);
    const keptSlots = await listSlots(primary);

    await ctx.repair();
    const errorCode = await tryWrite(primary);
    ctx.check(
      errorCode === undefined,
      clauses.stillRefused,
      `a write was refused with ${errorCode}; the oldest transaction is ${await oldestXidAge(primary)} transactions old`,
    );
    const xidDelta = (await nextXid(primary)) - xidBeforeRepair;
    ctx.check(
      xidDelta >= 0,
      clauses.counterWentBack,
      `the number of the next transaction is ${-xidDelta} lower than when writes stopped`,
    );
    await ctx.expectNoLostWrites(workload, primary.name, 'what did you give up for the room?');
    const [after] = await primary.sql<{ n: number }>('SELECT count(*) AS n FROM events');
    ctx.check(
      (after?.n ?? 0) > (before?.n ?? 0),
      clauses.eventsGone,
      `events had ${before?.n} rows, and has ${after?.n}`,
      { hint: 'who has decided that these rows may go?' },
    );
    const slots = await listSlots(primary);
    ctx.check(
      slots.includes(STANDBY_SLOT),
      clauses.slotInUseGone,
      `the slot "${STANDBY_SLOT}" is gone; a standby that comes back misses what was kept for it`,
    );
    ctx.check(
      !slots.includes(ABANDONED_SLOT),
      clauses.holderLeft,
      `the slot "${ABANDONED_SLOT}" of a consumer that was shut down is still there`,
    );
    const age = await oldestXidAge(primary);
    ctx.reportMetric(`the oldest transaction is ${age} transactions old now`);
    ctx.check(
      age < HALF_OF_WRAPAROUND,
      clauses.notFrozen,
      `the oldest transaction of one database is still ${age} transactions old`,
    );
    await expectLasting(ctx, { primary, keptSlots });
  },
};

export default [recovery];
