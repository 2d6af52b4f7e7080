/** Part R: the transaction ids are used up, and vacuum changes nothing. */
import {
  callTrigger,
  type ScenarioContext,
  type ServerScenario,
  type TriggerBudget,
} from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  ABANDONED_SLOT,
  advanceXid,
  createSlot,
  nextXid,
  oldestXidAge,
  PROGRAM_LIMIT_EXCEEDED,
  SETTINGS,
  setUp,
  tryWrite,
} from '../checks/wraparound.ts';

/** A transaction that is any older would appear to be in the future. */
const AGE_MILLIONS_MAX = 2147;
const FREEZE_WITHIN_MS = 45_000;

const BUDGET: TriggerBudget = {
  eventsMax: 3,
  kinds: {
    writes: { millions: [2, AGE_MILLIONS_MAX] },
    'autovacuum-off': {},
    'forgotten-slot': {},
    restart: {},
  },
};

/** The highest transaction id, in millions, that can be reached while `xid` is unfrozen. */
const wrapLimit = (xid: number) => Math.floor(xid / 1_000_000) + AGE_MILLIONS_MAX;

/**
 * Advances the transaction id counter; `from` and `to` are in millions. At the wraparound limit it
 * waits for autovacuum to freeze old rows.
 */
async function consumeXids(ctx: ScenarioContext, from: number, to: number): Promise<void> {
  const { primary } = ctx.cluster;
  const limit = async () => wrapLimit((await nextXid(primary)) - (await oldestXidAge(primary)));
  let reached = from;
  while (reached < to) {
    await ctx.assume('autovacuum to make room', async () => (await limit()) > reached, {
      withinMs: FREEZE_WITHIN_MS,
    });
    reached = Math.min(to, await limit());
    await advanceXid(ctx, primary, reached);
  }
}

async function applyTrigger(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  let millions = 0;
  let slotXid = 0;
  for (const event of await callTrigger(ctx, BUDGET)) {
    ctx.note(event.do === 'writes' ? `${event.millions} million transactions` : event.do);
    if (event.do === 'writes') {
      const total = Math.min(millions + Number(event.millions), wrapLimit(slotXid));
      await consumeXids(ctx, millions, total);
      millions = total;
    } else if (event.do === 'restart') await primary.restart();
    else if (event.do === 'autovacuum-off') await primary.configure({ autovacuum: 'off' });
    else if (slotXid === 0) {
      await createSlot(primary, ABANDONED_SLOT);
      slotXid = await nextXid(primary);
    }
  }
}

const outage: ServerScenario = {
  id: 'R1',
  title: 'reads continue, no write is taken, and vacuum reports success and changes nothing',
  points: 25,
  nodes: 1,
  cluster: { settings: SETTINGS },
  requires: ['pg_resetwal'],
  hint: 'for whom must a catalog row that was written long ago stay readable?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await workload.stop();
    await applyTrigger(ctx);

    const errorCode = await tryWrite(primary);
    ctx.check(
      errorCode === PROGRAM_LIMIT_EXCEEDED,
      clauses.stillWrites,
      errorCode === undefined
        ? `a write was taken; the oldest transaction is ${await oldestXidAge(primary)} transactions old`
        : `a write was refused with ${errorCode}`,
    );
    ctx.note('writes are refused');
    await ctx.expectNoLostWrites(workload, primary.name, 'what can still be read?');
    await primary.sql('VACUUM (FREEZE)');
    const age = await oldestXidAge(primary, 'postgres');
    ctx.check(
      age > 2_000_000_000,
      clauses.vacuumHelps,
      `after VACUUM FREEZE the oldest transaction of the database is ${age} transactions old: it would have been cured without anybody's help`,
    );
    ctx.note('VACUUM FREEZE has changed nothing');
    await primary.restart();
    ctx.check(
      (await tryWrite(primary)) === PROGRAM_LIMIT_EXCEEDED,
      clauses.restartHelps,
      'after a restart a write was taken',
    );
    await primary.sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
    ctx.note('the slot is dropped; nobody does anything else');
    await ctx.eventually(
      async () => (await tryWrite(primary)) === undefined,
      clauses.notCured,
      async () => `writes are still refused; the age is ${await oldestXidAge(primary)}`,
    );
  },
};

export default [outage];
