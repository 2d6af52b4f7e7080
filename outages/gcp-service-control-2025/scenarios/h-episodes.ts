/**
 * The hunt: random writes and crashes in each region of the envelope. They must follow each other,
 * so the plan is a list of them and does not come from `swarm()`.
 */
import { definePlan, type Hunt, type Rng, withTriggers } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { DEFAULT_REGION, ENVELOPE, REGIONS } from '../checks/envelope.ts';
import {
  type CrashEpisode,
  correctPolicy,
  crashTasks,
  type PolicyCorrection,
  type PolicyWrite,
  PROBED_WITHIN_MS,
  writePolicy,
} from '../checks/episodes.ts';
import { monitoredRegion } from '../checks/quota-decisions.ts';
import type { ServiceControlContract } from '../checks/types.ts';

const EPISODES_MAX = 6;
const { inputs } = ENVELOPE;

const drawWrite = (rng: Rng): PolicyWrite => ({
  row: rng.pick(inputs.row),
  quota: rng.pick(inputs.quota),
});

const drawCorrection = (rng: Rng): PolicyCorrection => ({
  ...drawWrite(rng),
  to: rng.pick(inputs.quota.filter((quota) => quota !== 'blank')),
  afterMs: rng.pick(inputs.afterMs),
});

function drawCrash(rng: Rng, region: typeof DEFAULT_REGION): CrashEpisode {
  const plainCrash = { tasks: rng.pick(inputs.tasks), withinMs: region.withinMs };
  if (region !== DEFAULT_REGION || rng.chance(0.4)) return plainCrash;
  const recoveryFault = { what: rng.pick(inputs.recoveryFault), afterMs: rng.pick(inputs.afterMs) };
  return { ...plainCrash, recoveryFault };
}

export const hunts: readonly Hunt<ServiceControlContract>[] = [
  withTriggers({
    id: 'H1',
    title: 'the contract holds in any series of writes and crashes',
    needs: ['F'],
    hint: 'what is left over from one write or crash when the next one comes?',
    nodes: DEFAULT_REGION.nodes,
    sizes: ENVELOPE.sizes,
    envelope: ENVELOPE,
    prepare: (cluster) => void monitoredRegion(cluster, pickBySeed(cluster, REGIONS).settings),
    // An episode lets time pass, and the next step begins when it is over.
    ...definePlan(
      { write: writePolicy, correct: correctPolicy, crash: crashTasks },
      (rng, _ids, seed) =>
        Array.from({ length: rng.int(2, EPISODES_MAX) }, () => {
          if (rng.chance(0.4)) return { atMs: 0, do: 'write', ...drawWrite(rng) };
          if (rng.chance(0.3)) return { atMs: 0, do: 'correct', ...drawCorrection(rng) };
          return { atMs: 0, do: 'crash', ...drawCrash(rng, pickBySeed({ seed }, REGIONS)) };
        }),
    ),
    run: (cluster) => cluster.run(PROBED_WITHIN_MS),
  }),
];
