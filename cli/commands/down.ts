/** `lab down [lab]`: stops one running cluster, or all of them. */
import { defineCommand } from '../command.ts';
import { findCluster, listClusters, stopDaemon } from '../servers/daemons.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'stop these servers and remove their files',
  arguments: { lab: { type: 'optional' } },
  async run(ui, { lab: slug }) {
    const root = findWorkspace();
    const clusters = slug === undefined ? listClusters(root) : [findCluster(root, slug)];
    if (clusters.length === 0) ui.out('No cluster is up.');
    for (const cluster of clusters) {
      await stopDaemon(root, cluster);
      ui.out(`${cluster.lab} is down; nothing is left of it`);
    }
    return 0;
  },
});
