/**
 * The DNS service: stores the plans, and the plan that each endpoint's record refers to. Deleting a
 * plan leaves every endpoint that refers to it without addresses. Each request is one transaction.
 */
import type { Change, ChangeOutcome, DnsContext, Plan } from '../contract.ts';

export const ENDPOINTS: readonly string[] = Array.from(
  { length: 12 },
  (_, i) => `endpoint-${i + 1}`,
);

export class DnsService {
  readonly #node: DnsContext;
  readonly #plans = new Set<Plan>([1]);
  readonly #records = new Map<string, Plan>(ENDPOINTS.map((endpoint) => [endpoint, 1]));
  #newestPlan: Plan = 1;
  #lease = { token: 0, holder: '', untilMs: 0 };

  constructor(node: DnsContext) {
    this.#node = node;
    node.serve('publish', () => this.#publish());
    node.serve('plans', () => [...this.#plans]);
    node.serve('record', ({ endpoint }) => ({ plan: this.#records.get(endpoint) ?? 0 }));
    node.serve('change', (change, from) => this.#change(change, from));
    node.serve('remove', ({ plan, token }, from) => {
      if (this.#isFenced(token)) return 'fenced';
      this.removePlan(plan, from);
      return 'done';
    });
    node.serve('lease', ({ forMs }, from) => this.#grantLease(forMs, from));
  }

  /** Also called by the grader, as if somebody did it by hand. */
  removePlan(plan: Plan, caller: string): void {
    if (this.#plans.delete(plan)) this.#node.emit('removed', { plan, by: caller });
  }

  /** Called by the grader: somebody puts the newest plan in place everywhere, by hand. */
  repairByHand(): void {
    for (const endpoint of ENDPOINTS) {
      this.#records.set(endpoint, this.#newestPlan);
      this.#node.emit('changed', { endpoint, plan: this.#newestPlan, by: 'console' });
    }
  }

  #publish(): Plan {
    this.#plans.add(++this.#newestPlan);
    this.#node.emit('published', { plan: this.#newestPlan });
    return this.#newestPlan;
  }

  #change(change: Change, caller: string): ChangeOutcome {
    const { endpoint, plan } = change;
    const outcome = this.#outcomeOf(change);
    if (outcome !== 'done') {
      this.#node.emit('refused', { endpoint, outcome, by: caller });
      return outcome;
    }
    this.#records.set(endpoint, plan);
    this.#node.emit('changed', { endpoint, plan, by: caller });
    return 'done';
  }

  #outcomeOf({ endpoint, plan, ifPlan, token, repair = false }: Change): ChangeOutcome {
    const currentPlan = this.#records.get(endpoint) ?? 0;
    if (this.#isFenced(token)) return 'fenced';
    if (!this.#plans.has(plan)) return 'no-such-plan';
    if (ifPlan !== undefined && ifPlan !== currentPlan) return 'changed';
    return this.#plans.has(currentPlan) || repair ? 'done' : 'inconsistent';
  }

  #isFenced(token: number | undefined): boolean {
    return token !== undefined && token < this.#lease.token;
  }

  #grantLease(forMs: number, holder: string): number | null {
    const now = Date.now();
    const isTaken = now < this.#lease.untilMs && this.#lease.holder !== holder;
    if (isTaken) return null;
    this.#lease = { token: this.#lease.token + 1, holder, untilMs: now + forMs };
    return this.#lease.token;
  }
}
