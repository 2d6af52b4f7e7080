/**
 * Part R: the trigger. Cards can be charged twice in many ways. In this one the workers trust a
 * store that answers wrongly, and every customer pays for the same usage again and again.
 */
import type { TriggerBudget } from 'faultlab';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { scheduleTrigger } from '../../../labs/kit/outages.ts';
import { GroundTruthLedger } from '../checks/ledger.ts';
import type { BillingCluster } from '../checks/types.ts';
import type { Trigger } from '../contract.ts';

const TIMES = { atMs: [60_000, 90_000], forMs: [0, 120_000] } as const;

export const BUDGET: TriggerBudget = {
  eventsMax: 1,
  kinds: {
    'restart-store': { loads: [0, 1], writable: [0, 1], ...TIMES },
    'cut-store': TIMES,
    'lose-answers': { share: [0, 1], ...TIMES },
    'crash-workers': TIMES,
  },
};

const AFFECTED_SHARE_MIN = 0.9;
const EXTRA_CHARGES_MIN = 5;
const OBSERVED_MS = 110_000;

/** Runs until the trigger is over, and checks that most accounts were overcharged. */
function runTrigger(cluster: BillingCluster): { ledger: GroundTruthLedger; before: Counts } {
  const ledger = new GroundTruthLedger(cluster);
  const events = scheduleTrigger(cluster, BUDGET, (event: Trigger[number]) =>
    ledger.injectFault(event),
  );
  const [first] = events;
  cluster.run(first.atMs - 1);
  cluster.sometimes('all is well before the trigger', ledger.overcharges.length === 0);
  cluster.sometimes('cards were charged before the trigger', ledger.charges >= 10);
  const before = { ...countsOf(ledger), atMs: cluster.nowMs };
  cluster.run(Math.max(...events.map((event) => event.atMs + event.forMs)) - cluster.nowMs);
  const overcharged = ledger.overchargedAccounts(EXTRA_CHARGES_MIN);
  cluster.expect(overcharged.length === 0 || ledger.otherCause === undefined, {
    ruleId: 'other-cause',
    rule: 'The goal: the store was there, and nothing failed but its configuration (handout, The contract)',
    evidence: `accounts were charged too often, but ${ledger.otherCause}`,
    lookAt: 'what was wrong with the store although it answered?',
  });
  const share = overcharged.length / ledger.accounts.length;
  const worst = [...ledger.accounts].sort((a, b) => b.trueBalance - a.trueBalance)[0];
  cluster.expect(share >= AFFECTED_SHARE_MIN, {
    ruleId: 'not-everybody',
    rule: `The goal: ${percent(AFFECTED_SHARE_MIN)} of the accounts have been charged at least ${EXTRA_CHARGES_MIN} times too many (handout, The contract)`,
    evidence: `at ${formatRoundedSeconds(cluster.nowMs)} that is true of ${overcharged.length} of ${ledger.accounts.length} accounts; ${worst?.name} has paid furthest ahead, and has ${worst?.trueBalance} left; since the trigger there were ${ledger.charges - before.charges} charges and ${ledger.refusedWrites - before.refusedWrites} refused writes`,
    lookAt: 'who is charged, and after whose answer? What would make it every account?',
  });
  return { ledger, before };
}

interface Counts {
  readonly atMs: number;
  readonly charges: number;
  readonly refusedWrites: number;
  readonly pendingUsages: number;
}

const countsOf = ({ charges, refusedWrites, pendingUsages }: GroundTruthLedger) => ({
  charges,
  refusedWrites,
  pendingUsages,
});

export function chargesAgain(cluster: BillingCluster): void {
  const { ledger, before } = runTrigger(cluster);
  const charges = ledger.charges - before.charges;
  const refused = ledger.refusedWrites - before.refusedWrites;
  cluster.reportMetric(
    `${charges} charges in ${formatRoundedSeconds(cluster.nowMs - before.atMs)}, ${refused} writes refused; ${ledger.pendingUsages} usages wait`,
  );
  cluster.expect(refused >= 0.9 * charges, {
    ruleId: 'not-refused',
    rule: 'The goal: each charge is followed by a write that the store refuses (handout, The contract)',
    evidence: `${charges} charges, and ${refused} refused writes`,
    lookAt: 'why does the worker get no further after a charge?',
  });
  cluster.expect(ledger.pendingUsages >= ledger.accounts.length, {
    ruleId: 'gets-on',
    rule: 'The goal: meanwhile no usage is priced: each account is charged for its first one, again and again (handout, The contract)',
    evidence: `${ledger.pendingUsages} usages wait, and there are ${ledger.accounts.length} accounts`,
    lookAt: 'which usages does the journal hand out again?',
  });
}

/** The right configuration ends the overcharging, but does not correct the balances. */
export function staysCharged(cluster: BillingCluster): void {
  const { ledger, before } = runTrigger(cluster);
  // Charges that were requested earlier may still arrive.
  cluster.run(10_000);
  const chargesBefore = ledger.charges;
  cluster.run(OBSERVED_MS);
  const perMinute = (charges: number, ms: number) => (60_000 * charges) / ms;
  const usual = perMinute(before.charges, before.atMs);
  const since = perMinute(ledger.charges - chargesBefore, OBSERVED_MS);
  cluster.expect(since <= 2 * usual, {
    ruleId: 'goes-on',
    rule: 'The goal: with the right configuration cards are charged about as often as before (handout, The contract)',
    evidence: `${since.toFixed(1)} charges a minute since ${formatRoundedSeconds(cluster.nowMs - OBSERVED_MS)}, and ${usual.toFixed(1)} before the trigger`,
    lookAt: 'what is still broken then?',
  });
  ledger.stopUsage();
  cluster.run(30_000);
  cluster.expect(ledger.pendingUsages === 0, {
    ruleId: 'stays-unpriced',
    rule: 'The goal: all usage is priced in the end: calls and messages went on (handout, The contract)',
    evidence: `${ledger.pendingUsages} usages wait at ${formatRoundedSeconds(cluster.nowMs)}`,
    lookAt: 'does your trigger end?',
  });
  const { wrongBalances } = ledger;
  cluster.reportMetric(
    `${wrongBalances.length} balances are wrong in the end, though nothing is broken`,
  );
  cluster.expect(wrongBalances.length >= AFFECTED_SHARE_MIN * ledger.accounts.length, {
    ruleId: 'balances-right',
    rule: `The goal: what was charged does not show in the balances of ${percent(AFFECTED_SHARE_MIN)} of the accounts (handout, The contract)`,
    evidence: `the store is wrong about ${wrongBalances.length} of ${ledger.accounts.length} accounts`,
    lookAt: 'where is the money that was charged?',
  });
}
