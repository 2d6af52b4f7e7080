/** Evidence and hints for the findings of part F. */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import type { Backbone } from '../checks/backbone.ts';

export function hintForTotalWithdrawal(backbone: Backbone): string {
  const { runningSites, sites } = backbone;
  if (!runningSites.some((site) => backbone.isCutOff(site)))
    return 'how many data centres does a site need to be of use?';
  if (runningSites.length < sites.length)
    return 'what does a site conclude about one that does not answer?';
  return 'before it withdraws, how does a site know that others can take its visitors?';
}

export const lastCallsToPeers = (cluster: Cluster, node: string | undefined) =>
  lastCalls(cluster, {
    title: `of ${node ?? 'a withdrawn site'} to other sites`,
    pick: ({ from }) => from === node,
  });
