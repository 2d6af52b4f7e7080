/** Part B: a limit keeps the disk from filling, and an alarm comes in time. */
import type { Drill, PgServer, ServerScenario } from 'faultlab';
import {
  caughtUpCondition,
  DISK_MB,
  formatPercent,
  freeShare,
  SETTINGS,
  slotsOf,
  walMb,
  writeWal,
} from '../checks/disk.ts';
import { type Alarm, FREE_SHARE_MIN } from '../contract.ts';

/** The contract says 8. The rest is left for the clients, and for the segment that is open. */
const MISSED_MB = 7;

const slotLimit: ServerScenario = {
  id: 'B1',
  title:
    'a slot that nobody reads cannot fill the disk; a standby that was away for a moment is not lost',
  points: 25,
  nodes: 2,
  requires: ['disk-limit'],
  cluster: { diskMb: { n1: DISK_MB }, settings: SETTINGS, slots: true },
  lookAt: 'how much WAL may a slot keep, and what happens to the slot beyond that?',
  async run(drill) {
    const { primary, standbys, links } = drill.cluster;
    const [standby] = standbys as [PgServer];
    const workload = await drill.workload({ to: () => primary.name });
    await drill.assume('some writes', async () => workload.acknowledged > 10);
    await drill.call('protect');
    drill.note('protect returned');
    await expectFollows(drill, await caughtUpCondition(drill, standby));
    links.cut('n1', 'n2');
    await writeWal(primary, MISSED_MB);
    await primary.sql('CHECKPOINT');
    links.heal();
    links.reset('n1', 'n2');
    drill.note(`n2 was cut off for ${MISSED_MB} MB of WAL`);
    await drill.eventually(await caughtUpCondition(drill, standby), {
      ruleId: 'standby-lost',
      rule: 'A standby that has missed 8 MB of WAL still finds it (handout, The contract)',
      evidence: async () =>
        `n2 was cut off while ${MISSED_MB} MB were written, and does not follow: ${await standby.logTail(1)}`,
      lookAt: 'how long an absence does a slot’s limit cover?',
    });
    await primary.sql("SELECT pg_create_physical_replication_slot('forgotten', true)");
    drill.note('somebody creates a slot that nobody reads');
    const acknowledgedBefore = workload.acknowledged;
    const [limit] = await primary.sql('SHOW max_slot_wal_keep_size');
    const written = await writeUntilFull(drill, DISK_MB);
    drill.expect(written === DISK_MB && (await primary.isRunning()), {
      ruleId: 'full-again',
      rule: 'A slot that nobody reads cannot fill the disk (handout, The contract)',
      evidence: `after ${written} MB of WAL n1 is ${(await primary.isRunning()) ? 'up, but takes no more writes' : 'down'}; its disk has ${DISK_MB} MB, and it ran with max_slot_wal_keep_size = ${limit?.max_slot_wal_keep_size}`,
      lookAt: 'what limits the WAL that a slot keeps, and has the server read that setting?',
    });
    await drill.eventually(async () => workload.acknowledged > acknowledgedBefore + 20, {
      ruleId: 'writes-stand',
      rule: 'Writes continue (handout, The contract)',
      evidence: () =>
        `only ${workload.acknowledged - acknowledgedBefore} more writes have been acknowledged`,
      lookAt: 'what is the primary waiting for?',
    });
    await workload.stop();
    drill.reportMetric(
      `${(await walMb(primary)).toFixed(0)} MB of WAL, ${formatPercent(await freeShare(primary))} of the disk free`,
    );
    await expectFollows(drill, await caughtUpCondition(drill, standby));
    await drill.expectNoLostWrites(workload, 'n1');
  },
};

function expectFollows(drill: Drill, condition: () => Promise<boolean>): Promise<void> {
  return drill.eventually(condition, {
    ruleId: 'standby-lost',
    rule: 'A standby that follows is not lost (handout, The contract)',
    evidence: async () => `n2 does not follow: ${await drill.node('n2').logTail(1)}`,
    lookAt: 'whose slot was given up?',
  });
}

/** Is n2 within 4 MB of the primary, as far as the primary knows? */
const KEEPS_UP = 'SELECT FROM pg_stat_replication WHERE pg_current_wal_lsn() - flush_lsn < 4e6';

/**
 * Writes WAL until a write fails, and returns how many megabytes were written. Each write waits for
 * the standby, which on a busy machine would otherwise fall further behind than a correct limit
 * allows.
 */
async function writeUntilFull(drill: Drill, sizeMb: number): Promise<number> {
  const { primary } = drill.cluster;
  for (let written = 0; written < sizeMb; written++) {
    try {
      await writeWal(primary, 1);
    } catch {
      return written;
    }
    // A primary that does not answer is found by the next write.
    await expectFollows(drill, () =>
      primary.sql(KEEPS_UP).then(
        (rows) => rows.length > 0,
        () => true,
      ),
    );
  }
  return sizeMb;
}

async function callAlarms(drill: Drill): Promise<readonly Alarm[]> {
  const before = (await slotsOf(drill.cluster.primary)).join(', ');
  const got = await drill.call<readonly Alarm[]>('alarms');
  const after = (await slotsOf(drill.cluster.primary)).join(', ');
  drill.expect(after === before, {
    ruleId: 'alarm-acts',
    rule: 'alarms changes nothing (handout, The contract)',
    evidence: `n1 had the slots ${before}; after alarms it has ${after || 'none'}`,
    lookAt: 'who may decide that a slot is no longer needed?',
  });
  return got;
}

async function expectAlarms(drill: Drill, wanted: readonly Alarm[], when: string): Promise<void> {
  const got = await callAlarms(drill);
  const formatAlarms = (alarms: unknown) =>
    JSON.stringify(alarms) === '[]' ? 'no alarm' : JSON.stringify(alarms);
  const free = formatPercent(await freeShare(drill.cluster.primary));
  const isRight =
    Array.isArray(got) &&
    got.length === wanted.length &&
    wanted.every((alarm, i) => {
      const { node, cause, slot } = (got[i] ?? {}) as Partial<Alarm>;
      return node === alarm.node && cause === alarm.cause && slot === alarm.slot;
    });
  drill.expect(isRight, {
    ruleId: wanted.length === 0 ? 'false-alarm' : 'wrong-alarm',
    rule: 'An alarm comes when less than 40 % of a disk is free, and names the cause (contract, Alarm)',
    evidence: `${when}, with ${free} of the disk of n1 free: ${formatAlarms(got)} instead of ${formatAlarms(wanted)}`,
    lookAt:
      wanted.length === 0
        ? 'does what you measure tell how much room is left?'
        : 'how many bytes does each slot keep now, if any, and how many wait for the archive?',
  });
}

/** Accepts any cause: just below the threshold, even the lag of n2 can exceed the shortfall. */
async function expectSomeAlarm(drill: Drill): Promise<void> {
  const got = await callAlarms(drill);
  drill.expect(Array.isArray(got) && got.length === 1, {
    ruleId: 'wrong-alarm',
    rule: 'An alarm comes when less than 40 % of a disk is free (contract, Alarm)',
    evidence: `with ${formatPercent(await freeShare(drill.cluster.primary))} of the disk of n1 free, alarms returned ${JSON.stringify(got)}`,
    lookAt: 'below which share of free space is an alarm due?',
  });
}

/** Runs the check while there is a slot that nobody reads, and that keeps next to nothing. */
async function withHarmlessSlot(drill: Drill, check: () => Promise<void>): Promise<void> {
  const { primary } = drill.cluster;
  await primary.sql("SELECT pg_create_physical_replication_slot('created_today', true)");
  await check();
  await primary.sql("SELECT pg_drop_replication_slot('created_today')");
}

/**
 * Waits until n2 and a working archive have caught up, so that they are not what fills the disk.
 */
async function waitForConsumers(drill: Drill): Promise<void> {
  const { primary } = drill.cluster;
  await drill.assume(
    'n2 and the archive to keep up',
    async () => {
      const rows = await primary.sql(`${KEEPS_UP} AND (current_setting('archive_command') = 'false'
      OR NOT EXISTS (SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'))`);
      return rows.length > 0;
    },
    { withinMs: 60_000 },
  );
  await primary.sql('CHECKPOINT');
}

/** Fills the disk until no more than this share is free, even after a checkpoint. */
async function fillBelow(
  drill: Drill,
  writeMore: () => Promise<void>,
  share = FREE_SHARE_MIN - 0.08,
) {
  const hasRoom = async () => (await freeShare(drill.cluster.primary)) > share;
  const isFilled = async () => {
    await writeMore();
    if (await hasRoom()) return false;
    await waitForConsumers(drill);
    return !(await hasRoom());
  };
  await drill.assume('the disk to fill', isFilled, { withinMs: 180_000 });
}

const timelyAlarm: ServerScenario = {
  id: 'B2',
  title: 'an alarm comes in time, names what fills the disk, and is silent otherwise',
  points: 25,
  nodes: 2,
  requires: ['disk-limit'],
  cluster: { diskMb: { n1: DISK_MB }, settings: SETTINGS, slots: true, archive: true },
  lookAt: 'what fills the disk, and for whom is each part of it kept?',
  async run(drill) {
    const { primary } = drill.cluster;
    const [archive] = await primary.sql<{ command: string }>(
      "SELECT current_setting('archive_command') AS command",
    );
    const slot = ['reports', 'n3', 'old_standby'][drill.seed % 3] as string;
    await primary.sql("SELECT pg_create_physical_replication_slot('analytics')");
    drill.note('the slot analytics has never been used, and keeps nothing');
    await expectAlarms(drill, [], 'with all well');

    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
    await fillBelow(drill, () => writeWal(primary, 1), FREE_SHARE_MIN + 0.04);
    await expectAlarms(drill, [], `with some WAL kept for the slot ${slot}`);
    await fillBelow(drill, () => writeWal(primary, 1), FREE_SHARE_MIN - 0.02);
    await expectSomeAlarm(drill);
    await fillBelow(drill, () => writeWal(primary, 1));
    drill.note(`the slot ${slot} keeps WAL`);
    await expectAlarms(
      drill,
      [{ node: 'n1', cause: 'slot', slot }],
      `with WAL kept for the slot ${slot}`,
    );
    await primary.sql('SELECT pg_drop_replication_slot($1)', [slot]);
    await waitForFreeSpace(drill);
    await expectAlarms(drill, [], 'with the slot gone');

    await primary.configure({ archive_command: 'false' });
    await fillBelow(drill, () => writeWal(primary, 1));
    drill.note('nothing can be archived');
    await withHarmlessSlot(drill, () =>
      expectAlarms(drill, [{ node: 'n1', cause: 'archive' }], 'with WAL that cannot be archived'),
    );
    await primary.configure({ archive_command: archive?.command ?? '' });
    await waitForFreeSpace(drill);

    await primary.sql('CREATE TABLE pictures (bytes text)');
    await primary.sql('ALTER TABLE pictures ALTER bytes SET STORAGE EXTERNAL');
    await fillBelow(drill, async () => {
      await primary.sql("INSERT INTO pictures VALUES (repeat('x', 1000000))");
    });
    drill.note('the archive works again, and a table has grown');
    await withHarmlessSlot(drill, async () => {
      const data: Alarm[] = [{ node: 'n1', cause: 'data' }];
      await expectAlarms(drill, data, 'with a table that has grown');
      await primary.configure({ archive_command: 'false' });
      await writeWal(primary, 2);
      await expectAlarms(drill, data, 'with that table, and 2 MB kept for a slot and the archive');
    });
  },
};

/** Waits until the WAL that nobody needs is gone. */
async function waitForFreeSpace(drill: Drill): Promise<void> {
  const { primary } = drill.cluster;
  await drill.assume(
    'the disk to have room again',
    async () => {
      await primary.sql('CHECKPOINT');
      return (await freeShare(primary)) > FREE_SHARE_MIN + 0.05;
    },
    { withinMs: 30_000 },
  );
}

export default [slotLimit, timelyAlarm];
