/** Part B: a backup counts only if it can be restored. */
import {
  type PgServer,
  type ScenarioContext,
  type ServerScenario,
  sleep,
  type Workload,
} from 'faultlab';
import { isStandby } from '../../kit/postgres.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import {
  breakArchiving,
  expectArchived,
  expectAvailableDuring,
  setUp,
  slowDownReplay,
  waitForArchiveFailure,
} from '../checks/accident.ts';
import { clauses } from '../checks/clauses.ts';
import { expectRestored } from '../checks/rows.ts';

/** The folder above the data directory: it is on the same disk. */
const dataDirParent = ({ dataDir }: PgServer) => dataDir.replace(/\/[^/]*$/, '');

/**
 * A trial restore that is left running fills a segment sooner or later. If it archives that, a
 * later recovery follows its timeline.
 */
async function switchWalOnTrialRestore(ctx: ScenarioContext, spare: PgServer): Promise<void> {
  // This fails on a standby, and on a server that is down.
  if (!(await spare.sql('SELECT pg_switch_wal()').catch(() => undefined))) return;
  ctx.note(`${spare.name} runs on a timeline of its own, and finishes a segment`);
  await sleep(1000);
}

/** Calls `backup`, and checks that clients write during it and afterwards. */
async function callBackup(ctx: ScenarioContext, workload: Workload): Promise<void> {
  await expectAvailableDuring(ctx, workload, () => ctx.call('backup'));
  ctx.note('backup returned');
  const acknowledgedBefore = workload.acknowledged;
  await ctx.eventually(
    async () => workload.acknowledged > acknowledgedBefore + 60,
    clauses.clientsWait,
    () =>
      `${workload.acknowledged - acknowledgedBefore} writes were acknowledged since backup returned`,
    { hint: 'what has your backup left behind on the primary: a lock, a session, a setting?' },
  );
}

/** The next two nights: one backup succeeds, and one cannot read a file of the primary. */
async function runLaterBackups(ctx: ScenarioContext, workload: Workload): Promise<void> {
  const { primary } = ctx.cluster;
  ctx.note('a night later');
  await callBackup(ctx, workload);
  const file = `${primary.dataDir}/unreadable.conf`;
  await primary.writeFile(file, '');
  await primary.run('chmod', '000', file);
  ctx.note(`another night later, ${primary.name} has a file that it cannot read, so a copy fails`);
  await ctx.call('backup').catch((error) => {
    if (error.failure?.ruleId !== 'runbook-throws') throw error;
    ctx.note('backup has failed');
  });
  await primary.remove(file);
}

/** Commits a row as a new client: a setting can refuse or block writes even after recovery. */
async function expectWritable(ctx: ScenarioContext, node: PgServer): Promise<void> {
  const isRunning = await node.isRunning();
  ctx.check(
    isRunning && !(await isStandby(node)),
    clauses.notOpen,
    `${node.name} is ${isRunning ? 'still in recovery' : 'down'}`,
    {
      hint: 'which signal file lets a recovery end where the archive does, and who waits for that?',
    },
  );
  const session = await node.connect('customer');
  ctx.atEnd(() => session.close());
  let hasEnded = false;
  const write = session
    .query("INSERT INTO deploys (what) VALUES ('back in service')")
    .then(
      () => undefined,
      (error: Error) => error,
    )
    .finally(() => {
      hasEnded = true;
    });
  const hint = 'which settings has the restored server got, from you or from the backup?';
  await ctx.eventually(
    async () => hasEnded,
    clauses.notOpen,
    () => `a write on ${node.name} has not committed`,
    { hint },
  );
  const error = await write;
  ctx.check(
    error === undefined,
    clauses.notOpen,
    `${node.name} refuses a write: ${error?.message}`,
    { hint },
  );
}

const restorable: ServerScenario = {
  id: 'B1',
  title: 'both disks are gone, and the backup has all that had reached the archive',
  points: 30,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  hint: 'what does a server need besides the files of a base backup?',
  async run(ctx) {
    const { primary, archiveDir, nodes } = ctx.cluster;
    const workload = await setUp(ctx);
    if (ctx.seed % 3 === 2) {
      await breakArchiving(ctx);
      await waitForArchiveFailure(ctx);
      ctx.note('archiving fails from now on');
    }
    const initialFiles = await Promise.all(nodes.map((node) => node.list(dataDirParent(node))));
    await callBackup(ctx, workload);
    if (ctx.seed % 3 === 0) await runLaterBackups(ctx, workload);
    await workload.stop();
    if (ctx.seed % 3 === 1) slowDownReplay(ctx);
    await switchWalOnTrialRestore(ctx, ctx.node('n2'));
    await expectArchived(ctx, primary);
    await expectLasting(ctx, { primary });
    for (const [i, node] of nodes.entries()) {
      if (await node.isRunning()) await node.crash();
      await node.remove();
      for (const name of await node.list(dataDirParent(node))) {
        if (!initialFiles[i]?.includes(name)) await node.remove(`${dataDirParent(node)}/${name}`);
      }
    }
    ctx.note(
      `the disks of ${nodes.map((node) => node.name).join(' and ')} are gone; the archive is in ${archiveDir}`,
    );
    const name = await ctx.call('restore');
    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined) {
      return ctx.violate(
        clauses.noServer,
        `restore returned ${JSON.stringify(name) ?? 'undefined'}`,
      );
    }
    await expectWritable(ctx, node);
    await expectRestored(ctx, workload, node);
    await expectLasting(ctx, { primary: node });
  },
};

export default [restorable];
