/** What it costs to enter the mutex of part A, among five nodes. */
import { type Benchmark, beginCall } from 'faultlab';
import type { ClocksContract } from '../checks/types.ts';

export const benchmark: Benchmark<ClocksContract> = {
  nodes: { m: 5 },
  operation: 'entry into the mutex',
  operate(cluster) {
    beginCall(cluster, cluster.ids.m1, 'acquire').result();
    cluster.invoke(cluster.ids.m1, 'release');
  },
  reference: { messages: 24, fsyncs: 0, latencyMs: 6.6 },
};
