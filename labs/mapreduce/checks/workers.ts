/** Helpers for selecting the worker nodes. */
import type { NodeId } from 'faultlab';
import { COORDINATOR, FILES } from '../contract.ts';

export const isWorker = (node: NodeId): boolean => node !== COORDINATOR && node !== FILES;

export const workersOf = ({ nodes }: { readonly nodes: readonly NodeId[] }): NodeId[] =>
  nodes.filter(isWorker);

/** The node counts of a cluster with `workerCount` workers. */
export const withWorkers = (workerCount: number) => ({ m: 1, f: 1, w: workerCount });
