/**
 * Part A: after the loss of the primary, the standby with the most WAL on its timeline must be
 * promoted.
 */
import { lsnToBytes, type PgServer, type ScenarioContext, type ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { currentWalLsn, receivedLsn, waitForReplay, waitForStandbys } from '../../kit/postgres.ts';
import { advanceWalPast, skipToNearly4Gb } from '../../kit/postgres-lsn.ts';
import {
  CLUSTER,
  destroyPrimary,
  expectFailover,
  expectFollowers,
  hasAllWal,
} from '../checks/failover.ts';

const HINT = 'how much of the old primary’s log had the node that you promoted received?';

/** Which standby has everything, by seed; the other lacks the last writes. */
function rolesOf({ seed }: ScenarioContext, [first, second]: readonly PgServer[]) {
  if (first === undefined || second === undefined) throw new Error('two standbys are needed');
  return seed % 2 === 1
    ? { upToDate: second, lagging: first }
    : { upToDate: first, lagging: second };
}

/** Cuts the link to one standby, and writes until the other one is clearly ahead. */
async function makeStandbyLag(
  ctx: ScenarioContext,
  upToDate: PgServer,
  lagging: PgServer,
): Promise<void> {
  const { primary, links } = ctx.cluster;
  links.cut(primary.name, lagging.name);
  ctx.note(`the link from ${primary.name} to ${lagging.name} is cut`);
  const from = lsnToBytes(await receivedLsn(lagging));
  await ctx.cluster.primary.sql(
    "INSERT INTO noise SELECT repeat('x', 500) FROM generate_series(1, 500)",
  );
  await ctx.assume(`${lagging.name} to lack the last writes`, async () => {
    return lsnToBytes(await receivedLsn(upToDate)) > from + 100_000n;
  });
}

async function setUp(ctx: ScenarioContext) {
  const { primary } = ctx.cluster;
  await primary.sql('CREATE TABLE noise (body text)');
  const workload = await ctx.workload({ to: () => primary.name });
  await ctx.assume('some writes', async () => workload.acknowledged > 20);
  // Start a new segment for the writes that follow, and let every standby replay its start.
  await primary.sql('SELECT pg_switch_wal()');
  await primary.sql("INSERT INTO noise VALUES ('')");
  await waitForStandbys(ctx);
  return workload;
}

/** The positions that a standby reports, for the hint of a finding. */
async function describePositions(standby: PgServer): Promise<string> {
  const [row] = await standby.sql(
    'SELECT pg_last_wal_receive_lsn() AS received, pg_last_wal_replay_lsn() AS replayed',
  );
  return `${standby.name} said: received ${row?.received}, replayed ${row?.replayed}`;
}

async function pauseReplay(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await standby.sql('SELECT pg_wal_replay_pause()');
  ctx.note(`${standby.name} receives, and has paused its replay`);
}

/** Restarts a standby, and pauses it again before it has replayed the WAL on its disk. */
async function restartPaused(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  await standby.configure({ recovery_min_apply_delay: '1h' });
  await standby.restart();
  await standby.sql('SELECT pg_wal_replay_pause()');
  await standby.configure({ recovery_min_apply_delay: null });
  ctx.note(`${standby.name} was restarted, and has paused its replay again`);
}

/** What makes the positions hard to compare. */
const LSN_EDGE_CASES = ['extra digit', 'restart', 'past 4 GB', 'restart with a backlog'] as const;

const mostData: ServerScenario = {
  id: 'A1',
  title: 'the standby that has received most is promoted, even when it has replayed least',
  points: 25,
  nodes: 3,
  seeds: { test: LSN_EDGE_CASES.length, grade: LSN_EDGE_CASES.length },
  cluster: CLUSTER,
  hint: HINT,
  async run(ctx) {
    const { primary } = ctx.cluster;
    const { upToDate, lagging } = rolesOf(ctx, ctx.cluster.standbys);
    const edgeCase = pickBySeed(ctx, LSN_EDGE_CASES);
    const isNear4Gb = edgeCase === 'past 4 GB' && (await skipToNearly4Gb(ctx));
    const workload = await setUp(ctx);
    // Received WAL is durable, whether or not it has been replayed.
    await pauseReplay(ctx, upToDate);
    if (edgeCase === 'restart with a backlog') {
      await primary.sql("INSERT INTO noise SELECT '' FROM generate_series(1, 400000)");
      await waitForReplay(ctx, lagging, await currentWalLsn(primary));
    }
    await makeStandbyLag(ctx, upToDate, lagging);
    // An LSN gains a digit here, so that comparing LSNs as text goes wrong.
    if (edgeCase === 'extra digit') await advanceWalPast(ctx, '0/1000000');
    // The low 32 bits of the LSN, after the slash, wrap around to zero here.
    if (isNear4Gb) await advanceWalPast(ctx, '1/0');
    const acknowledgedBefore = workload.acknowledged;
    await ctx.assume('more writes', async () => workload.acknowledged > acknowledgedBefore + 30);
    await workload.stop();
    const end = await currentWalLsn(primary);
    await ctx.assume(`${upToDate.name} to have everything`, () => hasAllWal(ctx, upToDate));
    await destroyPrimary(ctx, workload);
    if (edgeCase === 'restart with a backlog') await restartPaused(ctx, upToDate);
    if (edgeCase === 'restart') {
      await upToDate.restart();
      await waitForReplay(ctx, upToDate, end);
      ctx.note(`${upToDate.name} was restarted`);
    }
    const positions = (await Promise.all([upToDate, lagging].map(describePositions))).join('; ');

    const chosen = await expectFailover(ctx, await ctx.call('failover'), [upToDate, lagging]);
    await ctx.expectNoLostWrites(
      workload,
      chosen.name,
      `${positions}. Which did you compare, and how?`,
    );
    await expectFollowers(ctx, chosen, chosen === upToDate ? [lagging] : [upToDate]);
  },
};

/** The state of a standby that was promoted by mistake. */
type MistakenPromotion = {
  /** pg_control shows the new timeline only after a checkpoint. */
  readonly hasCheckpointed: boolean;
} & (
  | { readonly role: 'primary' }
  /**
   * An operator has made it a standby again. Even if it keeps `primary_conninfo`, it cannot follow
   * n1.
   */
  | { readonly role: 'standby'; readonly keepsPrimaryConninfo: boolean }
);

const MISTAKEN_PROMOTIONS: readonly (MistakenPromotion | undefined)[] = [
  { role: 'standby', keepsPrimaryConninfo: false, hasCheckpointed: true },
  { role: 'primary', hasCheckpointed: true },
  { role: 'standby', keepsPrimaryConninfo: true, hasCheckpointed: true },
  // Without a mistake, two standbys have to follow the new primary, and one of them is paused.
  undefined,
  { role: 'primary', hasCheckpointed: false },
  { role: 'standby', keepsPrimaryConninfo: true, hasCheckpointed: false },
];

async function promoteByMistake(
  ctx: ScenarioContext,
  standby: PgServer,
  mistake: MistakenPromotion,
): Promise<void> {
  if (!mistake.hasCheckpointed) {
    // With a large max_wal_size, the checkpoint after a promotion writes only ten pages a second.
    await standby.configure({ max_wal_size: '1GB' });
    await ctx.cluster.primary.sql(
      "INSERT INTO noise SELECT repeat('x', 500) FROM generate_series(1, 6000)",
    );
    await waitForStandbys(ctx);
  }
  await standby.sql('SELECT pg_promote()');
  await standby.sql("INSERT INTO noise SELECT repeat('y', 500) FROM generate_series(1, 4000)");
  if (mistake.role === 'primary') {
    if (mistake.hasCheckpointed) await standby.sql('CHECKPOINT');
    const checkpoint = mistake.hasCheckpointed ? '' : ', in its first checkpoint';
    ctx.note(
      `${standby.name} was promoted by mistake and written to, and is still a primary${checkpoint}`,
    );
    return;
  }
  await standby.stop(mistake.hasCheckpointed ? 'fast' : 'immediate');
  await standby.writeFile('standby.signal', '');
  if (!mistake.keepsPrimaryConninfo) await standby.configure({ primary_conninfo: null });
  await standby.start();
  const crash = mistake.hasCheckpointed ? '' : ' crashed in its first checkpoint,';
  ctx.note(`${standby.name} was promoted by mistake, written to,${crash} and made a standby again`);
}

const timeline: ServerScenario = {
  id: 'A2',
  title: 'a standby on another timeline is not promoted, however long its log is',
  points: 20,
  nodes: 4,
  seeds: { test: MISTAKEN_PROMOTIONS.length, grade: MISTAKEN_PROMOTIONS.length },
  cluster: CLUSTER,
  hint: 'do all these positions lie on the same timeline?',
  async run(ctx) {
    const { standbys } = ctx.cluster;
    const third = standbys[(ctx.seed + 1) % standbys.length];
    if (third === undefined) throw new Error('three standbys are needed');
    const { upToDate, lagging } = rolesOf(
      ctx,
      standbys.filter((node) => node !== third),
    );
    const workload = await setUp(ctx);
    const mistake = pickBySeed(ctx, MISTAKEN_PROMOTIONS);
    const hasDiverged = mistake !== undefined;
    if (hasDiverged) await promoteByMistake(ctx, third, mistake);
    else await pauseReplay(ctx, lagging);
    const isTie = ctx.seed % 3 === 2;
    if (!isTie) await makeStandbyLag(ctx, upToDate, lagging);
    await workload.stop();
    for (const standby of isTie ? [upToDate, lagging] : [upToDate])
      await ctx.assume(`${standby.name} to have everything`, () => hasAllWal(ctx, standby));
    await destroyPrimary(ctx, workload);

    const running = [upToDate, lagging, third];
    const chosen = await expectFailover(ctx, await ctx.call('failover'), running);
    const hint =
      hasDiverged && chosen === third
        ? `on which timeline was ${third.name}, and on which n1?`
        : HINT;
    await ctx.expectNoLostWrites(workload, chosen.name, hint);
    await expectFollowers(
      ctx,
      chosen,
      (hasDiverged ? [upToDate, lagging] : running).filter((node) => node !== chosen),
    );
  },
};

export default [mostData, timeline];
