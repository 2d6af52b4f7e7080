/** The lab's contract as the grader sees it. */
import type { Payment, PaymentOutputs, PaymentRpcs } from '../contract.ts';

export interface PaymentsContract {
  methods: { pay(payment: Payment): Promise<void> };
  rpcs: PaymentRpcs;
  outputs: PaymentOutputs;
}
