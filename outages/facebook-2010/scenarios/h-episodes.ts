/**
 * The hunt: random episodes in each site of the envelope. They must follow each other, so the plan
 * is a list of them and does not come from `swarm()`. A run takes too long for `lab test`.
 */
import { definePlan, type Hunt, withTriggers } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { ENVELOPE, SITES } from '../checks/envelope.ts';
import { expectNormalAgain, runEpisode } from '../checks/episodes.ts';
import { monitoredSite, WINDOW_MS } from '../checks/pages.ts';
import type { CacheRepairContract } from '../checks/types.ts';

const EPISODES_MAX = 3;

export const hunts: readonly Hunt<CacheRepairContract>[] = [
  withTriggers({
    id: 'H1',
    title: 'the contract holds in any series of troubles',
    needs: ['F'],
    hint: 'what does a web server remember from one trouble when the next one comes?',
    nodes: ENVELOPE.sizes[0],
    sizes: ENVELOPE.sizes,
    envelope: ENVELOPE,
    prepare(cluster) {
      monitoredSite(cluster, pickBySeed(cluster, SITES).settings);
      cluster.run(WINDOW_MS);
    },
    // An episode lets time pass, and the next step begins when it is over.
    ...definePlan({ runEpisode }, (rng) =>
      Array.from({ length: rng.int(1, EPISODES_MAX) }, () => ({
        atMs: WINDOW_MS,
        do: 'runEpisode',
        valueFault: rng.pick(ENVELOPE.inputs.valueFault),
        concurrentFault: rng.pick(ENVELOPE.inputs.concurrentFault),
        seconds: rng.pick(ENVELOPE.inputs.seconds),
      })),
    ),
    run: expectNormalAgain,
  }),
];
