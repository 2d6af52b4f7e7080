/**
 * Part F's checks on pages and database load. They are monitored for the whole run, so that they
 * hold whatever a scenario does to the site.
 */
import { type Cluster, limitCounters, limitRate, withChecks } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { checkEvery } from '../../../labs/kit/watch.ts';
import { isValid, type Settings } from '../contract.ts';
import { clauses } from './clauses.ts';
import { hintForStaleValue } from './evidence.ts';
import { Site } from './site.ts';
import type { CacheRepairContract } from './types.ts';

export const WINDOW_MS = 10_000;
const SAMPLE_MS = 1000;
const HEALTHY_SHARE = 0.99;
const LOAD_MAX = 0.8;

type SiteCluster = Cluster<CacheRepairContract>;

/** The site of this run. The first call sets it up, and starts checking the values of its pages. */
export function monitoredSite(cluster: SiteCluster, settings: Partial<Settings> = {}): Site {
  return cluster.state('site', () => {
    const site = new Site(cluster, settings);
    checkEvery(cluster, SAMPLE_MS, () => expectNoBadPage(cluster, site));
    return site;
  });
}

/** The clauses, with the limits on failed pages and on queries. */
export const monitoredClauses = withChecks(clauses, {
  pagesMissing: {
    since: 'F1',
    monitor: limitCounters({
      countersOf(cluster: SiteCluster) {
        const { pages, pagesServed, queries } = monitoredSite(cluster);
        return { pages, pagesServed, queries };
      },
      perMs: WINDOW_MS,
      everyMs: SAMPLE_MS,
      judge(cluster, { pages, pagesServed, queries }) {
        const share = pagesServed / Math.max(1, pages);
        if (share >= HEALTHY_SHARE) return undefined;
        return {
          evidence: `in the 10 s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(share)} of ${pages} pages were made; the database got ${((1000 * queries) / WINDOW_MS).toFixed(1)} queries a second, and can do ${monitoredSite(cluster).capacityPerS}`,
          about: { sinceMs: cluster.nowMs - WINDOW_MS },
        };
      },
    }),
  },
  databaseLoad: {
    since: 'F1',
    monitor: limitRate<CacheRepairContract>({
      what: 'queries',
      count: ({ kind, method }) => kind === 'request' && method === 'query',
      max: (cluster) => (LOAD_MAX * monitoredSite(cluster).capacityPerS * WINDOW_MS) / 1000,
      perMs: WINDOW_MS,
      of: 'cluster',
    }),
  },
});

function expectNoBadPage(cluster: SiteCluster, site: Site): void {
  const badPage = site.badPage;
  if (badPage === undefined) return;
  const { server, key, value, newestValue, staleForMs } = badPage;

  const pageDescription = `${server} has made a page with ${key} = ${value.limit} (version ${value.version})`;
  const about = { nodes: [server], keys: [key, `${value.version}`] };
  if (staleForMs > 0)
    cluster.violate(
      clauses.outdated,
      `${pageDescription}, which version ${newestValue.version} had replaced ${formatRoundedSeconds(staleForMs)} earlier`,
      { hint: hintForStaleValue(badPage), about },
    );
  const hint = isValid(value)
    ? 'nobody has published this value for this key: where does it come from?'
    : 'is each value checked, from the cache and from the database?';
  cluster.violate(
    clauses.invalidUsed,
    `${pageDescription}; the last valid one is ${newestValue.limit} (version ${newestValue.version})`,
    { hint, about },
  );
}
