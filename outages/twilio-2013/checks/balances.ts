/** The checks of part F, which compare the store and the cards with the ground truth. */
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { clauses } from './clauses.ts';
import { aboutAccount, describeTotals, hintForOvercharge, hintForWrongTotal } from './evidence.ts';
import { groundTruthOf } from './ground-truth.ts';
import { RECOVERY_DEADLINE_MS, SETTLE_MS } from './limits.ts';
import { expectFewRequestsDuring } from './requests.ts';
import type { BillingCluster } from './types.ts';

const OBSERVE_AFTER_MS = 60_000;
const CHECK_EVERY_MS = 1000;

/** Checks from now on that no card is charged before a recharge is due. */
export function watchCharges(cluster: BillingCluster): void {
  cluster.onEmit((...[, name]) => {
    if (name === 'charged') cluster.after(0, () => expectNotOvercharged(cluster));
  });
}

/** Cancels any pending misconfiguration of the store, and waits for the current one to end. */
export function waitForStoreRepair(cluster: BillingCluster): void {
  const truth = groundTruthOf(cluster);
  truth.onNextCharge = undefined;
  cluster.run(Math.max(0, truth.misconfiguredUntilMs - cluster.nowMs));
}

export interface RecoveryOptions {
  /** Whether the limits on requests are checked after the deadline. @default false */
  readonly limitsRequests?: boolean;
}

/** Checks that everybody is recharged in time after the faults. */
export function expectRecovery(cluster: BillingCluster, options: RecoveryOptions = {}): void {
  waitForStoreRepair(cluster);
  cluster.run(RECOVERY_DEADLINE_MS);
  const observe = () => runWithoutFaults(cluster, OBSERVE_AFTER_MS);
  if (options.limitsRequests) expectFewRequestsDuring(cluster, observe);
  else observe();
}

/** Lets time pass without faults, and checks every second that no account is overdrawn. */
export function runWithoutFaults(cluster: BillingCluster, forMs: number): void {
  const truth = groundTruthOf(cluster);
  const untilMs = cluster.nowMs + forMs;
  while (cluster.nowMs < untilMs) {
    cluster.run(CHECK_EVERY_MS);
    const [first, ...others] = truth.overdrawnAccounts;
    if (first === undefined) continue;
    cluster.violate(
      clauses.notRecharged,
      `at ${formatRoundedSeconds(cluster.nowMs)} ${first.name} has ${first.trueBalance} left: ${describeTotals(first)}; ${others.length} others are below 0, ${truth.pendingUsages} usages wait`,
      {
        hint: hintForWrongTotal(cluster, first),
        about: aboutAccount(cluster, first),
      },
    );
  }
}

function expectNotOvercharged(cluster: BillingCluster): void {
  const [first] = groundTruthOf(cluster).overcharges;
  if (first === undefined) return;
  const {
    account,
    trueBalance,
    by: worker,
    charge,
    atMs,
    previousChargeAtMs,
    uncreditedAmount,
  } = first;
  const previousCharge =
    previousChargeAtMs === undefined
      ? 'its first charge'
      : `the one before was at ${formatRoundedSeconds(previousChargeAtMs)}`;
  cluster.violate(
    clauses.overcharge,
    `${worker} has ${account} charged at ${formatRoundedSeconds(atMs)} (${charge}), though by what was used and paid it had ${trueBalance} left; ${previousCharge}${uncreditedAmount > 0 ? ', and the store has not added all earlier charges' : ''}`,
    {
      hint: hintForOvercharge(first),
      about: { keys: [account, charge] },
    },
  );
}

/**
 * Ends the workload, and checks that the store has every true balance. A run with fewer charges
 * than `chargesPerAccountMin` proves too little.
 */
export function expectFinalBalances(
  cluster: BillingCluster,
  { chargesPerAccountMin = 0.5 } = {},
): void {
  const truth = groundTruthOf(cluster);
  truth.stopUsage();
  cluster.run(SETTLE_MS);
  expectSettled(cluster);
  cluster.sometimes(
    'cards were charged',
    truth.charges >= truth.accounts.length * chargesPerAccountMin,
  );
}

/** Checks that all usage is priced by now, and that the store has every true balance. */
export function expectSettled(cluster: BillingCluster): void {
  const truth = groundTruthOf(cluster);
  cluster.check(
    truth.pendingUsages === 0,
    clauses.notPriced,
    `${truth.pendingUsages} usages still wait at ${formatRoundedSeconds(cluster.nowMs)}, after at least ${formatRoundedSeconds(SETTLE_MS)} without a new usage or a fault`,
  );
  const [first, ...others] = truth.wrongBalances;
  if (first !== undefined)
    cluster.violate(
      clauses.wrongBalance,
      `${first.name} has ${first.trueBalance} left, and the store says ${first.storedBalance}: ${describeTotals(first)}; ${others.length} other balances are wrong`,
      { hint: hintForWrongTotal(cluster, first), about: aboutAccount(cluster, first) },
    );
}
