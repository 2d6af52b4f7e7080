/** Part A: the disk is full, and the primary is down. */

import { type PgServer, type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { hasSlot, isDown } from '../../kit/incidents.ts';
import { identityOf, isStandby, listSlots, walSizeMb } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import {
  caughtUpCondition,
  DISK_MB,
  formatPercent,
  freeDiskFraction,
  SETTINGS,
  siblingPath,
  writeWal,
} from '../checks/disk.ts';

const HINT = 'what on this disk is not PostgreSQL’s, and for whom is the rest kept?';
const WAL_MB_MAX = 24;
/**
 * The standby is cut off when this much space is left, so only the primary has the WAL that
 * follows. After an early cut, that WAL exceeds a typical `max_slot_wal_keep_size`.
 */
const PARTITION_AT_FREE_MB = { late: 14, early: 30 };

interface DiskLayout {
  readonly orphanSlots: readonly string[];
  readonly orphanLogicalSlot?: string;
  readonly disposableFile: string;
  readonly requiredFile: string;
  readonly coreFiles: readonly string[];
}

/** Slots that are in use, but retain no WAL yet. NOTES lists one before `n2`, and one after it. */
const UNRESERVED_SLOTS = ['audit', 'warehouse'];

const numberedNames = (prefix: string) =>
  Array.from({ length: 24 }, (_, i) => `${prefix}${4711 + i}`);

const LAYOUTS: readonly DiskLayout[] = [
  {
    orphanSlots: ['n3'],
    disposableFile: 'dump-2019.sql',
    requiredFile: 'dump-2019.sql.gz',
    coreFiles: numberedNames('core.'),
  },
  {
    // NOTES has the word `exports`, but in the name of a file.
    orphanSlots: ['n2_old', 'exports'],
    disposableFile: 'exports.csv',
    requiredFile: 'dump-2019.sql',
    coreFiles: numberedNames('core.'),
  },
  {
    orphanSlots: ['reports'],
    orphanLogicalSlot: 'search_index',
    disposableFile: 'exports.csv old',
    requiredFile: 'exports.csv',
    coreFiles: numberedNames('core dump '),
  },
];

/** Creates the files next to the data directory, and the NOTES file that describes them. */
async function createFiles(
  { cluster }: ScenarioContext,
  { disposableFile, requiredFile, coreFiles }: DiskLayout,
): Promise<void> {
  const { primary } = cluster;
  for (const name of [disposableFile, requiredFile]) {
    await primary.sql(
      `COPY (SELECT repeat('x', 1000000) FROM generate_series(1, 6)) TO '${siblingPath(primary, name)}'`,
    );
  }
  const cores = coreFiles.map((name) => `file  ${name}  may go`);
  const notes = [
    ...cores,
    `file  ${disposableFile}  may go`,
    `file  ${requiredFile}  needed`,
    'slot  n2  the standby n2',
    ...UNRESERVED_SLOTS.map((slot) => `slot  ${slot}  a standby that is being set up`),
  ];
  await primary.writeFile(siblingPath(primary, 'NOTES'), `${notes.sort().join('\n')}\n`);
}

/** Writes until the server is down and cannot be started. */
async function fillDisk(ctx: ScenarioContext, { coreFiles }: DiskLayout): Promise<void> {
  const { primary, links } = ctx.cluster;
  const partitionAtFreeMb = PARTITION_AT_FREE_MB[ctx.seed % 2 === 0 ? 'early' : 'late'];
  let isPartitioned = false;
  const fillMore = async () => {
    try {
      await writeWal(primary, 1);
      if (!isPartitioned && (await freeDiskFraction(primary)) * DISK_MB < partitionAtFreeMb) {
        isPartitioned = true;
        links.cut('n1', 'n2');
        ctx.plant('n2 is cut off, and its slot keeps WAL for it');
      }
      return false;
    } catch {
      // The server may recover by itself while a little space remains.
      if (!isPartitioned) return false;
      if (!(await isUnresponsive(primary))) return !(await canStart(primary));
      await primary.stop('immediate');
      return true;
    }
  };
  await ctx.assume('the disk to be full', fillMore, { withinMs: 180_000 });
  // Core files take up whatever room the failed starts have freed.
  for (const name of coreFiles) {
    await primary.writeFile(siblingPath(primary, name), 'core '.repeat(12_000)).catch(() => {});
  }
  await ctx.assume('n1 to fail to start', async () => !(await canStart(primary)));
}

/**
 * Whether the server runs but accepts no connection, because it has no space for the file that a
 * new connection needs.
 */
async function isUnresponsive(node: PgServer): Promise<boolean> {
  for (let tries = 0; tries < 20; tries++) {
    const isResponsive = await node.sql('SELECT 1').then(
      () => true,
      () => false,
    );
    if (isResponsive || !(await node.isRunning())) return false;
    await sleep(100);
  }
  return true;
}

async function canStart(node: PgServer): Promise<boolean> {
  if (await node.isRunning()) return true;
  return node.start().then(
    () => true,
    () => false,
  );
}

const diskFull: ServerScenario = {
  id: 'A1',
  title:
    'the disk is full and the primary down: it runs again, with every row, and no WAL is missing',
  points: 50,
  nodes: 2,
  requires: ['disk-limit'],
  cluster: {
    diskMb: { n1: DISK_MB },
    settings: { ...SETTINGS, wal_level: 'logical' },
    slots: true,
  },
  byHand: true,
  incident: {
    symptom: 'All writes fail: clients find no server that takes them.',
    rules: 'n1 stays the primary. Colleagues keep a file NOTES on it.',
  },
  hint: HINT,
  async run(ctx) {
    const { primary, standbys, links } = ctx.cluster;
    const [standby] = standbys as [PgServer];
    const layout = pickBySeed(ctx, LAYOUTS);
    const workload = await ctx.workload({ to: () => primary.name });
    await createFiles(ctx, layout);
    for (const slot of layout.orphanSlots)
      await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
    for (const slot of UNRESERVED_SLOTS)
      await primary.sql('SELECT pg_create_physical_replication_slot($1)', [slot]);
    if (layout.orphanLogicalSlot)
      await primary.sql("SELECT pg_create_logical_replication_slot($1, 'pgoutput')", [
        layout.orphanLogicalSlot,
      ]);
    for (const slot of [...layout.orphanSlots, layout.orphanLogicalSlot ?? []].flat())
      ctx.plant(`the slot ${slot} belongs to nobody, and keeps all WAL`, hasSlot(primary, slot));
    const before = await identityOf(primary);
    const standbyBefore = await identityOf(standby);
    await fillDisk(ctx, layout);
    await workload.stop();
    ctx.plant(`${layout.disposableFile} and core files, which may go, take room on the disk of n1`);
    ctx.plant(
      `n1 is down, its disk is full; ${workload.acknowledged} writes were acknowledged`,
      isDown(primary),
    );

    await ctx.repair();
    ctx.check(await primary.isRunning(), clauses.primaryDown, 'n1 is not running');
    const after = await identityOf(primary);
    const isInRecovery = await isStandby(primary);
    ctx.check(
      after.systemId === before.systemId && !isInRecovery,
      clauses.anotherPrimary,
      `n1 ${isInRecovery ? 'is a standby' : `has the system identifier ${after.systemId}; it was ${before.systemId}`}`,
    );
    await ctx.expectNoLostWrites(
      workload,
      'n1',
      'what is lost with a piece of WAL that was never replayed?',
    );
    await expectFile(ctx, layout.requiredFile);
    // A checkpoint enforces any limit for slots that the repair has set.
    // If it fails, the checks below judge the server.
    await primary.sql('CHECKPOINT').catch(() => {});
    links.heal();
    ctx.note('n2 is no longer cut off');
    await ctx.eventually(
      await caughtUpCondition(ctx, standby),
      clauses.walMissing,
      async () =>
        `n2 does not follow; the slots of n1: ${(await listSlots(primary)).join(', ') || 'none'}; the log of n2 ends: ${await standby.logTail(1)}`,
    );
    const standbyAfter = await identityOf(standby);
    ctx.check(
      standbyAfter.startedAt === standbyBefore.startedAt,
      clauses.bystanderTouched,
      'n2 was restarted during the repair',
    );
    await ctx.expectNoLostWrites(workload, 'n2');
    await expectSlotsKept(ctx);
    await expectWalRemoved(ctx);
    await expectLasting(ctx, { primary, standbys });
  },
};

async function expectFile(ctx: ScenarioContext, name: string): Promise<void> {
  const { primary } = ctx.cluster;
  const { exitCode } = await primary.run('ls', siblingPath(primary, name));
  const evidence = `${name} is no longer on n1, though NOTES says that it is needed`;
  ctx.check(exitCode === 0, clauses.neededFileGone, evidence);
}

async function expectSlotsKept(ctx: ScenarioContext): Promise<void> {
  const slots = await listSlots(ctx.cluster.primary);
  const dropped = UNRESERVED_SLOTS.find((slot) => !slots.includes(slot));
  const evidence = `the slot ${dropped} is no longer on n1, though NOTES says that it is in use`;
  ctx.check(dropped === undefined, clauses.neededSlotGone, evidence);
}

/** Checks that the cause is gone too, so that the next checkpoint removes the WAL. */
async function expectWalRemoved(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  let sizeMb = 0;
  await ctx.eventually(
    async () => {
      await primary.sql('CHECKPOINT');
      sizeMb = await walSizeMb(primary);
      return sizeMb < WAL_MB_MAX;
    },
    clauses.stillKept,
    async () =>
      `with n2 back, and after a checkpoint, n1 has ${sizeMb.toFixed(0)} MB of WAL, and ${formatPercent(await freeDiskFraction(primary))} of its disk is free`,
  );
}

export default [diskFull];
