/** Steps and checks that the scenarios of `resync` share. */
import type { PgServer, ScenarioContext, Workload } from 'faultlab';
import {
  currentWalLsn,
  hasReplayed,
  isStreaming,
  MISSING_WAL,
} from '../../../labs/kit/postgres.ts';
import type { Resync } from '../contract.ts';
import { clauses } from './clauses.ts';
import { acceptsWrites, isServerFailure, readWrites } from './fixtures.ts';

export async function callResync(ctx: ScenarioContext, name: string): Promise<Resync> {
  ctx.note(`resync ${name}`);
  const result = await ctx.call<Partial<Record<'done' | 'refused', unknown>> | undefined>(
    'resync',
    [name],
  );
  const { done, refused } = result ?? {};
  ctx.check(
    (done === true) !== (typeof refused === 'string' && refused !== ''),
    clauses.noAnswer,
    `resync of ${name} returned ${JSON.stringify(result) ?? 'undefined'}`,
    { hint: 'was it rebuilt, or is it as it was?' },
  );
  // Callers ask which key is present, so a result must not have both.
  return done === true ? { done } : { refused: String(refused) };
}

/** Keeps the standby stopped or partitioned until the WAL that it needs has been recycled. */
export async function lagPastWalRetention(
  ctx: ScenarioContext,
  primary: PgServer,
  staleStandby: PgServer,
  { keepsRunning = false } = {},
): Promise<void> {
  const { links } = ctx.cluster;
  await ctx.assume(`${staleStandby.name} to have the tables`, async () => {
    return (await staleStandby.sql("SELECT FROM pg_class WHERE relname = 'spam'")).length > 0;
  });
  if (keepsRunning) {
    // A standby that keeps running has replayed all that it received, so it appears to have no lag.
    links.cut(primary.name, staleStandby.name);
    links.reset(primary.name, staleStandby.name);
  } else await staleStandby.stop('immediate');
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
  if (keepsRunning) links.heal();
  else await staleStandby.start();
  await ctx.assume(`${staleStandby.name} to miss WAL`, async () =>
    MISSING_WAL.test(await staleStandby.logTail(20)),
  );
  ctx.note(`${staleStandby.name} has fallen too far behind`);
}

export function expectRebuilt(ctx: ScenarioContext, result: Resync, { name }: PgServer): void {
  const evidence = `resync of ${name} was refused: ${'refused' in result ? result.refused : ''}`;
  ctx.check('done' in result, clauses.notMadeAnew, evidence);
}

export async function expectReplicating(
  ctx: ScenarioContext,
  { primary, standby, workload }: { primary: PgServer; standby: PgServer; workload: Workload },
): Promise<void> {
  await ctx.eventually(
    async () => (await standby.isRunning()) && isStreaming(primary, standby),
    clauses.notFollowing,
    async () =>
      `${standby.name} does not stream from ${primary.name}${(await acceptsWrites(standby)) ? ', and is a primary itself' : ''}`,
    { hint: 'what tells a copy that it is a standby, and of whom?' },
  );
  await workload.stop();
  const end = await currentWalLsn(primary);
  await ctx.eventually(
    () => hasReplayed(standby, end),
    clauses.notFollowing,
    () => `${standby.name} has not replayed ${end}`,
    { hint: 'from whom does it receive WAL?' },
  );
  for (const node of [primary, standby]) {
    await ctx.expectNoLostWrites(workload, node.name, 'whose data directory was removed?');
  }
}

/** The writes that a node still has; none when it cannot be started any more. */
export async function remainingWrites(node: PgServer): Promise<readonly number[]> {
  try {
    if (!(await node.isRunning())) await node.start();
    return await readWrites(node);
  } catch (error) {
    if (isServerFailure(error)) return [];
    throw error;
  }
}
