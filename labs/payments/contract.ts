/** The types that your code and the grader share. This file is given. */
import type { NodeContext, NodeId } from 'faultlab/node';

/** The id of the bank's node. The shops are `s1` and `s2`. */
export const BANK: NodeId = 'b1';

export interface Payment {
  readonly customer: string;
  readonly dollars: number;
  /** The idempotency key. The grader sets none: it is yours to use. @neverEmpty */
  readonly key?: string;
}

/** The bank's record of charges, on its disk. */
export interface Ledger {
  /** Every payment that was appended, including those from before a crash. */
  readonly entries: readonly Payment[];
  /** Takes the customer's money, by storing the whole payment in one atomic, durable write. */
  append(payment: Payment): Promise<void>;
}

export interface PaymentRpcs {
  /** Runs your `charge` on the bank. */
  charge(payment: Payment): void;
}

export interface PaymentOutputs {
  charged: Payment;
}

/** The node of a shop. Its `call` rejects if no reply comes within a second. */
export type Shop = NodeContext<PaymentRpcs, PaymentOutputs>;
