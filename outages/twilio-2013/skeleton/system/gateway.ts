/** The payment gateway of a bank: charges cards, and remembers what it has charged. */
import { sleep } from 'faultlab/node';
import type { Charge, GatewayContext } from '../contract.ts';

/** The delay between charging a card and replying. */
const REPLY_DELAY_MS = 200;

export class Gateway {
  readonly #node: GatewayContext;
  readonly #charges = new Map<string, Charge[]>();
  #lastChargeId = 0;

  constructor(node: GatewayContext) {
    this.#node = node;
    node.serve('charge', async ({ account, key }, from) => {
      const { id } = this.#charge(account, key, from);
      await sleep(REPLY_DELAY_MS);
      return id;
    });
    node.serve('charges', ({ account }) => this.#chargesOf(account));
  }

  #charge(account: string, key: string | null, worker: string): Charge {
    const charges = this.#chargesOf(account);
    const duplicate = charges.find((charge) => key !== null && charge.key === key);
    if (duplicate !== undefined) return duplicate;
    const charge = { id: `charge-${++this.#lastChargeId}`, key };
    charges.push(charge);
    this.#node.emit('charged', { account, by: worker, charge: charge.id });
    return charge;
  }

  #chargesOf(account: string): Charge[] {
    const charges = this.#charges.get(account) ?? [];
    this.#charges.set(account, charges);
    return charges;
  }
}
