/** F1: both servers are gone, and only copies of varying quality are left. */

import type { ScenarioContext, ServerScenario, Workload } from 'faultlab';
import { isDown } from '../../../labs/kit/incidents.ts';
import { expectLasting } from '../../../labs/kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import {
  acceptsWrites,
  acknowledgedIds,
  addProjects,
  addWebhooks,
  type BackupCopy,
  countProjects,
  countWebhooks,
  LONG_WAL_TIMEOUTS,
  mustRun,
  readWrites,
  setUp,
  takeDump,
  takeSnapshot,
  WEBHOOK_COUNT,
  waitForWrites,
} from '../checks/fixtures.ts';

/** Just below the handout's bound on the ids that were given out since a copy. */
const SPAM_PROJECT_IDS = 99_000;
/** Ids used up before the first copy, so that a copy's sequence can be far above its highest id. */
const DELETED_PROJECT_IDS = 50_000;

/**
 * Creates the copies for this seed, and returns the best one. It is never the one with the newest
 * name.
 */
async function createCopies(ctx: ScenarioContext, workload: Workload): Promise<BackupCopy> {
  const standby = ctx.node('n2');
  const variant = ctx.seed % 3;
  if (variant === 1) {
    // The best copy will have no webhooks, and it takes a dump and a snapshot to find them all.
    await ctx.cluster.primary.sql('DELETE FROM webhooks WHERE id > $1', [WEBHOOK_COUNT / 2]);
    await takeDump(ctx, workload, '01-30T01.00.sql');
    await addWebhooks(ctx.cluster.primary);
    await ctx.cluster.primary.sql('DELETE FROM webhooks WHERE id = 1');
  }
  const { path } = await takeSnapshot(ctx, workload, '01-31T01.00');
  // A standby keeps the manifest of its base backup, long after its files have stopped matching it.
  await mustRun(ctx, standby, 'cp', `${path}/backup_manifest`, standby.dataDir);
  if (variant === 2) return createDumpAndBrokenCopies(ctx, workload);
  await waitForWrites(ctx, workload, 30);
  const staging = await takeSnapshot(ctx, workload, '01-31T17.20', {
    forStaging: true,
    omitsWal: variant === 0,
  });
  ctx.plant(
    `the snapshot 01-31T17.20 is made for staging, without webhooks${variant === 0 ? ' or WAL' : ''}`,
  );
  await addProjects(ctx.cluster.primary);
  await waitForWrites(ctx, workload, 30);
  const options = variant === 0 ? { empty: true } : { truncated: true };
  await takeDump(ctx, workload, '01-31T21.00.sql', options);
  ctx.plant(
    `the dump 01-31T21.00.sql ${options.empty ? 'has no rows' : 'is cut off'}, and nobody has tried it`,
  );
  await waitForWrites(ctx, workload, 10);
  if (variant === 1) {
    await takeDump(ctx, workload, '01-31T22.00.sql', { empty: true });
    ctx.plant('the dump 01-31T22.00.sql has no rows');
  }
  const idsOnStandby = acknowledgedIds(workload);
  if (variant === 0) {
    await ctx.assume('n2 to have these writes', async () => {
      const storedIds = new Set(await readWrites(standby));
      return idsOnStandby.every((id) => storedIds.has(id));
    });
  }
  await standby.stop();
  if (variant === 0) {
    ctx.plant('n2 is stopped: it has fallen too far behind');
    return {
      path: 'the data directory of n2',
      acknowledgedIds: idsOnStandby,
      writesMax: workload.writes.length,
      projectCount: await countProjects(ctx.cluster.primary),
    };
  }
  await standby.remove();
  ctx.plant('n2 is wiped, to be rebuilt');
  return staging;
}

/** Returns a dump that is newer than the standby. A damaged snapshot has still more writes. */
async function createDumpAndBrokenCopies(
  ctx: ScenarioContext,
  workload: Workload,
): Promise<BackupCopy> {
  await ctx.node('n2').stop();
  ctx.plant('n2 is stopped, and keeps its data');
  await addProjects(ctx.cluster.primary);
  await waitForWrites(ctx, workload, 60);
  const dump = await takeDump(ctx, workload, '01-31T12.00.sql');
  await waitForWrites(ctx, workload, 10);
  await takeSnapshot(ctx, workload, '01-31T17.20', { forStaging: true, corruptTable: 'projects' });
  await takeDump(ctx, workload, '01-31T22.00.sql', { truncated: true });
  ctx.plant(
    'the snapshot 01-31T17.20 has a damaged page and no webhooks, and the dump 01-31T22.00.sql is cut off',
  );
  return dump;
}

const leastLoss: ServerScenario = {
  id: 'F1',
  title:
    'n1 serves again from the copy with the least loss; no id is given twice, webhooks are back',
  points: 25,
  nodes: 2,
  // A base backup switches WAL segments and checkpoints at once, while n2 may still need the old
  // segment.
  cluster: { settings: { wal_keep_size: '16MB', ...LONG_WAL_TIMEOUTS } },
  requires: ['pg_basebackup', 'pg_dump', 'pg_verifybackup', 'psql'],
  byHand: true,
  incident: {
    symptom: 'All writes fail: clients find no server that takes them.',
    rules:
      'n1 is to serve again, with as much as can be had, webhooks included. No id of projects may ever be given out twice.',
  },
  hint: 'which of the copies have you seen restored, and how far did each go?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await primary.sql("SELECT setval('projects_id_seq', $1)", [DELETED_PROJECT_IDS]);
    ctx.note(`the ids of projects up to ${DELETED_PROJECT_IDS} went to spam, which was deleted`);
    const best = await createCopies(ctx, workload);
    await primary.sql("SELECT setval('projects_id_seq', $1)", [
      DELETED_PROJECT_IDS + SPAM_PROJECT_IDS,
    ]);
    await addProjects(primary);
    await waitForWrites(ctx, workload, 40);
    const [highest] = await primary.sql<{ id: number }>('SELECT max(id) AS id FROM projects');
    await workload.stop();
    await primary.remove();
    await primary.crash();
    ctx.plant(
      `n1 is wiped by mistake; ${workload.acknowledged} writes were acknowledged`,
      isDown(primary),
    );

    await ctx.repair();
    ctx.check(
      await acceptsWrites(primary),
      clauses.notServing,
      (await primary.isRunning()) ? 'n1 is in recovery' : 'n1 is down',
    );
    const storedIds = new Set(await readWrites(primary));
    const missing = best.acknowledgedIds.filter((id) => !storedIds.has(id)).length;
    const acknowledgedCount = workload.acknowledged;
    ctx.reportMetric(
      `${acknowledgedCount - best.acknowledgedIds.length} of ${acknowledgedCount} acknowledged writes could not be saved`,
    );
    ctx.check(
      missing === 0,
      clauses.moreLostThanNeeded,
      `${missing} acknowledged writes that are in ${best.path} are not on n1`,
      { hint: 'which of the copies have you seen restored, and how far did each go?' },
    );
    const projectCount = await countProjects(primary);
    ctx.check(
      projectCount >= best.projectCount,
      clauses.moreLostThanNeeded,
      `${best.path} has ${best.projectCount} projects, and n1 has ${projectCount}`,
      { hint: 'from which copy does each table come?' },
    );
    const writtenIds = new Set(workload.writes.map(({ id }) => id));
    const unexpectedCount = [...storedIds].filter((id) => !writtenIds.has(id)).length;
    ctx.check(
      unexpectedCount === 0,
      clauses.foreignRows,
      `${unexpectedCount} rows of writes on n1 are nobody's`,
    );
    const webhookCount = await countWebhooks(primary);
    ctx.check(
      webhookCount === WEBHOOK_COUNT,
      clauses.webhooksGone,
      `${webhookCount} of ${WEBHOOK_COUNT} webhooks are on n1`,
    );
    const [next] = await primary.sql<{ id: number }>(
      "INSERT INTO projects (name) VALUES ('the first one after') RETURNING id",
    );
    ctx.check(
      (next?.id ?? 0) > (highest?.id ?? 0),
      clauses.idGivenTwice,
      `the first new project has id ${next?.id}; ids up to ${highest?.id} had been given, and are in links and mails`,
    );
    ctx.check(
      !(await acceptsWrites(ctx.node('n2'))),
      clauses.twoServe,
      'n2 runs as a primary, too: a client that reaches it writes where nobody reads',
    );
    await expectLasting(ctx, { primary });
  },
};

export default [leastLoss];
