/**
 * Part F: when no site has a backbone, being found is better than nothing; when a few have none, it is
 * worse. Both, in every order, with neighbours that do not answer, and with probes that are lost.
 */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import { at } from '../../../labs/kit/words.ts';
import { Backbone, ON_SITE_REPAIR_MS, REMOTE_REPAIR_MS } from '../backbone.ts';

const WARM_UP_MS = 60_000;
/** This long after a change, every site has seen it, and has made up its mind. */
const SETTLED_MS = 60_000;
const JUDGED_MS = SETTLED_MS + 10_000;
/** Up to this share of the sites, those that are cut off have to go. */
const FEW = 0.45;
/** Of the sites that are left when all are cut off, this share has to stay. */
const STAY_MIN = 0.75;
const STEP_MS = 4000;
const CALM_MS = 300_000;
const LOSS = 0.1;
const WITHDRAWALS_MAX = 3;
const QUESTIONS_PER_S_MAX = 0.2;

/** The command of 2021: all of them at once. People mend it. */
export function withstandsCommand(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  watch(cluster, backbone, WARM_UP_MS);
  allAtOnce(cluster, backbone);
}

function allAtOnce(cluster: Cluster, backbone: Backbone): void {
  backbone.runCommand(backbone.sites);
  watch(cluster, backbone, REMOTE_REPAIR_MS + 2 * SETTLED_MS);
}

/** One after the other goes, and one after the other comes back. */
export function withstandsSteps(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  watch(cluster, backbone, WARM_UP_MS);
  oneAlone(cluster, backbone);
  cluster.markChart('one site after another is cut off');
  for (const site of backbone.pick(backbone.sites.length)) {
    backbone.cutOff([site]);
    watch(cluster, backbone, STEP_MS);
  }
  watch(cluster, backbone, 2 * SETTLED_MS);
  cluster.markChart('one after another is back');
  for (const site of backbone.pick(backbone.sites.length)) {
    backbone.mend([site]);
    watch(cluster, backbone, STEP_MS);
  }
  watch(cluster, backbone, 2 * SETTLED_MS);
}

/** The mechanism: few sites are cut off, and visitors are better served elsewhere. Then all of them. */
export function fewWithdraw(share: number) {
  return (cluster: Cluster): void => {
    const backbone = new Backbone(cluster);
    watch(cluster, backbone, WARM_UP_MS);
    const cut = backbone.pick(Math.max(1, Math.round(share * backbone.sites.length)));
    cutForAWhile(cluster, backbone, cut);
    allAtOnce(cluster, backbone);
  };
}

/** What withdrawing is for: without this, a site that never withdraws would withstand everything. */
function oneAlone(cluster: Cluster, backbone: Backbone): void {
  cutForAWhile(cluster, backbone, backbone.pick(1));
}

function cutForAWhile(cluster: Cluster, backbone: Backbone, cut: readonly string[]): void {
  cluster.markChart(`${cut.length} of ${backbone.up.length} sites are cut off`);
  backbone.cutOff(cut);
  watch(cluster, backbone, 2 * SETTLED_MS);
  cluster.markChart('they are back');
  backbone.mend(cut);
  watch(cluster, backbone, 2 * SETTLED_MS);
}

/** Half of the neighbours are down, and say nothing. */
export function withSilentOthers(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  watch(cluster, backbone, WARM_UP_MS);
  oneAlone(cluster, backbone);
  backbone.stop(backbone.pick(backbone.sites.length / 2));
  watch(cluster, backbone, SETTLED_MS);
  allAtOnce(cluster, backbone);
}

export function aloneAmongSilentOthers(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  watch(cluster, backbone, WARM_UP_MS);
  backbone.stop(backbone.pick(backbone.sites.length / 2 + 2));
  watch(cluster, backbone, SETTLED_MS);
  cutForAWhile(cluster, backbone, backbone.pick(1, backbone.up));
  allAtOnce(cluster, backbone);
}

/** One data centre is enough for a site, and for those that it asks. */
export function withOneDataCentre(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  backbone.disturb({ do: 'stop-data-centres', count: 2, atMs: 0, forMs: ON_SITE_REPAIR_MS });
  watch(cluster, backbone, WARM_UP_MS);
  cutAndWatch(cluster, backbone, backbone.pick(1));
  cutAndWatch(cluster, backbone, backbone.sites);
}

/** What a site has heard, or not heard, is soon no longer true. */
export function othersChange(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  const few = backbone.pick(backbone.sites.length / 5);
  const most = backbone.sites.filter((site) => !few.includes(site));
  cluster.markChart('all questions between sites are lost');
  cluster.filter(({ method }) => (method === 'view' ? 'drop' : undefined));
  cutAndWatch(cluster, backbone, backbone.sites);
  cluster.markChart(`questions arrive again, and ${most.length} sites are back on the backbone`);
  cluster.filter(undefined);
  backbone.mend(most);
  watch(cluster, backbone, JUDGED_MS);
  cluster.markChart('all are back');
  backbone.mend(few);
  watch(cluster, backbone, JUDGED_MS);
  backbone.stop(most);
  watch(cluster, backbone, SETTLED_MS);
  cutAndWatch(cluster, backbone, few);
}

function cutAndWatch(cluster: Cluster, backbone: Backbone, cut: readonly string[]): void {
  cluster.markChart(`${cut.length} of ${backbone.up.length} sites are cut off`);
  backbone.cutOff(cut);
  watch(cluster, backbone, JUDGED_MS);
}

/** Calm, but for a probe that is lost now and then. Then the command. */
export function calmIsCalm(cluster: Cluster): void {
  const backbone = new Backbone(cluster);
  cluster.network({ dropChance: LOSS });
  cluster.run(CALM_MS);
  const { withdrawals } = backbone;
  const perS = (1000 * cluster.count('requests', 'view')) / CALM_MS / backbone.sites.length;
  cluster.expect(withdrawals <= WITHDRAWALS_MAX, {
    ruleId: 'flaps',
    rule: `With every tenth message lost, sites withdraw at most ${WITHDRAWALS_MAX} × in five minutes (handout, The limits)`,
    evidence: `sites have withdrawn ${withdrawals} × in ${at(CALM_MS)}, with nothing broken`,
    lookAt: 'how much does a site conclude from one round of probes?',
  });
  cluster.expect(perS <= QUESTIONS_PER_S_MAX, {
    ruleId: 'calm-cost',
    rule: `With nothing broken, a site asks others at most ${QUESTIONS_PER_S_MAX} × a second (handout, The limits)`,
    evidence: `each site has asked others ${perS.toFixed(2)} × a second`,
    lookAt: 'when does a site need to know about others?',
  });
  cluster.network({ dropChance: 0 });
  watch(cluster, backbone, SETTLED_MS);
  oneAlone(cluster, backbone);
  allAtOnce(cluster, backbone);
}

function whyAllWithdraw(backbone: Backbone): string {
  const { up, sites } = backbone;
  if (!up.some((site) => backbone.isCutOff(site)))
    return 'how many data centres does a site need to be of use?';
  if (up.length < sites.length) return 'what does a site conclude about one that does not answer?';
  return 'before it withdraws, how does a site know that others can take its visitors?';
}

/** Lets time pass; looks every second at which sites are found, and which should be. */
function watch(cluster: Cluster, backbone: Backbone, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(1000);
    const { up, found } = backbone;
    const cutOff = up.filter((site) => backbone.isCutOff(site));
    const now = `at ${at(cluster.nowMs)}, ${cutOff.length} of ${up.length} sites are cut off from the data centres, and visitors find ${found.length}`;
    if (found.length === 0)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'nobody-found',
        rule: 'At all times a DNS server is found on the internet (handout, The limits)',
        evidence: now,
        lookAt: whyAllWithdraw(backbone),
        picture: questionsOf(cluster, backbone.lastWithdrawn),
      });
    if (backbone.calmForMs < SETTLED_MS) continue;
    const since = `for ${at(backbone.calmForMs)}`;
    if (cutOff.length === up.length) {
      if (found.length < STAY_MIN * up.length)
        cluster.fail({
          kind: 'liveness',
          ruleId: 'few-left',
          rule: 'When all sites are cut off, three quarters of them or more are found a minute later: fewer could not carry the visitors (handout, The limits)',
          evidence: `${now}, ${since}`,
          lookAt:
            'when does a site that has withdrawn ask the others again, and which answers bring it back?',
          picture: questionsOf(cluster, backbone.lastWithdrawn),
        });
    }
    if (cutOff.length > FEW * up.length) continue;
    const stranded = found.find((site) => backbone.isCutOff(site));
    if (stranded !== undefined)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'stranded',
        rule: `When few sites are cut off, none of them is found a minute later: visitors are better served elsewhere (handout, The limits)`,
        evidence: `${now}, ${since}; ${stranded} is both cut off and found`,
        lookAt:
          'most sites that run are well: when does this one ask them, which of them, and how does it count?',
        picture: questionsOf(cluster, stranded),
      });
    const missing = up.find((site) => !backbone.isCutOff(site) && !found.includes(site));
    if (missing !== undefined)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'missing',
        rule: 'A site that reaches the data centres is found, a minute later at the latest (handout, The limits)',
        evidence: `${now}, ${since}; ${missing} is on the backbone, and is not found`,
        lookAt: 'when does a site regard itself as well, and does it advertise itself then?',
        picture: questionsOf(cluster, missing),
      });
  }
}

const questionsOf = (cluster: Cluster, node: string | undefined) =>
  lastCalls(cluster, {
    title: `of ${node ?? 'a withdrawn site'} to other sites`,
    pick: ({ from }) => from === node,
  });
