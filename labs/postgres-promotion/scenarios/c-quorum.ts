/** Part C: a commit on two of three nodes. */
import { type PgServer, type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import { CLUSTER, destroyPrimary, expectFailover, expectFollowers } from '../checks/failover.ts';

async function setUp(ctx: ScenarioContext) {
  const { primary } = ctx.cluster;
  const workload = await ctx.workload({ to: () => primary.name, clients: 3 });
  await ctx.assume('some writes', async () => workload.acknowledged > 20);
  await ctx.call('makeDurable');
  ctx.note('makeDurable returned');
  const acknowledgedBefore = workload.acknowledged;
  await ctx.eventually(
    async () => workload.acknowledged > acknowledgedBefore + 10,
    clauses.writesStand,
    () =>
      `only ${workload.acknowledged - acknowledgedBefore} writes have been acknowledged since makeDurable`,
    { hint: 'is every name that a commit waits for the name of a standby?' },
  );
  return workload;
}

const oneStandbyDown: ServerScenario = {
  id: 'C1',
  title: 'with any one standby away writes continue; with both away none is acknowledged',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'for how many standbys does a commit wait, and for which?',
  async run(ctx) {
    const { standbys } = ctx.cluster;
    const workload = await setUp(ctx);
    const order = ctx.seed % 2 === 1 ? [...standbys] : [...standbys].reverse();
    for (const standby of order) {
      await standby.crash();
      ctx.note(`${standby.name} is down`);
      const acknowledgedBefore = workload.acknowledged;
      await ctx.eventually(
        async () => workload.acknowledged > acknowledgedBefore + 10,
        clauses.writesStand,
        () =>
          `with ${standby.name} down, ${workload.acknowledged - acknowledgedBefore} writes were acknowledged`,
      );
      await standby.start();
      ctx.note(`${standby.name} is back`);
      await ctx.cluster.waitUntilStreaming(standbys.map(({ name }) => name));
    }
    for (const standby of standbys) await standby.crash();
    ctx.note('both standbys are down');
    // Writes that were in flight when the second standby died may still be acknowledged.
    await sleep(300);
    const acknowledgedBefore = workload.acknowledged;
    await sleep(1500);
    const [settings] = await ctx.cluster.primary.sql(
      "SELECT current_setting('synchronous_commit') AS level, current_setting('synchronous_standby_names') AS names",
    );
    const evidence = `${workload.acknowledged - acknowledgedBefore} writes were acknowledged while n1 was alone, with synchronous_commit = ${settings?.level} and synchronous_standby_names = '${settings?.names}'`;
    ctx.check(workload.acknowledged === acknowledgedBefore, clauses.oneNodeCommit, evidence);
    for (const standby of standbys) await standby.start();
    await expectLasting(ctx, { primary: ctx.cluster.primary, standbys });
  },
};

/** Begins a commit as a new client. The returned function says what has become of it. */
async function startCommit(primary: PgServer) {
  const session = await primary.connect('next day');
  let outcome: 'acknowledged' | 'refused' | undefined;
  session
    .query('INSERT INTO after_failover VALUES (2)')
    .then(
      () => {
        outcome = 'acknowledged';
      },
      () => {
        outcome = 'refused';
      },
    )
    .finally(() => session.close());
  return async () => {
    const waiting = await primary.sql("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    return outcome ?? (waiting.length > 0 ? 'waits' : undefined);
  };
}

/** Checks that the new primary, too, acknowledges a commit if and only if a standby has it. */
async function expectStillDurable(
  ctx: ScenarioContext,
  primary: PgServer,
  standby: PgServer,
): Promise<void> {
  const [settings] = await primary.sql('SHOW synchronous_standby_names');
  const names = `synchronous_standby_names = '${settings?.synchronous_standby_names}'`;
  const withStandby = await startCommit(primary);
  await ctx.eventually(
    async () => (await withStandby()) === 'acknowledged',
    clauses.durableNoMore,
    () => `${standby.name} follows, but ${primary.name} commits nothing, with ${names}`,
  );
  await standby.crash();
  ctx.note(`${standby.name} is down, too`);
  const alone = await startCommit(primary);
  await ctx.assume(`a commit on ${primary.name}`, async () => (await alone()) !== undefined);
  ctx.check(
    (await alone()) !== 'acknowledged',
    clauses.durableNoMore,
    `${primary.name} has acknowledged a commit while it was alone, with ${names}`,
  );
}

const nothingLost: ServerScenario = {
  id: 'C2',
  title: 'the primary dies in the middle of writes, and nothing that was acknowledged is lost',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'which standby had the last commit?',
  async run(ctx) {
    const { primary, standbys, links } = ctx.cluster;
    const workload = await setUp(ctx);
    const partitioned = standbys[ctx.seed % 2];
    if (partitioned === undefined) throw new Error('two standbys are needed');
    links.cut(primary.name, partitioned.name);
    ctx.note(`the link to ${partitioned.name} is cut`);
    const acknowledgedBefore = workload.acknowledged;
    await ctx.eventually(
      async () => workload.acknowledged > acknowledgedBefore + 30,
      clauses.writesStand,
      () =>
        `with ${partitioned.name} cut off, ${workload.acknowledged - acknowledgedBefore} writes were acknowledged`,
    );
    await destroyPrimary(ctx, workload);
    await workload.stop();
    const chosen = await expectFailover(ctx, await ctx.call('failover'), standbys);
    await ctx.expectNoLostWrites(workload, chosen.name, 'which standby had the last commit?');
    const follower = standbys.find((node) => node !== chosen) as PgServer;
    await expectFollowers(ctx, chosen, [follower]);
    await expectStillDurable(ctx, chosen, follower);
    const unknown = workload.with('unknown').length;
    ctx.reportMetric(
      `${workload.acknowledged} acknowledged writes kept, ${unknown} of unknown outcome`,
    );
  },
};

export default [oneStandbyDown, nothingLost];
