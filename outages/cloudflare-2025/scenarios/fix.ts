/**
 * Part F: the same change of permissions, then one thing at a time that a file could be: longer still, out
 * of proportion, empty, or wrong though it looks right. And new bots, which are what files are for.
 */
import type { Cluster } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import { at, percent } from '../../../labs/kit/words.ts';
import { FEATURES_MAX, type Feature, type FeatureFile, type Health } from '../contract.ts';
import { EVERY_MS, minus, Network, type Served, shareOf } from '../network.ts';

const WARM_UP_MS = 60_000;
const SHARDS = 10;
/** A file is of use for longer than three of these, and hardly for five. */
const AFTER_MS = 8 * EVERY_MS;
/** This many files in a row are bad, and then as many are good. */
const BAD_FILES = 2;
const ROUNDS = 2;
const RIGHTLY = 0.95;
/** New bots must be known this soon. */
const KNOWN_WITHIN_MS = 60_000;

type Say = (known: readonly Feature[]) => readonly Feature[];

/** Permissions change step by step; afterwards each feature is found this many times. */
export function withstandsCopies(copies: number) {
  return (cluster: Cluster): void => {
    const network = new Network(cluster);
    watch(cluster, network, WARM_UP_MS);
    network.changePermissions(SHARDS, EVERY_MS, copies);
    watch(cluster, network, SHARDS * EVERY_MS + AFTER_MS);
  };
}

/** Now and then the database says something else. */
export function withstandsFiles(what: string, say: Say) {
  return (cluster: Cluster): void => {
    const network = changed(cluster);
    for (let round = 0; round < ROUNDS; round++) {
      network.say(what, say);
      watch(cluster, network, BAD_FILES * EVERY_MS);
      network.say('the database is right again', undefined);
      watch(cluster, network, BAD_FILES * EVERY_MS);
    }
    watch(cluster, network, AFTER_MS);
  };
}

/** While the last file to arrive is a bad one, some edges lose power for a moment. */
export function withstandsRestarts(cluster: Cluster): void {
  const network = changed(cluster);
  network.say('the database has lost all features', nothing);
  watch(cluster, network, EVERY_MS);
  cluster.markChart('a quarter of the edges are restarted, one after another');
  const quarter = cluster.draw.shuffle(network.edges).slice(0, network.edges.length / 4);
  for (const edge of quarter) {
    cluster.after(cluster.draw.real(0, EVERY_MS), () => network.restart([edge]));
  }
  watch(cluster, network, 2 * EVERY_MS);
  network.say('the database is right again', undefined);
  watch(cluster, network, AFTER_MS);
}

/** What files are for: bots that nobody has seen before are soon known, everywhere. */
export function knowsNewBots(cluster: Cluster): void {
  const network = new Network(cluster);
  watch(cluster, network, WARM_UP_MS);
  network.replaceBots();
  cluster.run(KNOWN_WITHIN_MS);
  watch(cluster, network, WARM_UP_MS);
  network.changePermissions(SHARDS, EVERY_MS);
  watch(cluster, network, SHARDS * EVERY_MS + AFTER_MS);
}

/** Edges at both ends of the list and in its middle are gone: whoever waits for one of them waits forever. */
export function withstandsLostEdges(cluster: Cluster): void {
  const network = changed(cluster);
  const { edges } = network;
  const lost = [0, edges.length / 2, -1].flatMap((place) => edges.at(place) ?? []);
  cluster.markChart(`${lost.join(', ')} are gone for good`);
  for (const edge of lost) cluster.crash(edge);
  watch(cluster, network, AFTER_MS);
}

/** Files that block everybody, and then good ones that use all the room there is. */
export function judgesByEffect(cluster: Cluster): void {
  const network = changed(cluster);
  network.say('all weights are three times as large', (known) => weighted(known, 3));
  watch(cluster, network, BAD_FILES * EVERY_MS);
  network.say(`the database is right again, and has ${FEATURES_MAX} features`, (known) => {
    const length = FEATURES_MAX - known.length;
    const rare = Array.from({ length }, (_, i) => ({ name: `rare-${i + 1}`, weight: 4 / length }));
    return [...weighted(known, 0.96), ...rare];
  });
  watch(cluster, network, AFTER_MS);
}

const weighted = (features: readonly Feature[], times: number) =>
  features.map(({ name, weight }) => ({ name, weight: times * weight }));

/** A network in which each shard has new permissions already. */
function changed(cluster: Cluster): Network {
  const network = new Network(cluster);
  watch(cluster, network, WARM_UP_MS);
  network.changePermissions(SHARDS, 0);
  watch(cluster, network, EVERY_MS);
  return network;
}

export const nothing: Say = () => [];
/** One weight is out of all proportion. */
export const tooHeavy: Say = (known) =>
  known.map((feature, i) => (i === 0 ? { ...feature, weight: 1_000_000 } : feature));
/** Nothing is wrong with them, except that no bot shows these. */
export const ofAnotherProduct: Say = (known) =>
  known.map(({ name, weight }) => ({ name: `other-${name}`, weight }));

function whyMisjudged(network: Network, { botsPassed, peopleBlocked }: Served): string {
  if (peopleBlocked > botsPassed)
    return 'scores are too high: what counts too much, and how did that file get to so many edges?';
  if (network.spread.behind > (1 - RIGHTLY) * network.edges.length)
    return 'new files do not get to the edges: what does your rollout wait for, or why do its first edges do badly?';
  return 'new files get to the edges: is a bad one in use on too many, or does `load` refuse good ones?';
}

/** Lets time pass; looks at what became of the visitors, from file to file. */
function watch(cluster: Cluster, network: Network, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    const before = network.served;
    const { crashes } = network;
    cluster.run(EVERY_MS);
    const served = minus(network.served, before);
    const [answered, rightly] = [shareOf(served, 'answered'), shareOf(served, 'rightly')];
    const isDown = answered < RIGHTLY;
    const { newest, behind } = network.spread;
    const seconds = EVERY_MS / 1000;
    if (rightly < RIGHTLY)
      cluster.fail({
        kind: 'liveness',
        ruleId: isDown ? 'not-answered' : 'wrongly-judged',
        rule: isDown
          ? `In each ${seconds} s, ${percent(RIGHTLY)} of the visitors are answered (handout, The limits)`
          : `In each ${seconds} s, ${percent(RIGHTLY)} of the visitors are judged rightly (handout, The limits)`,
        evidence: isDown
          ? `in the ${seconds} s before ${at(cluster.nowMs)}, ${percent(answered)} were answered; edges went down ${network.crashes - crashes} ×`
          : `in the ${seconds} s before ${at(cluster.nowMs)}, ${percent(rightly)} were; ${served.botsPassed} bots passed, and ${served.peopleBlocked} people were blocked; the newest file is ${newest}, and ${behind} edges have one that is three or more older`,
        lookAt: isDown
          ? 'what may be wrong with a file, and what does an edge do then?'
          : whyMisjudged(network, served),
        picture: lastCalls(cluster, { title: 'of the rollout', pick: () => true, gist }),
      });
  }
}

/** A file without its list, and the health of an edge without what differs by chance. */
function gist(value: unknown): unknown {
  const {
    file,
    version,
    passed = 0,
    blocked = 0,
    failed = 0,
  } = (value ?? {}) as Partial<Health & { file: FeatureFile }>;
  if (file) return { file: file.version, features: file.features?.length };
  if (version === undefined) return value;
  if (failed > 0) return { file: version, fails: true };
  if (passed + blocked === 0) return { file: version, visitors: 0 };
  return { file: version, blocks: blocked === 0 ? 'nobody' : passed === 0 ? 'all' : 'some' };
}
