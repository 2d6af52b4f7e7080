/** The swarm: bad files, unusual good ones, new bots and lost edges, in any order. */
import { type Hunt, withTriggers } from 'faultlab';
import { episodes } from '../../../labs/kit/episodes.ts';
import { repairHunt } from '../../../labs/kit/outages.ts';
import { ENVELOPE, type Episode } from '../checks/envelope.ts';
import { withRareFeatures } from '../checks/files.ts';
import { FILE_EVERY_MS, networkOf } from '../checks/network.ts';
import type { EdgeCluster, FeatureFileContract } from '../checks/types.ts';
import { startWithNewPermissions } from '../checks/visitors.ts';
import {
  expectNewBotsDetected,
  RARE_WEIGHT,
  restoreFeatures,
  survivesBadFilesInARow,
} from './f-fix.ts';

/** A file that is this many versions old lets bots pass. */
const STALE_AFTER_FILES = 6;

export const randomFaults = episodes<FeatureFileContract, Episode>({
  envelope: ENVELOPE,
  counts: [2, 4, 7],
  longest: { badInARow: 2 },
  begin: startWithNewPermissions,
  play: runEpisode,
  end: (cluster) => cluster.run(STALE_AFTER_FILES * FILE_EVERY_MS),
});

export const hunts: readonly Hunt<FeatureFileContract>[] = [
  withTriggers(
    repairHunt('whatever files come, and in any order, visitors are judged rightly', randomFaults),
  ),
];

function runEpisode(cluster: EdgeCluster, episode: Episode): void {
  const { rng } = cluster;
  const network = networkOf(cluster);
  const hasCrashedEdges = !network.edges.every((edge) => cluster.isUp(edge));
  network.setCopies(episode.copies);
  switch (episode.event) {
    case 'files are bad':
      // With fewer canaries, a good file is more often rejected by chance.
      cluster.runCase('bad files come in a row', () =>
        survivesBadFilesInARow(cluster, episode.badFile, hasCrashedEdges ? 1 : episode.badInARow),
      );
      return;
    case 'good files have up to 20 features':
      network.setFeatureTransform(
        `good files have ${episode.goodFeatures} features`,
        withRareFeatures(episode.goodFeatures, RARE_WEIGHT),
      );
      cluster.run(STALE_AFTER_FILES * FILE_EVERY_MS);
      restoreFeatures(cluster);
      return;
    case 'all bots are new':
      expectNewBotsDetected(cluster, rng.int(0, FILE_EVERY_MS));
      return;
    case 'a quarter of the edges restart':
      network.restartQuarterOfEdges();
      cluster.run(4 * FILE_EVERY_MS);
      return;
    case 'three edges are gone for good':
      if (!hasCrashedEdges) network.crashEdges([rng.int(0, 2), rng.int(30, 40), rng.int(-3, -1)]);
  }
}
