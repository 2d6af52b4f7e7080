/** Part A: the standby needs WAL that the primary has thrown away. */

import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { hasSlot, STALE_READS } from '../../kit/incidents.ts';
import { currentWalLsn, identityOf, isStreaming, MISSING_WAL } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses, WAL_MB_MAX } from '../checks/clauses.ts';
import { endLagDuring, startReplayLag } from '../checks/lag.ts';
import { createLostSlot, expectLostSlotUnused } from '../checks/lost-slot.ts';
import {
  createTables,
  expectBaseBackupIfCopied,
  expectNoGap,
  expectNotRestarted,
  expectSlotsDropped,
  expectWalBounded,
  hasCaughtUp,
  writeAndRecycle,
  writeOriginFiles,
} from '../checks/wal.ts';

/** Chooses by seed the standby that always misses WAL. In some runs the other one does too. */
function rolesOf({ cluster, seed }: ScenarioContext) {
  const [n2, n3] = cluster.standbys;
  if (n2 === undefined || n3 === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1 ? { lagging: n2, other: n3 } : { lagging: n3, other: n2 };
}

async function createWalGap(
  ctx: ScenarioContext,
  standby: PgServer,
  { hasStaleArchive = false } = {},
): Promise<void> {
  const { primary } = ctx.cluster;
  ctx.note(`${standby.name} is down, and ${primary.name} goes on`);
  await standby.stop('immediate');
  if (hasStaleArchive) await createStaleArchive(ctx);
  await writeAndRecycle(ctx, 6 + (ctx.seed % 3));
  await standby.start();
  await ctx.assume(`${standby.name} to miss WAL`, async () =>
    MISSING_WAL.test(await standby.logTail(20)),
  );
}

/** A decoy: the standby is healthy, and its log still has the error of an earlier gap. */
async function createRepairedGap(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const { primary } = ctx.cluster;
  await createWalGap(ctx, standby);
  // Long timeouts prevent a reconnect on a busy machine, which would look like a new gap given the
  // old error in the log. The base backup copies these settings to the standby.
  await primary.configure({ wal_sender_timeout: '60s', wal_receiver_timeout: '60s' });
  await standby.stop('immediate');
  await standby.remove();
  await standby.baseBackup(primary.name);
  await standby.start();
  const end = await currentWalLsn(primary);
  await ctx.assume(
    `${standby.name} to follow again`,
    async () => (await hasCaughtUp(standby, end)) && isStreaming(primary, standby),
  );
  ctx.note(`a colleague has rebuilt ${standby.name}, and it follows again`);
}

/** A decoy: the archive has the segment in which the gap begins, and no later one. */
async function createStaleArchive(ctx: ScenarioContext): Promise<void> {
  const { primary, archiveDir } = ctx.cluster;
  // A checkpoint may recycle the segment before it is copied.
  await ctx.assume('a segment to be archived', async () => {
    await primary.sql("SELECT pg_create_restore_point('before the switch')");
    const [row] = await primary.sql('SELECT pg_walfile_name(pg_switch_wal()) AS segment');
    const path = `${primary.dataDir}/pg_wal/${row?.segment}`;
    return (await primary.run('cp', path, archiveDir)).exitCode === 0;
  });
  ctx.note('the archive has one segment, and archiving is off');
}

/** The steps of both scenarios. `where` says where the missing WAL still exists. */
async function runWalGap(ctx: ScenarioContext, where: 'archive' | 'nowhere'): Promise<void> {
  const { primary } = ctx.cluster;
  const { lagging, other } = rolesOf(ctx);
  await createTables(ctx);
  await primary.sql(
    "INSERT INTO inventory VALUES ('n1', 'takes all writes'), ('n2', 'reads'), ('n3', 'reads')",
  );
  const workload = await ctx.workload({ to: () => primary.name });
  await ctx.assume('some writes', async () => workload.acknowledged > 20);
  const areBothLagging = where === 'archive' && ctx.seed % 2 === 0;
  const laggingStandbys = areBothLagging ? [lagging, other] : [lagging];
  const hasStaleArchive = where === 'nowhere' && ctx.seed % 3 === 2;
  const hasReplayLag = where === 'nowhere' && ctx.seed % 3 === 2;
  if (hasReplayLag) await startReplayLag(ctx, other);
  for (const standby of laggingStandbys) {
    await createWalGap(ctx, standby, { hasStaleArchive });
    ctx.plant(
      `${standby.name} is up again, and the WAL that it needs is no longer on ${primary.name}`,
    );
  }
  // `expectNoGap` provokes this cause again.
  ctx.plant(
    where === 'archive'
      ? 'no slot keeps WAL for a standby that is away, and no restore_command fetches it from the archive'
      : 'neither a slot nor a complete archive keeps WAL for a standby that is away',
  );
  if (where === 'archive' && ctx.seed % 3 === 0) {
    await primary.writeFile('pg_wal/000000010000000000000001.00000028.backup', 'LABEL: weekly\n');
    ctx.note(`pg_wal of ${primary.name} still has the history file of an old base backup`);
  }
  // Create the orphan slot after the gap, or it would retain the missing WAL.
  const orphans = where === 'archive' && ctx.seed % 3 === 2 ? ['trial_copy'] : [];
  for (const orphan of orphans) {
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [orphan]);
    ctx.plant(`the slot ${orphan} belongs to nobody`, hasSlot(primary, orphan));
  }
  // A base backup ends a segment and recycles it at once. The healthy standby must not lose it at
  // that moment.
  await primary.configure({ wal_keep_size: '2MB' });
  const hasLostSlot = where === 'nowhere' && ctx.seed % 3 === 0;
  if (hasLostSlot) {
    await createRepairedGap(ctx, other);
    await createLostSlot(ctx, lagging);
  }
  const before = { primary: await identityOf(primary), other: await identityOf(other) };
  await writeOriginFiles(ctx);

  await (hasReplayLag ? endLagDuring(ctx, other, () => ctx.repair()) : ctx.repair());
  await expectNotRestarted(ctx, primary, before.primary, 'primary');
  if (!areBothLagging) await expectNotRestarted(ctx, other, before.other, 'standby');
  const target = await currentWalLsn(primary);
  for (const standby of laggingStandbys) {
    await ctx.eventually(
      () => hasCaughtUp(standby, target),
      clauses.stillBehind,
      async () =>
        `${standby.name} has not replayed ${target}; it ${(await isStreaming(primary, standby)) ? 'streams' : 'does not stream'}`,
      {
        hint:
          where === 'archive'
            ? 'who still has the segment that the log asks for?'
            : 'if nobody has the segment any more, what can the standby still become?',
      },
    );
    await expectBaseBackupIfCopied(ctx, standby);
  }
  await expectSlotsDropped(ctx, orphans);
  if (hasLostSlot) await expectLostSlotUnused(ctx, lagging);

  if (where === 'nowhere' && ctx.seed % 3 === 1) {
    // A slot that nobody reads keeps WAL, too, until it has reached its limit.
    await writeAndRecycle(ctx, WAL_MB_MAX);
    ctx.note(`all is well while ${primary.name} writes ${WAL_MB_MAX} MB`);
  }
  await expectNoGap(ctx);
  await workload.stop();
  const last = await currentWalLsn(primary);
  for (const standby of [lagging, other]) {
    await ctx.eventually(
      () => hasCaughtUp(standby, last),
      clauses.stillBehind,
      () => `${standby.name} has not replayed ${last}`,
      { hint: 'does the standby stream, or does it only read the archive?' },
    );
  }
  for (const node of [primary, lagging, other])
    await ctx.expectNoLostWrites(workload, node.name, 'whose data directory was rebuilt?');
  if (ctx.seed % 3 === 2) {
    await lagging.stop('immediate');
    await expectWalBounded(ctx, lagging);
  }
  await expectLasting(ctx, { primary, standbys: [lagging, other], walMbMax: WAL_MB_MAX });
}

const archived: ServerScenario = {
  id: 'A1',
  title:
    'a standby whose WAL is in the archive follows again, and the next outage needs no operator',
  points: 25,
  nodes: 3,
  cluster: { archive: true },
  byHand: true,
  incident: STALE_READS,
  hint: 'who still has the segment that the log asks for?',
  run: (ctx) => runWalGap(ctx, 'archive'),
};

const rebuilt: ServerScenario = {
  id: 'A2',
  title: 'a standby whose WAL is gone everywhere is rebuilt, and the next outage needs no operator',
  points: 30,
  nodes: 3,
  byHand: true,
  incident: STALE_READS,
  hint: 'what tells a primary how far each of its standbys is, even while it is away?',
  run: (ctx) => runWalGap(ctx, 'nowhere'),
};

export default [archived, rebuilt];
