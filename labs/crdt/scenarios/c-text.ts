/** Part C: several people edit one text. */

import { definePlan, type NodeId, type Rng, type Scenario, type StepOf } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { allTextHistories } from '../checks/histories.ts';
import { randomTextRuns } from '../checks/random-runs.ts';
import { RANDOM_SEEDS, TEXT_SEEDS } from '../checks/seeds.ts';
import { drainDelayedMessages, LONG_OFFLINE_MS } from '../checks/steps.ts';
import { actions, textChecker } from '../checks/text.ts';
import type { CrdtCluster, CrdtContract } from '../checks/types.ts';

export const text: readonly Scenario<CrdtContract>[] = [
  {
    id: 'C1',
    title: 'two people who edit one after the other write one text',
    points: 3,
    nodes: { t: 2 },
    seeds: TEXT_SEEDS,
    hint: 'what does an edit look like to a replica on which places have other numbers?',
    run(cluster) {
      const { t1, t2 } = cluster.ids;
      const checker = textChecker(cluster);
      // Unlike the other scenarios, this one uses ordinary words with repeated letters.
      checker.type(t1, 0, 'banana');
      checker.sync(t1, t2);
      checker.insert(t2, 0, 'a ');
      checker.delete(t2, 5, 3);
      checker.insert(t2, 5, 'dage');
      checker.sync(t2, t1);
      checker.insert(t1, checker.textOf(t1).length, ' for Anna');
      checker.delete(t1, 0, 2);
      checker.sync(t1, t2);
      checker.insert(t2, 7, 's');
      checker.type(t2, 0, 'two ');
      checker.syncAll();
      // An emoji takes two positions, and white space is text like any other.
      checker.insert(t1, 0, '😀 \n');
      checker.insert(t1, 2, '!');
      checker.sync(t1, t2);
      checker.type(t2, 3, '👍0');
      checker.delete(t2, 0, 2);
      checker.sync(t2, t1);
      checker.delete(t1, 0, checker.textOf(t1).length);
      checker.type(t1, 0, 'again');
      checker.syncAll();
    },
  },
  {
    id: 'C2',
    title: 'words that were typed in the same place at the same time stay whole',
    points: 4,
    nodes: { t: 3 },
    seeds: TEXT_SEEDS,
    hint: 'which character does the second one of a word follow?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const checker = textChecker(cluster);
      checker.type(t1, 0, checker.freshWord(3));
      checker.syncAll();
      const words = [checker.freshWord(5), checker.freshWord(4), checker.freshWord(3)] as const;
      const at = cluster.rng.int(0, 3);
      checker.type(t1, at, words[0]);
      checker.type(t2, at, words[1]);
      checker.insert(t3, at, words[2]);
      checker.sync(t1, t2);
      checker.sync(t3, t1);
      checker.syncAll();
      for (const line of checker.diagram()) cluster.reportMetric(line);
    },
  },
  {
    id: 'C3',
    title: 'whoever has read a text can type anywhere in it',
    points: 3,
    nodes: { t: 3 },
    seeds: TEXT_SEEDS,
    hint: 'two characters were typed after the same one: which of them comes first, and who knows that?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const checker = textChecker(cluster);
      checker.type(t1, 0, checker.freshWord(8));
      // The replicas take turns inserting in the middle of what the others have written.
      for (const node of cluster.rng.shuffle([t1, t2, t3, t2, t3, t1])) {
        checker.syncAll();
        const { length } = checker.textOf(node);
        checker.insert(node, cluster.rng.int(1, length - 1), checker.freshWord(1));
        checker.insert(node, cluster.rng.int(1, length - 1), checker.freshWord(2));
      }
      checker.syncAll();
    },
  },
  {
    id: 'C4',
    title: 'what is typed after a character stays, although another replica deletes that one',
    points: 3,
    nodes: { t: 3 },
    seeds: TEXT_SEEDS,
    hint: 'does a deleted character still matter to anybody?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const checker = textChecker(cluster);
      checker.type(t1, 0, checker.freshWord(5));
      checker.syncAll();
      checker.delete(t1, 1, 3);
      checker.type(t2, 3, checker.freshWord(3));
      checker.delete(t3, 2, 2);
      checker.sync(t1, t2);
      checker.syncAll();
      for (let round = 0; round < 16; round++)
        cluster.runCase('edits beside deleted text', () => editBesideDeletedText(cluster));
    },
  },
  {
    id: 'C5',
    title: 'after a restart with an old text, old and new edits do not get mixed up',
    points: 3,
    nodes: { t: 2 },
    seeds: TEXT_SEEDS,
    hint: 'can the others tell what was typed here after the restart from what they had before?',
    run(cluster) {
      const { t1, t2 } = cluster.ids;
      const checker = textChecker(cluster);
      checker.type(t1, 0, checker.freshWord(3));
      checker.save(t1);
      checker.type(t1, 3, checker.freshWord(4));
      checker.sync(t1, t2);
      cluster.note(`${t1} restarts with what it had saved after three characters`);
      checker.restartFromSnapshot(t1);
      checker.type(t1, 3, checker.freshWord(4));
      checker.syncAll();
    },
  },
  {
    id: 'C6',
    title: 'whatever three people type and delete, and whenever they hear of it, they agree',
    points: 4,
    nodes: { t: 3 },
    seeds: RANDOM_SEEDS,
    hint: 'which of the edits did this replica know when the texts parted?',
    ...definePlan(actions, (rng, { t1, t2, t3 }) => {
      let atMs = 1;
      const steps = Array.from({ length: 100 }, () => {
        atMs += rng.pick([0, 1, 5, 20]);
        return drawStep(rng, atMs, [t1, t2, t3]);
      });
      const profile = { duplicateChance: 0.1, tailChance: 0.3, tailMs: 200 };
      return [{ atMs: 0, do: 'network', profile }, ...steps];
    }),
    run(cluster) {
      drainDelayedMessages(cluster);
      textChecker(cluster).syncAll();
    },
  },
  {
    id: 'C7',
    title: 'every short history of a text of a few characters ends as it must',
    points: 2,
    nodes: { t: 3 },
    hint: 'at which of these few edits does your list first differ from the one on your paper?',
    ...allTextHistories,
  },
  {
    id: 'C8',
    title: 'pastes, ranges, emoji and equal letters are edits like any other',
    points: 1,
    seeds: { test: 90, grade: 200 },
    hint: 'what does your code take for granted about the length or the letters of an edit?',
    ...randomTextRuns,
  },
  {
    id: 'C9',
    title: 'a text has room for any number of edits, and for one that comes very late',
    points: 1,
    nodes: { t: 3 },
    seeds: { test: 2, grade: 4 },
    hint: 'which number or list in your code runs out, or is cut short?',
    run(cluster) {
      const { t1, t2, t3 } = cluster.ids;
      const checker = textChecker(cluster);
      checker.type(t1, 0, checker.freshWord(4));
      checker.syncAll();
      cluster.note(`${t3} types, and is away for minutes`);
      checker.type(t3, 2, checker.freshWord(2));
      checker.delete(t1, 1, 2);
      // Each character goes between the last two, which halves any gap between positions.
      for (let i = 0; i < 64; i++) checker.type(t1, 1 + Math.ceil(i / 2), checker.freshWord(1));
      checker.sync(t1, t2);
      checker.delete(t2, 1, 64);
      checker.insert(t2, 1, checker.freshWord(110));
      checker.type(t2, 109, checker.freshWord(2));
      checker.sync(t2, t1);
      checker.type(t1, 107, checker.freshWord(2));
      checker.delete(t1, 2, 104);
      cluster.run(LONG_OFFLINE_MS);
      checker.type(t1, 0, checker.freshWord(1));
      checker.sync(t1, t2);
      checker.syncAll();
    },
  },
];

/**
 * All replicas edit a text of a few characters, and seldom hear of each other. Most edits replace a
 * character, so the new one is beside a tombstone that is still a character for the others.
 */
function editBesideDeletedText(cluster: CrdtCluster): void {
  const { nodes, rng } = cluster;
  const checker = textChecker(cluster);
  checker.reset(nodes);
  checker.insert(rng.pick(nodes), 0, checker.freshWord(rng.int(2, 3)));
  checker.syncAll();
  const syncChance = rng.pick([0, 0, 0.3]);
  for (const node of rng.shuffle([...nodes, ...nodes, ...nodes])) {
    if (rng.chance(syncChance)) checker.sync(rng.pick(without(nodes, node)), node);
    const isReplacement = rng.chance(0.6);
    const at = rng.int(0, 1);
    if (isReplacement) checker.delete(node, at, 1);
    checker.insert(node, isReplacement ? at : at + 1, checker.freshWord(1));
    cluster.run(1);
  }
  checker.syncAll();
}

function drawStep(rng: Rng, atMs: number, nodes: readonly NodeId[]): StepOf<typeof actions> {
  const [node = '', to = ''] = rng.shuffle(nodes);
  const roll = rng.int(1, 100);
  // Some edits go to the start, middle or end, where they are likely to conflict.
  const positionFraction = rng.chance(0.3) ? rng.pick([0, 0.5, 1]) : rng.real(0, 1);
  if (roll <= 2) return { atMs, do: 'restartFromSnapshot', node };
  if (roll <= 5) return { atMs, do: 'save', node };
  if (roll <= 45) return { atMs, do: 'send', from: node, to };
  if (roll <= 60) return { atMs, do: 'delete', node, positionFraction };
  return { atMs, do: 'type', node, positionFraction, letterCount: rng.pick([1, 1, 1, 2]) };
}
