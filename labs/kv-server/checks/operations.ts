/** Gets and puts as steps of a plan, so that a failing run can be shrunk. */

import {
  type Actions,
  clientsOf,
  type NodeId,
  type NodeIds,
  type Rng,
  randomName,
  type StepOf,
} from 'faultlab';
import { kvWorkload } from './workload.ts';

interface OperationStep {
  readonly client: NodeId;
  readonly kind: 'get' | 'put';
  /** A placeholder such as `k1`, which `randomName` maps to the key of this run. */
  readonly key: string;
  readonly maxInFlight: number;
}

export const actions = {
  invoke: (cluster, { client, kind, key, maxInFlight }: OperationStep) =>
    kvWorkload(cluster).startOperation(client, kind, randomName(cluster, key), {
      maxInFlight,
    }),
} satisfies Actions;

export function drawOperations(
  [rng, ids]: readonly [Rng, NodeIds],
  { keys, durationMs, maxInFlight = 1 }: { keys: number; durationMs: number; maxInFlight?: 1 | 2 },
): StepOf<typeof actions>[] {
  const steps: StepOf<typeof actions>[] = [];
  const clients = clientsOf(ids);
  // Each client gets a step about every 25 ms.
  for (let atMs = 1; atMs < durationMs; atMs += rng.int(1, Math.ceil(50 / clients.length))) {
    const client = rng.pick(clients);
    const kind = rng.pick(['get', 'put'] as const);
    steps.push({ atMs, do: 'invoke', client, kind, key: `k${rng.int(1, keys)}`, maxInFlight });
  }
  return steps;
}
