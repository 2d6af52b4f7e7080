/**
 * What an enactor does in a round. Anything that it has read may be arbitrarily stale by the time
 * it writes, so each change is a compare-and-set on the plan that was read. A plan that an endpoint
 * still has is not removed, and an endpoint without addresses is repaired.
 */
import type { Dns, Plan } from './contract.ts';

const GENERATIONS_KEPT = 10;

export class Enactor {
  readonly #dns: Dns;

  constructor(dns: Dns) {
    this.#dns = dns;
  }

  async round(): Promise<void> {
    const plans = await this.#dns.plans();
    const newest = plans.at(-1) ?? 0;
    const inUse = new Set<Plan>();
    for (const endpoint of this.#dns.endpoints) {
      inUse.add(await this.#advance(endpoint, newest));
    }
    // Endpoints only move forward, so a plan older than every plan read from them in this round
    // will never be used again.
    for (const plan of plans) {
      if (plan < Math.min(newest - GENERATIONS_KEPT, ...inUse)) await this.#dns.remove(plan);
    }
  }

  /** Brings an endpoint to the newest plan; returns the plan that it had before. */
  async #advance(endpoint: string, newest: Plan): Promise<Plan> {
    const { plan: current } = await this.#dns.record(endpoint);
    if (current >= newest) return current;
    const change = { endpoint, plan: newest, ifPlan: current };
    const outcome = await this.#dns.change(change);
    if (outcome === 'inconsistent') await this.#dns.change({ ...change, repair: true });
    return current;
  }
}
