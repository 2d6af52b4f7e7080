/** The programs of the nodes, which call your two functions. This file is given. */
import type { NodeContext } from 'faultlab/node';
import type { Ledger, Payment, PaymentOutputs, PaymentRpcs, Shop } from './contract.ts';
import { formatEntry, LEDGER_FILE, parseLedger } from './ledger.ts';
import { charge, pay } from './payments.ts';

type BankNode = NodeContext<PaymentRpcs, PaymentOutputs>;

class ShopProgram {
  readonly #node: Shop;

  constructor(node: Shop) {
    this.#node = node;
  }

  async pay(payment: Payment): Promise<void> {
    await pay(this.#node, payment);
  }
}

class BankProgram {
  constructor(node: BankNode) {
    const opened = openLedger(node);
    // Each request waits for the one before it, as if the bank held a lock.
    let last: Promise<unknown> = opened;
    node.serve('charge', async (payment) => {
      last = last.then(async () => charge(await opened, payment));
      await last;
    });
  }
}

async function openLedger(node: BankNode): Promise<Ledger> {
  const entries = parseLedger(await node.disk.read(LEDGER_FILE));
  return {
    entries,
    async append(payment) {
      await node.disk.append(LEDGER_FILE, formatEntry(payment));
      await node.disk.fsync(LEDGER_FILE);
      entries.push(payment);
      node.emit('charged', payment);
    },
  };
}

export default { s: ShopProgram, b: BankProgram };
