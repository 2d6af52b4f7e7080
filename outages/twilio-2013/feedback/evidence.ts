/** Evidence and hints for the findings of part F. */
import type { Cluster } from 'faultlab';
import { callsOf, lastCalls } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds } from '../../../labs/kit/format.ts';
import type { Account } from '../checks/ledger.ts';
import { RECHARGE } from '../contract.ts';

const ROWS_MAX = 8;

const accountIn = (args: unknown) => (args as { account: unknown }).account;

export const describeSums = ({ used, deducted, charges, added }: Account) =>
  `it has used ${used}, and the store has deducted ${deducted}; its card has paid ${charges * RECHARGE}, and the store has added ${added}`;

/** Chooses the hint that points at the billing step whose total is wrong. */
export function hintForWrongTotal(
  cluster: Cluster,
  { name, used, priced, deducted, charges, added }: Account,
): string {
  const paid = charges * RECHARGE;
  if (added > paid)
    return hintForUnpaidCredit(cluster, name) ?? 'when is money added without a new charge?';
  if (added < paid) return 'how can a usage end with the card charged, and nothing added?';
  if (deducted > used) return 'how does the store know that it has deducted this usage before?';
  if (deducted < priced) return 'what becomes of a usage whose first try has failed?';
  if (priced < used) return 'usage of this account is not done yet: what does it wait for?';
  return 'the store knows that this account is low: what keeps a worker from charging it?';
}

/** A hint about the first credit to an account that has no new charge behind it. */
function hintForUnpaidCredit(cluster: Cluster, account: string): string | undefined {
  const creditIds = new Set<unknown>();
  const creditedCharges = new Set<unknown>();
  let charge: ReturnType<typeof callsOf>[number] | undefined;
  for (const call of callsOf(cluster).filter(({ args }) => accountIn(args) === account)) {
    if (call.method === 'charge') charge = call;
    const { amount, id } = call.args as { amount?: number; id?: string | null };
    if (call.method !== 'add' || amount !== RECHARGE || creditIds.has(id)) continue;
    if (id === null) return 'money is added without an id: how does the store know a repetition?';
    const when = `money was added at ${formatRoundedSeconds(call.atMs)}`;
    if (charge === undefined)
      return `${when}, before the card was charged: what if the worker ends in between?`;
    if (charge.reply === undefined || charge.atMs + charge.reply.afterMs > call.atMs)
      return `${when}, after a charge without an answer: what does a worker know then?`;
    if (creditedCharges.has(charge.reply.body))
      return `${when} for ${charge.reply.body} again, as its key ${JSON.stringify((charge.args as { key: unknown }).key)} was used before: what is a key made of?`;
    creditIds.add(id);
    creditedCharges.add(charge.reply.body);
    charge = undefined;
  }
  return undefined;
}

export const callsAbout = (cluster: Cluster, account: string, untilMs: number) =>
  lastCalls(cluster, {
    title: `about ${account} until ${formatRoundedSeconds(untilMs)}`,
    pick: ({ args, atMs }) => atMs <= untilMs && accountIn(args) === account,
    summarize: (value, { args }) =>
      value === args ? { ...(args as object), account: undefined } : value,
    rowsMax: ROWS_MAX,
  });

/** The calls up to the first usage that ended with wrong sums, which is long before it shows. */
export const callsAtDivergence = (cluster: Cluster, { name, divergedAtMs }: Account): string[] =>
  callsAbout(cluster, name, divergedAtMs ?? cluster.nowMs);
