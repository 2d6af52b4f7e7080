/** F4: the base backup for a standby fails. */
import type { ScenarioContext, ServerScenario } from 'faultlab';
import { expectLasting } from '../../../labs/kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import { readWrites, setUp } from '../checks/fixtures.ts';
import {
  callResync,
  expectRebuilt,
  expectReplicating,
  lagPastWalRetention,
  remainingWrites,
} from '../checks/resync.ts';

const failedCopy: ServerScenario = {
  id: 'F4',
  title: 'when the copy fails halfway, the standby still has what it had',
  points: 10,
  nodes: 2,
  cluster: { settings: { max_wal_size: '2MB' } },
  requires: ['pg_basebackup'],
  hint: 'what is left of the old copy, at every moment, until the new one is whole?',
  async run(ctx) {
    const { primary, links } = ctx.cluster;
    const standby = ctx.node('n2');
    const workload = await setUp(ctx);
    await primary.sql('CREATE TABLE spam (body text)');
    await lagPastWalRetention(ctx, primary, standby);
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
      await ctx.eventually(
        async () => (await isCopying()) || (await isSettled(finished)),
        clauses.nothingCopied,
        () => 'no base backup of n1 was begun',
        { withinMs: 60_000 },
      );
      await workload.stop();
      await primary.crash();
      ctx.note('n1 is down in the middle of the base backup');
    }
    const result = await call;
    ctx.check(
      'refused' in result,
      clauses.claimsDone,
      'n1 could not be copied, and resync says that it is done',
    );
    await workload.stop();
    const rows = new Set(await remainingWrites(standby));
    const lostCount = idsBefore.filter((id) => !rows.has(id)).length;
    ctx.check(
      lostCount === 0,
      clauses.lastCopyGone,
      `${lostCount} of ${idsBefore.length} writes that n2 had are no longer on it`,
    );

    // A resync must also succeed, or a runbook that never copies would pass.
    if (crashesMidCopy) {
      links.heal();
      await primary.start();
    } else await setReplicationAllowed(ctx, true);
    ctx.note('n1 can be copied again');
    const secondResult = await callResync(ctx, standby.name);
    expectRebuilt(ctx, secondResult, standby);
    await expectReplicating(ctx, { primary, standby, workload });
    await expectLasting(ctx, { primary, standbys: [standby] });
  },
};

/** Allows or rejects replication connections. Clients are always allowed. */
async function setReplicationAllowed(ctx: ScenarioContext, isAllowed: boolean): Promise<void> {
  const { primary } = ctx.cluster;
  const configLoadTime = async () => {
    // A new connection inherits the configuration that the postmaster has loaded.
    const session = await primary.connect('probe');
    const { rows } = await session.query<{ at: Date }>('SELECT pg_conf_load_time() AS at');
    await session.close();
    return rows[0]?.at.getTime() ?? 0;
  };
  const before = await configLoadTime();
  const databaseLists = isAllowed ? ['all', 'replication'] : ['all'];
  const lines = databaseLists.map((databases) => `host ${databases} all all scram-sha-256\n`);
  await primary.writeFile('pg_hba.conf', lines.join(''));
  await primary.sql('SELECT pg_reload_conf()');
  await ctx.assume('n1 to have read it', async () => (await configLoadTime()) > before);
}

const isSettled = (promise: Promise<boolean>) =>
  Promise.race([promise, Promise.resolve(false)]) as Promise<boolean>;

export default [failedCopy];
