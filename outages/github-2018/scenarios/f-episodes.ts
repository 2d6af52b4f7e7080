/**
 * Part F: faults in a row, each of which hits the state that the earlier ones left behind. An
 * episode that the contract does not cover in that state is left out.
 */
import type { Episode } from '../checks/envelope.ts';
import {
  CUT_MS,
  crashAndExpectFailover,
  expectHarmlessCut,
  expectRejoined,
  expectTakeover,
  LONG_CUT_MS,
} from '../checks/failovers.ts';
import { type Regions, regionsOf } from '../checks/regions.ts';
import type { RegionCluster } from '../checks/types.ts';
import { expectNobodyPromoted, runChecked, SETTLED_MS } from '../checks/writes.ts';

const SHORT_CUT_MS = 10_000;
const HARMLESS_CUT_MAX_MS = 100_000;
const CONTROLLER_CUT_MS = 40_000;
const LAG_MS = 10_000;
/**
 * How many commands in a row are dropped. A repair that gives up after three tries must not pass.
 */
const LOST_IN_A_ROW = { setAside: 4, rejoin: 2 };

const DEFAULTS = { cutS: CUT_MS / 1000, hasLaggards: false, lostOrder: 'none' } as const;

/** Seeds cycle through these. */
const SEQUENCES: readonly (readonly Episode[])[] = [
  [
    { ...DEFAULTS, fault: 'the controller does not reach the primary', hasLaggards: true },
    { ...DEFAULTS, fault: 'a replica dies' },
    { ...DEFAULTS, fault: 'the primary dies', lostOrder: 'promote' },
    { ...DEFAULTS, fault: 'the East is cut off', cutS: 300, lostOrder: 'setAside' },
    { ...DEFAULTS, fault: 'the primary dies' },
  ],
  [
    { ...DEFAULTS, fault: 'the primary dies during a cut' },
    { ...DEFAULTS, fault: 'the East is cut off', cutS: 100 },
    { ...DEFAULTS, fault: 'the East is cut off', cutS: 300, lostOrder: 'rejoin' },
    { ...DEFAULTS, fault: 'the primary dies' },
    { ...DEFAULTS, fault: 'the primary dies', lostOrder: 'promote' },
  ],
];

export function faultsInARow(cluster: RegionCluster): void {
  begin(cluster);
  for (const episode of SEQUENCES[cluster.seed % SEQUENCES.length] ?? []) play(cluster, episode);
}

/** Every run begins with the cut of 2018. */
export function begin(cluster: RegionCluster): void {
  const regions = regionsOf(cluster);
  runChecked(cluster, regions, 5000);
  expectHarmlessCut(cluster, regions);
}

export function play(cluster: RegionCluster, episode: Episode): void {
  const regions = regionsOf(cluster);
  const { replicas, neighbours, isPrimaryInEast } = regions;
  const losesPromote = episode.lostOrder === 'promote';
  switch (episode.fault) {
    case 'the East is cut off':
      cutEast(cluster, regions, episode);
      return;
    case 'the primary dies':
      if (replicas.length === 0) return;
      if (episode.hasLaggards && neighbours.length > 1) {
        regions.cutReplica(cluster.draw.pick(neighbours));
        runChecked(cluster, regions, LAG_MS);
      }
      crashAndExpectFailover(cluster, regions, { losesPromote });
      return;
    case 'the primary dies during a cut':
      if (!isPrimaryInEast || neighbours.length === 0) return;
      regions.cutEast(CUT_MS);
      runChecked(cluster, regions, LAG_MS);
      crashAndExpectFailover(cluster, regions, { unseenMs: CUT_MS - LAG_MS, losesPromote });
      return;
    case 'a replica dies':
      if (replicas.length < 2) return;
      regions.crash([cluster.draw.pick(replicas)]);
      runChecked(cluster, regions, SETTLED_MS);
      return;
    case 'the controller does not reach the primary':
      if (isPrimaryInEast && neighbours.length > 0) cutController(cluster, regions, episode);
  }
}

function cutEast(cluster: RegionCluster, regions: Regions, { cutS, lostOrder }: Episode): void {
  const [fromMs, forMs] = [cluster.nowMs, 1000 * cutS];
  const { isPrimaryInEast, replicas, neighbours } = regions;
  if (isPrimaryInEast && forMs <= HARMLESS_CUT_MAX_MS) {
    expectHarmlessCut(cluster, regions, forMs);
    if (forMs < SHORT_CUT_MS)
      expectNobodyPromoted(cluster, regions, 'A cut of a few seconds is', fromMs);
    return;
  }
  const canWestTakeOver = isPrimaryInEast && replicas.length > neighbours.length;
  if (canWestTakeOver && forMs === LONG_CUT_MS) expectTakeover(cluster, regions);
  else {
    regions.cutEast(forMs);
    runChecked(cluster, regions, forMs);
  }
  if (lostOrder === 'setAside' || lostOrder === 'rejoin')
    regions.dropCommands(lostOrder, LOST_IN_A_ROW[lostOrder]);
  expectRejoined(cluster, regions);
  regions.stopDroppingCommands();
}

function cutController(cluster: RegionCluster, regions: Regions, { hasLaggards }: Episode): void {
  const fromMs = cluster.nowMs;
  if (hasLaggards) for (const name of regions.west) regions.cutReplica(name);
  regions.cutFromController(regions.primary, CONTROLLER_CUT_MS);
  runChecked(cluster, regions, CONTROLLER_CUT_MS + SETTLED_MS);
  const situation = 'While its neighbours hear the primary, others that do not are';
  expectNobodyPromoted(cluster, regions, situation, fromMs);
}
