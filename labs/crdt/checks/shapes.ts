/** The shapes that a seed gives to the data of a run. Code that compacts goes wrong on some only. */
import type { Rng } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { LONG_OFFLINE_MS } from './steps.ts';
import type { CrdtCluster } from './types.ts';

type Removal = (elements: readonly string[], rng: Rng) => string[];

/** Which of these elements, in the order of their addition, are removed together. */
const SCATTERED_REMOVALS: readonly Removal[] = [
  (elements) => elements.filter((_, i) => i % 2 === 1),
  (elements, rng) => rng.shuffle(elements).slice(0, elements.length / 2),
];
const BULK_REMOVALS: readonly Removal[] = [
  (elements) => elements.slice(1, -1),
  (elements) => elements.slice(elements.length / 2).toReversed(),
  (elements) => elements.slice(0, -1),
];

/** Two rounds of removals: the first leaves many holes, and the second joins most of them. */
export function drawRemovals(cluster: CrdtCluster, elements: readonly string[]): string[][] {
  const scattered = pickBySeed(cluster, SCATTERED_REMOVALS)(elements, cluster.rng);
  const rest = elements.filter((element) => !scattered.includes(element));
  return [scattered, pickBySeed(cluster, BULK_REMOVALS)(rest, cluster.rng)];
}

/** With every second seed, nothing happens for minutes: a program may have stopped gossiping. */
export function idleBeforeBoot(cluster: CrdtCluster): void {
  if (pickBySeed(cluster, [true, false])) return;
  cluster.note('nothing changes for minutes');
  cluster.run(LONG_OFFLINE_MS);
}
