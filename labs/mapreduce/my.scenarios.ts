/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import { COORDINATOR, type CoordinatorLike, FILES } from './contract.ts';

interface Files {
  put(name: string, text: string): void;
  take(name: string): string | null;
}

export default defineScenarios<{ methods: CoordinatorLike & Files }>([
  {
    title: 'a job ends though a worker crashes at its first write',
    nodes: { m: 1, f: 1, w: 2 },
    run(cluster) {
      cluster.invoke(FILES, 'put', 'in0', 'to be or');
      cluster.invoke(FILES, 'put', 'in1', 'not to be');
      cluster.crashAt(cluster.ids.w1, 'write', 1);
      const job = { id: 'hamlet', app: 'count', inputs: ['in0', 'in1'], outputs: ['out'] } as const;
      beginCall(cluster, COORDINATOR, 'run', job).result(60_000);
      assert.match(cluster.invoke(FILES, 'take', 'out') ?? '', /be\W+2/);
    },
  },
]);
