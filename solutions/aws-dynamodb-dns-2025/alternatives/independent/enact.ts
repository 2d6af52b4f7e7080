/**
 * One enactor leads for as long as it renews its lease. It reads no record, and writes all at once.
 */
import type { Dns } from './contract.ts';

const LEASE_MS = 12_000;
const PLANS_KEPT = 3;

export class Enactor {
  readonly round: () => Promise<void>;

  constructor(dns: Dns) {
    this.round = () => enact(dns);
  }
}

async function enact(dns: Dns): Promise<void> {
  // Each round's new token also fences this enactor's in-flight requests from earlier rounds.
  const token = await dns.lease(LEASE_MS);
  if (token === undefined) return;
  const plans = await dns.plans();
  const plan = Math.max(...plans);
  const outcomes = await Promise.all(
    dns.endpoints.map((endpoint) => dns.change({ endpoint, plan, token, repair: true })),
  );
  if (outcomes.some((outcome) => outcome !== 'done')) return;
  await Promise.all(plans.slice(0, -PLANS_KEPT).map((old) => dns.remove(old, token)));
}
