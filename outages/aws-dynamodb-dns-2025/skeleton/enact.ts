/**
 * What an enactor does in a round: as it was on 19 October 2025. You repair it in part F. Part R
 * always runs on this version.
 */
import type { Dns, Plan } from './contract.ts';

/** Nobody needs a plan that is more than this many generations older than the one just applied. */
const GENERATIONS_KEPT = 10;

export class Enactor {
  readonly #dns: Dns;
  #appliedPlan: Plan = 0;

  constructor(dns: Dns) {
    this.#dns = dns;
  }

  /** Called repeatedly, at least a second after the previous round has ended. */
  async round(): Promise<void> {
    const newestPlan = (await this.#dns.plans()).at(-1) ?? 0;
    // Nothing to do unless there is a newer plan than the one that was applied last.
    if (newestPlan <= this.#appliedPlan) return;
    for (const endpoint of this.#dns.endpoints) {
      await this.#dns.change({ endpoint, plan: newestPlan });
    }
    this.#appliedPlan = newestPlan;
    await this.#cleanUp(newestPlan);
  }

  async #cleanUp(appliedPlan: Plan): Promise<void> {
    for (const plan of await this.#dns.plans()) {
      if (plan < appliedPlan - GENERATIONS_KEPT) await this.#dns.remove(plan);
    }
  }
}
