/** What a word count costs: four map tasks and two reduce tasks, on three workers. */
import { type Benchmark, beginCall } from 'faultlab';
import type { MapReduceContract } from '../checks/types.ts';
import { withWorkers } from '../checks/workers.ts';
import { COORDINATOR, FILES } from '../contract.ts';

export const benchmark: Benchmark<MapReduceContract> = {
  nodes: withWorkers(3),
  operation: 'job',
  operations: 5,
  operate(cluster, i) {
    const inputs = ['a', 'b', 'c', 'd'].map((name) => `in-${i}${name}`);
    for (const name of inputs) cluster.invoke(FILES, 'put', name, 'to be or not to be');
    const job = {
      id: `job${i}`,
      app: 'count',
      inputs,
      outputs: [`out-${i}a`, `out-${i}b`],
    } as const;
    beginCall(cluster, COORDINATOR, 'run', job).result(60_000);
  },
  fault: {
    text: 'a worker crashes in a job',
    inject: (cluster) => cluster.crashAt(cluster.ids.w1, 'write', 1),
  },
  reference: { messages: 54.8, fsyncs: 12, latencyMs: 171, recoveryMs: 449 },
};
