/** Part B: WAL that is retained for a consumer that never comes back. */
import type { Drill, ServerScenario } from 'faultlab';
import {
  AWAY_MB,
  createTables,
  endOfWal,
  expectNoGap,
  expectNotRestarted,
  expectWalBounded,
  hasReplayed,
  identityOf,
  isStreaming,
  lastLogLine,
  ORIGIN_FILE,
  walMegabytes,
  writeAndRecycle,
  writeOriginFiles,
} from '../checks/wal.ts';

const ORPHAN_SLOTS = ['n4', 'old_replica', 'backup_2019'];
/** How much WAL piles up before the repair. */
const RETAINED_MB = 10;

/** Chooses by seed the standby that is away and the one that stays online. */
function rolesOf({ cluster, seed }: Drill) {
  const [n2, n3] = cluster.standbys;
  if (n2 === undefined || n3 === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1 ? { away: n2, online: n3 } : { away: n3, online: n2 };
}

async function slotNames(drill: Drill): Promise<string[]> {
  const rows = await drill.cluster.primary.sql<{ name: string }>(
    'SELECT slot_name AS name FROM pg_replication_slots ORDER BY 1',
  );
  return rows.map(({ name }) => name);
}

/** A standby that is away on purpose, and the slots of one or two nodes that no longer exist. */
async function setUp(drill: Drill): Promise<{ orphans: readonly string[] }> {
  const { primary } = drill.cluster;
  const { away, online } = rolesOf(drill);
  const first = drill.seed % ORPHAN_SLOTS.length;
  const orphans = [...ORPHAN_SLOTS, ...ORPHAN_SLOTS].slice(first, first + 2 - (drill.seed % 2));
  await createTables(drill);
  await primary.sql('INSERT INTO inventory VALUES ($1, $2), ($3, $4), ($5, $6)', [
    primary.name,
    'takes all writes',
    online.name,
    'reads',
    away.name,
    'reads; new disks today, comes back with the data that it has',
  ]);
  for (const orphan of orphans)
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [orphan]);
  await drill.assume('both standbys to have everything', () => hasReplayedAll(drill));
  await away.stop();
  drill.note(`${away.name} is away; slots that belong to nobody: ${orphans.join(', ')}`);
  await writeAndRecycle(drill, RETAINED_MB);
  await drill.assume('WAL to pile up', async () => (await walMegabytes(primary)) >= RETAINED_MB);
  drill.note(`pg_wal of ${primary.name} has grown to ${await walMegabytes(primary)} MB`);
  return { orphans };
}

async function hasReplayedAll({ cluster }: Drill): Promise<boolean> {
  const end = await endOfWal(cluster.primary);
  const done = await Promise.all(cluster.standbys.map((standby) => hasReplayed(standby, end)));
  return done.every(Boolean);
}

async function expectSlotsDropped(drill: Drill, orphans: readonly string[]): Promise<void> {
  const names = await slotNames(drill);
  const orphan = orphans.find((name) => names.includes(name));
  drill.expect(orphan === undefined, {
    ruleId: 'ghost-slot',
    rule: 'No WAL is kept for a node that no longer exists (handout, The contract)',
    evidence: `the slot "${orphan}" is still there, and no node in the inventory has this name`,
    lookAt: 'which slots belong to a node that exists?',
  });
}

/** Runs the repair, and checks that it stops no server and leaves the absent standby alone. */
async function expectRepairWithoutRestart(drill: Drill): Promise<void> {
  const { primary } = drill.cluster;
  const { away, online } = rolesOf(drill);
  const before = { primary: await identityOf(primary), online: await identityOf(online) };
  await writeOriginFiles(drill);
  await drill.repair();
  await expectNotRestarted(drill, primary, before.primary, 'primary');
  await expectNotRestarted(drill, online, before.online, 'standby');
  const isOwn = (await away.readFile(ORIGIN_FILE).catch(() => '')) === away.name;
  drill.expect(isOwn && !(await away.isRunning()), {
    ruleId: 'not-left-alone',
    rule: 'A node that is away on purpose is left alone (handout, The contract)',
    evidence: `${away.name} ${isOwn ? 'is running' : 'has lost its data directory'}, and the inventory says that it gets new disks today and comes back with its data`,
    lookAt: 'what does the inventory say about a node that is down?',
  });
}

const orphanSlot: ServerScenario = {
  id: 'B1',
  title:
    'the slot without an owner is removed, the slot of a node that is away stays, and the node comes back',
  points: 25,
  nodes: 3,
  cluster: { slots: true },
  byHand: true,
  lookAt: 'which slots belong to a node that exists?',
  async run(drill) {
    const { primary } = drill.cluster;
    const { away, online } = rolesOf(drill);
    const { orphans } = await setUp(drill);
    const workload = await drill.workload({ to: () => primary.name });
    await expectRepairWithoutRestart(drill);
    await expectSlotsDropped(drill, orphans);
    await writeAndRecycle(drill, AWAY_MB - RETAINED_MB);
    await workload.stop();
    await away.start();
    drill.note(`${away.name} is back`);
    const end = await endOfWal(primary);
    for (const standby of [away, online]) {
      await drill.eventually(
        async () => (await hasReplayed(standby, end)) && isStreaming(drill, standby.name),
        {
          ruleId: 'not-back',
          rule: `A standby that was away for ${AWAY_MB} MB of WAL comes back without help (handout, The contract)`,
          evidence: async () =>
            `${standby.name} has not replayed ${end}; its log: ${await lastLogLine(standby)}`,
          lookAt: 'is the WAL that it needs still kept for it?',
        },
      );
      await drill.expectNoLostWrites(
        workload,
        standby.name,
        'does the standby have what the primary has?',
      );
    }
    await expectNoGap(drill);
  },
};

const bounded: ServerScenario = {
  id: 'B2',
  title: 'a standby that never comes back cannot fill the disk of the primary',
  points: 20,
  nodes: 3,
  cluster: { slots: true },
  byHand: true,
  lookAt: 'which setting says how much WAL a slot may keep?',
  async run(drill) {
    const { primary } = drill.cluster;
    const { away, online } = rolesOf(drill);
    const { orphans } = await setUp(drill);
    await expectRepairWithoutRestart(drill);
    await expectSlotsDropped(drill, orphans);
    await expectWalBounded(drill, away);
    const end = await endOfWal(primary);
    await drill.eventually(() => hasReplayed(online, end), {
      ruleId: 'still-behind',
      rule: 'The standby that is here follows all the while (handout, The contract)',
      evidence: () => `${online.name} has not replayed ${end}`,
      lookAt: 'who else is affected by your limit?',
    });
  },
};

export default [orphanSlot, bounded];
