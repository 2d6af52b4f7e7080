/** Slots and lock-holding sessions in a second database, which `sql` does not connect to. */

import type { PgServer, ScenarioContext } from 'faultlab';
import { isInTransaction } from '../../../labs/kit/incidents.ts';
import type { Holder } from '../contract.ts';
import { HALF_OF_WRAPAROUND } from './wraparound.ts';

const DATABASE = 'billing';

const psql = (node: PgServer, statement: string) =>
  node.run('psql', '-XAt', '-d', DATABASE, '-c', statement);

/** Call this before the counter advances, so that the table becomes old. */
export async function createOtherDatabase(ctx: ScenarioContext): Promise<void> {
  const { primary } = ctx.cluster;
  // A template takes connections and ages as any other database does.
  await primary.sql(`CREATE DATABASE ${DATABASE} IS_TEMPLATE true`);
  const { exitCode, output } = await psql(primary, 'CREATE TABLE invoices AS SELECT 1 AS id');
  await ctx.assume(`psql (${output.trim()})`, async () => exitCode === 0, { withinMs: 0 });
}

export async function createSlotInOtherDatabase(node: PgServer, name: string): Promise<void> {
  await psql(node, `SELECT pg_create_logical_replication_slot('${name}', 'test_decoding')`);
}

/** Runs statements in a transaction that stays open, and returns the pid. */
async function startSession(
  ctx: ScenarioContext,
  application: string,
  statements: string,
): Promise<number> {
  const { primary } = ctx.cluster;
  // The lock outlasts the time limit of psql, because a sleeping backend does not watch its client.
  psql(
    primary,
    `SET application_name = '${application}'; ${statements}; SELECT pg_sleep(86400)`,
  ).catch(() => {});
  let pid = 0;
  await ctx.assume(`the ${application} to run`, async () => {
    const [row] = await primary.sql<{ pid: number }>(
      "SELECT pid FROM pg_stat_activity WHERE application_name = $1 AND wait_event = 'PgSleep'",
      [application],
    );
    pid = row?.pid ?? 0;
    return pid !== 0;
  });
  return pid;
}

export async function startDecoyInOtherDatabase(ctx: ScenarioContext): Promise<void> {
  await psql(ctx.cluster.primary, 'CREATE TABLE drafts (id int)');
  // A catalog has the same oid in every database. Unlike vacuum, this resets its age despite slots.
  await psql(ctx.cluster.primary, 'SET allow_system_table_mods = on; TRUNCATE pg_transform');
  const pid = await startSession(
    ctx,
    'draft report',
    'TABLE invoices; LOCK TABLE drafts, pg_transform IN SHARE MODE',
  );
  ctx.note(
    `in the database ${DATABASE}, session ${pid} reads an old table, and locks a new one and a catalog that is young only there`,
  );
}

export async function lockInOtherDatabase(ctx: ScenarioContext): Promise<Holder> {
  const { primary } = ctx.cluster;
  const pid = await startSession(ctx, 'billing report', 'LOCK TABLE invoices IN SHARE MODE');
  const { output } = await psql(
    primary,
    "SELECT age(relfrozenxid) FROM pg_class WHERE relname = 'invoices'",
  );
  await ctx.assume('invoices to be old', async () => Number(output) > HALF_OF_WRAPAROUND, {
    withinMs: 0,
  });
  ctx.plant(
    `session ${pid} has locked a table in the database ${DATABASE}`,
    isInTransaction(primary, pid),
  );
  return { kind: 'session', pid };
}
