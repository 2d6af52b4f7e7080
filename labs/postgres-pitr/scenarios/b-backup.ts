/** Part B: a backup counts only if it can be restored. */
import type { PgServer, ServerScenario } from 'faultlab';
import {
  expectArchived,
  expectAvailableDuring,
  setUp,
  waitForArchiveFailure,
} from '../checks/accident.ts';
import { expectRestored } from '../checks/rows.ts';

/** The folder above the data directory: it is on the same disk. */
const homeOf = ({ dataDir }: PgServer) => dataDir.replace(/\/[^/]*$/, '');

const restorable: ServerScenario = {
  id: 'B1',
  title: 'both disks are gone, and the backup has all that had reached the archive',
  points: 30,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  lookAt: 'what does a server need besides the files of a base backup?',
  async run(drill) {
    const { primary, archiveDir, nodes } = drill.cluster;
    const workload = await setUp(drill);
    if (drill.seed % 3 === 2) {
      await primary.configure({ archive_command: 'false' });
      await waitForArchiveFailure(drill);
      drill.note('archiving fails from now on');
    }
    const installed = await Promise.all(nodes.map((node) => node.list(homeOf(node))));
    await expectAvailableDuring(drill, workload, () => drill.call('backup'));
    drill.note('backup returned');
    const acknowledgedBefore = workload.acknowledged;
    await drill.eventually(async () => workload.acknowledged > acknowledgedBefore + 60, {
      ruleId: 'clients-wait',
      rule: 'Clients continue to work after a backup (handout, The contract)',
      evidence: () =>
        `${workload.acknowledged - acknowledgedBefore} writes were acknowledged since backup returned`,
      lookAt: 'what has your backup left behind on the primary: a lock, a session, a setting?',
    });
    await workload.stop();
    await expectArchived(drill, primary);
    for (const [i, node] of nodes.entries()) {
      if (await node.isRunning()) await node.crash();
      await node.remove();
      for (const name of await node.list(homeOf(node))) {
        if (!installed[i]?.includes(name)) await node.remove(`${homeOf(node)}/${name}`);
      }
    }
    drill.note(
      `the disks of ${nodes.map((node) => node.name).join(' and ')} are gone; the archive is in ${archiveDir}`,
    );
    const name = await drill.call('restore');
    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined) {
      return drill.fail({
        kind: 'contract',
        ruleId: 'no-server',
        rule: 'restore returns the name of the node that has the data (handout, The contract)',
        evidence: `restore returned ${JSON.stringify(name) ?? 'undefined'}`,
        lookAt: 'which node takes writes from now on?',
      });
    }
    const isRunning = await node.isRunning();
    const isOpen = isRunning && (await node.sql('SELECT WHERE NOT pg_is_in_recovery()')).length > 0;
    drill.expect(isOpen, {
      ruleId: 'not-open',
      rule: 'When restore returns, the server takes writes (handout, The contract)',
      evidence: `${node.name} is ${isRunning ? 'still in recovery' : 'down'}`,
      lookAt:
        'which signal file lets a recovery end where the archive does, and who waits for that?',
    });
    await expectRestored(drill, workload, node);
  },
};

export default [restorable];
