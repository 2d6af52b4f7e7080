/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import { type Kv, type KvRpcs, SERVER } from './contract.ts';

export default defineScenarios<{ methods: Kv; rpcs: KvRpcs }>([
  {
    title: 'a put that begins in a partition is seen after it heals',
    part: 'B',
    nodes: { n: 1, c: 2 },
    run(cluster) {
      const { c1, c2 } = cluster.ids;
      cluster.isolate(SERVER);
      const put = beginCall(cluster, c1, 'put', 'x', 'hello', 0);
      cluster.run(1000);
      cluster.heal();
      put.result();
      const got = beginCall(cluster, c2, 'get', 'x').result();
      assert.deepEqual(got, { ok: true, value: 'hello', version: 1 });
    },
  },
]);
