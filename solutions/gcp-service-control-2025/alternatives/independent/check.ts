/** Remembers no earlier quota: a blank policy borrows the median of the others. */
import type { Policy, Request } from './contract.ts';

export class Check {
  readonly #quotas: Record<string, number | undefined> = {};

  constructor(policies: readonly Policy[]) {
    policies.forEach(this.update, this);
  }

  update({ name, quota }: Policy): void {
    this.#quotas[name] = quota?.perMinute;
  }

  allows(request: Request): boolean {
    return request.usedThisMinute < (this.#quotas[request.policy] ?? this.#median());
  }

  #median(): number {
    const known = Object.values(this.#quotas).filter((quota) => quota !== undefined);
    return known.sort((a, b) => a - b)[known.length >> 1] ?? Number.POSITIVE_INFINITY;
  }
}
