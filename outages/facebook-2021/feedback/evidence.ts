/** Hints for the findings of part F. */
import type { Backbone } from '../checks/backbone.ts';

export function hintForTotalWithdrawal(backbone: Backbone): string {
  const { runningSites, sites } = backbone;
  if (!runningSites.some((site) => backbone.isCutOff(site)))
    return 'how many data centres does a site need to be of use?';
  if (runningSites.length < sites.length)
    return 'what does a site conclude about one that does not answer?';
  return 'before it withdraws, how does a site know that others can take its visitors?';
}
