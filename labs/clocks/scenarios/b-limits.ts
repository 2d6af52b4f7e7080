/**
 * Part B, continued: all short histories of the clock, and the broadcast at the limits of its
 * contract.
 */

import type { Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { broadcastWorkload } from '../checks/broadcast-workload.ts';
import { DELIVERY_MS, LONGEST_WAIT_MS, RECOVERY_MS } from '../checks/limits.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import { allClockHistories } from '../checks/short-histories.ts';
import type { ClocksCluster, ClocksContract } from '../checks/types.ts';
import { randomTexts, setLinkLatency } from '../checks/workload.ts';
import { broadcastSwarm } from './h-swarm.ts';

const EDGE_CASE_STRINGS = [
  'yes',
  'yes',
  '',
  '',
  '__proto__',
  'null',
  '0',
  'a:b|c,d "e"\n',
  ' é🙂 ',
  'yes',
];

/** Each node sends the same edge-case strings. One node has to hold them back. */
function sendEdgeCaseStrings(cluster: ClocksCluster): void {
  setLinkLatency(cluster, cluster.ids.b1, cluster.ids.b2, 100);
  for (const text of EDGE_CASE_STRINGS)
    for (const node of cluster.nodes) {
      broadcastWorkload(cluster).broadcast(node, text);
      cluster.run(10);
    }
}

/**
 * From inside `deliver`, nodes reply to their own messages, to replies and to held-back messages.
 */
function replyDuringDelivery(cluster: ClocksCluster): void {
  const { b1, b2, b3 } = cluster.ids;
  setLinkLatency(cluster, b1, b3, 300);
  const [question = '', ...answers] = randomTexts(cluster, 9);
  let previous = question;
  for (const [i, node] of [b1, b1, b2, b2, b3, b3, b2, b1].entries()) {
    const answer = answers[i] ?? '';
    cluster.invoke(node, 'answerAtOnce', previous, answer);
    previous = answer;
  }
  // b3 sends this reply while it still holds back other messages.
  cluster.invoke(b3, 'answerAtOnce', question, 'wait for me');
  broadcastWorkload(cluster).broadcast(b1, question);
}

/** A question is held up for a minute, and all answers to it have to wait for that long. */
const delayDependencyOfReplies = (count: number) => (cluster: ClocksCluster) => {
  const broadcasts = broadcastWorkload(cluster);
  const { b1, b2, b3 } = cluster.ids;
  const [question = '', ...answers] = randomTexts(cluster, count + 1);
  cluster.cut([b1], [b3]);
  broadcasts.broadcast(b1, question);
  broadcasts.expectDeliveredWithin(question, [b2], DELIVERY_MS, 'it depends on nothing');
  for (const answer of answers) {
    broadcasts.broadcast(b2, answer);
    cluster.run(1);
  }
  cluster.run(LONGEST_WAIT_MS);
  broadcasts.broadcast(b1, 'thanks for all answers');
  cluster.heal();
  if (!cluster.runUntil(() => broadcasts.hasDelivered(b3, question), RECOVERY_MS)) return;
  const reason = `it had arrived long before, and ${b3} has now delivered "${question}"`;
  broadcasts.expectDeliveredWithin(answers[0] ?? '', [b3], DELIVERY_MS, reason);
};

/** Each node answers the one before, and the last node gets the whole chain backwards. */
function reverseLongChain(cluster: ClocksCluster): void {
  const [last = '', ...chain] = cluster.rng.shuffle(cluster.nodes);
  const texts = randomTexts(cluster, chain.length);
  for (const [i, node] of chain.entries()) {
    setLinkLatency(cluster, node, last, 60 * (chain.length - i));
    if (i > 0) cluster.invoke(node, 'answerAtOnce', texts[i - 1] ?? '', texts[i] ?? '');
  }
  broadcastWorkload(cluster).broadcast(chain[0] ?? '', texts[0] ?? '');
}

/** Two nodes answer each other many times, and a third gets all of that before the question. */
function delayStartOfReplyChain(cluster: ClocksCluster): void {
  const { b1, b2, b3, b4 } = cluster.ids;
  const texts = randomTexts(cluster, 40);
  setLinkLatency(cluster, b1, b4, 1000);
  for (const [i, answer] of texts.slice(1).entries())
    cluster.invoke(i % 2 === 0 ? b2 : b3, 'answerAtOnce', texts[i] ?? '', answer);
  const broadcasts = broadcastWorkload(cluster);
  broadcasts.broadcast(b1, texts[0] ?? '');
  // The time limit is for each broadcast, not for the whole dialogue.
  const isOver = () => broadcasts.hasDelivered(b2, texts.at(-1) ?? '');
  cluster.runUntil(isOver, texts.length * DELIVERY_MS);
}

const CASES = [
  ...[3, 2].map((b) => ({ b, run: sendEdgeCaseStrings })),
  ...[3, 4].map((b) => ({ b, run: replyDuringDelivery })),
  { b: 12, run: reverseLongChain },
  ...[1, 1030].map((count) => ({ b: 3, run: delayDependencyOfReplies(count) })),
  { b: 4, run: delayStartOfReplyChain },
];

export const vectorLimits: readonly Scenario<ClocksContract>[] = [
  {
    id: 'B9',
    title: 'every pair is classified correctly in every short history, and in a very long one',
    points: 1,
    hint: 'which entries does this stamp have, and which should it have?',
    ...allClockHistories('v'),
  },
  {
    id: 'B10',
    title: 'equal texts, answers to answers and a thousand waiting messages are all delivered',
    points: 2,
    nodes: { b: 3 },
    sizes: CASES.map(({ b }) => ({ b })),
    seeds: seedsFor(CASES),
    hint: 'by what does a node tell one message from another, and how long does it keep one?',
    run(cluster) {
      const broadcasts = broadcastWorkload(cluster);
      pickBySeed(cluster, CASES).run(cluster);
      broadcasts.expectAllDelivered(RECOVERY_MS);
      broadcasts.expectAllCanBroadcast();
    },
  },
  {
    id: 'B11',
    title: 'causes come first, and nothing waits needlessly, under any mix of faults',
    points: 2,
    seeds: SWARM_SEEDS,
    ...broadcastSwarm,
  },
];
