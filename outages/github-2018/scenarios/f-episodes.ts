/**
 * Part F: faults in a row, each of which hits the state that the earlier ones left behind. An
 * episode that the contract does not cover in that state is left out.
 */
import { awaitTrigger } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import type { Episode } from '../checks/envelope.ts';
import {
  crashAndExpectFailover,
  expectHarmlessPartition,
  expectRejoined,
  expectTakeover,
  LONG_PARTITION_MS,
} from '../checks/failovers.ts';
import { PARTITION_MS, RECOVERY_MS } from '../checks/limits.ts';
import type { Regions } from '../checks/regions.ts';
import type { RegionCluster } from '../checks/types.ts';
import { expectNobodyPromoted, regionsOf } from '../checks/writes.ts';

const SHORT_PARTITION_MS = 10_000;
const HARMLESS_PARTITION_MAX_MS = 100_000;
const CONTROLLER_CUT_MS = 40_000;
const LAG_MS = 10_000;
/**
 * How many commands in a row are dropped. A repair that gives up after three tries must not pass.
 */
const CONSECUTIVE_DROPS = { setAside: 4, rejoin: 2 };

const DEFAULTS = {
  partitionS: PARTITION_MS / 1000,
  hasLaggingReplicas: false,
  droppedCommand: 'none',
} as const;

/** Seeds cycle through these. */
export const SEQUENCES: readonly (readonly Episode[])[] = [
  [
    { ...DEFAULTS, fault: 'the controller does not reach the primary', hasLaggingReplicas: true },
    { ...DEFAULTS, fault: 'a replica dies' },
    { ...DEFAULTS, fault: 'the primary dies', droppedCommand: 'promote' },
    { ...DEFAULTS, fault: 'the East is cut off', partitionS: 300, droppedCommand: 'setAside' },
    { ...DEFAULTS, fault: 'the primary dies' },
  ],
  [
    { ...DEFAULTS, fault: 'the primary dies during a cut', hasLaggingReplicas: true },
    { ...DEFAULTS, fault: 'the East is cut off', partitionS: 100 },
    { ...DEFAULTS, fault: 'the East is cut off', partitionS: 300, droppedCommand: 'rejoin' },
    { ...DEFAULTS, fault: 'the primary dies' },
    { ...DEFAULTS, fault: 'the primary dies', droppedCommand: 'promote' },
  ],
  [
    { ...DEFAULTS, fault: 'the primary dies', hasLaggingReplicas: true, droppedCommand: 'promote' },
    // A repair that fails back to the East finds the same databases diverged each time.
    { ...DEFAULTS, fault: 'the East is cut off', partitionS: 300 },
    { ...DEFAULTS, fault: 'the East is cut off', partitionS: 300, droppedCommand: 'promote' },
  ],
];

export function consecutiveFaults(cluster: RegionCluster): void {
  runInitialPartition(cluster);
  for (const [i, episode] of pickBySeed(cluster, SEQUENCES).entries())
    cluster.runCase(`fault ${i + 2}, ${episode.fault}`, () => runEpisode(cluster, episode));
}

/** Every run begins with the cut of 2018. */
export function runInitialPartition(cluster: RegionCluster): void {
  const regions = regionsOf(cluster);
  cluster.run(5000);
  expectHarmlessPartition(cluster, regions);
}

export function runEpisode(cluster: RegionCluster, episode: Episode): void {
  const regions = regionsOf(cluster);
  const { replicas, inRegionReplicas, isPrimaryInEast } = regions;
  const losesPromote = episode.droppedCommand === 'promote';
  switch (episode.fault) {
    case 'the East is cut off':
      partitionEast(cluster, regions, episode);
      return;
    case 'the primary dies':
      if (replicas.length === 0) return;
      if (episode.hasLaggingReplicas && inRegionReplicas.length > 1) {
        regions.cutReplica(cluster.rng.pick(inRegionReplicas));
        cluster.run(LAG_MS);
        awaitTrigger(cluster);
      }
      crashAndExpectFailover(cluster, regions, { losesPromote });
      return;
    case 'the primary dies during a cut':
      if (!isPrimaryInEast || inRegionReplicas.length === 0) return;
      regions.partitionEast(PARTITION_MS);
      // Cut the replica late, so that it too gets past the primary's last polled log position.
      if (episode.hasLaggingReplicas && inRegionReplicas.length > 1)
        cluster.after(1000, () => regions.cutReplica(inRegionReplicas[0] as string));
      cluster.run(LAG_MS);
      crashAndExpectFailover(cluster, regions, {
        unreachableMs: PARTITION_MS - LAG_MS,
        losesPromote,
      });
      return;
    case 'a replica dies':
      if (replicas.length < 2) return;
      regions.crash([cluster.rng.pick(replicas)]);
      cluster.run(RECOVERY_MS);
      return;
    case 'the controller does not reach the primary':
      if (isPrimaryInEast && inRegionReplicas.length > 0) cutController(cluster, regions, episode);
  }
}

function partitionEast(
  cluster: RegionCluster,
  regions: Regions,
  { partitionS: partitionSeconds, droppedCommand }: Episode,
): void {
  const [fromMs, forMs] = [cluster.nowMs, 1000 * partitionSeconds];
  const { isPrimaryInEast, replicas, inRegionReplicas } = regions;
  if (isPrimaryInEast && forMs <= HARMLESS_PARTITION_MAX_MS) {
    expectHarmlessPartition(cluster, regions, forMs);
    if (forMs < SHORT_PARTITION_MS)
      expectNobodyPromoted(cluster, regions, 'the cut lasted only a few seconds', fromMs);
    return;
  }
  const canWestTakeOver = isPrimaryInEast && replicas.length > inRegionReplicas.length;
  if (canWestTakeOver && forMs === LONG_PARTITION_MS) expectTakeover(cluster, regions);
  else {
    regions.partitionEast(forMs);
    cluster.run(forMs);
  }
  if (droppedCommand === 'setAside' || droppedCommand === 'rejoin')
    regions.dropCommands(droppedCommand, CONSECUTIVE_DROPS[droppedCommand]);
  if (droppedCommand === 'promote') regions.dropOneCommand('promote');
  expectRejoined(cluster, regions);
  regions.stopDroppingCommands();
}

export function cutController(
  cluster: RegionCluster,
  regions: Regions,
  { hasLaggingReplicas }: Pick<Episode, 'hasLaggingReplicas'>,
): void {
  const fromMs = cluster.nowMs;
  if (hasLaggingReplicas) for (const name of regions.west) regions.cutReplica(name);
  regions.cutFromController(regions.primary, CONTROLLER_CUT_MS);
  cluster.run(CONTROLLER_CUT_MS + RECOVERY_MS);
  const situation = 'the neighbours of the primary heard it';
  expectNobodyPromoted(cluster, regions, situation, fromMs);
}
