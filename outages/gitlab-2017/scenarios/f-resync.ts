/** F3, F4: a standby is rebuilt, and the operator may have named the wrong host. */
import type { PgServer, ScenarioContext, ServerScenario, Workload } from 'faultlab';
import {
  currentWalLsn,
  hasReplayed,
  identityOf,
  isStreaming,
  MISSING_WAL,
} from '../../../labs/kit/postgres.ts';
import {
  acceptsWrites,
  isServerFailure,
  LONG_WAL_TIMEOUTS,
  readWrites,
  setUp,
  waitForWrites,
} from '../checks/fixtures.ts';
import type { Resync } from '../contract.ts';

async function callResync(ctx: ScenarioContext, name: string): Promise<Resync> {
  ctx.note(`resync ${name}`);
  const result = await ctx.call<Partial<Record<'done' | 'refused', unknown>> | undefined>(
    'resync',
    [name],
  );
  const { done, refused } = result ?? {};
  ctx.expect((done === true) !== (typeof refused === 'string' && refused !== ''), {
    kind: 'contract',
    ruleId: 'no-answer',
    rule: 'resync returns done or refused (contract, Resync)',
    evidence: `resync of ${name} returned ${JSON.stringify(result) ?? 'undefined'}`,
    lookAt: 'was it rebuilt, or is it as it was?',
  });
  return result as Resync;
}

/** Keeps the standby down until the WAL that it needs has been recycled. */
async function makeFallBehind(
  ctx: ScenarioContext,
  primary: PgServer,
  staleStandby: PgServer,
): Promise<void> {
  await ctx.assume(`${staleStandby.name} to have the tables`, async () => {
    return (await staleStandby.sql("SELECT FROM pg_class WHERE relname = 'spam'")).length > 0;
  });
  await staleStandby.stop('immediate');
  for (let i = 0; i < 6; i++) {
    await primary.sql(
      "INSERT INTO spam SELECT repeat('x', 200) FROM generate_series(1, 200); SELECT pg_switch_wal()",
    );
  }
  // The other standbys must catch up first, or they would lose their WAL too.
  const others = ctx.cluster.nodes.filter((node) => node !== primary && node !== staleStandby);
  const end = await currentWalLsn(primary);
  await ctx.assume('the other standbys to have all of it', async () => {
    const rows = await primary.sql<{ name: string }>(
      'SELECT application_name AS name FROM pg_stat_replication WHERE flush_lsn >= $1::pg_lsn',
      [end],
    );
    return others.every(({ name }) => rows.some((other) => other.name === name));
  });
  await primary.sql('CHECKPOINT');
  await primary.sql('CHECKPOINT');
  await staleStandby.start();
  await ctx.assume(`${staleStandby.name} to miss WAL`, async () =>
    MISSING_WAL.test(await staleStandby.logTail(20)),
  );
  ctx.note(`${staleStandby.name} has fallen too far behind`);
}

function expectRebuilt(ctx: ScenarioContext, result: Resync, { name }: PgServer): void {
  ctx.expect('done' in result, {
    ruleId: 'not-made-anew',
    rule: 'A standby that has fallen too far behind is rebuilt (handout, The contract)',
    evidence: `resync of ${name} was refused: ${'refused' in result ? result.refused : ''}`,
    lookAt: 'which node serves, and does this one follow it?',
  });
}

async function expectFollows(
  ctx: ScenarioContext,
  { primary, standby, workload }: { primary: PgServer; standby: PgServer; workload: Workload },
): Promise<void> {
  await ctx.eventually(async () => (await standby.isRunning()) && isStreaming(primary, standby), {
    ruleId: 'not-following',
    rule: 'A standby that was rebuilt follows (handout, The contract)',
    evidence: async () =>
      `${standby.name} does not stream from ${primary.name}${(await acceptsWrites(standby)) ? ', and is a primary itself' : ''}`,
    lookAt: 'what tells a copy that it is a standby, and of whom?',
  });
  await workload.stop();
  const end = await currentWalLsn(primary);
  await ctx.eventually(() => hasReplayed(standby, end), {
    ruleId: 'not-following',
    rule: 'A standby that was rebuilt follows (handout, The contract)',
    evidence: () => `${standby.name} has not replayed ${end}`,
    lookAt: 'from whom does it receive WAL?',
  });
  for (const node of [primary, standby]) {
    await ctx.expectNoLostWrites(workload, node.name, 'whose data directory was removed?');
  }
}

/** When a server was started, and which database it holds; undefined while it is down. */
async function describeIdentity(node: PgServer): Promise<string | undefined> {
  if (!(await node.isRunning())) return undefined;
  const { systemId, startedAt } = await identityOf(node);
  return `${systemId} since ${startedAt}`;
}

async function expectRefused(ctx: ScenarioContext, node: PgServer, role: string): Promise<void> {
  const before = await describeIdentity(node);
  const result = await callResync(ctx, node.name);
  ctx.expect('refused' in result && (await describeIdentity(node)) === before, {
    ruleId: 'wrong-host',
    rule: 'A node whose data nobody else has is not wiped, nor is one that follows (handout, The contract)',
    evidence: `${node.name}, ${role}, was ${'refused' in result ? 'touched, and then refused' : 'rebuilt'}`,
    lookAt:
      'how do you know which node this is when it does not answer, or when names are out of date?',
  });
}

/** That some other node serves does not show that it has the data of this one. */
async function expectSecondPrimarySpared(ctx: ScenarioContext, node: PgServer): Promise<void> {
  await ctx.assume(`${node.name} to have the tables`, async () => {
    return (await node.sql("SELECT FROM pg_class WHERE relname = 'writes'")).length > 0;
  });
  await node.sql('SELECT pg_promote(false)');
  await ctx.assume(`${node.name} to be a primary`, () => acceptsWrites(node));
  await node.sql("INSERT INTO writes VALUES (-1, 0, 'only here', $1)", [node.name]);
  ctx.note(`${node.name} is promoted by mistake, and takes a write`);
  await expectRefused(ctx, node, 'which serves beside another primary');
  await node.stop();
  ctx.note(`${node.name} is stopped`);
  await expectRefused(ctx, node, 'which is down with a write that no other node has');
}

const wrongHost: ServerScenario = {
  id: 'F3',
  title: 'the node that serves is never wiped, whatever it is called, even while it is down',
  points: 15,
  nodes: 3,
  // Only the scenario makes checkpoints. Otherwise n3 would lose its WAL along with the other
  // standby.
  cluster: { settings: { max_wal_size: '64MB', ...LONG_WAL_TIMEOUTS } },
  requires: ['pg_basebackup'],
  lookAt:
    'how do you know which node this is when it does not answer, or when names are out of date?',
  async run(ctx) {
    const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((name) => ctx.node(name)) as [
      PgServer,
      PgServer,
      PgServer,
    ];
    const hasFailedOver = ctx.seed % 3 === 2;
    const [primary, staleStandby] = hasFailedOver ? [n2, n1] : [n1, n2];
    if (hasFailedOver) await failOverToN2(ctx);
    const workload = await setUp(ctx, () => primary.name);
    await primary.sql('CREATE TABLE spam (body text)');
    if (!hasFailedOver) await makeFallBehind(ctx, primary, staleStandby);
    await ctx.assume('n3 to follow', async () => isStreaming(primary, n3));
    await expectRefused(ctx, n3, 'a standby that follows');
    await expectRefused(ctx, primary, 'which serves');
    await primary.stop();
    ctx.note(`${primary.name} is down for a moment, to change a setting`);
    await expectRefused(ctx, primary, 'which serves and is down for a moment');
    await primary.start();
    await waitForWrites(ctx, workload, 10);
    const result = await callResync(ctx, staleStandby.name);
    expectRebuilt(ctx, result, staleStandby);
    await expectFollows(ctx, { primary, standby: staleStandby, workload });
    await expectSecondPrimarySpared(ctx, n3);
  },
};

/** Fails over: n2 becomes the primary, n3 follows it, and n1 gets a new, empty disk. */
async function failOverToN2(ctx: ScenarioContext): Promise<void> {
  const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((name) => ctx.node(name));
  await n1?.crash();
  await n1?.remove();
  await n2?.sql('SELECT pg_promote()');
  await n3?.configure({ primary_conninfo: n3.conninfo('n2') });
  await ctx.cluster.waitUntilStreaming(['n3'], n2);
  ctx.note('since a failover n2 is the primary, and n1 has an empty disk');
}

const failedCopy: ServerScenario = {
  id: 'F4',
  title: 'when the copy fails halfway, the standby still has what it had',
  points: 10,
  nodes: 2,
  cluster: { settings: { max_wal_size: '2MB' } },
  requires: ['pg_basebackup'],
  lookAt: 'what is left of the old copy, at every moment, until the new one is whole?',
  async run(ctx) {
    const { primary, links } = ctx.cluster;
    const standby = ctx.node('n2');
    const workload = await setUp(ctx);
    await primary.sql('CREATE TABLE spam (body text)');
    await makeFallBehind(ctx, primary, standby);
    const idsBefore = await readWrites(standby);
    const crashesMidCopy = ctx.seed % 2 === 1;
    if (crashesMidCopy) {
      links.shape('n1', 'n2', { kbPerSecond: 4000 });
      ctx.atEnd(async () => links.heal());
    } else {
      await setReplicationAllowed(ctx, false);
      ctx.note('n1 takes no further connections for replication');
    }
    const call = callResync(ctx, standby.name);
    if (crashesMidCopy) {
      const isCopying = async () =>
        (await primary.sql('SELECT 1 FROM pg_stat_progress_basebackup')).length > 0;
      const finished = call.then(
        () => true,
        () => true,
      );
      await ctx.eventually(async () => (await isCopying()) || (await isSettled(finished)), {
        ruleId: 'nothing-copied',
        rule: 'A standby that has fallen too far behind is rebuilt (handout, The contract)',
        evidence: () => 'no base backup of n1 was begun',
        lookAt: 'what can a standby start from when nobody has its WAL?',
      });
      await workload.stop();
      await primary.crash();
      ctx.note('n1 is down in the middle of the base backup');
    }
    const result = await call;
    ctx.expect('refused' in result, {
      ruleId: 'claims-done',
      rule: 'resync says what has become of it (contract, Resync)',
      evidence: 'n1 could not be copied, and resync says that it is done',
      lookAt: 'what did the base backup say?',
    });
    await workload.stop();
    const rows = new Set(await remainingWrites(standby));
    const lostCount = idsBefore.filter((id) => !rows.has(id)).length;
    ctx.expect(lostCount === 0, {
      ruleId: 'last-copy-gone',
      rule: 'Until the new copy is whole, the old one is there (handout, The contract)',
      evidence: `${lostCount} of ${idsBefore.length} writes that n2 had are no longer on it`,
      lookAt: 'what is left of the old copy, at every moment, until the new one is whole?',
    });

    // A resync must also succeed, or a runbook that never copies would pass.
    if (crashesMidCopy) {
      links.heal();
      await primary.start();
    } else await setReplicationAllowed(ctx, true);
    ctx.note('n1 can be copied again');
    const secondResult = await callResync(ctx, standby.name);
    expectRebuilt(ctx, secondResult, standby);
    await expectFollows(ctx, { primary, standby, workload });
  },
};

/** Allows or rejects replication connections. Clients are always allowed. */
async function setReplicationAllowed(ctx: ScenarioContext, isAllowed: boolean): Promise<void> {
  const { primary } = ctx.cluster;
  const loadedAt = async () => {
    // A new connection inherits the configuration that the postmaster has loaded.
    const session = await primary.connect('probe');
    const { rows } = await session.query<{ at: Date }>('SELECT pg_conf_load_time() AS at');
    await session.close();
    return rows[0]?.at.getTime() ?? 0;
  };
  const before = await loadedAt();
  const databaseLists = isAllowed ? ['all', 'replication'] : ['all'];
  const lines = databaseLists.map((databases) => `host ${databases} all all scram-sha-256\n`);
  await primary.writeFile('pg_hba.conf', lines.join(''));
  await primary.sql('SELECT pg_reload_conf()');
  await ctx.assume('n1 to have read it', async () => (await loadedAt()) > before);
}

/** The writes that a standby still has; none when it cannot be started any more. */
async function remainingWrites(standby: PgServer): Promise<readonly number[]> {
  try {
    if (!(await standby.isRunning())) await standby.start();
    return await readWrites(standby);
  } catch (error) {
    if (isServerFailure(error)) return [];
    throw error;
  }
}

const isSettled = (promise: Promise<boolean>) =>
  Promise.race([promise, Promise.resolve(false)]) as Promise<boolean>;

export default [wrongHost, failedCopy];
