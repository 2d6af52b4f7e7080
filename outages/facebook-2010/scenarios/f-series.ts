/** Part F: faults that recur, overlap, or hit only some of the values. */
import type { Cluster } from 'faultlab';
import { caseOf } from '../../../labs/kit/cases.ts';
import { DEFAULT_SITE, SLOW_DATABASE } from '../checks/envelope.ts';
import {
  type Episode,
  expectCacheFilled,
  expectNormalAgain,
  restartServers,
  runEpisode,
} from '../checks/episodes.ts';
import { monitoredSite, WINDOW_MS } from '../checks/pages.ts';
import { FRESH_WITHIN_MS, makeKeys } from '../checks/site.ts';
import type { CacheRepairContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';

interface Series {
  readonly settings: Partial<Settings>;
  readonly episodes: readonly Episode[];
}

const episode = (
  trouble: Episode['trouble'],
  seconds: number,
  meanwhile: Episode['meanwhile'] = 'nothing',
): Episode => ({ trouble, meanwhile, seconds });

const IN_DATABASE_ONLY = 'one that is corrected in the database only';

/** The last value stays invalid for longer than the usual time to live of ten minutes. */
export const CORRECTIONS: readonly Series[] = [
  {
    ...DEFAULT_SITE,
    episodes: [
      episode(IN_DATABASE_ONLY, 1),
      episode('a new value', 1),
      episode(IN_DATABASE_ONLY, 60),
      episode('one that a damaged cache misses', 1),
      episode(IN_DATABASE_ONLY, 4),
    ],
  },
  { ...SLOW_DATABASE, episodes: [episode('an invalid value', 4), episode(IN_DATABASE_ONLY, 620)] },
];

export const DOUBLE_FAULTS: readonly Series[] = [
  {
    ...DEFAULT_SITE,
    episodes: [
      episode('an invalid value', 60, 'the cache stops'),
      episode(IN_DATABASE_ONLY, 60, 'the database stops'),
      episode('a damaged cache', 1),
      episode('an empty cache', 1),
    ],
  },
  {
    ...SLOW_DATABASE,
    episodes: [
      episode('an empty cache', 60, 'the database stops'),
      episode(IN_DATABASE_ONLY, 20, 'four times the pages'),
      episode('a damaged cache', 20, 'up to four web servers crash as they query'),
      episode(IN_DATABASE_ONLY, 4, 'the cache stops'),
    ],
  },
  {
    ...SLOW_DATABASE,
    episodes: [
      episode('a damaged cache', 60, 'the cache stops'),
      episode('a damaged cache', 20, 'the database stops'),
      episode('one that a damaged cache misses', 1),
      episode('an empty cache', 60, 'up to four web servers crash as they query'),
      episode('an invalid value', 20, 'the database stops'),
    ],
  },
];

/** Seeds cycle through the series. Each ends with a restart of all web servers. */
export function survivesSeries(series: readonly Series[]) {
  return (cluster: Cluster<CacheRepairContract>): void => {
    const { settings, episodes } = caseOf(cluster, series);
    const site = monitoredSite(cluster, settings);
    cluster.run(WINDOW_MS);
    for (const each of episodes) runEpisode(cluster, each);
    expectNormalAgain(cluster);
    restartServers(cluster, site.servers);
    runEpisode(cluster, episode('an invalid value', 4));
  };
}

/** A few values stay invalid, while the others are lost, changed or corrected. */
function someStayInvalid(cluster: Cluster<CacheRepairContract>): void {
  const keys = makeKeys(20);
  const [uncorrected, corrected, changed] = [keys.slice(0, 3), keys.slice(3, 6), keys.slice(6, 9)];
  const site = monitoredSite(cluster, { keys });
  cluster.run(WINDOW_MS);
  site.stopCache(2000);
  cluster.run(2000);
  expectCacheFilled(cluster);
  cluster.run(WINDOW_MS);
  site.publishInvalid({ keys: uncorrected });
  cluster.run(WINDOW_MS);
  site.publishInvalid({ keys: corrected });
  cluster.run(2 * WINDOW_MS);
  site.publishValid({ keys: corrected, inCache: false });
  site.publishValid({ keys: changed });
  cluster.run(FRESH_WITHIN_MS + 2 * WINDOW_MS);
}

/** Twenty keys multiply the per-key cost of a repair during another fault. */
function allAreLost(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster, { keys: makeKeys(20) });
  cluster.run(WINDOW_MS);
  runEpisode(cluster, episode('an empty cache', 20, 'the cache stops'));
  runEpisode(cluster, episode('a damaged cache', 20, 'the database stops'));
  restartServers(cluster, site.servers);
  runEpisode(cluster, episode('an invalid value', 10, 'four times the pages'));
}

export const TWENTY_VALUES = [someStayInvalid, allAreLost];

export function valuesAreIndependent(cluster: Cluster<CacheRepairContract>): void {
  caseOf(cluster, TWENTY_VALUES)(cluster);
}
