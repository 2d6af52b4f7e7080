/**
 * Part F: if all sites are cut off from the backbone they should stay advertised, and if only a few
 * are, those should withdraw. Both cases come in every order, with peers that do not answer and
 * with lost probes.
 */
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { runUntilRetry } from '../../../labs/kit/retries.ts';
import { type Backbone, ON_SITE_REPAIR_MS, REMOTE_REPAIR_MS } from '../checks/backbone.ts';
import { MINORITY_SHARE } from '../checks/limits.ts';
import {
  backboneOf,
  expectStableUnderLoss,
  SETTLE_AND_CHECK_MS,
  SETTLED_MS,
} from '../checks/sites.ts';
import type { BackboneCluster } from '../checks/types.ts';

const WARM_UP_MS = 60_000;
const STEP_MS = 4000;
/** An uncapped exponential backoff exceeds a minute by then. */
const LONG_CUT_MS = 400_000;
/** A delay of a second that doubles with each cut exceeds a minute by then. */
const REPEATED_CUTS = 8;
/** A backoff with a cap of about a minute has reached it by then. */
const BACKOFF_RAMP_UP_MS = 240_000;

/** The command of 2021: all sites are cut off at once, until operators repair the backbone. */
export function survivesCommand(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  cluster.run(WARM_UP_MS);
  cluster.runCase('all sites are cut off', () => cutAllSites(cluster, backbone));
}

function cutAllSites(cluster: BackboneCluster, backbone: Backbone): void {
  backbone.runFaultyCommand(backbone.sites);
  cluster.run(REMOTE_REPAIR_MS + 2 * SETTLED_MS);
}

/** Sites are cut off one after another, and reconnected the same way. */
export function survivesGradualCut(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  cluster.run(WARM_UP_MS);
  cluster.runCase('one site is cut off', () => cutOneSite(cluster, backbone));
  cluster.markChart('one site after another is cut off');
  for (const site of backbone.sampleNodes(backbone.sites.length)) {
    backbone.cutOff([site]);
    cluster.run(STEP_MS);
  }
  cluster.run(2 * SETTLED_MS);
  cluster.markChart('one after another is back');
  for (const site of backbone.sampleNodes(backbone.sites.length)) {
    backbone.reconnect([site]);
    cluster.run(STEP_MS);
  }
  cluster.run(2 * SETTLED_MS);
  cluster.runCase('one half is cut off as the other returns', () => cutEachHalf(cluster, backbone));
}

/**
 * Cuts off one half just as the other is reconnected. The cut-off half must stay advertised until
 * the other one advertises again.
 */
function cutEachHalf(cluster: BackboneCluster, backbone: Backbone): void {
  const { sites } = backbone;
  for (const half of [sites.slice(0, sites.length / 2), sites.slice(sites.length / 2)]) {
    backbone.cutOffOnly(half);
    cluster.run(SETTLED_MS);
  }
}

/**
 * The purpose of withdrawing: a few sites are cut off, and visitors are better served elsewhere.
 * Then all are cut off.
 */
export function minorityWithdraws(share: number) {
  return (cluster: BackboneCluster): void => {
    const backbone = backboneOf(cluster);
    cluster.run(WARM_UP_MS);
    const sitesToCut = backbone.sampleNodes(Math.max(1, Math.round(share * backbone.sites.length)));
    cutAndReconnect(cluster, backbone, sitesToCut);
    // Excess polling by a single site would not show in the average over all sites.
    if (sitesToCut.length > 1) expectStableUnderLoss(cluster, backbone);
    cluster.runCase('all sites are cut off', () => cutAllSites(cluster, backbone));
  };
}

/** Cuts off one site. Without this step, a site that never withdraws would pass everything. */
function cutOneSite(cluster: BackboneCluster, backbone: Backbone): void {
  cutAndReconnect(cluster, backbone, backbone.sampleNodes(1));
}

function cutAndReconnect(
  cluster: BackboneCluster,
  backbone: Backbone,
  sitesToCut: readonly string[],
): void {
  cluster.markChart(`${sitesToCut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(sitesToCut);
  cluster.run(2 * SETTLED_MS);
  cluster.markChart('they are back');
  backbone.reconnect(sitesToCut);
  cluster.run(2 * SETTLED_MS);
}

/** Half of the sites are down, so they do not answer their peers. */
export function allCutOffWithPeersDown(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  cluster.run(WARM_UP_MS);
  cluster.runCase('one site is cut off', () => cutOneSite(cluster, backbone));
  backbone.stop(backbone.sampleNodes(backbone.sites.length / 2));
  cluster.run(SETTLED_MS);
  cluster.runCase('all sites are cut off', () => cutAllSites(cluster, backbone));
}

export function oneCutOffWithPeersDown(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  cluster.run(WARM_UP_MS);
  backbone.stop(backbone.sampleNodes(backbone.sites.length / 2 + 2));
  cluster.run(SETTLED_MS);
  cutAndReconnect(cluster, backbone, backbone.sampleNodes(1, backbone.runningSites));
  cluster.runCase('all sites are cut off', () => cutAllSites(cluster, backbone));
}

/** A site that reaches a single data centre counts as healthy, both to itself and to its peers. */
export function withOneDataCentre(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  backbone.injectFault({ do: 'stop-data-centres', count: 2, atMs: 0, forMs: ON_SITE_REPAIR_MS });
  cluster.run(WARM_UP_MS);
  cluster.runCase('one site is cut off', () =>
    cutAndCheck(cluster, backbone, backbone.sampleNodes(1)),
  );
  cluster.runCase('all sites are cut off', () => cutAndCheck(cluster, backbone, backbone.sites));
}

/** The state of the peers changes, so what a site has heard from them goes stale. */
export function peersChange(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  const minority = backbone.sampleNodes(backbone.sites.length / 5);
  const majority = backbone.sites.filter((site) => !minority.includes(site));
  if (cluster.seed % 2 === 0)
    cluster.runCase('a site is cut off again and again', () =>
      cutRepeatedly(cluster, backbone, minority.slice(0, 1)),
    );
  backbone.setDropPeerRpcs(true);
  cluster.runCase('all sites are cut off', () => cutAndCheck(cluster, backbone, backbone.sites));
  backbone.setDropPeerRpcs(false);
  cluster.markChart(`${majority.length} sites are back on the backbone`);
  backbone.reconnect(majority);
  cluster.run(SETTLE_AND_CHECK_MS);
  cluster.markChart('all are back');
  backbone.reconnect(minority);
  cluster.run(SETTLE_AND_CHECK_MS);
  backbone.stop(majority);
  cluster.run(SETTLED_MS);
  cluster.runCase('a minority is cut off while the others are down', () =>
    cutAndCheck(cluster, backbone, minority),
  );
  cluster.markChart(`${majority.length} sites start again`);
  backbone.start(majority);
  cluster.run(SETTLE_AND_CHECK_MS);
}

/** Finds a penalty or a backoff that grows with each cut, and never decays. */
function cutRepeatedly(
  cluster: BackboneCluster,
  backbone: Backbone,
  sitesToCut: readonly string[],
): void {
  for (let cut = 0; cut < REPEATED_CUTS; cut++) {
    cutAndCheck(cluster, backbone, sitesToCut);
    backbone.reconnect(sitesToCut);
    cluster.run(SETTLE_AND_CHECK_MS);
  }
}

function cutAndCheck(
  cluster: BackboneCluster,
  backbone: Backbone,
  sitesToCut: readonly string[],
): void {
  cluster.markChart(`${sitesToCut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(sitesToCut);
  cluster.run(SETTLE_AND_CHECK_MS);
}

/** Normal operation with an occasional lost probe. The scenario then cuts off all sites. */
export function normalOperation(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  expectStableUnderLoss(cluster, backbone);
  cluster.run(SETTLED_MS);
  cluster.runCase('one site is cut off', () => cutOneSite(cluster, backbone));
  cluster.runCase('all sites are cut off', () => cutAllSites(cluster, backbone));
}

/**
 * Cuts off `MINORITY_SHARE` of the sites at a time, until each has been hit. Sites that withdrew
 * long ago must advertise again even if no peer answers, and then all must stabilise.
 */
export function boundaryCases(cluster: BackboneCluster): void {
  const backbone = backboneOf(cluster);
  const { sites } = backbone;
  const minoritySize = Math.floor(MINORITY_SHARE * sites.length);
  const cutFor = (sitesToCut: readonly string[], forMs: number) => {
    backbone.cutOffOnly(sitesToCut);
    cluster.run(forMs);
  };
  cutFor(sites.slice(0, minoritySize), SETTLE_AND_CHECK_MS);
  cutFor(sites.slice(-minoritySize), SETTLE_AND_CHECK_MS);
  cutFor(sites.slice(-2 * minoritySize, -minoritySize), LONG_CUT_MS);
  backbone.setDropPeerRpcs(true);
  cutFor(sites, SETTLE_AND_CHECK_MS);
  backbone.setDropPeerRpcs(false);
  cutFor([], 2 * SETTLED_MS);
  expectStableUnderLoss(cluster, backbone);
  // The withdrawal threshold is a fraction of the running sites, not a fixed count.
  // The healthy ones are at either end of the list, where a search of the peers may stop short.
  const stopOrder = pickBySeed(cluster, [sites, sites.toReversed()]);
  for (const runningCount of [20, 8]) {
    const remainingSites = stopOrder.slice(-runningCount);
    backbone.stop(backbone.runningSites.filter((site) => !remainingSites.includes(site)));
    cutFor(remainingSites.slice(0, Math.floor(MINORITY_SHARE * runningCount)), SETTLE_AND_CHECK_MS);
  }
  cluster.runCase('a change comes after a long quiet time', () =>
    changeAfterPolls(cluster, backbone),
  );
}

/**
 * Finds sites that poll less often while nothing changes, whether they have withdrawn or stayed.
 * Only six sites run, so two that advertise again too late exceed the quarter of the sites that
 * may stay withdrawn.
 */
function changeAfterPolls(cluster: BackboneCluster, backbone: Backbone): void {
  const { runningSites } = backbone;
  const minority = runningSites.filter((site) => backbone.isCutOff(site)).slice(0, 2);
  const majority = runningSites.filter((site) => !backbone.isCutOff(site)).slice(0, 4);
  const remainingSites = [...minority, ...majority];
  backbone.stop(runningSites.filter((site) => !remainingSites.includes(site)));
  for (const sitesToCut of [remainingSites, minority]) {
    cluster.run(BACKOFF_RAMP_UP_MS);
    // The change comes just after a poll, so that the next one is a full interval away.
    runUntilRetry(
      cluster,
      ({ method, from }) => method === 'view' && minority.includes(from),
      SETTLE_AND_CHECK_MS,
    );
    backbone.cutOffOnly(sitesToCut);
  }
  cluster.run(SETTLE_AND_CHECK_MS);
}
