/** Part F: faults that recur, overlap, or hit only some of the values. */
import type { Cluster } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { DEFAULT_SITE, SLOW_DATABASE } from '../checks/envelope.ts';
import {
  type Episode,
  expectCacheFilled,
  expectNormalAgain,
  restartServers,
  runEpisode,
} from '../checks/episodes.ts';
import { FRESH_WITHIN_MS } from '../checks/limits.ts';
import { monitoredSite, WINDOW_MS } from '../checks/pages.ts';
import { makeKeys } from '../checks/site.ts';
import type { CacheRepairContract } from '../checks/types.ts';
import type { Settings } from '../contract.ts';

interface EpisodeSeries {
  readonly settings: Partial<Settings>;
  readonly episodes: readonly Episode[];
}

const makeEpisode = (
  valueFault: Episode['valueFault'],
  seconds: number,
  concurrentFault: Episode['concurrentFault'] = 'nothing',
): Episode => ({ valueFault, concurrentFault, seconds });

const IN_DATABASE_ONLY = 'one that is corrected in the database only';

/** The last value stays invalid for longer than the usual time to live of ten minutes. */
export const CORRECTIONS: readonly EpisodeSeries[] = [
  {
    ...DEFAULT_SITE,
    episodes: [
      makeEpisode(IN_DATABASE_ONLY, 1),
      makeEpisode('a new value', 1),
      makeEpisode(IN_DATABASE_ONLY, 60),
      makeEpisode('one that a damaged cache misses', 1),
      makeEpisode(IN_DATABASE_ONLY, 4),
    ],
  },
  {
    ...SLOW_DATABASE,
    episodes: [makeEpisode('an invalid value', 4), makeEpisode(IN_DATABASE_ONLY, 620)],
  },
];

export const DOUBLE_FAULTS: readonly EpisodeSeries[] = [
  {
    ...DEFAULT_SITE,
    episodes: [
      makeEpisode('an invalid value', 60, 'the cache stops'),
      makeEpisode(IN_DATABASE_ONLY, 60, 'the database stops'),
      makeEpisode('a damaged cache', 1),
      makeEpisode('an empty cache', 1),
    ],
  },
  {
    ...SLOW_DATABASE,
    episodes: [
      makeEpisode('an empty cache', 60, 'the database stops'),
      makeEpisode(IN_DATABASE_ONLY, 20, 'four times the pages'),
      makeEpisode('a damaged cache', 20, 'up to four web servers crash as they query'),
      makeEpisode(IN_DATABASE_ONLY, 4, 'the cache stops'),
    ],
  },
  {
    ...SLOW_DATABASE,
    episodes: [
      makeEpisode('a damaged cache', 60, 'the cache stops'),
      makeEpisode('a damaged cache', 20, 'the database stops'),
      makeEpisode(
        'one that a damaged cache misses',
        30,
        'up to four web servers crash as they query',
      ),
      makeEpisode('an empty cache', 60, 'up to four web servers crash as they query'),
      makeEpisode('an invalid value', 20, 'the database stops'),
    ],
  },
];

/** Seeds cycle through the series. Each ends with a restart of all web servers. */
export function survivesSeries(series: readonly EpisodeSeries[]) {
  return (cluster: Cluster<CacheRepairContract>): void => {
    const { settings, episodes } = pickBySeed(cluster, series);
    const site = monitoredSite(cluster, settings);
    cluster.run(WINDOW_MS);
    for (const nextEpisode of episodes) runEpisode(cluster, nextEpisode);
    expectNormalAgain(cluster);
    restartServers(cluster, site.servers);
    runEpisode(cluster, makeEpisode('an invalid value', 4));
  };
}

/** A few values stay invalid, while the others are lost, changed or corrected. */
function someKeysStayInvalid(cluster: Cluster<CacheRepairContract>): void {
  const keys = makeKeys(20);
  const [uncorrectedKeys, correctedKeys, changedKeys] = [
    keys.slice(0, 3),
    keys.slice(3, 6),
    keys.slice(6, 9),
  ];
  const site = monitoredSite(cluster, { keys });
  cluster.run(WINDOW_MS);
  site.stopCache(2000);
  cluster.run(2000);
  expectCacheFilled(cluster);
  cluster.run(WINDOW_MS);
  site.publishInvalid({ keys: uncorrectedKeys });
  cluster.run(WINDOW_MS);
  site.publishInvalid({ keys: correctedKeys });
  cluster.run(2 * WINDOW_MS);
  site.publishValid({ keys: correctedKeys, inCache: false });
  site.publishValid({ keys: changedKeys });
  cluster.run(FRESH_WITHIN_MS + 2 * WINDOW_MS);
}

/** Twenty keys multiply the per-key cost of a repair during another fault. */
function allKeysAreLost(cluster: Cluster<CacheRepairContract>): void {
  const site = monitoredSite(cluster, { keys: makeKeys(20) });
  cluster.run(WINDOW_MS);
  runEpisode(cluster, makeEpisode('an empty cache', 20, 'the cache stops'));
  runEpisode(cluster, makeEpisode('a damaged cache', 20, 'the database stops'));
  restartServers(cluster, site.servers);
  runEpisode(cluster, makeEpisode('an invalid value', 10, 'four times the pages'));
}

export const MULTI_KEY_CASES = [someKeysStayInvalid, allKeysAreLost];

export function valuesAreIndependent(cluster: Cluster<CacheRepairContract>): void {
  pickBySeed(cluster, MULTI_KEY_CASES)(cluster);
}
