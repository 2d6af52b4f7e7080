/** Brings the free space of the primary’s disk to a given level. */
import type { ScenarioContext } from 'faultlab';
import { FREE_SHARE_MIN } from '../contract.ts';
import { freeDiskFraction, LOW_LAG_SQL } from './disk.ts';

/**
 * Waits until n2 and a working archive have caught up, so that they are not what fills the disk.
 */
export async function waitForConsumers(
  ctx: ScenarioContext,
  { isStandbyCut = false } = {},
): Promise<void> {
  const { primary } = ctx.cluster;
  await ctx.assume(
    'n2 and the archive to keep up',
    async () => {
      const rows = await primary.sql(
        `SELECT WHERE ($1 OR EXISTS (${LOW_LAG_SQL}))
      AND (current_setting('archive_command') IN ('false', '')
      OR NOT EXISTS (SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'))`,
        [isStandbyCut],
      );
      return rows.length > 0;
    },
    { withinMs: 60_000 },
  );
  await primary.sql('CHECKPOINT');
}

/** Fills the disk until at most `freeFraction` of it is free, even after a checkpoint. */
export async function fillBelow(
  ctx: ScenarioContext,
  writeMore: () => Promise<void>,
  { freeFraction = FREE_SHARE_MIN - 0.08, isStandbyCut = false } = {},
) {
  const hasFreeSpace = async () => (await freeDiskFraction(ctx.cluster.primary)) > freeFraction;
  const isFilled = async () => {
    await writeMore();
    if (await hasFreeSpace()) return false;
    await waitForConsumers(ctx, { isStandbyCut });
    return !(await hasFreeSpace());
  };
  await ctx.assume('the disk to fill', isFilled, { withinMs: 180_000 });
}

/** Waits until the WAL that nobody needs is gone. */
export async function waitForFreeSpace(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await ctx.assume(
    'the disk to have room again',
    async () => {
      await primary.sql('CHECKPOINT');
      return (await freeDiskFraction(primary)) > FREE_SHARE_MIN + 0.05;
    },
    { withinMs: 30_000 },
  );
}
