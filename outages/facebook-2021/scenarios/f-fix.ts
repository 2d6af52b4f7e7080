/**
 * Part F: if all sites are cut off from the backbone they should stay advertised, and if only a few
 * are, those should withdraw. Both cases come in every order, with peers that do not answer and
 * with lost probes.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { Backbone, ON_SITE_REPAIR_MS, REMOTE_REPAIR_MS } from '../checks/backbone.ts';
import type { BackboneContract } from '../checks/types.ts';
import { askWhyAllWithdraw, lastCallsToPeers } from '../feedback/evidence.ts';

const WARM_UP_MS = 60_000;
/** This long after a change, every site must have noticed it and decided. */
const SETTLED_MS = 60_000;
const CHECKED_MS = SETTLED_MS + 10_000;
/** While at most this share of the sites is cut off, those sites must withdraw. */
const FEW_SHARE = 0.45;
/** When all sites are cut off, at least this share of the running ones must stay advertised. */
const ADVERTISED_SHARE_MIN = 0.75;
const STEP_MS = 4000;
const QUIET_MS = 300_000;
const LOSS_RATE = 0.1;
const WITHDRAWALS_MAX = 3;
const PEER_REQUESTS_PER_S_MAX = 0.2;

/** The command of 2021: all sites are cut off at once, until operators repair the backbone. */
export function survivesCommand(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  cutAllSites(cluster, backbone);
}

function cutAllSites(cluster: Cluster<BackboneContract>, backbone: Backbone): void {
  backbone.runCommand(backbone.sites);
  runChecked(cluster, backbone, REMOTE_REPAIR_MS + 2 * SETTLED_MS);
}

/** Sites are cut off one after another, and reconnected the same way. */
export function survivesGradualCut(cluster: Cluster<BackboneContract>): void {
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
export function fewWithdraw(share: number) {
  return (cluster: Cluster<BackboneContract>): void => {
    const backbone = new Backbone(cluster);
    runChecked(cluster, backbone, WARM_UP_MS);
    const cut = backbone.pick(Math.max(1, Math.round(share * backbone.sites.length)));
    cutForAWhile(cluster, backbone, cut);
    cutAllSites(cluster, backbone);
  };
}

/** Cuts off one site. Without this step, a site that never withdraws would pass everything. */
function cutOneSite(cluster: Cluster<BackboneContract>, backbone: Backbone): void {
  cutForAWhile(cluster, backbone, backbone.pick(1));
}

function cutForAWhile(
  cluster: Cluster<BackboneContract>,
  backbone: Backbone,
  cut: readonly string[],
): void {
  cluster.markChart(`${cut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(cut);
  runChecked(cluster, backbone, 2 * SETTLED_MS);
  cluster.markChart('they are back');
  backbone.reconnect(cut);
  runChecked(cluster, backbone, 2 * SETTLED_MS);
}

/** Half of the sites are down, so they do not answer their peers. */
export function withSilentPeers(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  cutOneSite(cluster, backbone);
  backbone.stop(backbone.pick(backbone.sites.length / 2));
  runChecked(cluster, backbone, SETTLED_MS);
  cutAllSites(cluster, backbone);
}

export function aloneAmongSilentPeers(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  runChecked(cluster, backbone, WARM_UP_MS);
  backbone.stop(backbone.pick(backbone.sites.length / 2 + 2));
  runChecked(cluster, backbone, SETTLED_MS);
  cutForAWhile(cluster, backbone, backbone.pick(1, backbone.runningSites));
  cutAllSites(cluster, backbone);
}

/** A site that reaches a single data centre counts as healthy, both to itself and to its peers. */
export function withOneDataCentre(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  backbone.injectFault({ do: 'stop-data-centres', count: 2, atMs: 0, forMs: ON_SITE_REPAIR_MS });
  runChecked(cluster, backbone, WARM_UP_MS);
  cutAndCheck(cluster, backbone, backbone.pick(1));
  cutAndCheck(cluster, backbone, backbone.sites);
}

/** The state of the peers changes, so what a site has heard from them goes stale. */
export function peersChange(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  const few = backbone.pick(backbone.sites.length / 5);
  const most = backbone.sites.filter((site) => !few.includes(site));
  cluster.markChart('all questions between sites are lost');
  cluster.filter(({ method }) => (method === 'view' ? 'drop' : undefined));
  cutAndCheck(cluster, backbone, backbone.sites);
  cluster.markChart(`questions arrive again, and ${most.length} sites are back on the backbone`);
  cluster.filter(undefined);
  backbone.reconnect(most);
  runChecked(cluster, backbone, CHECKED_MS);
  cluster.markChart('all are back');
  backbone.reconnect(few);
  runChecked(cluster, backbone, CHECKED_MS);
  backbone.stop(most);
  runChecked(cluster, backbone, SETTLED_MS);
  cutAndCheck(cluster, backbone, few);
}

function cutAndCheck(
  cluster: Cluster<BackboneContract>,
  backbone: Backbone,
  cut: readonly string[],
): void {
  cluster.markChart(`${cut.length} of ${backbone.runningSites.length} sites are cut off`);
  backbone.cutOff(cut);
  runChecked(cluster, backbone, CHECKED_MS);
}

/** Normal operation with an occasional lost probe. The scenario then cuts off all sites. */
export function normalOperation(cluster: Cluster<BackboneContract>): void {
  const backbone = new Backbone(cluster);
  cluster.network({ dropChance: LOSS_RATE });
  cluster.run(QUIET_MS);
  const { withdrawals } = backbone;
  const perS = (1000 * cluster.count('requests', 'view')) / QUIET_MS / backbone.sites.length;
  cluster.expect(withdrawals <= WITHDRAWALS_MAX, {
    ruleId: 'flaps',
    rule: `With every tenth message lost, sites withdraw at most ${WITHDRAWALS_MAX} × in five minutes (handout, The limits)`,
    evidence: `sites have withdrawn ${withdrawals} × in ${formatRoundedSeconds(QUIET_MS)}, with nothing broken`,
    lookAt: 'how much does a site conclude from one round of probes?',
  });
  cluster.expect(perS <= PEER_REQUESTS_PER_S_MAX, {
    ruleId: 'calm-cost',
    rule: `With nothing broken, a site asks others at most ${PEER_REQUESTS_PER_S_MAX} × a second (handout, The limits)`,
    evidence: `each site has asked others ${perS.toFixed(2)} × a second`,
    lookAt: 'when does a site need to know about others?',
  });
  cluster.network({ dropChance: 0 });
  runChecked(cluster, backbone, SETTLED_MS);
  cutOneSite(cluster, backbone);
  cutAllSites(cluster, backbone);
}

/** Runs for `ms`, and checks every second that visitors find the sites that they should. */
function runChecked(cluster: Cluster<BackboneContract>, backbone: Backbone, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(1000);
    const { runningSites, visibleSites } = backbone;
    const cutOff = runningSites.filter((site) => backbone.isCutOff(site));
    const situation = `at ${formatRoundedSeconds(cluster.nowMs)}, ${cutOff.length} of ${runningSites.length} sites are cut off from the data centres, and visitors find ${visibleSites.length}`;
    if (visibleSites.length === 0)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'nobody-found',
        rule: 'At all times a DNS server is found on the internet (handout, The limits)',
        evidence: situation,
        lookAt: askWhyAllWithdraw(backbone),
        picture: lastCallsToPeers(cluster, backbone.lastWithdrawn),
      });
    if (backbone.stableForMs < SETTLED_MS) continue;
    const since = `for ${formatRoundedSeconds(backbone.stableForMs)}`;
    if (cutOff.length === runningSites.length) {
      if (visibleSites.length < ADVERTISED_SHARE_MIN * runningSites.length)
        cluster.fail({
          kind: 'liveness',
          ruleId: 'few-left',
          rule: 'When all sites are cut off, three quarters of them or more are found a minute later: fewer could not carry the visitors (handout, The limits)',
          evidence: `${situation}, ${since}`,
          lookAt:
            'when does a site that has withdrawn ask the others again, and which answers bring it back?',
          picture: lastCallsToPeers(cluster, backbone.lastWithdrawn),
        });
    }
    if (cutOff.length > FEW_SHARE * runningSites.length) continue;
    const stranded = visibleSites.find((site) => backbone.isCutOff(site));
    if (stranded !== undefined)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'stranded',
        rule: `When few sites are cut off, none of them is found a minute later: visitors are better served elsewhere (handout, The limits)`,
        evidence: `${situation}, ${since}; ${stranded} is both cut off and found`,
        lookAt:
          'most sites that run are well: when does this one ask them, which of them, and how does it count?',
        picture: lastCallsToPeers(cluster, stranded),
      });
    const missing = runningSites.find(
      (site) => !backbone.isCutOff(site) && !visibleSites.includes(site),
    );
    if (missing !== undefined)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'missing',
        rule: 'A site that reaches the data centres is found, a minute later at the latest (handout, The limits)',
        evidence: `${situation}, ${since}; ${missing} is on the backbone, and is not found`,
        lookAt: 'when does a site regard itself as well, and does it advertise itself then?',
        picture: lastCallsToPeers(cluster, missing),
      });
  }
}
