/**
 * Exactly-once payments: the shop retries, and the bank recognizes a retry by its idempotency key.
 */
import { RpcError } from 'faultlab/node';
import { BANK, type Ledger, type Payment, type Shop } from './contract.ts';

export async function pay(shop: Shop, payment: Payment): Promise<void> {
  // The key names the payment, not the attempt, so it is made before the loop.
  const key = crypto.randomUUID();
  while (true) {
    try {
      return await shop.call(BANK, 'charge', { ...payment, key });
    } catch (error) {
      // A timeout does not say whether the bank has charged. With the key, trying again is safe.
      if (!(error instanceof RpcError)) throw error;
    }
  }
}

export async function charge(ledger: Ledger, payment: Payment): Promise<void> {
  // The key is stored in the same write as the charge, so no crash can separate the two.
  if (ledger.entries.some(({ key }) => key === payment.key)) return;
  await ledger.append(payment);
}
