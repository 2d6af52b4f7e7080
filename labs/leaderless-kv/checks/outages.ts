/** Partitions, crashes or pauses nodes for as long as the contract allows. */
import type { Cluster, NodeId } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { OUTAGE_MS } from '../contract.ts';
import { BOOT_MS } from './workload.ts';

export const OUTAGE_KINDS = ['cut', 'crash', 'pause'] as const;

interface Outage {
  readonly kind: (typeof OUTAGE_KINDS)[number];
  readonly nodes: readonly NodeId[];
  /** When the first fault began. @default now */
  readonly sinceMs?: number;
}

/** Faults the nodes, calls `duringOutage`, and returns when they are back and have booted. */
export function runOutage(
  cluster: Cluster,
  { kind, nodes, sinceMs = cluster.nowMs }: Outage,
  duringOutage?: () => void,
): void {
  if (kind === 'cut') cluster.partition(without(cluster.nodes, ...nodes));
  else if (kind === 'crash') crashAll(cluster, nodes);
  else for (const node of nodes) cluster.pause(node);
  duringOutage?.();
  cluster.run(Math.max(0, sinceMs + OUTAGE_MS - BOOT_MS - cluster.nowMs));
  if (kind === 'cut') cluster.heal();
  else if (kind === 'pause') for (const node of nodes) cluster.resume(node);
  else {
    restartAll(cluster, nodes);
    cluster.run(BOOT_MS);
  }
}
