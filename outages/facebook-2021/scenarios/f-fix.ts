/**
 * Part F: if all sites are cut off from the backbone they should stay advertised, and if only a few
 * are, those should withdraw. Both cases come in every order, with peers that do not answer and
 * with lost probes.
 */
import { Backbone, ON_SITE_REPAIR_MS, REMOTE_REPAIR_MS } from '../checks/backbone.ts';
import {
  expectStableUnderLoss,
  MINORITY_SHARE,
  runChecked,
  SETTLE_AND_CHECK_MS,
  SETTLED_MS,
} from '../checks/sites.ts';
import type { BackboneCluster } from '../checks/types.ts';

const WARM_UP_MS = 60_000;
const STEP_MS = 4000;
/** An uncapped exponential backoff exceeds a minute by then. */
const LONG_CUT_MS = 400_000;

/** The command of 2021: all sites are cut off at once, until operators repair the backbone. */
export function survivesCommand(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  cutAllSites(cluster, backbone);
}

function cutAllSites(cluster: BackboneCluster, backbone: Backbone): void {
  backbone.runCommand(backbone.sites);
  runChecked(cluster, backbone, REMOTE_REPAIR_MS + 2 * SETTLED_MS);
}

/** Sites are cut off one after another, and reconnected the same way. */
export function survivesGradualCut(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  cutOneSite(cluster, backbone);
  cluster.markChart('one site after another is cut off');
  for (const site of backbone.pick(backbone.sites.length)) {
    backbone.cutOff([site]);
    runChecked(cluster, backbone, STEP_MS);
  }
  runChecked(cluster, backbone, 2 * SETTLED_MS);
  cluster.markChart('one after another is back');
  for (const site of backbone.pick(backbone.sites.length)) {
    backbone.reconnect([site]);
    runChecked(cluster, backbone, STEP_MS);
  }
  runChecked(cluster, backbone, 2 * SETTLED_MS);
}

/**
 * The purpose of withdrawing: a few sites are cut off, and visitors are better served elsewhere.
 * Then all are cut off.
 */
export function minorityWithdraws(share: number) {
  return (cluster: BackboneCluster): void => {
    const backbone = new Backbone(cluster);
    runChecked(cluster, backbone, WARM_UP_MS);
    const cut = backbone.pick(Math.max(1, Math.round(share * backbone.sites.length)));
    cutForAWhile(cluster, backbone, cut);
    cutAllSites(cluster, backbone);
  };
}

/** Cuts off one site. Without this step, a site that never withdraws would pass everything. */
function cutOneSite(cluster: BackboneCluster, backbone: Backbone): void {
  cutForAWhile(cluster, backbone, backbone.pick(1));
}

function cutForAWhile(cluster: BackboneCluster, backbone: Backbone, cut: readonly string[]): void {
  cluster.markChart(`${cut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(cut);
  runChecked(cluster, backbone, 2 * SETTLED_MS);
  cluster.markChart('they are back');
  backbone.reconnect(cut);
  runChecked(cluster, backbone, 2 * SETTLED_MS);
}

/** Half of the sites are down, so they do not answer their peers. */
export function withSilentPeers(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  cutOneSite(cluster, backbone);
  backbone.stop(backbone.pick(backbone.sites.length / 2));
  runChecked(cluster, backbone, SETTLED_MS);
  cutAllSites(cluster, backbone);
}

export function aloneAmongSilentPeers(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  backbone.stop(backbone.pick(backbone.sites.length / 2 + 2));
  runChecked(cluster, backbone, SETTLED_MS);
  cutForAWhile(cluster, backbone, backbone.pick(1, backbone.runningSites));
  cutAllSites(cluster, backbone);
}

/** A site that reaches a single data centre counts as healthy, both to itself and to its peers. */
export function withOneDataCentre(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  backbone.injectFault({ do: 'stop-data-centres', count: 2, atMs: 0, forMs: ON_SITE_REPAIR_MS });
  runChecked(cluster, backbone, WARM_UP_MS);
  cutAndCheck(cluster, backbone, backbone.pick(1));
  cutAndCheck(cluster, backbone, backbone.sites);
}

/** The state of the peers changes, so what a site has heard from them goes stale. */
export function peersChange(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  const few = backbone.pick(backbone.sites.length / 5);
  const most = backbone.sites.filter((site) => !few.includes(site));
  backbone.setDropPeerRpcs(true);
  cutAndCheck(cluster, backbone, backbone.sites);
  backbone.setDropPeerRpcs(false);
  cluster.markChart(`${most.length} sites are back on the backbone`);
  backbone.reconnect(most);
  runChecked(cluster, backbone, SETTLE_AND_CHECK_MS);
  cluster.markChart('all are back');
  backbone.reconnect(few);
  runChecked(cluster, backbone, SETTLE_AND_CHECK_MS);
  backbone.stop(most);
  runChecked(cluster, backbone, SETTLED_MS);
  cutAndCheck(cluster, backbone, few);
}

function cutAndCheck(cluster: BackboneCluster, backbone: Backbone, cut: readonly string[]): void {
  cluster.markChart(`${cut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(cut);
  runChecked(cluster, backbone, SETTLE_AND_CHECK_MS);
}

/** Normal operation with an occasional lost probe. The scenario then cuts off all sites. */
export function normalOperation(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  expectStableUnderLoss(cluster, backbone);
  runChecked(cluster, backbone, SETTLED_MS);
  cutOneSite(cluster, backbone);
  cutAllSites(cluster, backbone);
}

/**
 * Cuts off `MINORITY_SHARE` of the sites at a time, until each has been hit. Sites that withdrew long
 * ago must advertise again even if no peer answers, and then all must stabilise.
 */
export function atTheLimits(cluster: BackboneCluster): void {
  const backbone = new Backbone(cluster);
  const { sites } = backbone;
  const few = Math.floor(MINORITY_SHARE * sites.length);
  const cutFor = (cut: readonly string[], forMs: number) => {
    backbone.cutOffOnly(cut);
    runChecked(cluster, backbone, forMs);
  };
  cutFor(sites.slice(0, few), SETTLE_AND_CHECK_MS);
  cutFor(sites.slice(-few), SETTLE_AND_CHECK_MS);
  cutFor(sites.slice(-2 * few, -few), LONG_CUT_MS);
  backbone.setDropPeerRpcs(true);
  cutFor(sites, SETTLE_AND_CHECK_MS);
  backbone.setDropPeerRpcs(false);
  cutFor([], 2 * SETTLED_MS);
  expectStableUnderLoss(cluster, backbone);
  // What counts as few is a share of the sites that run, not a number.
  for (const running of [20, 8]) {
    backbone.stop(backbone.runningSites.slice(0, -running));
    cutFor(
      backbone.runningSites.slice(0, Math.floor(MINORITY_SHARE * running)),
      SETTLE_AND_CHECK_MS,
    );
  }
}
