/**
 * The questions of `lab explain` about the run of the student's own trigger: who knew what when,
 * what removed the addresses, and what would have become of the records otherwise.
 */
import {
  type Cluster,
  type Output,
  outputs,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
} from 'faultlab';
import type { DnsOutputs } from '../contract.ts';

const ENDPOINTS = 12;

interface KeyEvents {
  /** The last change of the endpoint that stayed empty. */
  readonly write: RunEvent;
  readonly endpoint: string;
  readonly plan: number;
  readonly lateEnactor: string;
  /** The removal of that plan. */
  readonly removal: RunEvent;
  readonly remover: string;
}

/** The events of the outage, read off the DNS service's reports. */
function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const changes = outputs<DnsOutputs['changed']>(run, 'changed');
  for (const { event: removal, value } of outputs<DnsOutputs['removed']>(run, 'removed')) {
    const { plan, by: remover } = value;
    const lastChangeByEndpoint = new Map<string, Output<DnsOutputs['changed']>>();
    for (const change of changes)
      if (change.event.number < removal.number)
        lastChangeByEndpoint.set(change.value.endpoint, change);
    const change = [...lastChangeByEndpoint.values()].find(
      (candidate) => candidate.value.plan === plan,
    );
    if (change === undefined) continue;
    const { endpoint, by: lateEnactor } = change.value;
    return { write: change.event, endpoint, plan, lateEnactor, removal, remover };
  }
  return undefined;
}

/** How many endpoints have no addresses when the run ends. */
function countEmptyAtEnd(run: RunRecord): number {
  const [addresses] = run.result.chart?.rows ?? [];
  return Math.round(ENDPOINTS * (1 - (addresses?.values.at(-1) ?? 100) / 100));
}

const countPublished = (run: RunRecord, cutoff: RunEvent) =>
  outputs(run, 'published').filter(({ event }) => event.number < cutoff.number).length;

const addressesLost = question('took-away', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { endpoint, removal, remover, plan } = keyEvents;
  return {
    text: `At which event did ${endpoint} lose its addresses, for good?`,
    fact: `At #${removal.number}, ${remover} removed plan ${plan}, which ${endpoint} had been given a moment earlier.`,
    about: [keyEvents.write, removal],
    answer: { event: removal },
  };
});

const generationsBehind = question('generations', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { write, endpoint, plan, lateEnactor } = keyEvents;
  const newestPlan = 1 + countPublished(run, write);
  return {
    text: `When ${lateEnactor} gave ${endpoint} the plan that was soon to be removed, how many generations newer was the newest plan?`,
    fact: `It wrote plan ${plan} at ${seconds(write.atMs)}; the newest was ${newestPlan}.`,
    about: [write],
    answer: { number: newestPlan - plan, tolerance: 0, unit: '' },
  };
});

/** Asks for the stale read that the late enactor relied on, in its check-then-act race. */
const staleCheck = question('check', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { write, lateEnactor, plan, endpoint } = keyEvents;
  const request = run
    .all('send', lateEnactor)
    .findLast((e) => e.details.method === 'plans' && e.number < write.number);
  const answer = request && run.arrival(request);
  if (request === undefined || answer === undefined) return undefined;
  return {
    text: `Before it gave ${endpoint} plan ${plan}, ${lateEnactor} had made sure that this plan was the newest. At which event did it ask?`,
    fact: `At #${request.number}, ${seconds(request.atMs)}: ${seconds(write.atMs - request.atMs)} before the change. The answer was true when it was given.`,
    about: [request, write],
    answer: { event: request, orAlso: [answer] },
  };
});

const whoRemoved = question('who-removed', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { remover, removal, plan, lateEnactor } = keyEvents;
  const processes = run.nodes.filter((node) => node !== 'o1');
  return {
    text: `Which process had plan ${plan} removed?`,
    fact: `${remover}, at #${removal.number}: it had just brought all endpoints to a plan more than ten generations newer than that of ${lateEnactor}.`,
    about: [removal],
    answer: { choice: remover, wrong: processes.filter((node) => node !== remover) },
  };
});

/** Reruns without the message that removed the plan. */
const withoutRemoval = question('without-removal', async (run) => {
  const keyEvents = keyEventsOf(run);
  const send = keyEvents && run.all('send', keyEvents.remover).findLast(isRemoval(keyEvents));
  if (keyEvents === undefined || send === undefined) return undefined;
  const counterfactual = await run.rerun({ drop: [send.details.message ?? 0] });
  const [actualCount, rerunCount] = [countEmptyAtEnd(run), countEmptyAtEnd(counterfactual)];
  return {
    text: `#${send.number} asks for the removal of plan ${keyEvents.plan}. Had the network lost it, how many endpoints would be without addresses at the end of the run, instead of ${actualCount}?`,
    fact: `Run again without #${send.number}: ${rerunCount}. ${describeRerun(keyEventsOf(counterfactual))}`,
    about: [send, keyEvents.removal],
    answer: { number: rerunCount, tolerance: 0, unit: '' },
  };
});

function describeRerun(counterfactual: KeyEvents | undefined): string {
  if (counterfactual === undefined)
    return 'Other enactors found records that they could bring forward.';
  const { plan, remover, removal } = counterfactual;
  return `Plan ${plan} was removed all the same, for ${remover} at ${seconds(removal.atMs)}: nobody asks whether it is in use.`;
}

const isRemoval =
  ({ removal }: KeyEvents) =>
  ({ details: { method }, number }: RunEvent) =>
    method === 'remove' && number < removal.number;

/** Reruns with the planner stopped, so that no plan becomes old. */
const withoutPlans = question('without-plans', async (run) => {
  const atMs = 80_000;
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined || keyEvents.write.atMs < atMs) return undefined;
  const stopPlanner = (cluster: Cluster) => cluster.after(atMs, () => cluster.pause('p1'));
  const rerunCount = countEmptyAtEnd(await run.rerun({ before: stopPlanner }));
  const wrongCounts = [0, 2, 3, 6, 12].filter((n) => n !== rerunCount);
  return {
    text: `If the planner had stopped for good at ${atMs / 1000} s, how many of the 12 endpoints would be without addresses at the end?`,
    fact: `Run again that way: ${rerunCount}. Without newer plans no clean-up removes an old one, and ${keyEvents.lateEnactor} goes on waiting.`,
    about: [keyEvents.write],
    answer: { choice: String(rerunCount), wrong: wrongCounts.map(String), inOrder: true },
  };
});

export const questions = [
  addressesLost,
  generationsBehind,
  staleCheck,
  whoRemoved,
  withoutRemoval,
  withoutPlans,
];
