/** Part C: read-your-writes consistency for reads from standbys. */
import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { currentWalLsn, replayedLsn, waitForReplay, waitForStandbys } from '../../kit/postgres.ts';
import { advanceWalPast, skipToNearly4Gb } from '../../kit/postgres-lsn.ts';
import { clauses } from '../checks/clauses.ts';
import { CLUSTER, createTables } from '../checks/faults.ts';
import {
  catchUpDuringRead,
  catchUpDuringStatement,
  expectTokenAfterCommit,
  failDuringRead,
  RECOVERY_CONFLICT,
  STANDBY_ERRORS,
} from '../checks/read-races.ts';
import {
  expectEdgeCaseValues,
  expectReadYourWrites,
  expectStandbysServe,
  expectTimelyRead,
  measurePrimaryLoad,
  PRIMARY_LOAD_MAX,
} from '../checks/reads.ts';

const readYourWrites: ServerScenario = {
  id: 'C1',
  title: 'a session reads its own writes, and standbys do most of the reading',
  points: 15,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'what must a standby have replayed before it may answer?',
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    for (const standby of ctx.cluster.standbys) {
      await standby.configure({ recovery_min_apply_delay: '40ms' });
    }
    ctx.note('both standbys replay 40 ms late');
    await ctx.submission();
    await expectReadYourWrites(ctx);
    const statementsPer100Reads = await measurePrimaryLoad(ctx, 50);
    ctx.reportMetric(
      `${statementsPer100Reads.toFixed(0)} statements on the primary for 100 reads that any node could serve`,
    );
    const evidence = `50 reads of what all nodes had replayed long ago sent ${statementsPer100Reads / 2} statements to n1`;
    ctx.check(statementsPer100Reads <= PRIMARY_LOAD_MAX, clauses.primaryReads, evidence, {
      hint: 'who could have answered these reads, including those of a key that does not exist?',
    });
    const recentToken = await currentWalLsn(ctx.cluster.primary);
    await waitForStandbys(ctx);
    await expectStandbysServe(
      ctx,
      `the token ${recentToken} replayed by both standbys`,
      'when does the router learn that a standby has replayed further?',
      recentToken,
    );
    await expectEdgeCaseValues(ctx);
    await expectTokenAfterCommit(ctx);
  },
};

/** Takes the last standby down too, and then brings back the one that went down first. */
async function expectServesAfterRestart(ctx: ScenarioContext, first: PgServer): Promise<void> {
  for (const standby of ctx.cluster.standbys) if (standby !== first) await standby.crash();
  ctx.note('both standbys: down');
  const key = 'alone';
  const token = await ctx.call<string>('write', [key, 'there']);
  await expectTimelyRead(
    ctx,
    { key, token, expected: 'there' },
    'who answers when no standby does?',
  );
  await first.start();
  await waitForReplay(ctx, first, await currentWalLsn(ctx.cluster.primary));
  ctx.note(`${first.name}: up again`);
  await expectStandbysServe(
    ctx,
    `${first.name} up again and the other standby down`,
    'when does the router try a standby again that was down, and on which connection?',
  );
}

const oneStandbyStalled: ServerScenario = {
  id: 'C2',
  title: 'a standby that stops replaying, or is down, makes reads neither stale nor slow',
  points: 10,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'what does the router do about a node that does not replay far enough?',
  async run(ctx) {
    await createTables(ctx);
    await waitForStandbys(ctx);
    const victim = ctx.node(ctx.seed % 3 === 1 ? 'n2' : 'n3');
    await ctx.submission();
    await catchUpDuringRead(ctx);
    await catchUpDuringStatement(ctx);
    await failDuringRead(ctx, pickBySeed(ctx, STANDBY_ERRORS));
    await failDuringRead(ctx, RECOVERY_CONFLICT);
    if (ctx.seed % 2 === 1) {
      await victim.sql('SELECT pg_wal_replay_pause()');
      ctx.note(`${victim.name}: replay paused`);
      await expectReadYourWrites(ctx);
    }
    await victim.crash();
    ctx.note(`${victim.name}: down`);
    await expectReadYourWrites(ctx);
    await expectStandbysServe(
      ctx,
      `${victim.name} down`,
      'whom does the router ask next when a standby does not answer?',
    );
    await expectServesAfterRestart(ctx, victim);
  },
};

/** Writes without the router, and checks a read through the router with the token of that write. */
async function expectExternalWriteVisible(
  ctx: ScenarioContext,
  key: string,
  hint: string,
): Promise<void> {
  await ctx.cluster.primary.sql("INSERT INTO kv VALUES ($1, 'new')", [key]);
  const token = await currentWalLsn(ctx.cluster.primary);
  const actual = await ctx.call<unknown>('read', [key, token]);
  const replayed = await replayedLsn(ctx.node('n2'));
  const evidence = `another program wrote "${key}"; read("${key}", "${token}") returned ${JSON.stringify(actual)}; n2 has replayed ${replayed}`;
  ctx.check(actual === 'new', clauses.staleRead, evidence, { hint });
}

const allStandbysStalled: ServerScenario = {
  id: 'C3',
  title: 'when no standby has replayed far enough, the primary answers',
  points: 5,
  nodes: 3,
  cluster: CLUSTER,
  hint: 'who has every write, always?',
  async run(ctx) {
    const isNear4Gb = ctx.seed % 3 === 0 && (await skipToNearly4Gb(ctx));
    await createTables(ctx);
    await waitForStandbys(ctx);
    await ctx.submission();
    for (const standby of ctx.cluster.standbys) await standby.sql('SELECT pg_wal_replay_pause()');
    ctx.note('both standbys: replay paused');
    await expectReadYourWrites(ctx);
    await expectExternalWriteVisible(
      ctx,
      'cookie',
      'what does your router do with a token that it has not made?',
    );
    await advanceWalPast(ctx, isNear4Gb ? '1/0' : '0/1000000');
    await expectExternalWriteVisible(
      ctx,
      'later',
      'which of the two positions is later as a number of 64 bits, and which as text or by one half?',
    );
    await expectStandbysServe(
      ctx,
      'both standbys paused',
      'how far must a standby have replayed for a read with an old token?',
    );
  },
};

export default [readYourWrites, oneStandbyStalled, allStandbysStalled];
