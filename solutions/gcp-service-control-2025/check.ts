/**
 * Checks requests against quotas. Policies are untrusted input: an invalid one is ignored, and its
 * previous version stays in force. Without any version, the check fails open.
 */
import type { Policy, Request } from './contract.ts';

export class Check {
  readonly #perMinute = new Map<string, number>();

  constructor(policies: readonly Policy[]) {
    for (const policy of policies) this.update(policy);
  }

  update({ name, quota }: Policy): void {
    if (Number.isFinite(quota?.perMinute)) this.#perMinute.set(name, quota?.perMinute as number);
  }

  allows({ policy, usedThisMinute }: Request): boolean {
    const perMinute = this.#perMinute.get(policy);
    return perMinute === undefined || usedThisMinute < perMinute;
  }
}
