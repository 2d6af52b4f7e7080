/** Client operations as steps of a plan, so that a failing run can be shrunk. */

import {
  type Cluster,
  clientsOf,
  type NodeId,
  type NodeIds,
  type Rng,
  randomName,
  type StepOf,
} from 'faultlab';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

export interface OperationOptions {
  readonly durationMs: number;
  /** @default 2 */
  readonly keyCount?: number;
  /** The share of gets. @default 0.4 */
  readonly readShare?: number;
}

export interface OperationStep {
  readonly client: NodeId;
  readonly kind: 'get' | 'put' | 'append';
  readonly key: string;
}

/** The action of an `invoke` step. */
export function invokeOperation(
  cluster: Cluster<KvRaftContract>,
  { client, kind, key }: OperationStep,
): void {
  const workload = kvWorkload(cluster);
  // A client runs one operation at a time, so the step is skipped if the client is busy.
  if (workload.isBusy(client)) return;
  workload[kind](client, randomName(cluster, key));
}

/**
 * Draws `invoke` steps for all clients, starting at the earliest time at which a leader may exist.
 */
export function drawOperations(
  [rng, ids]: readonly [Rng, NodeIds],
  { durationMs, keyCount = 2, readShare = 0.4 }: OperationOptions,
) {
  const steps: StepOf<{ invoke: typeof invokeOperation }>[] = [];
  const clients = clientsOf(ids);
  for (let atMs = 200; atMs < durationMs; atMs += rng.int(4, 24)) {
    const kind = rng.chance(readShare) ? 'get' : rng.chance(0.2) ? 'put' : 'append';
    steps.push({
      atMs,
      do: 'invoke',
      client: rng.pick(clients),
      kind,
      key: `k${rng.int(1, keyCount)}`,
    });
  }
  return steps;
}
