/** Part B: a backup counts only if it can be restored. */
import { type PgServer, type ScenarioContext, type ServerScenario, sleep } from 'faultlab';
import { isStandby } from '../../kit/postgres.ts';
import {
  breakArchiving,
  expectArchived,
  expectAvailableDuring,
  setUp,
  slowDownReplay,
  waitForArchiveFailure,
} from '../checks/accident.ts';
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

const restorable: ServerScenario = {
  id: 'B1',
  title: 'both disks are gone, and the backup has all that had reached the archive',
  points: 30,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  lookAt: 'what does a server need besides the files of a base backup?',
  async run(ctx) {
    const { primary, archiveDir, nodes } = ctx.cluster;
    const workload = await setUp(ctx);
    if (ctx.seed % 3 === 2) {
      await breakArchiving(ctx);
      await waitForArchiveFailure(ctx);
      ctx.note('archiving fails from now on');
    }
    const initialFiles = await Promise.all(nodes.map((node) => node.list(dataDirParent(node))));
    await expectAvailableDuring(ctx, workload, () => ctx.call('backup'));
    ctx.note('backup returned');
    const acknowledgedBefore = workload.acknowledged;
    await ctx.eventually(async () => workload.acknowledged > acknowledgedBefore + 60, {
      ruleId: 'clients-wait',
      rule: 'Clients continue to work after a backup (handout, The contract)',
      evidence: () =>
        `${workload.acknowledged - acknowledgedBefore} writes were acknowledged since backup returned`,
      lookAt: 'what has your backup left behind on the primary: a lock, a session, a setting?',
    });
    await workload.stop();
    if (ctx.seed % 3 === 1) slowDownReplay(ctx);
    await switchWalOnTrialRestore(ctx, ctx.node('n2'));
    await expectArchived(ctx, primary);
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
      return ctx.fail({
        kind: 'contract',
        ruleId: 'no-server',
        rule: 'restore returns the name of the node that has the data (handout, The contract)',
        evidence: `restore returned ${JSON.stringify(name) ?? 'undefined'}`,
        lookAt: 'which node takes writes from now on?',
      });
    }
    const isRunning = await node.isRunning();
    const isWritable = isRunning && !(await isStandby(node));
    ctx.expect(isWritable, {
      ruleId: 'not-open',
      rule: 'When restore returns, the server takes writes (handout, The contract)',
      evidence: `${node.name} is ${isRunning ? 'still in recovery' : 'down'}`,
      lookAt:
        'which signal file lets a recovery end where the archive does, and who waits for that?',
    });
    await expectRestored(ctx, workload, node);
  },
};

export default [restorable];
