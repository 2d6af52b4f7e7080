/** The actions and the random plans of scenarios and hunts. */

import type { Actions, Cluster, NodeIds, Rng, StepOf } from 'faultlab';
import { leaderFaults, onLeader, powerFailure } from '../../kit/faults.ts';
import { drawOperations, invokeOperation, type OperationOptions } from './operations.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

const leader = (cluster: Cluster<KvRaftContract>) => kvWorkload(cluster).leader();

/** The actions of random plans. Each fault but `powerCycle` hits the current leader. */
export const actions = {
  invoke: invokeOperation,
  ...leaderFaults(leader),
  skewLeader: onLeader(leader, (cluster, node, forMs) => {
    cluster.jumpClock(node, forMs * -20);
    cluster.clockRate(node, 0.2);
    return () => cluster.clockRate(node, 1);
  }),
  powerCycle: (cluster) => powerFailure(cluster),
} satisfies Actions;

export type KvStep = StepOf<typeof actions>;
export type KvFault = Exclude<keyof typeof actions, 'invoke'>;

export interface PlanOptions extends OperationOptions {
  readonly faults: readonly KvFault[];
}

/** A plan with continuous operations, a lossy network, and a fault about once a second. */
export function randomPlan(options: PlanOptions): (rng: Rng, ids: NodeIds) => KvStep[] {
  const { durationMs, faults } = options;
  return (rng, ids) => {
    const profile = {
      dropChance: rng.pick([0, 0.05, 0.2]),
      duplicateChance: rng.pick([0, 0.1]),
      tailChance: rng.pick([0.02, 0.2]),
      tailMs: rng.pick([50, 400, 1200]),
    };
    const steps: KvStep[] = [
      { atMs: 0, do: 'network', profile },
      ...drawOperations([rng, ids], options),
    ];
    for (let atMs = 800; atMs < durationMs; atMs += rng.int(500, 1400))
      steps.push({ atMs, do: rng.pick(faults), forMs: rng.int(100, 900) });
    return steps;
  };
}
