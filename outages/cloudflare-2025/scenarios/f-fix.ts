/**
 * Part F: the same change of permissions, then one defect of a file at a time: longer still, badly
 * weighted, empty, or plausible but wrong. New bots must still be detected, because that is what
 * files are for.
 */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { FILE_EVERY_MS, Network, shareOf, subtractCounts } from '../checks/network.ts';
import type { FeatureFileContract } from '../checks/types.ts';
import { FEATURES_MAX, type Feature } from '../contract.ts';
import { askWhyMisjudged, summarize } from '../feedback/evidence.ts';

const WARM_UP_MS = 60_000;
const SHARDS = 10;
/**
 * This is long enough for a file to go stale: a file still works after three periods, but hardly
 * after five.
 */
const OBSERVE_AFTER_MS = 8 * FILE_EVERY_MS;
/** This many files in a row are bad, and then as many are good. */
const BAD_FILES = 2;
const ROUNDS = 2;
const CORRECT_SHARE_MIN = 0.95;
/** New bots must be detected within this time. */
const DETECTED_WITHIN_MS = 60_000;

type Distortion = (features: readonly Feature[]) => readonly Feature[];

/** Permissions change step by step; afterwards each feature is found this many times. */
export function survivesDuplicates(copies: number) {
  return (cluster: Cluster<FeatureFileContract>): void => {
    const network = new Network(cluster);
    runChecked(cluster, network, WARM_UP_MS);
    network.changePermissions(SHARDS, FILE_EVERY_MS, copies);
    runChecked(cluster, network, SHARDS * FILE_EVERY_MS + OBSERVE_AFTER_MS);
  };
}

/** The database returns distorted features now and then. */
export function survivesBadFiles(description: string, distortion: Distortion) {
  return (cluster: Cluster<FeatureFileContract>): void => {
    const network = startWithNewPermissions(cluster);
    for (let round = 0; round < ROUNDS; round++) {
      network.distortFeatures(description, distortion);
      runChecked(cluster, network, BAD_FILES * FILE_EVERY_MS);
      network.distortFeatures('the database is right again', undefined);
      runChecked(cluster, network, BAD_FILES * FILE_EVERY_MS);
    }
    runChecked(cluster, network, OBSERVE_AFTER_MS);
  };
}

/** While the last file to arrive is a bad one, some edges lose power for a moment. */
export function survivesRestarts(cluster: Cluster<FeatureFileContract>): void {
  const network = startWithNewPermissions(cluster);
  network.distortFeatures('the database has lost all features', noFeatures);
  runChecked(cluster, network, FILE_EVERY_MS);
  cluster.markChart('a quarter of the edges are restarted, one after another');
  const quarter = cluster.draw.shuffle(network.edges).slice(0, network.edges.length / 4);
  for (const edge of quarter) {
    cluster.after(cluster.draw.real(0, FILE_EVERY_MS), () => network.restart([edge]));
  }
  runChecked(cluster, network, 2 * FILE_EVERY_MS);
  network.distortFeatures('the database is right again', undefined);
  runChecked(cluster, network, OBSERVE_AFTER_MS);
}

/** The purpose of files: new bots are soon detected on every edge. */
export function detectsNewBots(cluster: Cluster<FeatureFileContract>): void {
  const network = new Network(cluster);
  runChecked(cluster, network, WARM_UP_MS);
  network.replaceBots();
  cluster.run(DETECTED_WITHIN_MS);
  runChecked(cluster, network, WARM_UP_MS);
  network.changePermissions(SHARDS, FILE_EVERY_MS);
  runChecked(cluster, network, SHARDS * FILE_EVERY_MS + OBSERVE_AFTER_MS);
}

/**
 * Edges at both ends of the list and in its middle crash, so a rollout that waits for one of them
 * hangs.
 */
export function survivesLostEdges(cluster: Cluster<FeatureFileContract>): void {
  const network = startWithNewPermissions(cluster);
  const { edges } = network;
  const lost = [0, edges.length / 2, -1].flatMap((index) => edges.at(index) ?? []);
  cluster.markChart(`${lost.join(', ')} are gone for good`);
  for (const edge of lost) cluster.crash(edge);
  runChecked(cluster, network, OBSERVE_AFTER_MS);
}

/**
 * First come files that block every visitor, and then good files with the maximum number of
 * features.
 */
export function judgesByEffect(cluster: Cluster<FeatureFileContract>): void {
  const network = startWithNewPermissions(cluster);
  network.distortFeatures('all weights are three times as large', (features) =>
    scaleWeights(features, 3),
  );
  runChecked(cluster, network, BAD_FILES * FILE_EVERY_MS);
  network.distortFeatures(
    `the database is right again, and has ${FEATURES_MAX} features`,
    (features) => {
      const length = FEATURES_MAX - features.length;
      const rare = Array.from({ length }, (_, i) => ({
        name: `rare-${i + 1}`,
        weight: 4 / length,
      }));
      return [...scaleWeights(features, 0.96), ...rare];
    },
  );
  runChecked(cluster, network, OBSERVE_AFTER_MS);
}

const scaleWeights = (features: readonly Feature[], times: number) =>
  features.map(({ name, weight }) => ({ name, weight: times * weight }));

/** Starts a network in which every shard already has the new permissions. */
function startWithNewPermissions(cluster: Cluster<FeatureFileContract>): Network {
  const network = new Network(cluster);
  runChecked(cluster, network, WARM_UP_MS);
  network.changePermissions(SHARDS, 0);
  runChecked(cluster, network, FILE_EVERY_MS);
  return network;
}

export const noFeatures: Distortion = () => [];
/** One weight is out of all proportion. */
export const oversizedWeight: Distortion = (features) =>
  features.map((feature, i) => (i === 0 ? { ...feature, weight: 1_000_000 } : feature));
/** The features are well-formed, but no bot shows them. */
export const foreignFeatures: Distortion = (features) =>
  features.map(({ name, weight }) => ({ name: `other-${name}`, weight }));

/** Runs for `ms`, and checks after each file how the visitors were served. */
function runChecked(cluster: Cluster<FeatureFileContract>, network: Network, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    const before = network.served;
    const { crashes } = network;
    cluster.run(FILE_EVERY_MS);
    const served = subtractCounts(network.served, before);
    const [answered, rightly] = [shareOf(served, 'answered'), shareOf(served, 'rightly')];
    const isDown = answered < CORRECT_SHARE_MIN;
    const { newest, behind } = network.rolloutProgress;
    const seconds = FILE_EVERY_MS / 1000;
    if (rightly < CORRECT_SHARE_MIN)
      cluster.fail({
        kind: 'liveness',
        ruleId: isDown ? 'not-answered' : 'wrongly-judged',
        rule: isDown
          ? `In each ${seconds} s, ${percent(CORRECT_SHARE_MIN)} of the visitors are answered (handout, The limits)`
          : `In each ${seconds} s, ${percent(CORRECT_SHARE_MIN)} of the visitors are judged rightly (handout, The limits)`,
        evidence: isDown
          ? `in the ${seconds} s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(answered)} were answered; edges went down ${network.crashes - crashes} ×`
          : `in the ${seconds} s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(rightly)} were; ${served.botsPassed} bots passed, and ${served.peopleBlocked} people were blocked; the newest file is ${newest}, and ${behind} edges have one that is three or more older`,
        lookAt: isDown
          ? 'what may be wrong with a file, and what does an edge do then?'
          : askWhyMisjudged(network, served, CORRECT_SHARE_MIN),
        picture: lastCalls(cluster, { title: 'of the rollout', pick: () => true, gist: summarize }),
      });
  }
}
