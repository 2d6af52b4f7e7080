/** The swarm: cuts of any size and length, at any moment, in each region of the envelope. */
import type { Hunt } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { eventSwarm } from '../../../labs/kit/event-swarm.ts';
import { repairHunt } from '../../../labs/kit/outages.ts';
import { clauses } from '../checks/clauses.ts';
import { type Cut, ENVELOPE, REGIONS } from '../checks/envelope.ts';
import { expectNormalAgain } from '../checks/normal-operation.ts';
import { regionOf } from '../checks/region.ts';
import { awaitRecovery, runUntilHealedFor } from '../checks/service.ts';
import type { RetryStormContract } from '../checks/types.ts';
import { CUT_AT_MS } from './f-fix.ts';

export const randomCuts = {
  hint: 'what does a server, or the service, remember from one cut when the next one comes?',
  ...eventSwarm<RetryStormContract, Cut>({
    envelope: ENVELOPE,
    clauses: [
      { ...clauses.recovery, afterRecovery: (cluster) => void awaitRecovery(cluster) },
      { ...clauses.calmLatency, afterRecovery: expectNormalAgain },
    ],
    scale: { startMs: [CUT_AT_MS], windowMs: [20_000, 150_000, 600_000], operations: [1, 2, 4, 8] },
    prepare: (cluster) => void regionOf(cluster, pickBySeed(cluster, REGIONS).settings),
    operate(cluster, { servers, seconds }, rng) {
      const region = regionOf(cluster);
      region.cutOff(rng.shuffle(region.servers).slice(0, servers), 1000 * seconds);
      return undefined;
    },
    awaitEnd: (cluster) => runUntilHealedFor(cluster, 1),
  }),
};

export const hunts: readonly Hunt<RetryStormContract>[] = [
  repairHunt('the contract holds under any cuts', randomCuts),
];
