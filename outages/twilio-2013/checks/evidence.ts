/** Evidence and hints for the findings of part F. */
import type { Cluster } from 'faultlab';
import { type Exchange, exchangesOf } from '../../../labs/kit/exchanges.ts';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import { RECHARGE } from '../contract.ts';
import type { Account, Overcharge } from './ground-truth.ts';

/** The calls that workers have made for an account. */
const callsFor = (cluster: Cluster, account: string) =>
  exchangesOf(cluster.traceSoFar() ?? [], (method) => method !== 'usage').filter(
    ({ args }) => Object(args).account === account,
  );

export const describeTotals = ({ totalUsed, totalDebited, charges, totalCredited }: Account) =>
  `it has used ${totalUsed}, and the store has deducted ${totalDebited}; its card has paid ${charges * RECHARGE}, and the store has added ${totalCredited}`;

/** Whether the usages that are done have overdrawn an account, though the store's totals agree. */
const wasLeftOverdrawn = ({ trueBalance, totalUsed, totalAcked, divergedAtMs }: Account) =>
  divergedAtMs === undefined && trueBalance + totalUsed - totalAcked < 0;

/** Points the diagnosis at the usage at which the totals diverged, long before a check fails. */
export const aboutAccount = ({ nowMs }: Cluster, account: Account) => ({
  keys: [account.name],
  sinceMs: wasLeftOverdrawn(account) ? 0 : (account.divergedAtMs ?? nowMs),
});

export function hintForOvercharge({
  uncreditedAmount,
  isStoreWrong,
}: Overcharge): string | undefined {
  if (uncreditedAmount > 0)
    return 'why was an earlier charge not added, and how would the gateway know that this one is the same?';
  return isStoreWrong
    ? 'who says that this account is low, and how far can it be trusted?'
    : undefined;
}

/** Chooses the hint that points at the billing step whose total is wrong. */
export function hintForWrongTotal(
  cluster: Cluster,
  { name, totalUsed, totalAcked, totalDebited, charges, totalCredited, divergedAtMs }: Account,
): string {
  const totalPaid = charges * RECHARGE;
  if (totalCredited > totalPaid)
    return hintForUnpaidCredit(cluster, name) ?? 'when is money added without a new charge?';
  if (totalCredited < totalPaid)
    return (
      hintForLongBackoff(cluster, name) ??
      (divergedAtMs === undefined
        ? 'a card was charged, and its usage is not done: what keeps the money from being added?'
        : 'how can a usage end with the card charged, and nothing added?')
    );
  if (totalDebited > totalUsed)
    return 'how does the store know that it has deducted this usage before?';
  if (totalDebited < totalAcked) return 'what becomes of a usage whose first try has failed?';
  if (totalAcked < totalUsed)
    return (
      hintForLongBackoff(cluster, name) ??
      'usage of this account is not done yet: what does it wait for?'
    );
  return 'the store knows that this account is low: what keeps a worker from charging it?';
}

/** A worker that has paused this long between two tries will soon miss the recovery deadline. */
const LONG_BACKOFF_MS = 30_000;

/** A hint for an account whose last call is an unanswered retry after a long pause. */
function hintForLongBackoff(cluster: Cluster, account: string): string | undefined {
  const [previous, last] = callsFor(cluster, account).slice(-2);
  if (previous === undefined || last === undefined || last.received !== undefined) return undefined;
  const pauseMs = last.atMs - previous.atMs;
  const isRetry = JSON.stringify(last.args) === JSON.stringify(previous.args);
  return isRetry && pauseMs > LONG_BACKOFF_MS
    ? `the last two tries of ${last.method} were ${formatRoundedSeconds(pauseMs)} apart: how long can that pause grow?`
    : undefined;
}

/** A hint about an account's first credit that is not backed by a new charge. */
function hintForUnpaidCredit(cluster: Cluster, account: string): string | undefined {
  const creditIds = new Set<unknown>();
  const creditedCharges = new Set<unknown>();
  let charge: Exchange | undefined;
  for (const call of callsFor(cluster, account)) {
    if (call.method === 'charge') charge = call;
    const { amount, id } = call.args as { amount?: number; id?: string | null };
    if (call.method !== 'add' || amount !== RECHARGE || creditIds.has(id)) continue;
    if (id === null) return 'money is added without an id: how does the store know a repetition?';
    const creditDescription = `money was added at ${formatRoundedSeconds(call.atMs)}`;
    if (charge === undefined)
      return `${creditDescription}, before the card was charged: what if the worker ends in between?`;
    if (charge.received === undefined || charge.received.atMs > call.atMs)
      return `${creditDescription}, after a charge without an answer: what does a worker know then?`;
    if (creditedCharges.has(charge.received.body))
      return `${creditDescription} for ${charge.received.body} again, as its key ${JSON.stringify((charge.args as { key: unknown }).key)} was used before: what is a key made of?`;
    creditIds.add(id);
    creditedCharges.add(charge.received.body);
    charge = undefined;
  }
  return undefined;
}
