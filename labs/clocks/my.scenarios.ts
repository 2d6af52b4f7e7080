/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import type { MutexLike } from './contract.ts';

// The letter of a node says which program it runs: see main.ts.
export default defineScenarios<{ methods: MutexLike }>([
  {
    title: 'nobody enters the mutex while one node is paused',
    nodes: { m: 3 },
    run(cluster) {
      const { m1, m2 } = cluster.ids;
      cluster.pause(m2);
      const acquireCall = beginCall(cluster, m1, 'acquire');
      cluster.run(2000);
      assert.ok(!acquireCall.isDone);
      cluster.resume(m2);
      acquireCall.result();
    },
  },
]);
