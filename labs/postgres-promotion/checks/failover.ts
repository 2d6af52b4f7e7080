/** Steps and checks that the failover scenarios share. */
import type { PgServer, ScenarioContext, Workload } from 'faultlab';
import { currentWalLsn, hasReceived, isPrimary } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import { clauses } from './clauses.ts';

/** Keeps enough WAL for a lagging standby, even if the new primary checkpoints at once. */
export const CLUSTER = { settings: { wal_keep_size: '32MB' } };

/** Whether everything that the primary has written is flushed on this standby. */
export async function hasAllWal({ cluster }: ScenarioContext, standby: PgServer): Promise<boolean> {
  return hasReceived(standby, await currentWalLsn(cluster.primary));
}

/** Crashes the primary and deletes its data directory. */
export async function destroyPrimary(ctx: ScenarioContext, workload: Workload): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.crash();
  await primary.remove();
  ctx.note(`${primary.name} is gone for good, with ${workload.acknowledged} acknowledged writes`);
}

/**
 * Checks that `failover` returned the name of a running node, and that this node becomes the
 * primary. Returns that node.
 */
export async function expectFailover(
  ctx: ScenarioContext,
  chosen: unknown,
  running: readonly PgServer[],
): Promise<PgServer> {
  const node = running.find(({ name }) => name === chosen);
  if (node === undefined) {
    return ctx.violate(
      clauses.noPrimary,
      `failover returned ${JSON.stringify(chosen) ?? 'undefined'}; running nodes: ${running.map(({ name }) => name).join(', ')}`,
    );
  }
  await ctx.eventually(
    () => isPrimary(node),
    clauses.notPromoted,
    () => `${node.name} is still in recovery, or down`,
  );
  return node;
}

/** Checks that these nodes follow the new primary, and could take over from it in turn. */
export async function expectFollowers(
  ctx: ScenarioContext,
  primary: PgServer,
  followers: readonly PgServer[],
): Promise<void> {
  // This commit must not wait for a standby that may never follow.
  await primary.sql(
    'SET LOCAL synchronous_commit = local; CREATE TABLE after_failover AS SELECT 1 AS one',
  );
  for (const follower of followers) {
    await ctx.eventually(
      async () => {
        if (!(await follower.isRunning()) || (await isPrimary(follower))) return false;
        const rows = await follower.sql(
          "SELECT 1 FROM pg_stat_wal_receiver WHERE status = 'streaming'",
        );
        const [row] = await follower.sql<{ has_table: boolean }>(
          "SELECT to_regclass('after_failover') IS NOT NULL AS has_table",
        );
        return rows.length > 0 && row?.has_table === true;
      },
      clauses.notFollowing,
      async () =>
        `${follower.name} does not show what ${primary.name} has written since${(await isPrimary(follower)) ? `, and is a primary itself` : ''}`,
    );
  }
  await expectLasting(ctx, { primary, standbys: followers });
}
