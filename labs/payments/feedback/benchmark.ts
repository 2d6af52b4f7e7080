/** What a payment costs. */
import { type Benchmark, beginCall } from 'faultlab';
import type { PaymentsContract } from '../checks/types.ts';
import { BANK } from '../contract.ts';

export const benchmark: Benchmark<PaymentsContract> = {
  nodes: { s: 1, b: 1 },
  operation: 'payment',
  operate: (cluster, dollars) =>
    beginCall(cluster, 's1', 'pay', { customer: 'Ada', dollars }).result(),
  fault: {
    text: 'the bank is down for 100 ms',
    inject(cluster) {
      cluster.crash(BANK);
      cluster.after(100, () => cluster.restart(BANK));
    },
  },
  reference: { messages: 2, fsyncs: 1, latencyMs: 5.6, recoveryMs: 1005 },
};
