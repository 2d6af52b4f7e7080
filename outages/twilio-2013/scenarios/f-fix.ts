/**
 * Part F: the same restart, then every other way in which a card, a balance or a worker can fail
 * between two steps. Nobody pays too early, everybody is recharged in time, and in the end the
 * store is right.
 */
import type { Cluster, WireMessage } from 'faultlab';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { CHARGEABLE_BALANCE_MAX, TrueLedger } from '../checks/ledger.ts';
import type { BillingContract } from '../checks/types.ts';
import { askAboutSums, callsAbout, callsAtDivergence, describeSums } from '../feedback/evidence.ts';

const WARM_UP_MS = 60_000;
const FAULT_MS = 120_000;
/** This long after a fault, everybody who needs it has been recharged. */
const RECOVERY_DEADLINE_MS = 60_000;
const OBSERVE_AFTER_MS = 60_000;
const SETTLE_MS = 30_000;
const QUIET_MS = 240_000;
/** The shares of one kind of message that are lost or delayed, in the scenarios about it. */
const LOST_SHARE = 0.3;
const SLOW_SHARE = 0.2;
const DELAY_MAX_MS = 30_000;

/** Injects a fault of two minutes, and checks all that must hold during and after it. */
export function survives(fault: (cluster: Cluster<BillingContract>, ledger: TrueLedger) => void) {
  return (cluster: Cluster<BillingContract>): void => {
    const ledger = new TrueLedger(cluster);
    runChecked(cluster, ledger, WARM_UP_MS);
    runFault(cluster, ledger, fault);
    expectFinalBalances(cluster, ledger);
  };
}

/** The documented fault: the store comes back empty, and cannot be written. */
export function restartsEmpty(_cluster: Cluster<BillingContract>, ledger: TrueLedger): void {
  ledger.misconfigureStore('nothing', false, FAULT_MS);
}

/** The store comes back read-only with balances that are 90 s old, so none of them is 0. */
export function restartsWithStaleData(cluster: Cluster<BillingContract>): void {
  const ledger = new TrueLedger(cluster);
  runChecked(cluster, ledger, WARM_UP_MS);
  ledger.dumpStore();
  runChecked(cluster, ledger, 90_000);
  runFault(cluster, ledger, () => ledger.misconfigureStore('dump', false, FAULT_MS));
  expectFinalBalances(cluster, ledger);
}

/** Some answers of the gateway are lost: the worker does not know whether a card was charged. */
export function answersLost(cluster: Cluster<BillingContract>): void {
  cluster.markChart(`${LOST_SHARE * 100} % of the answers to requests to charge are lost`);
  const isTarget = (message: WireMessage) =>
    message.kind === 'reply' && message.method === 'charge' && cluster.draw.chance(LOST_SHARE);
  cluster.filter((message) => (isTarget(message) ? 'drop' : undefined));
  cluster.after(FAULT_MS, () => cluster.filter(undefined));
}

/**
 * The store is slow: it adds everything it is asked to, but some of it when nobody is waiting any
 * more.
 */
export function storeIsSlow(cluster: Cluster<BillingContract>): void {
  cluster.markChart(
    `${SLOW_SHARE * 100} % of the requests to add are up to ${formatRoundedSeconds(DELAY_MAX_MS)} late`,
  );
  const isTarget = (message: WireMessage) =>
    message.kind === 'request' && message.method === 'add' && cluster.draw.chance(SLOW_SHARE);
  cluster.filter((message) =>
    isTarget(message) ? cluster.draw.real(1000, DELAY_MAX_MS) : undefined,
  );
  cluster.after(FAULT_MS - DELAY_MAX_MS, () => cluster.filter(undefined));
}

/** Some requests to charge reach the gateway long after the worker has stopped waiting. */
export function chargesLate(cluster: Cluster<BillingContract>): void {
  cluster.markChart(
    `${LOST_SHARE * 100} % of the requests to charge a card are up to ${formatRoundedSeconds(DELAY_MAX_MS)} late`,
  );
  const isTarget = (message: WireMessage) =>
    message.kind === 'request' && message.method === 'charge' && cluster.draw.chance(LOST_SHARE);
  cluster.filter((message) =>
    isTarget(message) ? cluster.draw.real(2000, DELAY_MAX_MS) : undefined,
  );
  cluster.after(FAULT_MS - DELAY_MAX_MS, () => cluster.filter(undefined));
}

/** Workers are killed while an answer is on its way to them. */
export function workersCrash(cluster: Cluster<BillingContract>): void {
  cluster.markChart('workers are killed when an answer is on its way to them');
  const chances: Readonly<Record<string, number>> = { charge: LOST_SHARE, charges: 0.1, add: 0.01 };
  cluster.filter(({ kind, method, to }) => {
    if (kind === 'reply' && cluster.draw.chance(chances[method] ?? 0)) {
      cluster.after(0, () => cluster.crash(to));
      cluster.after(2000, () => cluster.restart(to));
    }
    return undefined;
  });
  cluster.after(FAULT_MS - 2000, () => cluster.filter(undefined));
}

/**
 * The store cannot be reached at all, as in any network failure. Afterwards it restarts empty and
 * read-only.
 */
export function storeUnreachable(cluster: Cluster<BillingContract>): void {
  const ledger = new TrueLedger(cluster);
  runChecked(cluster, ledger, WARM_UP_MS);
  runFault(cluster, ledger, () => ledger.cutStore(FAULT_MS));
  runFault(cluster, ledger, restartsEmpty);
  expectFinalBalances(cluster, ledger);
}

/** For one minute a missing answer means that nothing was charged, and for another that it was. */
export function gatewayIsSilent(cluster: Cluster<BillingContract>): void {
  const lose = (lost: WireMessage['kind'], description: string) => {
    cluster.markChart(description);
    cluster.filter(({ kind, method }) =>
      kind === lost && method === 'charge' ? 'drop' : undefined,
    );
  };
  lose('request', 'no request to charge reaches the gateway');
  cluster.after(FAULT_MS / 2, () =>
    lose('reply', 'the gateway charges, and all its answers are lost'),
  );
  cluster.after(FAULT_MS, () => cluster.filter(undefined));
}

/**
 * The store restarts while an answer is in flight, so that its state changes between two steps of a
 * worker.
 */
export function restartsBetweenSteps(cluster: Cluster<BillingContract>, ledger: TrueLedger): void {
  const [everyMs, forMs] = [15_000, 3000];
  let restarts = 0;
  let notBeforeMs = 0;
  cluster.filter(({ kind, method }) => {
    const isTarget = kind === 'reply' && method === (restarts % 2 === 0 ? 'add' : 'charge');
    if (!isTarget || cluster.nowMs < notBeforeMs) return undefined;
    restarts++;
    notBeforeMs = cluster.nowMs + everyMs;
    cluster.after(0, () => ledger.misconfigureStore('nothing', false, forMs));
    return undefined;
  });
  cluster.after(FAULT_MS - forMs, () => cluster.filter(undefined));
}

/**
 * In normal operation cards are charged in time, with few requests. The scenario then restarts the
 * store.
 */
export function normalOperation(cluster: Cluster<BillingContract>): void {
  const ledger = new TrueLedger(cluster);
  runChecked(cluster, ledger, QUIET_MS);
  const toGateway = cluster.count('requests', 'charge') + cluster.count('requests', 'charges');
  const perCharge = toGateway / Math.max(1, ledger.charges);
  const toStore = cluster.count('requests', 'balance') + cluster.count('requests', 'add');
  const perUsage = toStore / ledger.usageCount;
  cluster.reportMetric(
    `${perUsage.toFixed(1)} requests to the store per usage, ${perCharge.toFixed(1)} to the gateway per charge`,
  );
  cluster.expect(perCharge <= 3 && perUsage <= 5, {
    ruleId: 'too-many-requests',
    rule: 'In normal operation there are at most 5 requests to the store per usage, and 3 to the gateway per charge (handout, The limits)',
    evidence: `${perUsage.toFixed(1)} requests to the store per usage, ${perCharge.toFixed(1)} to the gateway per charge (${toGateway} for ${ledger.charges})`,
    lookAt: 'what does your repair ask for when nothing is wrong?',
  });
  runFault(cluster, ledger, restartsEmpty);
  expectFinalBalances(cluster, ledger);
}

function runFault(
  cluster: Cluster<BillingContract>,
  ledger: TrueLedger,
  fault: (cluster: Cluster<BillingContract>, ledger: TrueLedger) => void,
): void {
  fault(cluster, ledger);
  runChecked(cluster, ledger, FAULT_MS + RECOVERY_DEADLINE_MS, { mayBeOverdrawn: true });
  runChecked(cluster, ledger, OBSERVE_AFTER_MS);
}

/**
 * Lets time pass; checks every second that nobody pays too early and everybody is recharged in
 * time.
 */
function runChecked(
  cluster: Cluster<BillingContract>,
  ledger: TrueLedger,
  ms: number,
  { mayBeOverdrawn = false } = {},
): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    cluster.run(1000);
    expectNotOvercharged(cluster, ledger);
    if (mayBeOverdrawn) continue;
    const [first, ...more] = ledger.overdrawn;
    if (first === undefined) continue;
    cluster.fail({
      kind: 'liveness',
      ruleId: 'not-recharged',
      rule: `Nobody has less than 0 left in normal operation, nor from ${formatRoundedSeconds(RECOVERY_DEADLINE_MS)} after a fault onwards (handout, The limits)`,
      evidence: `at ${formatRoundedSeconds(cluster.nowMs)} ${first.name} has ${first.trueBalance} left: ${describeSums(first)}; ${more.length} others are below 0, ${ledger.pendingUsages} usages wait`,
      lookAt: askAboutSums(cluster, first),
      picture: callsAtDivergence(cluster, first),
    });
  }
}

function expectNotOvercharged(cluster: Cluster<BillingContract>, ledger: TrueLedger): void {
  const [first] = ledger.overcharges;
  if (first === undefined) return;
  const { account, trueBalance, by, charge, atMs, previousChargeAtMs, uncredited, isStoreWrong } =
    first;
  const before =
    previousChargeAtMs === undefined
      ? 'its first charge'
      : `the one before was at ${formatRoundedSeconds(previousChargeAtMs)}`;
  cluster.fail({
    kind: 'safety',
    ruleId: 'overcharge',
    rule: `A card is charged only when its account has ${CHARGEABLE_BALANCE_MAX} or less left (handout, The limits)`,
    evidence: `${by} has ${account} charged at ${formatRoundedSeconds(atMs)} (${charge}), though by what was used and paid it had ${trueBalance} left; ${before}${uncredited > 0 ? ', and the store has not added it' : ''}`,
    lookAt:
      uncredited > 0
        ? 'why was the charge before not added, and how would the gateway know that this one is the same?'
        : isStoreWrong
          ? 'who says that this account is low, and how far can it be trusted?'
          : 'when was this charge requested, and how would the gateway know that it is no longer due?',
    picture: callsAbout(cluster, account, atMs),
  });
}

/** Ends the workload, and checks that the store has every true balance. */
function expectFinalBalances(cluster: Cluster<BillingContract>, ledger: TrueLedger): void {
  ledger.stopUsage();
  cluster.run(SETTLE_MS);
  expectNotOvercharged(cluster, ledger);
  cluster.expect(ledger.pendingUsages === 0, {
    kind: 'liveness',
    ruleId: 'not-priced',
    rule: `All usage has been priced ${formatRoundedSeconds(SETTLE_MS)} after the last of it (handout, The limits)`,
    evidence: `${ledger.pendingUsages} usages still wait at ${formatRoundedSeconds(cluster.nowMs)}, ${formatRoundedSeconds(SETTLE_MS)} after the last one`,
    lookAt: 'how does a usage that is handed out again end?',
  });
  const [first, ...more] = ledger.wrongBalances;
  if (first !== undefined)
    cluster.fail({
      kind: 'safety',
      ruleId: 'wrong-balance',
      rule: 'In the end the store says what each account has paid and not used (handout, The limits)',
      evidence: `${first.name} has ${first.trueBalance} left, and the store says ${first.storedBalance}: ${describeSums(first)}; ${more.length} other balances are wrong`,
      lookAt: askAboutSums(cluster, first),
      picture: callsAtDivergence(cluster, first),
    });
  cluster.sometimes('cards were charged', ledger.charges > ledger.accounts.length);
}
