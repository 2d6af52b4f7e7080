/**
 * The journal: a queue of usage records with at-least-once delivery. It redelivers each record
 * until a worker acknowledges it. The records of an account stay in order, and always go to the
 * same worker.
 */
import { RpcError, sleep } from 'faultlab/node';
import type { JournalContext, Usage } from '../contract.ts';

const TIMEOUT = { timeoutMs: 10_000 };
const RETRY_DELAY_MS = 5000;

export class Journal {
  readonly #node: JournalContext;
  readonly #queues = new Map<string, Usage[]>();

  constructor(node: JournalContext) {
    this.#node = node;
  }

  /** Called by the grader: a customer has used something. */
  record(usage: Usage): void {
    const queue = this.#queues.get(usage.account);
    if (queue !== undefined) queue.push(usage);
    else {
      this.#queues.set(usage.account, [usage]);
      this.#drainQueue(usage.account);
    }
  }

  async #drainQueue(account: string): Promise<void> {
    const queue = this.#queues.get(account) ?? [];
    for (;;) {
      const [usage] = queue;
      if (usage === undefined) break;
      if (await this.#tryDeliver(usage)) {
        queue.shift();
        this.#node.emit('priced', { account, usage: usage.id });
      } else await sleep(RETRY_DELAY_MS);
    }
    this.#queues.delete(account);
  }

  async #tryDeliver(usage: Usage): Promise<boolean> {
    const workers = this.#node.peers;
    const worker = workers[Number(usage.account.slice(1)) % workers.length] as string;
    try {
      return (await this.#node.call(worker, 'usage', usage, TIMEOUT)).done;
    } catch (error) {
      if (error instanceof RpcError) return false;
      throw error;
    }
  }
}
