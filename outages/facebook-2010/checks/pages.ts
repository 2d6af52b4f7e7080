/**
 * Part F's checks on pages and database load. They are monitored for the whole run, so that they
 * hold whatever a scenario does to the site.
 */
import type { Cluster } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { checkEvery } from '../../../labs/kit/watch.ts';
import { isValid, type Settings } from '../contract.ts';
import { clauses } from './clauses.ts';
import { hintForStaleValue } from './evidence.ts';
import { Site } from './site.ts';
import type { CacheRepairContract } from './types.ts';

/** The limits hold for every window of this length that begins at a whole second. */
export const WINDOW_MS = 10_000;
const SAMPLE_MS = 1000;
const SAMPLES_PER_WINDOW = WINDOW_MS / SAMPLE_MS;
const HEALTHY_SHARE = 0.99;
const LOAD_MAX = 0.8;

type SiteCluster = Cluster<CacheRepairContract>;

/** Cumulative counters at `atMs`, or their deltas over the window that ends then. */
interface Counts extends Pick<Site, 'pages' | 'pagesServed' | 'queries'> {
  readonly atMs: number;
}

/** The site of this run. The first call sets it up, and starts monitoring it. */
export function monitoredSite(cluster: SiteCluster, settings: Partial<Settings> = {}): Site {
  return cluster.state('site', () => {
    const site = new Site(cluster, settings);
    monitorPages(cluster, site);
    return site;
  });
}

/** Runs on to the next check of the windows, so that the end of a run is checked too. */
export function finishWindow(cluster: SiteCluster): void {
  cluster.run(WINDOW_MS - (cluster.nowMs % WINDOW_MS) + 1);
}

/**
 * Windows are checked every ten seconds, latest first, so that a finding shows the full failure.
 */
function monitorPages(cluster: SiteCluster, site: Site): void {
  const samples: Counts[] = [];
  const sample = () => {
    const { pages, pagesServed, queries } = site;
    samples.push({ atMs: cluster.nowMs, pages, pagesServed, queries });
    expectNoBadPage(cluster, site);
    if ((samples.length - 1) % SAMPLES_PER_WINDOW === 0) {
      for (const window of windowsOf(samples.slice(-2 * SAMPLES_PER_WINDOW)).reverse()) {
        expectPagesServed(cluster, site, window);
        expectLoadWithinLimit(cluster, site, window, samples);
      }
    }
  };
  sample();
  checkEvery(cluster, SAMPLE_MS, sample);
}

function windowsOf(samples: readonly Counts[]): Counts[] {
  return samples.flatMap((start, i) => {
    const end = samples[i + SAMPLES_PER_WINDOW];
    if (end === undefined) return [];
    return {
      atMs: end.atMs,
      pages: end.pages - start.pages,
      pagesServed: end.pagesServed - start.pagesServed,
      queries: end.queries - start.queries,
    };
  });
}

const describeWindow = ({ atMs }: Counts) => `in the 10 s before ${formatRoundedSeconds(atMs)}`;
const queriesPerS = ({ queries }: Counts) => (1000 * queries) / WINDOW_MS;

function expectPagesServed(cluster: SiteCluster, site: Site, window: Counts): void {
  const share = window.pagesServed / Math.max(1, window.pages);
  if (share >= HEALTHY_SHARE) return;
  cluster.violate(
    clauses.pagesMissing,
    `${describeWindow(window)}, ${percent(share)} of ${window.pages} pages were made; the database got ${queriesPerS(window).toFixed(1)} queries a second, and can do ${site.capacityPerS}`,
    { about: { sinceMs: window.atMs - WINDOW_MS } },
  );
}

/**
 * When the overload began: the first of the consecutive seconds above the limit that lead up to
 * the window's busiest second.
 */
function excessStartMs(samples: readonly Counts[], window: Counts, limitPerS: number): number {
  const seconds = samples
    .filter(({ atMs }) => atMs < window.atMs)
    .map(({ atMs, queries }, i) => ({ atMs, queries: (samples[i + 1]?.queries ?? 0) - queries }));
  const busiest = seconds
    .slice(-SAMPLES_PER_WINDOW)
    .reduce((a, b) => (b.queries > a.queries ? b : a));
  const lastSecondWithinLimit = seconds.findLast(
    ({ atMs, queries }) => atMs < busiest.atMs && queries <= limitPerS,
  );
  return lastSecondWithinLimit === undefined ? 0 : lastSecondWithinLimit.atMs + SAMPLE_MS;
}

function expectLoadWithinLimit(
  cluster: SiteCluster,
  site: Site,
  window: Counts,
  samples: readonly Counts[],
): void {
  const limitPerS = LOAD_MAX * site.capacityPerS;
  if (queriesPerS(window) <= limitPerS) return;
  cluster.violate(
    clauses.databaseLoad,
    `${describeWindow(window)} it got ${queriesPerS(window).toFixed(1)} queries a second, and can do ${site.capacityPerS}`,
    { about: { sinceMs: excessStartMs(samples, window, limitPerS) } },
  );
}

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
