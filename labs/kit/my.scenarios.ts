/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants watch
 * each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import { defineScenarios } from 'faultlab';

export default defineScenarios([
  {
    title: 'no invariant breaks when a node restarts in a partition',
    run(cluster) {
      const node = cluster.draw.pick(cluster.nodes);
      cluster.run(1000);
      cluster.crash(node);
      cluster.isolate(node);
      cluster.restart(node);
      cluster.run(1000);
      cluster.heal();
      cluster.run(1000);
      // So far only a broken invariant or an exception fails this run. Add assertions here.
    },
  },
]);
