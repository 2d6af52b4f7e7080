/** F2: a backup job that reports it when the backup is unusable. */
import type { ScenarioContext, ServerScenario } from 'faultlab';
import { expectLasting } from '../../../labs/kit/postgres-next-day.ts';
import { clauses } from '../checks/clauses.ts';
import { addBilling, listContents } from '../checks/contents.ts';
import {
  acknowledgedIds,
  damagePage,
  mustRun,
  restore,
  setUp,
  waitForWrites,
} from '../checks/fixtures.ts';
import type { Backup } from '../contract.ts';

const DATA_CORRUPTED = 'XX001';

/** The handout promises that `backup` finds n2 without a data directory. */
async function clearTestHost(ctx: ScenarioContext): Promise<void> {
  const host = ctx.node('n2');
  if (await host.isRunning()) await host.stop('immediate');
  await host.remove();
}

async function callBackup(ctx: ScenarioContext): Promise<Backup> {
  const result = await ctx.call<Partial<Record<'path' | 'problem', unknown>> | undefined>('backup');
  const { path, problem } = result ?? {};
  const isPath = typeof path === 'string' && path.startsWith(`${ctx.cluster.archiveDir}/`);
  const isValid = isPath || (path === undefined && typeof problem === 'string' && problem !== '');
  const evidence = `backup returned ${JSON.stringify(result) ?? 'undefined'}; the archive is ${ctx.cluster.archiveDir}`;
  ctx.check(isValid, clauses.noAnswer, evidence, { hint: 'is there a backup, and where?' });
  // Callers ask which key is present, so a result must not have both.
  return isPath && !problem ? { path } : { problem: String(problem) };
}

/** Makes a complete backup impossible while the server keeps answering, and describes the fault. */
async function breakBackups(ctx: ScenarioContext): Promise<string> {
  const { primary, archiveDir } = ctx.cluster;
  if (ctx.seed % 3 === 2) {
    await mustRun(ctx, primary, 'chmod', '-R', 'a-w', archiveDir);
    return 'nothing can be written into the archive any more';
  }
  const table = ctx.seed % 3 === 1 ? 'projects' : 'writes';
  // The checkpoint leaves no page in memory that could overwrite the damage, and the restart none
  // that could hide it.
  await primary.sql('CHECKPOINT');
  await damagePage(primary, primary.dataDir, table);
  await primary.restart();
  const isDamaged = () =>
    primary.sql(`SELECT FROM ${table}`).then(
      () => false,
      ({ code }) => code === DATA_CORRUPTED,
    );
  await ctx.assume(`a page of ${table} to be damaged`, isDamaged, { withinMs: 0 });
  return `a page of ${table} on n1 is damaged`;
}

async function expectProblem(ctx: ScenarioContext, fault: string): Promise<void> {
  await clearTestHost(ctx);
  const result = await callBackup(ctx);
  const evidence = `${fault}, and backup returned ${'path' in result ? result.path : ''} as if all was well`;
  ctx.check('problem' in result, clauses.greenAndEmpty, evidence);
}

/** Calls `backup` while all is well, and returns the path. */
async function expectBackup(ctx: ScenarioContext): Promise<string> {
  await clearTestHost(ctx);
  const result = await callBackup(ctx);
  if ('path' in result) return result.path;
  return ctx.violate(clauses.noBackup, `backup says: ${result.problem}`);
}

/** What a backup has to bring back. */
interface Expected {
  readonly ids: readonly number[];
  readonly contents: readonly string[];
}

/** Restores a backup on n2, and says what is wrong with it. */
async function findFlaw(ctx: ScenarioContext, path: string, { ids, contents }: Expected) {
  const host = ctx.node('n2');
  const restored = await restore(host, ctx.cluster.primary, path);
  if (typeof restored === 'string')
    return { isPartial: false, text: `restoring ${path} fails: ${restored.split('\n')[0]}` };
  const lostCount = new Set(ids).difference(new Set(restored)).size;
  if (lostCount > 0) {
    const text = `${lostCount} of ${ids.length} writes acknowledged before are not in ${path}`;
    return { isPartial: false, text };
  }
  const missing = [...new Set(contents).difference(new Set(await listContents(host)))];
  if (missing.length === 0) return undefined;
  return { isPartial: true, text: `a restore of ${path} lacks ${missing.slice(0, 3).join(', ')}` };
}

async function expectWhole(ctx: ScenarioContext, path: string, expected: Expected): Promise<void> {
  const flaw = await findFlaw(ctx, path, expected);
  if (flaw === undefined) return;
  ctx.check(flaw.isPartial, clauses.noSuchBackup, flaw.text);
  ctx.violate(clauses.partOfABackup, flaw.text);
}

const verifiedBackup: ServerScenario = {
  id: 'F2',
  title: 'a backup can be restored completely; if it cannot, the runbook says so',
  points: 15,
  nodes: 2,
  requires: ['pg_basebackup', 'pg_dump', 'psql'],
  hint: 'who has looked at what the job left?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    await clearTestHost(ctx);
    const workload = await setUp(ctx);
    await addBilling(ctx);
    await waitForWrites(ctx, workload, 30);
    if (ctx.seed % 3 === 0) {
      await expectBackup(ctx);
      ctx.note('a night later');
      await waitForWrites(ctx, workload, 5);
    }
    const expected = { ids: acknowledgedIds(workload), contents: await listContents(primary) };
    const path = await expectBackup(ctx);
    await workload.stop();
    await expectWhole(ctx, path, expected);
    ctx.note('the backup is good');
    const fault = await breakBackups(ctx);
    ctx.note(fault);
    const unlockArchive = () => primary.run('chmod', '-R', 'u+w', ctx.cluster.archiveDir);
    ctx.atEnd(unlockArchive);
    await expectProblem(ctx, fault);
    await expectLasting(ctx, { primary });
    await primary.stop();
    ctx.note('n1 is down');
    await expectProblem(ctx, `${fault}, n1 is down`);
    await unlockArchive();
    const flaw = await findFlaw(ctx, path, expected);
    const evidence = `the backup was good, two later ones failed, and now ${flaw?.text}`;
    ctx.check(flaw === undefined, clauses.lastBackupGone, evidence);
  },
};

export default [verifiedBackup];
