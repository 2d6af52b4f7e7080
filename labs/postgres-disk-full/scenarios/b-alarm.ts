/** Part B: an alarm comes in time, and names the cause. */
import { type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { expectAlarms, expectExactThreshold, expectSomeAlarm } from '../checks/alarms.ts';
import {
  expectActiveSlotBlamed,
  expectLogicalSlotBlamed,
  expectOneOfSeveralBlamed,
  expectOtherFilesCounted,
  expectSmallSlotBlamed,
  NO_WAL_TIMEOUTS,
  withDecoySlots,
} from '../checks/causes.ts';
import { DISK_MB, SETTINGS, writeWal } from '../checks/disk.ts';
import { fillBelow, waitForConsumers, waitForFreeSpace } from '../checks/fill.ts';
import { type Alarm, FREE_SHARE_MIN } from '../contract.ts';

/** Afterwards `pg_last_wal_replay_lsn()` is no longer null on the primary, and never advances. */
async function crashAndRecover(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.stop('immediate');
  await primary.start();
  ctx.note('n1 has crashed, and has recovered');
  await waitForConsumers(ctx);
}

const timelyAlarm: ServerScenario = {
  id: 'B2',
  title: 'an alarm comes in time, names what fills the disk, and is silent otherwise',
  points: 25,
  nodes: 2,
  requires: ['disk-limit'],
  cluster: {
    diskMb: { n1: DISK_MB },
    settings: { ...SETTINGS, ...NO_WAL_TIMEOUTS, wal_level: 'logical' },
    slots: true,
    archive: true,
  },
  hint: 'what fills the disk, and for whom is each part of it kept?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    if (ctx.seed % 2 === 1) await crashAndRecover(ctx);
    const [archive] = await primary.sql<{ command: string }>(
      "SELECT current_setting('archive_command') AS command",
    );
    const slot = ['reports', 'n3', 'old_standby'][ctx.seed % 3] as string;
    await primary.sql("SELECT pg_create_physical_replication_slot('analytics')");
    ctx.note('the slot analytics has never been used, and keeps nothing');
    await expectAlarms(ctx, [], 'with all well');
    await expectExactThreshold(ctx);

    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
    await fillBelow(ctx, () => writeWal(primary, 1), { freeFraction: FREE_SHARE_MIN + 0.04 });
    await expectAlarms(ctx, [], `with some WAL kept for the slot ${slot}`);
    await fillBelow(ctx, () => writeWal(primary, 1), { freeFraction: FREE_SHARE_MIN - 0.02 });
    await expectSomeAlarm(ctx);
    await fillBelow(ctx, () => writeWal(primary, 1));
    ctx.note(`the slot ${slot} keeps WAL`);
    await expectAlarms(
      ctx,
      [{ node: 'n1', cause: 'slot', slot }],
      `with WAL kept for the slot ${slot}`,
    );
    await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
    await waitForFreeSpace(ctx);
    await expectAlarms(ctx, [], 'with the slot gone');
    await pickBySeed(ctx, [
      expectOtherFilesCounted,
      expectActiveSlotBlamed,
      expectLogicalSlotBlamed,
    ])(ctx);

    // Without a command, WAL is kept although no attempt fails.
    await primary.configure({ archive_command: ctx.seed % 3 === 0 ? '' : 'false' });
    if (ctx.seed % 2 === 1) {
      await sleep(500); // lets the last successful copy end
      await primary.sql("SELECT pg_stat_reset_shared('archiver')");
      ctx.note('the statistics of the archiver are reset, as by a crash');
    }
    await fillBelow(ctx, () => writeWal(primary, 1), { freeFraction: FREE_SHARE_MIN + 0.1 });
    await expectAlarms(ctx, [], 'with some WAL that cannot be archived');
    await withDecoySlots(ctx, () => expectOneOfSeveralBlamed(ctx));
    await fillBelow(ctx, () => writeWal(primary, 1));
    ctx.note('nothing can be archived');
    await withDecoySlots(ctx, () =>
      expectAlarms(ctx, [{ node: 'n1', cause: 'archive' }], 'with WAL that cannot be archived'),
    );
    await primary.configure({ archive_command: archive?.command ?? '' });
    await waitForFreeSpace(ctx);

    await primary.sql('CREATE TABLE pictures (bytes text)');
    await primary.sql('ALTER TABLE pictures ALTER bytes SET STORAGE EXTERNAL');
    const growTable = async () => {
      await primary.sql("INSERT INTO pictures VALUES (repeat('x', 1000000))");
    };
    await fillBelow(ctx, growTable, { freeFraction: FREE_SHARE_MIN + 0.05 });
    await expectSmallSlotBlamed(ctx, slot);
    await fillBelow(ctx, growTable);
    ctx.note('the archive works again, and a table has grown');
    await withDecoySlots(ctx, async () => {
      const data: Alarm[] = [{ node: 'n1', cause: 'data' }];
      await expectAlarms(ctx, data, 'with a table that has grown');
      await primary.configure({ archive_command: 'false' });
      await writeWal(primary, 2);
      await expectAlarms(
        ctx,
        data,
        'with that table, and the same 2 MB kept for four slots and the archive',
      );
    });
  },
};

export default timelyAlarm;
