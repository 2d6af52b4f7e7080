/** Partitions, crashes or pauses nodes for as long as the contract allows. */
import type { Cluster, NodeId } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { OUTAGE_MS } from '../contract.ts';
import { BOOT_MS } from './workload.ts';

export const OUTAGE_KINDS = ['cut', 'crash', 'pause'] as const;

interface Outage {
  readonly how: (typeof OUTAGE_KINDS)[number];
  readonly nodes: readonly NodeId[];
  /** When the first fault began. @default now */
  readonly sinceMs?: number;
}

/** Takes nodes away, calls `meanwhile`, and returns when they are back and have booted. */
export function runOutage(
  cluster: Cluster,
  { how, nodes, sinceMs = cluster.nowMs }: Outage,
  meanwhile?: () => void,
): void {
  if (how === 'cut') cluster.partition(without(cluster.nodes, ...nodes));
  else if (how === 'crash') crashAll(cluster, nodes);
  else for (const node of nodes) cluster.pause(node);
  meanwhile?.();
  cluster.run(Math.max(0, sinceMs + OUTAGE_MS - BOOT_MS - cluster.nowMs));
  if (how === 'cut') cluster.heal();
  else if (how === 'pause') for (const node of nodes) cluster.resume(node);
  else {
    restartAll(cluster, nodes);
    cluster.run(BOOT_MS);
  }
}
