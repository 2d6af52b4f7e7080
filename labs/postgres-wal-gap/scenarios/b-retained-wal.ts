/** Part B: WAL that is retained for a consumer that never comes back. */

import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { hasSlot, STANDBY_RULES } from '../../kit/incidents.ts';
import { currentWalLsn, identityOf, isStreaming } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses, MISSED_WAL_MB_MAX, WAL_MB_MAX } from '../checks/clauses.ts';
import { endLagDuring, startLag } from '../checks/lag.ts';
import {
  createSlotsNamedAfter,
  decommission,
  prependStaleSlotName,
  renameSlot,
} from '../checks/slot-owners.ts';
import {
  createTables,
  expectNoGap,
  expectNotRestarted,
  expectSlotsDropped,
  expectWalBounded,
  hasCaughtUp,
  lastLogLine,
  ORIGIN_FILE,
  roundedWalSizeMb,
  writeAndRecycle,
  writeOriginFiles,
} from '../checks/wal.ts';

const ORPHAN_SLOTS = ['n20', 'old_replica', 'backup_2019'];
/** How much WAL piles up before the repair. */
const RETAINED_MB = 10;
const MAINTENANCE_NOTE = 'reads; new disks today, comes back with the data that it has';

/** Chooses by seed the standby that goes offline and the one that stays online. */
function rolesOf({ cluster, seed }: ScenarioContext) {
  const [n2, n3] = cluster.standbys;
  if (n2 === undefined || n3 === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1 ? { offline: n2, online: n3 } : { offline: n3, online: n2 };
}

/** Creates the inventory and one or two orphaned slots, whose names it returns. */
async function setUp(ctx: ScenarioContext): Promise<string[]> {
  const { primary } = ctx.cluster;
  const { offline, online } = rolesOf(ctx);
  const first = ctx.seed % ORPHAN_SLOTS.length;
  const orphans = [...ORPHAN_SLOTS, ...ORPHAN_SLOTS].slice(first, first + 2 - (ctx.seed % 2));
  await createTables(ctx);
  await primary.sql('INSERT INTO inventory VALUES ($1, $2), ($3, $4), ($5, $6)', [
    primary.name,
    'takes all writes',
    online.name,
    'reads',
    offline.name,
    MAINTENANCE_NOTE,
  ]);
  for (const orphan of orphans)
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [orphan]);
  await ctx.assume('both standbys to have everything', () => hasReplayedAll(ctx));
  ctx.plant(
    `slots that belong to nobody keep WAL: ${orphans.join(', ')}`,
    hasSlot(primary, ...orphans),
  );
  // `expectLasting` reads the limit on every node.
  ctx.plant(`no max_slot_wal_keep_size holds the WAL of slots within ${WAL_MB_MAX} MB`);
  return orphans;
}

async function stopForMaintenance(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await standby.stop();
  ctx.plant(`${standby.name} is away on purpose, and its slot keeps WAL for it`);
  await accumulateWal(ctx);
}

async function alsoStopForMaintenance(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await ctx.cluster.primary.sql('UPDATE inventory SET purpose = $1 WHERE node = $2', [
    MAINTENANCE_NOTE,
    standby.name,
  ]);
  await standby.stop();
  ctx.plant(`${standby.name} is away on purpose, too`);
}

async function accumulateWal(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  await writeAndRecycle(ctx, RETAINED_MB);
  await ctx.assume('WAL to pile up', async () => (await roundedWalSizeMb(primary)) >= RETAINED_MB);
  ctx.note(`pg_wal of ${primary.name} has grown to ${await roundedWalSizeMb(primary)} MB`);
}

async function hasReplayedAll({ cluster }: ScenarioContext): Promise<boolean> {
  const end = await currentWalLsn(cluster.primary);
  const done = await Promise.all(cluster.standbys.map((standby) => hasCaughtUp(standby, end)));
  return done.every(Boolean);
}

/** Runs the repair, and checks that it stops no server. */
async function expectRepairWithoutRestart(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  const { online } = rolesOf(ctx);
  const before = {
    primary: await identityOf(primary),
    online: (await online.isRunning()) && (await identityOf(online)),
  };
  await writeOriginFiles(ctx);
  await ctx.repair();
  await expectNotRestarted(ctx, primary, before.primary, 'primary');
  if (before.online) await expectNotRestarted(ctx, online, before.online, 'standby');
}

async function expectUntouched(ctx: ScenarioContext, offline: PgServer): Promise<void> {
  const hasOwnData = (await offline.readFile(ORIGIN_FILE).catch(() => '')) === offline.name;
  ctx.check(
    hasOwnData && !(await offline.isRunning()),
    clauses.notLeftAlone,
    `${offline.name} ${hasOwnData ? 'is running' : 'has lost its data directory'}, and the inventory says that it gets new disks today and comes back with its data`,
  );
}

/**
 * Checks that no new slot keeps WAL without a reader. `online` is the only standby that is left.
 */
async function expectNoNewOrphan(ctx: ScenarioContext, online: PgServer): Promise<void> {
  let orphan: string | undefined;
  const hasNoOrphan = async () => {
    const [row] = await ctx.cluster.primary.sql<{ name: string }>(
      `SELECT slot_name AS name FROM pg_replication_slots
       WHERE NOT active AND restart_lsn IS NOT NULL AND slot_name <> $1`,
      [online.name],
    );
    orphan = row?.name;
    return orphan === undefined;
  };
  await ctx.eventually(
    hasNoOrphan,
    clauses.ghostSlot,
    () => `the new slot "${orphan}" keeps WAL, and no node in the inventory uses it`,
    { hint: 'for which nodes do you create slots?' },
  );
}

const orphanSlot: ServerScenario = {
  id: 'B1',
  title:
    'the slot without an owner is removed, the slot of a node that is away stays, and the node comes back',
  points: 25,
  nodes: 3,
  cluster: { slots: true },
  byHand: true,
  incident: {
    symptom: 'Clients notice nothing yet. The disk of n1 fills much faster than its tables grow.',
    rules: STANDBY_RULES,
  },
  hint: 'which slots belong to a node that exists?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const { offline, online } = rolesOf(ctx);
    let expectNoUnusedSlot: (() => Promise<void>) | undefined;
    if (ctx.seed % 3 === 2) {
      await renameSlot(ctx, offline, 'rack_a');
      await renameSlot(ctx, online, 'rack_b');
      expectNoUnusedSlot = await createSlotsNamedAfter(ctx, [primary, offline]);
    }
    const orphans = await setUp(ctx);
    await stopForMaintenance(ctx, offline);
    if (ctx.seed % 3 === 2) await prependStaleSlotName(ctx, offline, 'rack_b');
    const offlineStandbys = ctx.seed % 3 === 0 ? [offline, online] : [offline];
    if (offlineStandbys.includes(online)) await alsoStopForMaintenance(ctx, online);
    await expectRepairWithoutRestart(ctx);
    for (const standby of offlineStandbys) await expectUntouched(ctx, standby);
    await expectSlotsDropped(ctx, orphans);
    // Writes during a slow repair would exceed the WAL that a standby may miss.
    const workload = await ctx.workload({ to: () => primary.name });
    await writeAndRecycle(ctx, MISSED_WAL_MB_MAX - RETAINED_MB);
    await workload.stop();
    for (const standby of offlineStandbys) {
      await standby.start();
      ctx.note(`${standby.name} is back`);
    }
    const end = await currentWalLsn(primary);
    for (const standby of [offline, online]) {
      await ctx.eventually(
        async () => (await hasCaughtUp(standby, end)) && isStreaming(primary, standby),
        clauses.notBack,
        async () =>
          `${standby.name} has not replayed ${end}; its log: ${await lastLogLine(standby)}`,
      );
      await ctx.expectNoLostWrites(
        workload,
        standby.name,
        'does the standby have what the primary has?',
      );
    }
    await expectNoUnusedSlot?.();
    await expectNoGap(ctx);
    // The repair had to leave alone the nodes that were away.
    await expectLasting(ctx, {
      primary,
      standbys: [offline, online],
      untouched: offlineStandbys,
      walMbMax: WAL_MB_MAX,
    });
  },
};

const bounded: ServerScenario = {
  id: 'B2',
  title: 'a standby that never comes back cannot fill the disk of the primary',
  points: 20,
  nodes: 3,
  cluster: { slots: true },
  byHand: true,
  incident: {
    symptom: 'Clients notice nothing yet. The disk of n1 fills much faster than its tables grow.',
    rules: STANDBY_RULES,
  },
  hint: 'which setting says how much WAL a slot may keep?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const { offline, online } = rolesOf(ctx);
    const orphans = await setUp(ctx);
    const isLagging = ctx.seed % 3 === 1;
    if (isLagging) await startLag(ctx, online, orphans);
    const isDecommissioned = ctx.seed % 3 === 0;
    if (isDecommissioned) {
      await accumulateWal(ctx);
      await decommission(ctx, offline);
      orphans.push(offline.name);
    } else await stopForMaintenance(ctx, offline);
    if (ctx.seed % 3 === 2) {
      await primary.configure({ max_slot_wal_keep_size: '1GB' });
      ctx.plant('a colleague has limited each slot to 1 GB, which is far too much');
      await online.sql("SELECT pg_create_physical_replication_slot('old_cascade', true)");
      ctx.plant(
        `${online.name} still has the slot old_cascade, from the time when another standby followed it`,
        hasSlot(online, 'old_cascade'),
      );
    }
    const repair = () => expectRepairWithoutRestart(ctx);
    await (isLagging ? endLagDuring(ctx, online, repair) : repair());
    if (!isDecommissioned) await expectUntouched(ctx, offline);
    await expectSlotsDropped(ctx, orphans);
    if (isDecommissioned) await expectNoNewOrphan(ctx, online);
    else await expectWalBounded(ctx, offline);
    const end = await currentWalLsn(primary);
    await ctx.eventually(
      () => hasCaughtUp(online, end),
      clauses.stillBehind,
      () => `${online.name} has not replayed ${end}`,
      { hint: 'who else is affected by your limit?' },
    );
    const standbys = isDecommissioned ? [online] : [online, offline];
    await expectLasting(ctx, { primary, standbys, walMbMax: WAL_MB_MAX });
  },
};

export default [orphanSlot, bounded];
