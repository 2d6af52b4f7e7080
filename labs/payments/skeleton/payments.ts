import { BANK, type Ledger, type Payment, type Shop } from './contract.ts';

/** Runs on a shop. Resolves once the customer has been charged. */
export async function pay(shop: Shop, payment: Payment): Promise<void> {
  // TODO(A1): call the bank.
  void [shop, BANK, payment];
}

/** Runs on the bank, for one request at a time. */
export async function charge(ledger: Ledger, payment: Payment): Promise<void> {
  // TODO(A3): recognize a retry.
  await ledger.append(payment);
}
