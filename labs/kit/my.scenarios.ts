/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants watch
 * each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { defineScenarios } from 'faultlab';

export default defineScenarios([
  {
    title: 'a node comes back after a crash and a partition',
    run(cluster) {
      const node = cluster.draw.pick(cluster.nodes);
      cluster.run(1000);
      cluster.crash(node);
      cluster.isolate(node);
      cluster.restart(node);
      cluster.run(1000);
      cluster.heal();
      cluster.run(1000);
      assert.ok(cluster.isUp(node));
    },
  },
]);
