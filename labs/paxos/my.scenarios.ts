/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import type { AcceptorRpcs, ProposerLike } from './contract.ts';

export default defineScenarios<{ methods: ProposerLike; rpcs: AcceptorRpcs }>([
  {
    title: 'a second proposer learns the value from the one acceptor that it shares',
    part: 'B',
    nodes: { a: 3, p: 2 },
    run(cluster) {
      const { a1, a3, p1, p2 } = cluster.ids;
      cluster.isolate(a3);
      assert.equal(beginCall(cluster, p1, 'decide', 'first').result(), 'first');
      cluster.heal();
      cluster.crash(a1);
      assert.equal(beginCall(cluster, p2, 'decide', 'second').result(), 'first');
    },
  },
]);
