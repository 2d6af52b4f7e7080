/**
 * Part F: the same invalid value, varied in one dimension at a time: a correction that misses the
 * cache, more keys, more servers, a slower database, and servers that crash during a repair. The
 * cache repair must still serve its purpose.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { FRESH_WITHIN_MS, Site } from '../checks/site.ts';
import type { CacheRepairContract } from '../checks/types.ts';
import { isValid, type Settings } from '../contract.ts';
import { askWhyOutdated, lastRepairCalls } from '../feedback/evidence.ts';

const WARM_UP_MS = 60_000;
const INVALID_MS = 60_000;
/** This is long enough to catch a server that still uses an outdated value. */
const OBSERVE_AFTER_MS = FRESH_WITHIN_MS + 20_000;
const WINDOW_MS = 10_000;
const HEALTHY_SHARE = 0.99;
const LOAD_MAX = 0.8;
const NORMAL_QUERIES_PER_S = 0.5;
/** This many web servers are lost while they ask for a value. */
const CRASHES = 4;

interface InvalidValueOptions {
  readonly settings?: Partial<Settings>;
  /** Whether the correction is pushed to the cache, too. */
  readonly inCache?: boolean;
}

/** The scenario of most of part F: an invalid value comes and goes, and no visitor notices. */
export function survivesInvalidValue({ settings = {}, inCache = true }: InvalidValueOptions = {}) {
  return (cluster: Cluster<CacheRepairContract>): void => {
    const site = new Site(cluster, settings);
    runChecked(cluster, site, WARM_UP_MS);
    const { queries } = site;
    publishAndCorrect(cluster, site, { inCache });
    const perS = (site.queries - queries) / ((INVALID_MS + OBSERVE_AFTER_MS) / 1000);
    cluster.reportMetric(
      `${perS.toFixed(2)} queries a second, of ${site.capacityPerS} that can be done`,
    );
  };
}

function publishAndCorrect(
  cluster: Cluster<CacheRepairContract>,
  site: Site,
  correction: { inCache?: boolean },
): void {
  site.publishInvalid();
  runChecked(cluster, site, INVALID_MS);
  site.publishValid(correction);
  runChecked(cluster, site, OBSERVE_AFTER_MS);
}

/** A server may go down while it repairs; another must take over. */
export function survivesCrashes(cluster: Cluster<CacheRepairContract>): void {
  const site = new Site(cluster);
  runChecked(cluster, site, WARM_UP_MS);
  const lost = new Set<string>();
  cluster.filter(({ kind, method, from }) => {
    const isRepair = kind === 'request' && method === 'query' && lost.size < CRASHES;
    if (!isRepair || lost.has(from)) return undefined;
    lost.add(from);
    cluster.after(1, () => {
      cluster.markChart(`${from} goes down while it waits for the database`);
      cluster.crash(from);
    });
    return undefined;
  });
  site.publishInvalid();
  runChecked(cluster, site, 100_000);
  site.publishValid({ inCache: false });
  runChecked(cluster, site, OBSERVE_AFTER_MS);
  cluster.sometimes('somebody was lost while it repaired', lost.size > 0);
  cluster.markChart('the lost servers are back');
  for (const server of lost) site.restart(server);
  runChecked(cluster, site, OBSERVE_AFTER_MS);
}

/** Nobody corrects the value for minutes, and for a part of them queries get no answer. */
export function survivesLongFault(cluster: Cluster<CacheRepairContract>): void {
  const site = new Site(cluster);
  runChecked(cluster, site, 2 * WINDOW_MS);
  site.publishInvalid();
  runChecked(cluster, site, 2 * WINDOW_MS);
  site.injectFault({ do: 'stop-database', atMs: cluster.nowMs, forMs: 4 * WINDOW_MS });
  runChecked(cluster, site, 200_000);
  site.publishValid({ inCache: false });
  runChecked(cluster, site, OBSERVE_AFTER_MS);
}

/**
 * The purpose of the cache repair: the cache is damaged or empty, and the database has the right
 * value.
 */
export function refillsCache(cluster: Cluster<CacheRepairContract>): void {
  const site = new Site(cluster);
  runChecked(cluster, site, WARM_UP_MS);
  site.damageCache();
  site.publishValid({ inCache: false });
  runChecked(cluster, site, OBSERVE_AFTER_MS);
  site.stopCache(2000);
  site.publishValid({ inCache: false });
  runChecked(cluster, site, OBSERVE_AFTER_MS);
  publishAndCorrect(cluster, site, {});
}

/**
 * In normal operation changes are followed, and the database is idle. The scenario then publishes
 * an invalid value.
 */
export function normalOperation(cluster: Cluster<CacheRepairContract>): void {
  const site = new Site(cluster);
  for (let i = 0; i < 3; i++) {
    runChecked(cluster, site, WARM_UP_MS);
    site.publishValid();
  }
  runChecked(cluster, site, WARM_UP_MS);
  const perS = (1000 * site.queries) / cluster.nowMs;
  if (perS > NORMAL_QUERIES_PER_S)
    cluster.fail({
      kind: 'liveness',
      ruleId: 'calm-cost',
      rule: `In normal operation there are at most ${NORMAL_QUERIES_PER_S} queries a second (handout, The limits)`,
      evidence: `${perS.toFixed(2)} queries a second, with nothing to repair`,
      lookAt: 'who asks the database although the cache has a valid value?',
      picture: lastRepairCalls(cluster),
    });
  publishAndCorrect(cluster, site, {});
}

/** Runs for `ms`, and checks every ten seconds the rules that hold at all times. */
function runChecked(cluster: Cluster<CacheRepairContract>, site: Site, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    const { pages, pagesMade, queries } = site;
    cluster.run(WINDOW_MS);
    expectFresh(cluster, site);
    const pageCount = site.pages - pages;
    const share = (site.pagesMade - pagesMade) / Math.max(1, pageCount);
    if (share < HEALTHY_SHARE)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'pages-missing',
        rule: `${percent(HEALTHY_SHARE)} of the pages can be made at all times (handout, The limits)`,
        evidence: `in the 10 s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(share)} of ${pageCount} pages were made; the database got ${((site.queries - queries) / 10).toFixed(1)} queries a second, and can do ${site.capacityPerS}`,
        lookAt:
          'what could a web server make the page with while there is no valid value to be had?',
        picture: lastRepairCalls(cluster),
      });
    const perS = (1000 * (site.queries - queries)) / WINDOW_MS;
    if (perS > LOAD_MAX * site.capacityPerS)
      cluster.fail({
        kind: 'liveness',
        ruleId: 'database-load',
        rule: `The database gets at most ${percent(LOAD_MAX)} of the queries that it can do (handout, The limits)`,
        evidence: `in the 10 s before ${formatRoundedSeconds(cluster.nowMs)} it got ${perS.toFixed(1)} queries a second, and can do ${site.capacityPerS}`,
        lookAt: 'how many web servers try to repair the same key, and how often does each of them?',
        picture: lastRepairCalls(cluster),
      });
  }
}

function expectFresh(cluster: Cluster<CacheRepairContract>, site: Site): void {
  const bad = site.badPage;
  if (bad === undefined) return;
  const { server, key, value, newest, staleForMs } = bad;
  const isOld = staleForMs > 0;
  const used = `${server} has made a page with ${key} = ${value.limit} (version ${value.version})`;
  cluster.fail({
    kind: 'safety',
    ruleId: isOld ? 'outdated' : 'invalid-used',
    rule: isOld
      ? `A page is not made with a value that was replaced more than ${formatRoundedSeconds(FRESH_WITHIN_MS)} ago (handout, The limits)`
      : 'A page is only made with a valid value that was published (handout, The limits)',
    evidence: isOld
      ? `${used}, which version ${newest.version} had replaced ${formatRoundedSeconds(staleForMs)} earlier`
      : `${used}; the last valid one is ${newest.limit} (version ${newest.version})`,
    lookAt: isOld
      ? askWhyOutdated(bad)
      : isValid(value)
        ? 'nobody has published this value for this key: where does it come from?'
        : 'is each value checked, from the cache and from the database?',
    picture: lastRepairCalls(cluster),
  });
}
