/** The swarm: the backbone, the sites and the internet between them change, in any order. */
import type { Hunt } from 'faultlab';
import { episodes } from '../../../labs/kit/episodes.ts';
import { backboneOf } from '../checks/backbone.ts';
import { ENVELOPE, type Episode } from '../checks/envelope.ts';
import { runChecked, SETTLE_AND_CHECK_MS } from '../checks/sites.ts';
import type { BackboneCluster, BackboneContract } from '../checks/types.ts';

export const anyFaults = episodes<BackboneContract, Episode>({
  envelope: ENVELOPE,
  counts: [4, 8, 14],
  begin: (cluster) => runChecked(cluster, backboneOf(cluster), 10_000),
  play(cluster, episode) {
    change(cluster, episode);
    runChecked(cluster, backboneOf(cluster), 1000 * episode.thenS);
  },
  end(cluster) {
    const backbone = backboneOf(cluster);
    backbone.cutOffOnly(backbone.runningSites);
    runChecked(cluster, backbone, SETTLE_AND_CHECK_MS);
  },
});

export const hunts: readonly Hunt<BackboneContract>[] = [
  {
    id: 'H1',
    title: 'whatever changes, and in any order, the right sites are found',
    needs: ['F'],
    lookAt: 'which of the faults in the story does your code not expect?',
    ...anyFaults,
  },
];

/**
 * Dropped peer RPCs and stopped sites never overlap. Together they could keep a site that polls its
 * peers sequentially waiting for over a minute.
 */
function change(cluster: BackboneCluster, episode: Episode): void {
  const backbone = backboneOf(cluster);
  const { runningSites, sites, dropsPeerRpcs } = backbone;
  switch (episode.change) {
    case 'any sites are cut off or come back': {
      const count = Math.floor(episode.cutShare * runningSites.length);
      backbone.cutOffOnly(choose(cluster, runningSites, count, episode));
      return;
    }
    case 'data centres lose power or get it back':
      backbone.keepDataCentres(episode.dataCentres);
      return;
    case 'questions between sites are all lost or arrive again':
      if (runningSites.length === sites.length) backbone.setDropPeerRpcs(!dropsPeerRpcs);
      return;
    case 'sites stop or start':
      if (!dropsPeerRpcs) stopOrStart(cluster, episode);
  }
}

/** Sites stop only once all have decided, and one visible site is spared, a healthy one if any. */
function stopOrStart(cluster: BackboneCluster, episode: Episode): void {
  const backbone = backboneOf(cluster);
  const stopped = backbone.sites.filter((site) => !cluster.isUp(site));
  if (stopped.length > 0) {
    cluster.markChart(`${stopped.length} sites start again`);
    backbone.start(stopped);
  } else if (episode.sitesDown > 0) {
    runChecked(cluster, backbone, SETTLE_AND_CHECK_MS - backbone.stableForMs);
    const found = cluster.draw.shuffle(backbone.visibleSites);
    const spared = found.find((site) => !backbone.isCutOff(site)) ?? found[0];
    const others = backbone.sites.filter((site) => site !== spared);
    backbone.stop(choose(cluster, others, episode.sitesDown, episode));
  }
}

function choose(
  cluster: BackboneCluster,
  sites: readonly string[],
  count: number,
  { which }: Episode,
) {
  const orders = { any: cluster.draw.shuffle(sites), first: sites, last: sites.toReversed() };
  return orders[which].slice(0, count);
}
