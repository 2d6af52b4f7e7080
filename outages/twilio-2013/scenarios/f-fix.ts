/**
 * Part F: the same restart, then every other way in which a card, a balance or a worker can fail
 * between two steps. Nobody pays too early, everybody is recharged in time, and in the end the
 * store is right.
 */
import type { WireMessage } from 'faultlab';
import { pickBySeed } from '../../../labs/kit/cases.ts';
import { watchMessages } from '../../../labs/kit/watch.ts';
import {
  expectFinalBalances,
  expectRecovery,
  expectSettled,
  type RecoveryOptions,
  runWithoutFaults,
  waitForStoreRepair,
  watchCharges,
} from '../checks/balances.ts';
import { DELAY_MAX_MS, FAULT_MS, isBillingMessage } from '../checks/envelope.ts';
import {
  FEW_ACCOUNTS,
  type GroundTruth,
  groundTruthOf,
  type WorkloadOptions,
} from '../checks/ground-truth.ts';
import { SETTLE_MS } from '../checks/limits.ts';
import { expectFewRequests, STORE_REQUESTS_MAX } from '../checks/requests.ts';
import type { BillingCluster } from '../checks/types.ts';

const WARM_UP_MS = 60_000;
const DAY_MS = 86_400_000;
const FAULT_FREE_MS = 240_000;
/** An uncapped exponential backoff outlasts a cut of this length by over a minute. */
const LONG_CUT_MS = 330_000;
/** The longest delay of a write that stays within the worker's timeout. */
const WRITE_DELAY_MAX_MS = 900;
/** The journal's pause before a redelivery does not count against a repair. */
const REDELIVERY_GRACE_MS = 5000;
/** Delays end this early, so that the last late message arrives within the fault. */
const DELAYS_MS = FAULT_MS - DELAY_MAX_MS;
/** The chance that a targeted message is dropped or delayed, or that its receiver crashes. */
const FAULT_CHANCE = 0.3;
const SLOW_WRITE_CHANCE = 0.2;

/** Begins a fault that is over within `FAULT_MS`. */
type Fault = (cluster: BillingCluster, truth: GroundTruth) => void;

/** Injects a fault of two minutes, and checks all that must hold during and after it. */
export function survivesFault(fault: Fault) {
  return (cluster: BillingCluster): void => {
    warmUp(cluster);
    runFault(cluster, fault);
    expectFinalBalances(cluster);
  };
}

/** The documented fault: the store comes back empty, and cannot be written. */
export function restartsEmpty(_cluster: BillingCluster, truth: GroundTruth): void {
  truth.misconfigureStore('nothing', false, FAULT_MS);
}

/** The store comes back read-only with balances that are 90 s old, so none of them is 0. */
export function restartsWithStaleData(cluster: BillingCluster): void {
  const truth = warmUp(cluster);
  truth.dumpStore();
  runWithoutFaults(cluster, 90_000);
  runFault(cluster, () => truth.misconfigureStore('dump', false, FAULT_MS));
  expectFinalBalances(cluster);
}

/** Some answers of the gateway are lost: the worker does not know whether a card was charged. */
export function dropChargeReplies(cluster: BillingCluster): void {
  cluster.drop({ reply: 'charge' }, { chance: FAULT_CHANCE, forMs: FAULT_MS });
}

/** The store is slow: it applies every write, but some only after the worker has timed out. */
export function storeIsSlow(cluster: BillingCluster): void {
  const drawDelayMs = () => cluster.rng.real(1000, DELAY_MAX_MS);
  cluster.delay({ request: 'add' }, drawDelayMs, { chance: SLOW_WRITE_CHANCE, forMs: DELAYS_MS });
}

/**
 * Delays charges across midnight, when idempotency keys based on the minute, hour or day change.
 */
export function lateCharges(cluster: BillingCluster): void {
  const midFaultMs = cluster.epochMs + WARM_UP_MS + FAULT_MS / 2;
  for (const node of cluster.nodes) cluster.jumpClock(node, DAY_MS - (midFaultMs % DAY_MS));
  survivesFault(delayChargeRequests)(cluster);
}

/** Some requests to charge reach the gateway long after the worker has stopped waiting. */
function delayChargeRequests(cluster: BillingCluster): void {
  const drawDelayMs = () => cluster.rng.real(2000, DELAY_MAX_MS);
  cluster.delay({ request: 'charge' }, drawDelayMs, { chance: FAULT_CHANCE, forMs: DELAYS_MS });
}

/** Workers are killed while an answer is on its way to them. */
export function workersCrash(cluster: BillingCluster): void {
  cluster.markChart('workers are killed when an answer is on its way to them');
  const chances: Readonly<Record<string, number>> = {
    charge: FAULT_CHANCE,
    charges: 0.1,
    add: 0.01,
  };
  watchMessages(
    cluster,
    ({ kind, method, to }) => {
      if (kind !== 'reply' || !cluster.rng.chance(chances[method] ?? 0)) return;
      cluster.after(0, () => cluster.crash(to));
      cluster.after(2000, () => cluster.restart(to));
    },
    FAULT_MS - 2000,
  );
}

/**
 * The store cannot be reached at all, as in any network failure. Afterwards it restarts empty and
 * read-only.
 */
export function storeUnreachable(cluster: BillingCluster): void {
  const truth = warmUp(cluster);
  cluster.runCase('the store is out of reach', () =>
    runFault(cluster, () => truth.cutStore(FAULT_MS)),
  );
  cluster.runCase('the store restarts empty', () => runFault(cluster, restartsEmpty));
  expectFinalBalances(cluster);
}

/** Drops charge requests for a minute, and then their replies. Both look alike to a worker. */
export function gatewayIsSilent(cluster: BillingCluster): void {
  const forMs = FAULT_MS / 2;
  cluster.drop({ request: 'charge' }, { forMs });
  cluster.after(forMs, () => cluster.drop({ reply: 'charge' }, { forMs }));
}

/**
 * The store restarts while an answer is in flight, so that its state changes between two steps of a
 * worker. It is repaired between two steps, too: the last writes arrive just afterwards.
 */
function restartsBetweenSteps(cluster: BillingCluster, truth: GroundTruth): void {
  const [everyMs, forMs] = [15_000, 3000];
  let restarts = 0;
  let notBeforeMs = 0;
  const repairInMs = () => truth.misconfiguredUntilMs - cluster.nowMs;
  const isRepairNear = () => repairInMs() > 0 && repairInMs() < WRITE_DELAY_MAX_MS;
  cluster.delay(
    { request: 'add', where: isRepairNear, label: 'the last writes before a repair of the store' },
    repairInMs,
    { forMs: FAULT_MS - forMs },
  );
  watchMessages(
    cluster,
    ({ kind, method }) => {
      const isTarget = kind === 'reply' && method === (restarts % 2 === 0 ? 'add' : 'charge');
      if (!isTarget || cluster.nowMs < notBeforeMs) return;
      restarts++;
      notBeforeMs = cluster.nowMs + everyMs;
      cluster.after(0, () => truth.misconfigureStore('nothing', false, forMs));
    },
    FAULT_MS - forMs,
  );
}

/**
 * Drops the reply to a charge, and restarts the store just before the nth store request of the
 * retry. Each round tries the next n.
 */
function restartsDuringRetry(cluster: BillingCluster, truth: GroundTruth): void {
  const [pauseMs, forMs] = [8000, 3000];
  let retry: { readonly account: string; requestsLeft: number } | undefined;

  let restarts = 0;
  let notBeforeMs = 0;
  const untilMs = cluster.nowMs + FAULT_MS - forMs;
  watchMessages(
    cluster,
    ({ kind, method, from, body }) => {
      if (kind !== 'request' || cluster.nowMs < notBeforeMs) return;
      if (method === 'charge' && retry === undefined) {
        retry = { account: body.account, requestsLeft: 1 + (restarts++ % STORE_REQUESTS_MAX) };
        cluster.drop({ reply: 'charge', to: from }, { times: 1, forMs: untilMs - cluster.nowMs });
      }
      const isToStore = method === 'add' || method === 'balance';
      if (isToStore && body.account === retry?.account && --retry.requestsLeft === 0) {
        retry = undefined;
        notBeforeMs = cluster.nowMs + pauseMs;
        cluster.after(0, () => truth.misconfigureStore('nothing', false, forMs));
      }
    },
    FAULT_MS - forMs,
  );
}

export const RESTARTS = [restartsBetweenSteps, restartsBetweenSteps, restartsDuringRetry];

export const restartsAtAnyStep: Fault = (cluster, truth) =>
  pickBySeed(cluster, RESTARTS)(cluster, truth);

/**
 * In normal operation cards are charged in time, with few requests, both before and after a restart
 * of the store.
 */
export function normalOperation(cluster: BillingCluster): void {
  warmUp(cluster);
  runWithoutFaults(cluster, FAULT_FREE_MS - WARM_UP_MS);
  expectFewRequests(cluster);
  runFault(cluster, restartsEmpty, { limitsRequests: true });
  expectFinalBalances(cluster);
}

/** Randomly drops or delays requests to the store and the gateway, and their replies. */
function dropOrDelayMessages(cluster: BillingCluster): void {
  const { rng } = cluster;
  const billing = { where: isBillingMessage, label: 'billing messages' };
  const limits = { chance: FAULT_CHANCE / 2, forMs: DELAYS_MS };
  cluster.drop(billing, limits);
  cluster.delay(billing, () => rng.pick([DELAY_MAX_MS, rng.real(1, DELAY_MAX_MS)]), limits);
}

/** Many attempts at one charge are in flight at once, and all of them arrive. */
function delayAllCharges(cluster: BillingCluster): void {
  cluster.delay({ request: 'charge' }, DELAY_MAX_MS, { forMs: DELAYS_MS });
}

/** Workers are killed while they wait for a gateway whose answers are lost. */
function crashesWhileInDoubt(cluster: BillingCluster): void {
  cluster.markChart('workers are killed between a lost answer and the next try');
  const crashesSoon = ({ to }: WireMessage) => {
    if (cluster.rng.chance(0.5)) return false;
    const afterMs = cluster.rng.real(0, 8000);
    cluster.after(afterMs, () => cluster.crash(to));
    cluster.after(afterMs + 100, () => cluster.restart(to));
    return true;
  };
  cluster.drop({ reply: 'charge', where: crashesSoon }, { forMs: FAULT_MS - 10_000 });
}

/** The same incarnations of the workers see fault after fault, so their state accumulates. */
export function recurringFaults(cluster: BillingCluster): void {
  const truth = warmUp(cluster, { accounts: FEW_ACCOUNTS });
  const recovery = { limitsRequests: true };
  for (const fault of [
    restartsEmpty,
    dropOrDelayMessages,
    restartsBetweenSteps,
    dropOrDelayMessages,
  ])
    runFault(cluster, fault, recovery);
  // The cut begins at a charge, so that it holds up a credit as well as deductions.
  const { charges } = truth;
  cluster.runUntil(() => truth.charges > charges, FAULT_MS);
  truth.cutStore(LONG_CUT_MS);
  cluster.run(LONG_CUT_MS);
  expectRecovery(cluster, recovery);
  for (const fault of [restartsEmpty, crashesWhileInDoubt]) runFault(cluster, fault, recovery);
  truth.cutGatewayReplies(LONG_CUT_MS);
  cluster.run(LONG_CUT_MS);
  expectRecovery(cluster, recovery);
  runFault(cluster, delayAllCharges, recovery);
  expectFinalBalances(cluster);
}

/** Ends usage early, at a lost answer, so that this charge is the last step of its account. */
function dropLastChargeReply(cluster: BillingCluster, forMs: number): void {
  cluster.drop({ reply: 'charge' }, { forMs });
  cluster.after(forMs / 2, () => stopUsageAtCharge(cluster, 'reply'));
}

/** Ends usage at a request to charge, which arrives long after the worker has stopped waiting. */
function delayLastCharge(cluster: BillingCluster, forMs: number): void {
  cluster.delay({ request: 'charge' }, DELAY_MAX_MS, { forMs: forMs - DELAY_MAX_MS });
  stopUsageAtCharge(cluster, 'request');
}

function stopUsageAtCharge(cluster: BillingCluster, lastKind: WireMessage['kind']): void {
  watchMessages(cluster, ({ kind, method }) => {
    if (kind === lastKind && method === 'charge') groundTruthOf(cluster).stopUsage();
  });
}

/** Leaves charges in doubt, and then loses the listings that would settle them. */
function dropChargeRepliesThenListings(cluster: BillingCluster, forMs: number): void {
  const half = { forMs: forMs / 2 };
  cluster.drop({ reply: 'charge' }, half);
  cluster.after(half.forMs, () => cluster.drop({ method: 'charges' }, half));
}

function dropCredits(cluster: BillingCluster, forMs: number): void {
  cluster.drop(
    { request: 'add', where: ({ body }) => body.amount > 0, label: 'requests that add money' },
    { forMs },
  );
}

/** Ends usage at a charge, and restarts the store so that it refuses the credit. */
function refuseLastCredit(cluster: BillingCluster, forMs: number): void {
  const truth = groundTruthOf(cluster);
  truth.onNextCharge = () => {
    truth.stopUsage();
    truth.misconfigureStore('nothing', false, forMs);
  };
}

/** Ends usage at a charge, and crashes the workers before they can credit it. */
function crashAtLastCharge(cluster: BillingCluster): void {
  const truth = groundTruthOf(cluster);
  truth.onNextCharge = () => {
    cluster.markChart('the workers crash after a charge, and usage ends');
    truth.stopUsage();
    for (const worker of truth.workers) {
      cluster.crash(worker);
      cluster.after(2000, () => cluster.restart(worker));
    }
  };
}

/** These leave a missing credit, a backlog that needs several charges, and charges in doubt. */
export const END_OF_USAGE_FAULTS = [
  { inject: dropCredits, forMs: 20_000 },
  {
    inject: (cluster: BillingCluster, forMs: number) =>
      groundTruthOf(cluster).misconfigureStore('nothing', false, forMs),
    forMs: FAULT_MS,
  },
  { inject: dropLastChargeReply, forMs: 20_000 },
  { inject: dropChargeRepliesThenListings, forMs: 40_000 },
  { inject: crashAtLastCharge, forMs: 20_000 },
  { inject: refuseLastCredit, forMs: 20_000 },
  { inject: delayLastCharge, forMs: 20_000 + DELAY_MAX_MS },
];

/** Usage ends with the fault, so no later usage makes up for a step that was left out. */
export function usageEndsInFault(cluster: BillingCluster): void {
  const truth = warmUp(cluster);
  const { inject, forMs } = pickBySeed(cluster, END_OF_USAGE_FAULTS);
  inject(cluster, forMs);
  cluster.run(forMs);
  cluster.markChart('customers use nothing more');
  truth.stopUsage();
  // The deadline counts from the end of the fault, as no repair can price usage before that.
  waitForStoreRepair(cluster);
  cluster.after(SETTLE_MS + REDELIVERY_GRACE_MS, () => expectSettled(cluster));
  expectRecovery(cluster);
  expectFinalBalances(cluster, { chargesPerAccountMin: 0.1 });
}

function warmUp(cluster: BillingCluster, options?: WorkloadOptions): GroundTruth {
  const truth = groundTruthOf(cluster, options);
  watchCharges(cluster);
  runWithoutFaults(cluster, WARM_UP_MS);
  return truth;
}

function runFault(cluster: BillingCluster, fault: Fault, recovery?: RecoveryOptions): void {
  fault(cluster, groundTruthOf(cluster));
  cluster.run(FAULT_MS);
  expectRecovery(cluster, recovery);
}
