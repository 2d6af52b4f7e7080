/**
 * Your own scenarios. `lab test` runs them as M1, M2 … for no points, and the lab's invariants
 * watch each run. Time passes only inside calls such as `cluster.run(ms)`.
 */
import assert from 'node:assert/strict';
import { beginCall, defineScenarios } from 'faultlab';
import { BANK, type Payment, type PaymentOutputs, type PaymentRpcs } from './contract.ts';

interface Payments {
  methods: { pay(payment: Payment): Promise<void> };
  rpcs: PaymentRpcs;
  outputs: PaymentOutputs;
}

export default defineScenarios<Payments>([
  {
    title: 'a bank that was paused charges the waiting retries once',
    nodes: { s: 1, b: 1 },
    run(cluster) {
      const charges: Payment[] = [];
      cluster.onEmit((_node, _name, payment) => charges.push(payment));
      cluster.pause(BANK);
      const pay = beginCall(cluster, 's1', 'pay', { customer: 'Ada', dollars: 42 });
      cluster.run(3500);
      cluster.resume(BANK);
      pay.result();
      cluster.run(1000);
      assert.equal(charges.length, 1);
    },
  },
]);
