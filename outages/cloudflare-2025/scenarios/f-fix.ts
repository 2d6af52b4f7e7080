/**
 * Part F: the same change of permissions, then one kind of bad file at a time: an even longer one,
 * one with bad weights, an empty one, or a plausible but wrong one. New bots must still be
 * detected, because that is what files are for.
 */

import { pickBySeed } from '../../../labs/kit/cases.ts';
import { ENVELOPE } from '../checks/envelope.ts';
import { BAD_FILES, type BadFile, withRareFeatures } from '../checks/files.ts';
import { DETECTED_WITHIN_MS, EDGE_UNHEALTHY_MAX_MS } from '../checks/limits.ts';
import { FILE_EVERY_MS, networkOf, SHARDS } from '../checks/network.ts';
import type { EdgeCluster } from '../checks/types.ts';
import { startWithNewPermissions, WARM_UP_MS } from '../checks/visitors.ts';
import { FEATURES_MAX } from '../contract.ts';

/**
 * This is long enough for a file to go stale: a file still works after three periods, but hardly
 * after five.
 */
const OBSERVE_AFTER_MS = 8 * FILE_EVERY_MS;
/** How many bad files and then good ones each round has. Seeds cycle through the patterns. */
const BAD_FILE_PATTERNS = [
  { bad: 2, good: 2, rounds: 2 },
  { bad: 3, good: 3, rounds: 2 },
  { bad: 1, good: 1, rounds: 6 },
  { bad: 2, good: 1, rounds: 3 },
];
/**
 * This long after a file was made, the canaries have it, but have had too few visitors to judge it.
 */
const MID_CANARY_MS = 1500;
/** The total weight of the rare features in a good file, out of 100. */
export const RARE_WEIGHT = 4;
/**
 * A repair may occasionally reject a good file by chance, so edges get several files to catch up.
 */
const GOOD_FILES_BETWEEN = 3;

/** Permissions change step by step; afterwards each feature is found this many times. */
export function survivesDuplicates(copies: number) {
  return (cluster: EdgeCluster): void => {
    const network = networkOf(cluster);
    cluster.run(WARM_UP_MS);
    network.changePermissions(SHARDS, FILE_EVERY_MS, copies);
    cluster.run(SHARDS * FILE_EVERY_MS + OBSERVE_AFTER_MS);
  };
}

/** The database returns bad features now and then. */
export function survivesBadFiles(badFile: BadFile) {
  return (cluster: EdgeCluster): void => {
    const network = startWithNewPermissions(cluster);
    const { bad, good, rounds } = pickBySeed(cluster, BAD_FILE_PATTERNS);
    for (let round = 0; round < rounds; round++) {
      beginBadFiles(cluster, badFile);
      cluster.run(bad * FILE_EVERY_MS);
      network.setFeatureTransform('the database is right again', undefined);
      cluster.run(good * FILE_EVERY_MS);
    }
    cluster.run(OBSERVE_AFTER_MS);
  };
}

/**
 * Only canaries can detect these files. At the end a canary restarts, and the bad file must still
 * be stopped.
 */
export function survivesPlausibleFiles(cluster: EdgeCluster): void {
  survivesBadFiles('features of another product')(cluster);
  beginBadFiles(cluster, 'features of another product');
  cluster.after(MID_CANARY_MS, () => networkOf(cluster).restartCanary());
  cluster.run(2 * FILE_EVERY_MS);
}

/**
 * While the last file to arrive is a bad one, some edges lose power for a moment. Later a canary
 * restarts while it tries a good file, and the run lasts long enough to show whether the rollout
 * leaves it behind.
 */
export function survivesRestarts(cluster: EdgeCluster): void {
  const network = startWithNewPermissions(cluster);
  beginBadFiles(cluster, pickBySeed<BadFile>(cluster, ['no features', 'weights that are all 0']));
  cluster.run(FILE_EVERY_MS);
  network.restartQuarterOfEdges();
  cluster.run(2 * FILE_EVERY_MS);
  network.setFeatureTransform('the database is right again', undefined);
  cluster.run(GOOD_FILES_BETWEEN * FILE_EVERY_MS);
  cluster.after(MID_CANARY_MS, () => network.restartCanary());
  cluster.run(OBSERVE_AFTER_MS + EDGE_UNHEALTHY_MAX_MS);
}

/** The purpose of files: new bots are soon detected on every edge. */
export function detectsNewBots(cluster: EdgeCluster): void {
  const network = networkOf(cluster);
  cluster.run(WARM_UP_MS);
  // Bots stay unknown longest if they appear just after a file was made.
  for (const afterMs of [0, 500]) expectNewBotsDetected(cluster, afterMs);
  network.changePermissions(SHARDS, FILE_EVERY_MS);
  cluster.run(SHARDS * FILE_EVERY_MS + OBSERVE_AFTER_MS);
}

/** Replaces all bots `afterMs` after a file was made, and runs well beyond their deadline. */
export function expectNewBotsDetected(cluster: EdgeCluster, afterMs: number): void {
  cluster.run(afterMs);
  networkOf(cluster).replaceBots();
  cluster.run(DETECTED_WITHIN_MS + 2 * FILE_EVERY_MS - afterMs);
}

/** A rollout that waits for an edge at either end of the list, or in its middle, hangs. */
function loseEdgesByIndex(cluster: EdgeCluster): void {
  const network = startWithNewPermissions(cluster);
  network.crashEdges([0, network.edges.length / 2, -1]);
  cluster.run(OBSERVE_AFTER_MS);
  expectNewBotsDetected(cluster, 0);
}

function loseCanaryOfBadFile(cluster: EdgeCluster): void {
  const network = startWithNewPermissions(cluster);
  cluster.after(MID_CANARY_MS, () => network.crashCanary());
  cluster.runCase('bad files come in a row', () =>
    survivesBadFilesInARow(cluster, 'features of another product', 1),
  );
  cluster.run(OBSERVE_AFTER_MS);
  expectNewBotsDetected(cluster, 0);
}

/** Only two files arrive in time to detect the new bots, and a canary of each may crash. */
function loseCanariesOfUrgentFiles(cluster: EdgeCluster): void {
  const network = startWithNewPermissions(cluster);
  for (const file of [1, 2])
    cluster.after(file * FILE_EVERY_MS + MID_CANARY_MS, () => network.crashSpareCanary());
  expectNewBotsDetected(cluster, 500);
}

export const EDGE_LOSSES = [loseEdgesByIndex, loseCanaryOfBadFile, loseCanariesOfUrgentFiles];

export const survivesLostEdges = (cluster: EdgeCluster) =>
  pickBySeed(cluster, EDGE_LOSSES)(cluster);

/**
 * First come files that block every visitor, and then good files with the maximum number of
 * features.
 */
export function distinguishesBadFiles(cluster: EdgeCluster): void {
  const network = startWithNewPermissions(cluster);
  beginBadFiles(cluster, 'weights that are three times too large');
  cluster.run(2 * FILE_EVERY_MS);
  network.setFeatureTransform(
    `the database is right again, and has ${FEATURES_MAX} features`,
    withRareFeatures(FEATURES_MAX, RARE_WEIGHT),
  );
  cluster.run(OBSERVE_AFTER_MS);
  cluster.runCase('bad files come while the bots are new', () =>
    survivesBadFilesWhileBotsAreNew(cluster),
  );
}

/** The file in use lets every bot pass, which is no reason to accept one that blocks people. */
function survivesBadFilesWhileBotsAreNew(cluster: EdgeCluster): void {
  const network = networkOf(cluster);
  network.replaceBots();
  beginBadFiles(cluster, 'weights that are three times too large');
  cluster.after(2 * FILE_EVERY_MS, () =>
    network.setFeatureTransform('the database is right again', undefined),
  );
  cluster.run(DETECTED_WITHIN_MS);
}

/** Every kind of bad file arrives while edges are down, which runs up any failure counter. */
export function survivesEveryBadFile(cluster: EdgeCluster): void {
  const network = networkOf(cluster);
  const crashEdges = () => network.crashEdges([0, network.edges.length / 2, -1]);
  // A rollout may special-case its first file, so some seeds crash the edges before it.
  const areDownFromStart = pickBySeed(cluster, [false, true]);
  if (areDownFromStart) crashEdges();
  startWithNewPermissions(cluster);
  if (!areDownFromStart) crashEdges();
  network.setCopies(4);
  const plausibleBadFiles = new Array<BadFile>(3).fill('features of another product');
  for (const badFile of cluster.rng.shuffle([...ENVELOPE.inputs.badFile, ...plausibleBadFiles]))
    cluster.runCase('bad files come in a row', () => survivesBadFilesInARow(cluster, badFile, 1));
  network.setFeatureTransform(
    `good files have ${FEATURES_MAX} features`,
    withRareFeatures(FEATURES_MAX, RARE_WEIGHT),
  );
  cluster.run(OBSERVE_AFTER_MS);
}

export function survivesBadFilesInARow(
  cluster: EdgeCluster,
  badFile: BadFile,
  count: number,
): void {
  beginBadFiles(cluster, badFile);
  cluster.run(count * FILE_EVERY_MS);
  restoreFeatures(cluster);
}

export function restoreFeatures(cluster: EdgeCluster): void {
  networkOf(cluster).setFeatureTransform('files are as usual again', undefined);
  cluster.run(GOOD_FILES_BETWEEN * FILE_EVERY_MS);
}

function beginBadFiles(cluster: EdgeCluster, badFile: BadFile): void {
  networkOf(cluster).setFeatureTransform(`the database has ${badFile}`, BAD_FILES[badFile]);
}
