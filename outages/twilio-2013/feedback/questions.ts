/**
 * The questions of `lab explain` about the run of the student's own trigger: which answer was
 * trusted, how often one usage was paid for, and what would have become of the cards otherwise.
 */
import { type Cluster, outputs, question, type RunEvent, type RunRecord, seconds } from 'faultlab';
import type { BillingContract } from '../checks/types.ts';
import { type GatewayOutputs, RECHARGE, type StoreOutputs } from '../contract.ts';

interface ChargeEvent {
  readonly event: RunEvent;
  readonly account: string;
  readonly worker: string;
}

/** The charges of the most charged account since the trigger. The first account wins a tie. */
interface AccountEvents {
  readonly account: string;
  readonly worker: string;
  readonly charges: readonly ChargeEvent[];
  /** The refused writes of a recharge of that account. */
  readonly refusals: readonly RunEvent[];
}

function mostChargedAccountEventsOf(run: RunRecord): AccountEvents | undefined {
  const refusedWrites = outputs<StoreOutputs['refused']>(run, 'refused');
  const [refusal] = refusedWrites;
  if (refusal === undefined) return undefined;
  const byAccount = new Map<string, ChargeEvent[]>();
  for (const charge of chargesOf(run)) {
    if (charge.event.atMs < refusal.event.atMs - 1000) continue;
    byAccount.set(charge.account, [...(byAccount.get(charge.account) ?? []), charge]);
  }
  const [mostCharged] = [...byAccount.entries()].sort(([, a], [, b]) => b.length - a.length);
  if (mostCharged === undefined) return undefined;
  const [account, charges] = mostCharged;
  const refusals = refusedWrites
    .filter(({ value }) => value.amount === RECHARGE && value.account === account)
    .map(({ event }) => event);
  return { account, charges, worker: charges[0]?.worker ?? '', refusals };
}

function chargesOf(run: RunRecord): readonly ChargeEvent[] {
  return outputs<GatewayOutputs['charged']>(run, 'charged').map(({ event, value }) => {
    return { event, account: value.account, worker: value.by };
  });
}

const chargeCount = question('how-often', (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const [first] = accountEvents?.charges ?? [];
  const last = accountEvents?.charges.at(-1);
  if (accountEvents === undefined || first === undefined || last === undefined) return undefined;
  const { account, charges, refusals } = accountEvents;
  const endEvent = refusals.at(-1) ?? last.event;
  const count = charges.filter(({ event }) => event.atMs <= endEvent.atMs).length;
  return {
    text: `How many times was the card of ${account} charged from ${seconds(first.event.atMs)} until the last time the store refused to add 50 to it?`,
    fact: `${count} times, for one and the same usage: after each charge the store refused the 50, and the journal handed the usage out again.`,
    about: [first.event, endEvent],
    answer: { number: count, tolerance: 0, unit: '' },
  };
});

/** Asks for the read whose wrong answer was trusted. */
const trustedRead = question('believed', (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const [first] = accountEvents?.charges ?? [];
  if (accountEvents === undefined || first === undefined) return undefined;
  const request = run
    .all('send', accountEvents.worker)
    .findLast(
      (e) =>
        e.details.method === 'balance' &&
        e.number < first.event.number &&
        isAboutAccount(e, accountEvents),
    );
  const arrival = request && run.arrival(request);
  if (request === undefined || arrival === undefined) return undefined;
  return {
    text: `At ${seconds(first.event.atMs)} the card of ${accountEvents.account} is charged. At which event did ${accountEvents.worker} ask for the balance that made it do so?`,
    fact: `At #${request.number}. The store answered at once, with 0: it had loaded nothing.`,
    about: [request, first.event],
    answer: { event: request, orAlso: [arrival] },
  };
});

/** Whether a request to the store or the gateway is about the chosen account. */
const isAboutAccount = (
  { details: { wire } }: RunEvent<BillingContract>,
  { account }: AccountEvents,
) => wire?.kind === 'request' && wire.body?.account === account;

const refusedCredit = question('refused-after', (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const second = accountEvents?.charges[1];
  const refusal =
    second && accountEvents?.refusals.find((event) => event.number > second.event.number);
  if (accountEvents === undefined || second === undefined || refusal === undefined)
    return undefined;
  return {
    text: `${accountEvents.account} is charged for the second time at #${second.event.number}. Which event keeps that from showing in its balance?`,
    fact: `#${refusal.number}, ${Math.round(refusal.atMs - second.event.atMs)} ms later: the gateway has charged the card, and the store does not write.`,
    about: [second.event, refusal],
    answer: { event: refusal },
  };
});

/** Reruns with one charge request lost. */
const chargeRequestLost = question('without-one', async (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const third = accountEvents?.charges[2];
  const endEvent = accountEvents?.refusals.at(-1);
  if (accountEvents === undefined || third === undefined || endEvent === undefined)
    return undefined;
  const send = run
    .all('send', accountEvents.worker)
    .findLast(
      (e) =>
        e.details.method === 'charge' &&
        e.number < third.event.number &&
        isAboutAccount(e, accountEvents),
    );
  if (send === undefined) return undefined;
  const countCharges = (record: RunRecord) =>
    chargesOf(record).filter(
      ({ account, event }) =>
        account === accountEvents.account &&
        event.atMs >= (accountEvents.charges[0]?.event.atMs ?? 0) &&
        event.atMs <= endEvent.atMs,
    ).length;
  const [actualCount, rerunCount] = [
    countCharges(run),
    countCharges(await run.rerun({ drop: [send.details.message ?? 0] })),
  ];
  return {
    text: `#${send.number} asks for a charge of ${accountEvents.account}. Had the network lost it, how many times would this card have been charged until ${seconds(endEvent.atMs)}, instead of ${actualCount}?`,
    fact: `Run again without #${send.number}: ${rerunCount} times. The worker waits 2 s for an answer, gives the usage back, and is handed it again 5 s later; all that follows is later, too.`,
    about: [send, third.event],
    answer: { number: rerunCount, tolerance: 0, unit: '' },
  };
});

/** Reruns with the journal stopped. */
const journalStopped = question('journal-stopped', async (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const third = accountEvents?.charges[2];
  if (accountEvents === undefined || third === undefined) return undefined;
  const atMs = Math.ceil(third.event.atMs / 1000) * 1000;
  const schedulePause = (cluster: Cluster) => cluster.after(atMs, () => cluster.pause('j1'));
  const countCharges = (record: RunRecord) =>
    chargesOf(record).filter(
      ({ account, event }) => account === accountEvents.account && event.atMs > atMs,
    ).length;
  const [actualCount, rerunCount] = [
    countCharges(run),
    countCharges(await run.rerun({ before: schedulePause })),
  ];
  const wrongCounts = [0, 1, 2, Math.round(actualCount / 2), actualCount].filter(
    (n) => n !== rerunCount,
  );
  return {
    text: `After ${seconds(atMs)} the card of ${accountEvents.account} is charged ${actualCount} more times. How many would there have been, had the journal been stopped just then, for good?`,
    fact: `Run again that way: ${rerunCount}. Nobody but the journal tries again; usage that waits there costs nothing.`,
    about: [third.event],
    answer: {
      choice: String(rerunCount),
      wrong: [...new Set(wrongCounts)].map(String),
      inOrder: true,
    },
  };
});

const chargingWorker = question('who-charged', (run) => {
  const accountEvents = mostChargedAccountEventsOf(run);
  const [first] = accountEvents?.charges ?? [];
  if (accountEvents === undefined || first === undefined) return undefined;
  const workers = new Set(accountEvents.charges.map(({ worker }) => worker));
  const allWorkers = ['w1', 'w2', 'w3'];
  const choices = [...allWorkers, 'all of them, in turn'];
  const correctChoice = workers.size === 1 ? accountEvents.worker : 'all of them, in turn';
  return {
    text: `Which workers had the card of ${accountEvents.account} charged, time and again?`,
    fact: `${correctChoice}: the usages of an account always go to the same worker, which could have known. But it kept nothing of what it knew.`,
    about: [first.event],
    answer: {
      choice: correctChoice,
      wrong: choices.filter((text) => text !== correctChoice),
      inOrder: true,
    },
  };
});

export const questions = [
  chargeCount,
  trustedRead,
  refusedCredit,
  chargeRequestLost,
  journalStopped,
  chargingWorker,
];
