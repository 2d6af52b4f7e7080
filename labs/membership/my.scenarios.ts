/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points. Without `basedOn`, only your
 * assertions judge the views. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { defineScenarios } from 'faultlab';
import { CONVERGE_MS, type MemberOutputs, type MemberState } from './contract.ts';

export default defineScenarios<{ outputs: MemberOutputs }>([
  {
    title: 'a crashed member is regarded as dead, and as alive after its restart',
    part: 'B',
    nodes: 5,
    run(cluster) {
      const { n1, n2 } = cluster.ids;
      let state: MemberState | undefined;
      cluster.onEmit((node, _name, view) => {
        if (node === n1 && view.of === n2) state = view.state;
      });
      cluster.run(3000);
      cluster.crash(n2);
      cluster.run(CONVERGE_MS);
      assert.equal(state, 'dead');
      cluster.restart(n2);
      cluster.run(CONVERGE_MS);
      assert.equal(state, 'alive');
    },
  },
]);
