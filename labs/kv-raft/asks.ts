/** Operations as data, so that a failing run can be cut down to the few that it needs. */
import {
  type Cluster,
  clientsOf,
  type Draw,
  type NodeId,
  type NodeIds,
  randomName,
  type StepOf,
} from 'faultlab';
import { kv } from './workload.ts';

export interface AsksOptions {
  readonly durationMs: number;
  /** @default 2 */
  readonly keys?: number;
  /** The share of gets. @default 0.4 */
  readonly reads?: number;
}

export interface Ask {
  readonly client: NodeId;
  readonly kind: 'get' | 'put' | 'append';
  readonly key: string;
}

/** What a step `ask` does. */
export function ask(cluster: Cluster, { client, kind, key }: Ask): void {
  const workload = kv(cluster);
  // A client has one operation at a time: a step that comes meanwhile is skipped.
  if (workload.isBusy(client)) return;
  workload[kind](client, randomName(cluster, key));
}

/** Such steps, from when there can be a leader, for all clients of the cast. */
export function asks(
  [draw, cast]: readonly [Draw, NodeIds],
  { durationMs, keys = 2, reads = 0.4 }: AsksOptions,
) {
  const steps: StepOf<{ ask: typeof ask }>[] = [];
  const clients = clientsOf(cast);
  for (let atMs = 200; atMs < durationMs; atMs += draw.int(4, 24)) {
    const kind = draw.chance(reads) ? 'get' : draw.chance(0.2) ? 'put' : 'append';
    steps.push({ atMs, do: 'ask', client: draw.pick(clients), kind, key: `k${draw.int(1, keys)}` });
  }
  return steps;
}
