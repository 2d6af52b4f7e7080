/** Evidence for the findings of part F. */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import type { Region } from '../checks/region.ts';

/**
 * Shows both sides: which tasks the datastore admitted, and the requests of one task that is still
 * down.
 */
export function lastAdmissions(cluster: Cluster, region: Region): string[] {
  const waitingTask = region.tasks.find((task) => cluster.isUp(task) && !region.isServing(task));
  const slotCalls = lastCalls(cluster, {
    title: 'that took a place or gave it back',
    pick: ({ method, reply }) => method === 'started' || reply?.body === true,
    rowsMax: 4,
  });
  return [...slotCalls, ...lastCallsOfTask(cluster, waitingTask)];
}

export const lastCallsOfTask = (cluster: Cluster, node: string | undefined) =>
  lastCalls(cluster, {
    title: `of ${node ?? 'a waiting task'} about its place`,
    pick: ({ from }) => from === node,
  });
