/** Part B: a limit keeps slots from filling the disk. */
import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { walSizeMb } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import {
  caughtUpCondition,
  DISK_MB,
  formatPercent,
  freeDiskFraction,
  LOW_LAG_SQL,
  SETTINGS,
  writeWal,
} from '../checks/disk.ts';

/** The contract allows 8 MB; 1 MB is headroom for client writes and the open segment. */
const MISSED_WAL_MB = 7;
const ORPHAN_SLOT = 'forgotten';

const slotLimit: ServerScenario = {
  id: 'B1',
  title:
    'a slot that nobody reads cannot fill the disk; a standby that was away for a moment is not lost',
  points: 25,
  nodes: 2,
  requires: ['disk-limit'],
  cluster: { diskMb: { n1: DISK_MB }, settings: SETTINGS, slots: true },
  hint: 'how much WAL may a slot keep, and what happens to the slot beyond that?',
  async run(ctx) {
    const { primary, standbys, links } = ctx.cluster;
    const [standby] = standbys as [PgServer];
    const workload = await ctx.workload({ to: () => primary.name });
    await ctx.assume('some writes', async () => workload.acknowledged > 10);
    if (ctx.seed % 3 === 2) {
      // A runbook may override this in postgresql.conf or postgresql.auto.conf.
      const settings = await primary.readFile('postgresql.conf');
      await primary.writeFile('postgresql.conf', `${settings}\nmax_slot_wal_keep_size = '1GB'\n`);
      await primary.sql('SELECT pg_reload_conf()');
      ctx.note('n1 has the settings of a machine with a larger disk');
    }
    await ctx.call('protect');
    ctx.note('protect returned');
    await expectReplicating(ctx, await caughtUpCondition(ctx, standby));
    links.cut('n1', 'n2');
    await writeWal(primary, MISSED_WAL_MB);
    await primary.sql('CHECKPOINT');
    links.heal();
    links.reset('n1', 'n2');
    ctx.note(`n2 was cut off for ${MISSED_WAL_MB} MB of WAL`);
    await ctx.eventually(
      await caughtUpCondition(ctx, standby),
      clauses.standbyLost,
      async () =>
        `n2 was cut off while ${MISSED_WAL_MB} MB were written, and does not follow: ${await standby.logTail(1)}`,
      { hint: 'how long an absence does a slot’s limit cover?' },
    );
    ctx.note('somebody creates a slot that nobody reads');
    const acknowledgedBefore = workload.acknowledged;
    const [limit] = await primary.sql('SHOW max_slot_wal_keep_size');
    const writtenMb = await writeUntilFull(ctx, DISK_MB);
    ctx.check(
      writtenMb === DISK_MB && (await primary.isRunning()),
      clauses.fullAgain,
      `after ${writtenMb} MB of WAL n1 is ${(await primary.isRunning()) ? 'up, but a write has failed' : 'down'}; its disk has ${DISK_MB} MB, and it ran with max_slot_wal_keep_size = ${limit?.max_slot_wal_keep_size}`,
    );
    await ctx.eventually(
      async () => workload.acknowledged > acknowledgedBefore + 20,
      clauses.writesStand,
      () => `only ${workload.acknowledged - acknowledgedBefore} more writes have been acknowledged`,
    );
    await workload.stop();
    ctx.reportMetric(
      `${(await walSizeMb(primary)).toFixed(0)} MB of WAL, ${formatPercent(await freeDiskFraction(primary))} of the disk free`,
    );
    await expectReplicating(ctx, await caughtUpCondition(ctx, standby));
    await ctx.expectNoLostWrites(workload, 'n1');
    await expectLasting(ctx, { primary, standbys, keptSlots: [ORPHAN_SLOT], walMbMax: DISK_MB });
  },
};

function expectReplicating(ctx: ScenarioContext, condition: () => Promise<boolean>): Promise<void> {
  return ctx.eventually(
    condition,
    clauses.standbyLost,
    async () => `n2 does not follow: ${await ctx.node('n2').logTail(1)}`,
    { hint: 'whose slot was given up?' },
  );
}

/**
 * Only a checkpoint enforces a slot's limit, so a checkpoint just before the limit is the worst
 * case. This forces one, as the timing of automatic checkpoints depends on load. Returns whether it
 * ran one.
 */
async function checkpointIfNearLimit(primary: PgServer): Promise<boolean> {
  const rows = await primary.sql(
    'SELECT FROM pg_replication_slots WHERE slot_name = $1 AND safe_wal_size < 2e6',
    [ORPHAN_SLOT],
  );
  if (rows.length === 0) return false;
  await primary.sql('CHECKPOINT');
  return true;
}

/**
 * Creates a slot and writes WAL until a write fails. Returns how many megabytes were written. Each
 * write waits for the standby, which on a busy machine would otherwise fall further behind than a
 * correct limit allows.
 */
async function writeUntilFull(ctx: ScenarioContext, sizeMb: number): Promise<number> {
  const { primary } = ctx.cluster;
  // PostgreSQL may crash and recover between two writes. That ends this session.
  const session = await primary.connect('monitor');
  ctx.atEnd(() => session.close());
  let hasCheckpointed = false;
  for (let writtenMb = 0; writtenMb < sizeMb; writtenMb++) {
    try {
      if (writtenMb === 0)
        await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [ORPHAN_SLOT]);
      if (!hasCheckpointed) hasCheckpointed = await checkpointIfNearLimit(primary);
      await writeWal(primary, 1);
      await session.query('SELECT');
    } catch {
      return writtenMb;
    }
    // The next write detects an unresponsive primary.
    await expectReplicating(ctx, () =>
      primary.sql(LOW_LAG_SQL).then(
        (rows) => rows.length > 0,
        () => true,
      ),
    );
  }
  return sizeMb;
}

export default slotLimit;
