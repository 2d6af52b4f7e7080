/** The state of the clusters that `lab up` has started in a workspace. */
import type { LiveCluster } from '../../grader/app/backend.ts';
import { fetchStatus, listClusters } from '../servers/daemons.ts';
import { formatWriteStats } from '../servers/status-table.ts';

export async function fetchLiveClusters(root: string): Promise<LiveCluster[]> {
  const clusters = listClusters(root).map(async (cluster) => {
    const status = await fetchStatus(cluster);
    if (status === undefined) return [];
    const writes = status.tally && `Writes: ${formatWriteStats(status.tally).join(' ')}`;
    return { lab: cluster.lab, scenario: cluster.scenario, nodes: status.nodes, writes };
  });
  return (await Promise.all(clusters)).flat();
}
