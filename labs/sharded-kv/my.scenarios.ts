/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import type { Kv, Operator } from './contract.ts';

export default defineScenarios<{ methods: Kv & Operator }>([
  {
    title: 'a key moves to a group that was cut off when it joined',
    part: 'C',
    nodes: { k: 3, p: 3, q: 3, c: 1 },
    run(cluster) {
      const { c1 } = cluster.ids;
      const q = ['q1', 'q2', 'q3'];
      beginCall(cluster, c1, 'join', { p: ['p1', 'p2', 'p3'] }).result();
      beginCall(cluster, c1, 'put', 'x', 'hello').result();
      for (const node of q) cluster.isolate(node);
      beginCall(cluster, c1, 'join', { q }).result();
      beginCall(cluster, c1, 'leave', ['p']).result();
      cluster.run(1000);
      cluster.heal();
      assert.equal(beginCall(cluster, c1, 'get', 'x').result(), 'hello');
    },
  },
]);
