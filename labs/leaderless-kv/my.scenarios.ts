/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import type { ReplicaLike } from './contract.ts';

export default defineScenarios<{ methods: ReplicaLike }>([
  {
    title: 'puts on both sides of a partition become siblings',
    part: 'B',
    nodes: 3,
    run(cluster) {
      const { n1, n2, n3 } = cluster.ids;
      cluster.run(100);
      cluster.partition([n1], [n2, n3]);
      beginCall(cluster, n1, 'put', 'cart', 'milk', '', 'one').result();
      beginCall(cluster, n2, 'put', 'cart', 'eggs', '', 'one').result();
      cluster.heal();
      const got = beginCall(cluster, n3, 'get', 'cart', 'all').result();
      assert.deepEqual(got.ok && got.values.toSorted(), ['eggs', 'milk']);
    },
  },
]);
