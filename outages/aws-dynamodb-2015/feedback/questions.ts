/**
 * The questions of `lab explain` about the run of the student's own trigger: how many servers it
 * took down, what one server did from then on, what its requests cost and achieved, and what would
 * have ended the outage.
 */
import {
  type Cluster,
  fractionAnswer,
  question,
  type RunEvent,
  type RunRecord,
  seconds,
} from 'faultlab';
import { CHART_MARKS } from '../checks/region.ts';

const METADATA = 'm1';
/** Requests and replies are counted over a window of this length. */
const WINDOW_MS = 10_000;
/** A quiz counts over a longer window, so that its answers differ. */
const WINDOW_LENGTHS_MS = Array.from({ length: 40 }, (_, i) => WINDOW_MS + 1000 * i);
const MINUTE_MS = 60_000;

interface KeyEvents {
  /** The last event of the disturbance. */
  readonly networkRestored: RunEvent;
  /** The first time that a server left the service after the network was restored. */
  readonly firstDeparture: RunEvent;
  readonly server: string;
}

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const departures = run.all('emit').filter(({ details }) => details.emitted?.name === 'left');
  const networkRestored = run
    .all('note')
    .findLast(({ details }) => details.words === CHART_MARKS.networkRestored);
  const firstDeparture = departures.find(
    ({ number }) => number > (networkRestored?.number ?? Number.POSITIVE_INFINITY),
  );
  if (networkRestored === undefined || firstDeparture?.node === undefined) return undefined;
  return { networkRestored, firstDeparture, server: firstDeparture.node };
}

const requestsOf = (run: RunRecord, server?: string) =>
  run.all('send', server).filter(({ details }) => details.wire?.kind === 'request');
const eventsInWindow = (events: readonly RunEvent[], fromMs: number, ms: number) =>
  events.filter(({ atMs }) => atMs >= fromMs && atMs < fromMs + ms);

/**
 * How many servers are in service at the end: those that have not left since their last
 * confirmation.
 */
function countInServiceAtEnd(run: RunRecord): number {
  const outOfService = new Set<string>();
  for (const { node = '', details } of run.all('emit')) {
    if (details.emitted?.name === 'left') outOfService.add(node);
    if (details.emitted?.name === 'confirmed') outOfService.delete(node);
  }
  return run.nodes.filter((node) => node.startsWith('s')).length - outOfService.size;
}

const departuresAfterHeal = question('left-later', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const departures = run.all('emit').filter(({ details }) => details.emitted?.name === 'left');
  const departedServers = new Set(
    eventsInWindow(departures, keyEvents.networkRestored.atMs, WINDOW_MS).map(({ node }) => node),
  );
  return {
    text: `At ${seconds(keyEvents.networkRestored.atMs)} the network was back. How many servers left the service in the ten seconds after that?`,
    fact: `${departedServers.size}: nothing was broken any more, yet these got no answer within a second.`,
    about: [keyEvents.networkRestored, keyEvents.firstDeparture],
    answer: { number: departedServers.size, tolerance: 1, unit: '' },
  };
});

const requestsOfOneServer = question('ones-questions', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const count = eventsInWindow(
    requestsOf(run, keyEvents.server),
    keyEvents.firstDeparture.atMs,
    MINUTE_MS,
  ).length;
  return {
    text: `${keyEvents.server} left at ${seconds(keyEvents.firstDeparture.atMs)}. How many questions did it ask in the minute that followed?`,
    fact: `${count}, instead of the usual two: it waits for a second, pauses for a tenth of one, and asks again.`,
    about: [keyEvents.firstDeparture],
    answer: { number: count, tolerance: 1, unit: '' },
  };
});

/** The start of a window in the middle of the outage. All counts use the same one. */
const windowStartMs = ({ firstDeparture }: KeyEvents) =>
  Math.ceil((firstDeparture.atMs + MINUTE_MS) / 1000) * 1000;

const requestsInWindow = question('asked', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const fromMs = windowStartMs(keyEvents);
  const [lengthMs = WINDOW_MS] = run.sample(WINDOW_LENGTHS_MS);
  const count = eventsInWindow(requestsOf(run), fromMs, lengthMs).length;
  const baselineCount =
    requestsOf(run).filter(({ atMs }) => atMs >= 30_000 && atMs < 60_000).length / 3;
  const [first] = eventsInWindow(requestsOf(run), fromMs, WINDOW_MS);
  if (first === undefined) return undefined;
  return {
    text: `From ${seconds(fromMs)} to ${seconds(fromMs + lengthMs)} nothing was broken. How many questions did all servers together ask in ${lengthMs === WINDOW_MS ? 'these ten seconds' : 'that time'}?`,
    fact: `${count}. Before the disturbance it was ${baselineCount.toFixed(0)} in ten seconds, and ${METADATA} can answer 167.`,
    about: [first],
    answer: { number: count, tolerance: 10, unit: '' },
  };
});

const usefulAnswers = question('answers', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const fromMs = windowStartMs(keyEvents);
  const replies = eventsInWindow(run.all('send', METADATA), fromMs, WINDOW_MS);
  const confirmations = eventsInWindow(
    run.all('emit').filter(({ details }) => details.emitted?.name === 'confirmed'),
    fromMs,
    WINDOW_MS,
  );
  const [first] = replies;
  if (first === undefined) return undefined;
  return {
    text: `From ${seconds(fromMs)} to ${seconds(fromMs + WINDOW_MS)} ${METADATA} sent ${replies.length} answers. How many servers did those answers confirm?`,
    fact: `${confirmations.length}. The service was as busy as it can be: an answer costs the same when nobody is waiting for it.`,
    about: [first],
    answer: { number: confirmations.length, tolerance: 0, unit: '' },
  };
});

/**
 * Makes a question that reruns with an intervention during the outage, and asks how the region ends
 * up.
 */
function interventionQuestion(
  name: string,
  describeChange: (atMs: number) => string,
  explanation: string,
  intervene: Intervention,
) {
  return question(name, async (run) => {
    const keyEvents = keyEventsOf(run);
    if (keyEvents === undefined) return undefined;
    const atMs = windowStartMs(keyEvents);
    const rerun = await run.rerun({ before: (cluster) => intervene(cluster, atMs) });
    const servers = run.nodes.filter((node) => node.startsWith('s')).length;
    const inService = countInServiceAtEnd(rerun);
    return {
      text: `${describeChange(atMs)} roughly how many of the ${servers} servers would have been in service at the end?`,
      fact: `Run again that way: ${inService}. ${explanation}`,
      about: [keyEvents.networkRestored],
      answer: fractionAnswer(inService / servers),
    };
  });
}

type Intervention = (cluster: Cluster, atMs: number) => void;

const moreCpus = interventionQuestion(
  'more-cpus',
  (atMs) =>
    `If ${METADATA} had had six CPUs instead of two from ${seconds(atMs)} on, and nothing else had changed:`,
  'All servers together ask about ninety times a second, and six CPUs answer fifty.',
  (cluster, atMs) =>
    cluster.after(atMs, () => {
      cluster.cpu(METADATA, { workers: 6 });
      for (let i = 0; i < 4; i++) cluster.invoke(METADATA, 'work');
    }),
);

const pausedRequests = interventionQuestion(
  'pause',
  (atMs) =>
    `If all questions had been lost from ${seconds(atMs)} on for a minute, and nothing else had changed:`,
  'The line was empty then, but all of them still asked, ninety times a second.',
  (cluster, atMs) =>
    cluster.after(atMs, () => cluster.drop({ request: true, to: METADATA }, { forMs: 60_000 })),
);

export const questions = [
  departuresAfterHeal,
  requestsOfOneServer,
  requestsInWindow,
  usefulAnswers,
  moreCpus,
  pausedRequests,
];
