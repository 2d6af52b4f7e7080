/**
 * Recharges first, as early as the limits allow. The key of a charge is its index in the gateway's
 * list.
 */
import { type Billing, RECHARGE, type Usage } from './contract.ts';

const LOW_BALANCE = 20;

export class Charger {
  readonly #billing: Billing;

  constructor(billing: Billing) {
    this.#billing = billing;
  }

  async used(usage: Usage): Promise<void> {
    // Adding 0 reads the balance, but unlike a plain read it fails on a read-only store.
    if ((await this.#billing.add(usage.account, 0)) <= LOW_BALANCE)
      await this.#topUp(usage.account);
    await this.#billing.add(usage.account, -usage.amount, `usage ${usage.id}`);
  }

  async #topUp(account: string): Promise<void> {
    const credit = (nth: number) => this.#billing.add(account, RECHARGE, `${account} ${nth}`);
    const { length } = await this.#billing.charges(account);
    if (length > 0 && (await credit(length)) > LOW_BALANCE) return;
    await this.#billing.charge(account, `${account} ${length + 1}`);
    await credit(length + 1);
  }
}
