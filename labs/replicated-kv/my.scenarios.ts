/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import type { ClientLike, Mode, ReplicaRpcs, ReplicaState } from './contract.ts';

interface Store {
  methods: ClientLike & { configure(mode: Mode): void };
  rpcs: ReplicaRpcs;
  state: ReplicaState;
}

export default defineScenarios<Store>([
  {
    title: 'a put survives its primary, though one follower missed it',
    part: 'C',
    nodes: { n: 3, v: 1, c: 1 },
    run(cluster) {
      const { n1: primary, n3, c1 } = cluster.ids;
      // The mode is 'quorum'. For another, begin with cluster.invoke('v1', 'configure', 'async').
      cluster.run(500);
      cluster.cut(primary, n3);
      assert.ok(beginCall(cluster, c1, 'put', 'x', 'hello').result().ok);
      cluster.crash(primary);
      cluster.run(3000);
      const got = beginCall(cluster, c1, 'get', 'x').result();
      assert.equal(got.ok && got.value, 'hello');
    },
  },
]);
