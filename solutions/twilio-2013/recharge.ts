/**
 * Deducts what was used, and recharges. The deduction comes first, because a store that refuses it
 * cannot be trusted about balances either. Every step carries the usage's id as an idempotency key,
 * so it can be repeated any number of times, even after a restart.
 */
import { type Billing, RECHARGE, THRESHOLD, type Usage } from './contract.ts';

export class Charger {
  readonly #billing: Billing;

  constructor(billing: Billing) {
    this.#billing = billing;
  }

  async used({ id, account, amount }: Usage): Promise<void> {
    const balance = await this.#billing.add(account, -amount, id);
    if (balance >= THRESHOLD) return;
    await this.#billing.charge(account, id);
    await this.#billing.add(account, RECHARGE, `recharge-${id}`);
  }
}
