/**
 * Part E: the submission predicts how many transactions are left, and then the scenario uses them
 * up.
 */
import type { ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import {
  ABANDONED_SLOT,
  advanceXid,
  createSlot,
  freezeConnectableDatabases,
  freezeTemplate0,
  oldestXidAge,
  PROGRAM_LIMIT_EXCEEDED,
  remainingXids,
  SETTINGS,
  setUp,
  tryWrite,
} from '../checks/wraparound.ts';

/** In millions of transactions: about 19,000 before the server stops. */
const NEAR_LIMIT_MILLIONS = 2144.469;
/** The server itself uses a few transaction ids between the answer and the first refusal. */
const TOLERANCE_XIDS = 2000;

const forecast: ServerScenario = {
  id: 'E1',
  title: 'how many transactions are left is known before they are gone',
  points: 15,
  nodes: 1,
  // Autovacuum would bring all databases to the age of the slot.
  cluster: { settings: { ...SETTINGS, autovacuum_naptime: '1d' } },
  requires: ['pg_resetwal', 'psql'],
  hint: 'which database is the oldest, and at which distance does the server stop?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await workload.stop();
    await primary.sql(`
      CREATE PROCEDURE burn(count int) LANGUAGE plpgsql AS $$
      BEGIN
        FOR i IN 1 .. count LOOP
          PERFORM pg_current_xact_id();
          COMMIT;
        END LOOP;
      END $$`);
    // The oldest transaction moves away from 0, so that the counter differs from the age.
    await primary.sql(`CALL burn(${2 * TOLERANCE_XIDS})`);
    await freezeTemplate0(ctx);
    // The other databases become younger than template0 by more than the tolerance.
    await primary.sql(`CALL burn(${2 * TOLERANCE_XIDS})`);
    await freezeConnectableDatabases(ctx);
    await createSlot(primary, ABANDONED_SLOT);
    await advanceXid(ctx, primary, NEAR_LIMIT_MILLIONS, { epoch: (ctx.seed + 1) % 2 });
    // `advanceXid` moves by whole pages, so consume ids here to vary the answer by seed.
    await primary.sql(`CALL burn(${(ctx.seed % 3) * 5000})`);
    const before = await oldestXidAge(primary);
    const prediction = await ctx.call<unknown>('left');
    ctx.note(`left says ${String(prediction)}`);
    await ctx.assume(
      'no vacuum to move the limit',
      async () => (await oldestXidAge(primary)) >= before,
      { withinMs: 0 },
    );
    let errorCode = '';
    while (errorCode === '') {
      errorCode = await primary.sql('CALL burn(5000)').then(
        () => '',
        (error: { code?: string }) => error.code ?? 'an error',
      );
    }
    await ctx.assume('the server to stop', async () => errorCode === PROGRAM_LIMIT_EXCEEDED, {
      withinMs: 0,
    });
    const consumedXids = (await oldestXidAge(primary)) - before;
    ctx.note(`after ${consumedXids} transactions it takes no more`);
    await ctx.assume(
      'the limit to be where it was',
      async () =>
        Math.abs(consumedXids - remainingXids(before)) < TOLERANCE_XIDS &&
        (await tryWrite(primary)) === PROGRAM_LIMIT_EXCEEDED,
    );
    const isAccurate =
      typeof prediction === 'number' && Math.abs(prediction - consumedXids) <= TOLERANCE_XIDS;
    const evidence = `left said ${String(prediction)}; the server took ${consumedXids} more, and then no more writes`;
    ctx.check(isAccurate, clauses.wrongForecast, evidence);
  },
};

export default [forecast];
