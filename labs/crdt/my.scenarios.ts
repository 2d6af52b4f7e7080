/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points. Only your assertions
 * judge them. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { defineScenarios } from 'faultlab';
import { type GossipLike, PROPAGATION_MS, type Reports } from './contract.ts';

// The letter of a node says which program it runs: see main.ts.
export default defineScenarios<{ methods: GossipLike; outputs: Reports }>([
  {
    title: 'gossip reaches a node that was cut off',
    part: 'B',
    nodes: { g: 5 },
    run(cluster) {
      const { g1, g2 } = cluster.ids;
      const deliveredNodes = new Set<string>();
      cluster.onEmit((node, name, _operation) => {
        if (name === 'delivers') deliveredNodes.add(node);
      });
      cluster.isolate(g2);
      cluster.invoke(g1, 'publish', 'hello');
      cluster.run(3000);
      cluster.heal();
      cluster.run(PROPAGATION_MS);
      assert.ok(deliveredNodes.has(g2));
    },
  },
]);
