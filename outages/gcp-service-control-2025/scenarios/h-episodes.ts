/**
 * The hunt: random writes and crashes in each region of the envelope. They must follow each other,
 * so the plan is a list of them and does not come from `swarm()`.
 */
import { type Draw, type Hunt, planned } from 'faultlab';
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

const drawWrite = (draw: Draw): PolicyWrite => ({
  row: draw.pick(inputs.row),
  quota: draw.pick(inputs.quota),
});

const drawCorrection = (draw: Draw): PolicyCorrection => ({
  ...drawWrite(draw),
  to: draw.pick(inputs.quota.filter((quota) => quota !== 'blank')),
  afterMs: draw.pick(inputs.afterMs),
});

function drawCrash(draw: Draw, region: typeof DEFAULT_REGION): CrashEpisode {
  const plainCrash = { tasks: draw.pick(inputs.tasks), withinMs: region.withinMs };
  if (region !== DEFAULT_REGION || draw.chance(0.4)) return plainCrash;
  const disturbance = { what: draw.pick(inputs.disturbance), afterMs: draw.pick(inputs.afterMs) };
  return { ...plainCrash, disturbance };
}

export const hunts: readonly Hunt<ServiceControlContract>[] = [
  {
    id: 'H1',
    title: 'the contract holds in any series of writes and crashes',
    needs: ['F'],
    lookAt: 'what is left over from one write or crash when the next one comes?',
    nodes: DEFAULT_REGION.nodes,
    sizes: ENVELOPE.sizes,
    envelope: ENVELOPE,
    prepare: (cluster) => void monitoredRegion(cluster, pickBySeed(cluster, REGIONS).settings),
    // An episode lets time pass, and the next step begins when it is over.
    ...planned(
      { write: writePolicy, correct: correctPolicy, crash: crashTasks },
      (draw, _ids, seed) =>
        Array.from({ length: draw.int(2, EPISODES_MAX) }, () => {
          if (draw.chance(0.4)) return { atMs: 0, do: 'write', ...drawWrite(draw) };
          if (draw.chance(0.3)) return { atMs: 0, do: 'correct', ...drawCorrection(draw) };
          return { atMs: 0, do: 'crash', ...drawCrash(draw, pickBySeed({ seed }, REGIONS)) };
        }),
    ),
    run: (cluster) => cluster.run(PROBED_WITHIN_MS),
  },
];
