/** What a put costs on three replicas, in the mode `quorum`. */
import { type Benchmark, beginCall } from 'faultlab';
import { abortBenchmark } from '../../kit/benchmarks.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import { VIEW_SERVICE } from '../contract.ts';

const ATTEMPTS_MAX = 50;

export const benchmark: Benchmark<ReplicatedKvContract> = {
  nodes: { n: 3, v: 1, c: 1 },
  operation: 'put',
  setUp: (cluster) => cluster.invoke(VIEW_SERVICE, 'configure', 'quorum'),
  operate(cluster, i) {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (beginCall(cluster, cluster.ids.c1, 'put', 'key', `${i}.${attempt}`).result().ok) return;
      cluster.run(10);
    }
    abortBenchmark(cluster, `a put failed ${ATTEMPTS_MAX} times`);
  },
  fault: { text: 'the primary crashes', inject: (cluster) => cluster.crash(cluster.ids.n1) },
  reference: { messages: 10.6, fsyncs: 3, latencyMs: 9.8, recoveryMs: 824 },
};
