/** Races with a read: a standby catches up, stops replaying or fails at a chosen point. */
import { type ScenarioContext, SqlError } from 'faultlab';
import type { SqlErrorFields } from 'faultlab/postgres';
import { currentWalLsn, hasReceived, waitForStandbys } from '../../kit/postgres.ts';
import { expectRead, expectTimelyRead } from './reads.ts';

/** A read may ask both standbys for their positions, and then one for the value. */
const STATEMENTS_MAX = 3;

/** Routes statement number `step`, counting only those sent to standbys, through `interceptor`. */
function interceptStandbyStatement(
  ctx: ScenarioContext,
  step: number,
  interceptor: (perform: () => Promise<unknown>) => Promise<unknown>,
): void {
  let count = 0;
  ctx.intercept(({ node, op }, perform) =>
    node !== 'n1' && (op === 'sql' || op === 'query') && ++count === step
      ? interceptor(perform)
      : perform(),
  );
}

const runOnStandbys = ({ cluster }: ScenarioContext, statement: string) =>
  Promise.all(cluster.standbys.map((standby) => standby.sql(statement)));

async function waitForWalReceived(ctx: ScenarioContext): Promise<void> {
  const { primary, standbys } = ctx.cluster;
  const end = await currentWalLsn(primary);
  for (const standby of standbys)
    await ctx.assume(`${standby.name} to receive ${end}`, () => hasReceived(standby, end));
}

/** Lets paused standbys catch up between two statements of a read. */
export async function catchUpDuringRead(ctx: ScenarioContext): Promise<void> {
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    await runOnStandbys(ctx, 'SELECT pg_wal_replay_pause()');
    const expected = `step ${step}`;
    const token = await ctx.call<string>('write', ['race', expected]);
    interceptStandbyStatement(ctx, step, async (perform) => {
      const answer = await perform();
      await runOnStandbys(ctx, 'SELECT pg_wal_replay_resume()');
      await waitForStandbys(ctx);
      ctx.note(`the standbys catch up just after statement ${step} of a read`);
      return answer;
    });
    await expectRead(
      ctx,
      { key: 'race', token, expected },
      'which did you ask first: the position, or the value?',
    );
  }
  ctx.intercept(undefined);
  await runOnStandbys(ctx, 'SELECT pg_wal_replay_resume()');
}

/** Shadows the built-in function, as if its backend were descheduled just before the call. */
const CREATE_STALLING_FUNCTION = `
  CREATE SCHEMA stall;
  CREATE FUNCTION stall.pg_last_wal_replay_lsn() RETURNS pg_lsn LANGUAGE plpgsql AS $$
  BEGIN
    PERFORM pg_wal_replay_resume();
    FOR i IN 1 .. 100 LOOP
      EXIT WHEN pg_catalog.pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn();
      PERFORM pg_sleep(0.005);
    END LOOP;
    RETURN pg_catalog.pg_last_wal_replay_lsn();
  END $$`;

/** Lets paused standbys catch up within a statement, after it has taken its snapshot. */
export async function catchUpDuringStatement(ctx: ScenarioContext): Promise<void> {
  const { primary, standbys } = ctx.cluster;
  await primary.sql(CREATE_STALLING_FUNCTION);
  await waitForStandbys(ctx);
  await runOnStandbys(ctx, 'SELECT pg_wal_replay_pause()');
  const [key, expected] = ['race', 'within a statement'];
  const token = await ctx.call<string>('write', [key, expected]);
  await waitForWalReceived(ctx);
  // `configure` would quote the list as one name.
  await runOnStandbys(ctx, 'ALTER SYSTEM SET search_path = stall, pg_catalog, public');
  await runOnStandbys(ctx, 'SELECT pg_reload_conf()');
  await ctx.assume('the standbys to reload', async () => {
    const answers = await runOnStandbys(ctx, "SELECT WHERE current_schema = 'stall'");
    return answers.every((rows) => rows.length > 0);
  });
  ctx.note('each standby catches up in the middle of the next statement that asks its position');
  await expectRead(
    ctx,
    { key, token, expected },
    'when does a statement take its snapshot, and when does it call a function?',
  );
  for (const standby of standbys) await standby.configure({ search_path: null });
  await runOnStandbys(ctx, 'SELECT pg_wal_replay_resume()');
}

/** Holds the standbys just before the commit record of a write, however slow the machine is. */
export async function expectTokenAfterCommit(ctx: ScenarioContext): Promise<void> {
  const { standbys } = ctx.cluster;
  await waitForStandbys(ctx);
  for (const standby of standbys) await standby.configure({ recovery_min_apply_delay: '30min' });
  const [key, expected] = ['held', 'committed'];
  const token = await ctx.call<string>('write', [key, expected]);
  await waitForWalReceived(ctx);
  ctx.note('both standbys replay a write, but not its commit');
  await expectRead(
    ctx,
    { key, token, expected },
    'was the token taken before the commit or after it?',
  );
}

/** A standby that goes down breaks its connections, ends them, or refuses new ones. */
export const STANDBY_ERRORS = [
  { code: '08006', message: 'the connection is lost', wasSent: true },
  { code: '57P01', message: 'terminating connection due to administrator command', wasSent: true },
  { code: '57P03', message: 'the database system is shutting down', wasSent: false },
];

export const RECOVERY_CONFLICT = {
  code: '40001',
  message: 'canceling statement due to conflict with recovery',
  wasSent: true,
};

/** Fails each statement of a read in turn, on a standby that has caught up. */
export async function failDuringRead(ctx: ScenarioContext, error: SqlErrorFields): Promise<void> {
  const token = await ctx.call<string>('write', ['steady', 'there']);
  await waitForStandbys(ctx);
  for (let step = 1; step <= STATEMENTS_MAX; step++) {
    interceptStandbyStatement(ctx, step, async () => {
      ctx.note(`statement ${step} of a read fails on a standby: ${error.message}`);
      throw new SqlError(error);
    });
    await expectTimelyRead(
      ctx,
      { key: 'steady', token, expected: 'there' },
      'what does an error of a standby say about the key?',
    );
  }
  ctx.intercept(undefined);
}
