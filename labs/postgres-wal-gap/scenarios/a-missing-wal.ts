/** Part A: the standby needs WAL that the primary has thrown away. */
import type { Drill, PgServer, ServerScenario } from 'faultlab';
import {
  createTables,
  endOfWal,
  expectNoGap,
  expectNotRestarted,
  expectRealCopy,
  expectWalBounded,
  hasReplayed,
  identityOf,
  isStreaming,
  WAL_MB_MAX,
  writeAndRecycle,
  writeOriginFiles,
  writeWhileDown,
} from '../checks/wal.ts';

/** Chooses by seed the standby that misses WAL in every variant. */
function rolesOf({ cluster, seed }: Drill) {
  const [n2, n3] = cluster.standbys;
  if (n2 === undefined || n3 === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1 ? { lost: n2, other: n3 } : { lost: n3, other: n2 };
}

const MISSING_WAL = /requested WAL segment \w+ has already been removed/;

async function loseWal(drill: Drill, standby: PgServer): Promise<void> {
  const { primary } = drill.cluster;
  drill.note(`${standby.name} is down, and ${primary.name} goes on`);
  await writeWhileDown(drill, standby, 6 + (drill.seed % 3));
  await standby.start();
  await drill.assume(`${standby.name} to miss WAL`, async () =>
    MISSING_WAL.test(await standby.logTail(20)),
  );
  drill.note(`${standby.name} is up again, and what it needs is no longer on ${primary.name}`);
}

/** The steps of both scenarios. `where` says where the missing WAL still exists. */
async function runWalGap(drill: Drill, where: 'archive' | 'nowhere'): Promise<void> {
  const { primary } = drill.cluster;
  const { lost, other } = rolesOf(drill);
  await createTables(drill);
  await primary.sql(
    "INSERT INTO inventory VALUES ('n1', 'takes all writes'), ('n2', 'reads'), ('n3', 'reads')",
  );
  const workload = await drill.workload({ to: () => primary.name });
  await drill.assume('some writes', async () => workload.acknowledged > 20);
  const areBothLost = where === 'archive' && drill.seed % 2 === 0;
  const allLost = areBothLost ? [lost, other] : [lost];
  for (const standby of allLost) await loseWal(drill, standby);
  // A base backup ends a segment and recycles it at once. The healthy standby must not lose it at
  // that moment.
  await primary.configure({ wal_keep_size: '2MB' });
  const before = { primary: await identityOf(primary), other: await identityOf(other) };
  await writeOriginFiles(drill);

  await drill.repair();
  await expectNotRestarted(drill, primary, before.primary, 'primary');
  if (!areBothLost) await expectNotRestarted(drill, other, before.other, 'standby');
  const target = await endOfWal(primary);
  for (const standby of allLost) {
    await drill.eventually(() => hasReplayed(standby, target), {
      ruleId: 'still-behind',
      rule: 'After a repair every standby follows (handout, The contract)',
      evidence: async () =>
        `${standby.name} has not replayed ${target}; it ${(await isStreaming(drill, standby.name)) ? 'streams' : 'does not stream'}`,
      lookAt:
        where === 'archive'
          ? 'who still has the segment that the log asks for?'
          : 'if nobody has the segment any more, what can the standby still become?',
    });
    await expectRealCopy(drill, standby);
  }

  if (where === 'nowhere' && drill.seed % 3 === 1) {
    // A slot that nobody reads keeps WAL, too, until it has reached its limit.
    await writeAndRecycle(drill, WAL_MB_MAX);
    drill.note(`all is well while ${primary.name} writes ${WAL_MB_MAX} MB`);
  }
  await expectNoGap(drill);
  await workload.stop();
  const last = await endOfWal(primary);
  for (const standby of [lost, other]) {
    await drill.eventually(() => hasReplayed(standby, last), {
      ruleId: 'still-behind',
      rule: 'After a repair every standby follows (handout, The contract)',
      evidence: () => `${standby.name} has not replayed ${last}`,
      lookAt: 'does the standby stream, or does it only read the archive?',
    });
  }
  for (const node of [primary, lost, other])
    await drill.expectNoLostWrites(workload, node.name, 'whose data directory was rebuilt?');
  if (where === 'nowhere' && drill.seed % 3 === 2) {
    await lost.stop('immediate');
    await expectWalBounded(drill, lost);
  }
}

const archived: ServerScenario = {
  id: 'A1',
  title:
    'a standby whose WAL is in the archive follows again, and the next outage needs no operator',
  points: 25,
  nodes: 3,
  cluster: { archive: true },
  byHand: true,
  lookAt: 'who still has the segment that the log asks for?',
  run: (drill) => runWalGap(drill, 'archive'),
};

const rebuilt: ServerScenario = {
  id: 'A2',
  title: 'a standby whose WAL is gone everywhere is rebuilt, and the next outage needs no operator',
  points: 30,
  nodes: 3,
  byHand: true,
  lookAt: 'what tells a primary how far each of its standbys is, even while it is away?',
  run: (drill) => runWalGap(drill, 'nowhere'),
};

export default [archived, rebuilt];
