/**
 * Part F: the same invalid value, varied in one dimension at a time: a correction that misses the
 * cache, more keys, more servers, a slower database, and servers that crash during a repair. The
 * cache repair must still serve its purpose.
 */
import type { Cluster } from 'faultlab';
import {
  crashQueryingServers,
  expectCacheFilled,
  expectFewQueries,
  restartServers,
  waitForDatabase,
} from '../checks/episodes.ts';
import { FRESH_WITHIN_MS } from '../checks/limits.ts';
import { monitoredSite, WINDOW_MS } from '../checks/pages.ts';
import type { Site } from '../checks/site.ts';
import type { CacheRepairContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';

const WARM_UP_MS = 60_000;
const INVALID_DURATION_MS = 60_000;
/** This is long enough to catch a server that still uses an outdated value. */
const OBSERVE_AFTER_MS = FRESH_WITHIN_MS + 20_000;

interface InvalidValueOptions {
  readonly settings?: Partial<Settings>;
  /** Whether the correction is pushed to the cache, too. */
  readonly inCache?: boolean;
}

/** The scenario of most of part F: an invalid value comes and goes, and no visitor notices. */
export function survivesInvalidValue({ settings = {}, inCache = true }: InvalidValueOptions = {}) {
  return (cluster: Cluster<CacheRepairContract>): void => {
    const site = monitoredSite(cluster, settings);
    cluster.run(WARM_UP_MS);
    const { queries } = site;
    publishAndCorrect(cluster, site, { inCache });
    const queriesPerS =
      (site.queries - queries) / ((INVALID_DURATION_MS + OBSERVE_AFTER_MS) / 1000);
    cluster.reportMetric(
      `${queriesPerS.toFixed(2)} queries a second, of ${site.capacityPerS} that can be done`,
    );
  };
}

function publishAndCorrect(
  cluster: Cluster<CacheRepairContract>,
  site: Site,
  correction: { inCache?: boolean },
): void {
  site.publishInvalid();
  cluster.run(INVALID_DURATION_MS);
  site.publishValid(correction);
  cluster.run(OBSERVE_AFTER_MS);
  expectCacheFilled(cluster);
}

/** A server may go down while it repairs; another must take over. */
export function survivesCrashes(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster);
  cluster.run(WARM_UP_MS);
  crashQueryingServers(cluster, Number.POSITIVE_INFINITY);
  site.publishInvalid();
  cluster.run(100_000);
  site.publishValid({ inCache: false });
  cluster.run(OBSERVE_AFTER_MS);
  expectCacheFilled(cluster);
  cluster.sometimes('somebody was lost while it repaired', site.crashedServers.length > 0);
  restartServers(cluster, site.crashedServers);
  cluster.run(OBSERVE_AFTER_MS);
}

/** Nobody corrects the value for minutes, and for a part of them queries get no answer. */
export function survivesLongFault(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster);
  cluster.run(2 * WINDOW_MS);
  site.publishInvalid();
  cluster.run(2 * WINDOW_MS);
  site.injectFault({ do: 'stop-database', atMs: cluster.nowMs, forMs: 4 * WINDOW_MS });
  cluster.run(200_000);
  site.publishValid({ inCache: false });
  cluster.run(OBSERVE_AFTER_MS);
  // This correction comes soon after the failed queries, while a long backoff still lasts.
  site.publishInvalid();
  site.injectFault({ do: 'stop-database', atMs: cluster.nowMs, forMs: WINDOW_MS });
  waitForDatabase(cluster, site);
  site.publishValid({ inCache: false });
  cluster.run(OBSERVE_AFTER_MS);
  expectCacheFilled(cluster);
}

/**
 * The purpose of the cache repair: the cache is damaged or empty, and the database has the right
 * value.
 */
export function refillsCache(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster);
  cluster.run(WARM_UP_MS);
  site.corruptCache();
  site.publishValid({ inCache: false });
  cluster.run(OBSERVE_AFTER_MS);
  expectCacheFilled(cluster);
  site.stopCache(2000);
  site.publishValid({ inCache: false });
  cluster.run(OBSERVE_AFTER_MS);
  expectCacheFilled(cluster);
  cluster.runCase('an invalid value is published', () => publishAndCorrect(cluster, site, {}));
}

/**
 * In normal operation changes are followed, and the database is idle. The scenario then publishes
 * an invalid value.
 */
export function normalOperation(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster);
  expectFewQueries(cluster, () => {
    for (let i = 0; i < 3; i++) {
      cluster.run(WARM_UP_MS);
      site.publishValid();
    }
    cluster.run(WARM_UP_MS);
  });
  cluster.runCase('an invalid value is published', () => publishAndCorrect(cluster, site, {}));
}
