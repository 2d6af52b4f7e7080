/**
 * The questions of `lab explain` about the run of the student's own trigger: who removed the valid
 * value from the cache, what that server had seen, what the database was busy with, and what would
 * have happened otherwise.
 */
import { type Cluster, question, type RunEvent, type RunRecord, seconds } from 'faultlab';
import type { CacheRepairContract } from '../checks/types.ts';
import { isValid } from '../contract.ts';

const DATABASE = 'd1';
const CACHE = 'm1';
/** These mirror the shipped `config.ts` and the database. */
const QUERY_TIMEOUT_MS = 3000;
const QUEUE_MAX = 200;
const CPUS = 4;
/** With this many times the CPUs, the database can answer more queries than there are pages. */
const CPU_FACTOR = 8;
/** Requests take a few milliseconds to arrive. */
const LATENCY_MAX_MS = 50;

interface KeyEvents {
  /** The cache is given a valid value again. */
  readonly cacheFill: RunEvent;
  /** The cache loses that value. */
  readonly removal: RunEvent;
  readonly remover: string;
  /** The query of the server that removed the value, and its timeout. */
  readonly query: RunEvent;
  readonly timeout: RunEvent;
}

/** What the cache reports of the values that were put into it, or removed. */
const cacheChangesOf = (run: RunRecord<CacheRepairContract>, name: 'filled' | 'removed') =>
  run.all('emit', CACHE).flatMap((event) => {
    const { emitted } = event.details;
    return emitted?.name === name ? [{ event, ...emitted.value }] : [];
  });

function keyEventsOf(run: RunRecord): KeyEvents | undefined {
  const removed = cacheChangesOf(run, 'removed').findLast(({ value }) => isValid(value));
  if (removed === undefined) return undefined;
  const { event: removal, by: remover } = removed;
  const cacheFill = cacheChangesOf(run, 'filled')
    .map(({ event }) => event)
    .findLast((e) => e.number < removal.number);
  const timeout = run
    .all('timeout', remover)
    .findLast((e) => e.number < removal.number && e.atMs > removal.atMs - LATENCY_MAX_MS);
  const query = queriesOf(run).find(
    (e) => e.node === remover && timeout && Math.abs(timeout.atMs - QUERY_TIMEOUT_MS - e.atMs) < 1,
  );
  if (cacheFill === undefined || timeout === undefined || query === undefined) return undefined;
  return { cacheFill, removal, remover, query, timeout };
}

const isQuery = ({ details: { wire } }: RunEvent, kind: 'request' | 'reply') =>
  wire?.method === 'query' && wire.kind === kind;

const queriesOf = (run: RunRecord) => run.all('send').filter((e) => isQuery(e, 'request'));

/** The answers of the database, with the arrival of the query that each of them answers. */
function repliesOf(run: RunRecord): { readonly arrival: RunEvent; readonly answer: RunEvent }[] {
  const queue: RunEvent[] = [];
  const replies: { arrival: RunEvent; answer: RunEvent }[] = [];
  for (const event of run.events) {
    if (event.node !== DATABASE) continue;
    if (event.kind === 'deliver' && queue.length < QUEUE_MAX) queue.push(event);
    if (event.kind !== 'send') continue;
    const arrival = queue.shift();
    if (arrival !== undefined) replies.push({ arrival, answer: event });
  }
  return replies;
}

/** Sums of the last ten seconds: pages, pages that were made, queries, answers in time. */
function totalsAtEnd({ result }: RunRecord): readonly number[] {
  const rows = result.chart?.rows ?? [];
  return rows.map(({ values }) => values.slice(-10).reduce((a, b) => a + b, 0));
}

const valueLost = question('took-away', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { cacheFill, removal, remover } = keyEvents;
  return {
    text: `At #${cacheFill.number} the cache has a valid value. At which event is it gone again?`,
    fact: `At #${removal.number}, ${seconds(removal.atMs - cacheFill.atMs)} later, for ${remover}. In all the time that follows, no other is put there.`,
    about: [cacheFill, removal],
    answer: { event: removal },
  };
});

const reasonForRemoval = question('saw', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { removal, remover, timeout } = keyEvents;
  return {
    text: `What made ${remover} have the value removed, at #${removal.number}?`,
    fact: `#${timeout.number}: a query of ${remover} was not answered within ${QUERY_TIMEOUT_MS / 1000} s. It had no other news of the value, and the one that it removed was valid.`,
    about: [timeout, removal],
    answer: {
      choice: 'a query that was not answered in time',
      wrong: [
        'an answer of the database with the invalid value',
        'the invalid value, which it had read in the cache',
        'a key that was missing in the cache',
      ],
    },
  };
});

const causingQuery = question('asked', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const { removal, remover, query } = keyEvents;
  return {
    text: `At which event had ${remover} sent the query that made it do #${removal.number}?`,
    fact: `At #${query.number}, ${seconds(query.atMs)}: before the value was valid again. What it concluded was about an earlier time.`,
    about: [query, removal],
    answer: { event: query },
  };
});

const queueingDelay = question('late', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const replies = repliesOf(run);
  const sample = replies.find(({ arrival }) => arrival.atMs > keyEvents.removal.atMs + 30_000);
  if (sample === undefined) return undefined;
  const latencyS = (sample.answer.atMs - sample.arrival.atMs) / 1000;
  return {
    text: `At #${sample.arrival.number} a query arrives at the database. How many seconds later is it answered?`,
    fact: `After ${latencyS.toFixed(1)} s, at #${sample.answer.number}; ${QUERY_TIMEOUT_MS / 1000} s after it was sent, nobody was waiting any more. The line is full, and takes as long as its length says.`,
    about: [sample.arrival],
    answer: { number: Number(latencyS.toFixed(1)), tolerance: 1, unit: 's' },
  };
});

const wastedAnswers = question('wasted', (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const fromMs = 1000 * Math.ceil(keyEvents.removal.atMs / 1000 + 60);
  const isInWindow = ({ atMs }: RunEvent) => atMs >= fromMs && atMs < fromMs + 10_000;
  const repliesInWindow = repliesOf(run).filter(({ answer }) => isInWindow(answer));
  const timelyReplies = run
    .all('emit')
    .filter((e) => e.details.emitted?.name === 'answered' && isInWindow(e));
  const [first] = repliesInWindow;
  if (first === undefined) return undefined;
  return {
    text: `From ${fromMs / 1000} s to ${fromMs / 1000 + 10} s, how many queries does the database answer when nobody is waiting any more?`,
    fact: `${repliesInWindow.length - timelyReplies.length} of ${repliesInWindow.length}: as many as it can do in ten seconds, and all of them with valid values.`,
    about: [first.answer],
    answer: { number: repliesInWindow.length - timelyReplies.length, tolerance: 5, unit: '' },
  };
});

/** Reruns with a faster database. */
const fasterDatabase = question('faster', async (run) => {
  const keyEvents = keyEventsOf(run);
  if (keyEvents === undefined) return undefined;
  const addCpus = (cluster: Cluster) =>
    cluster.after(1, () => cluster.cpu(DATABASE, { workers: CPU_FACTOR * CPUS }));
  const [pages = 0, pagesServed = 0] = totalsAtEnd(await run.rerun({ before: addCpus }));
  const queriesPerS = Math.round((totalsAtEnd(run)[2] ?? 0) / 10);
  const share = pagesServed / Math.max(1, pages);
  return {
    text: `Had the database had ${CPU_FACTOR} times the CPUs from the start, how many of the pages would be made at the end of this run?`,
    fact: `Run again that way: ${describeShare(share)}. All pages together send about ${queriesPerS} queries a second when the cache is empty; a database that can do more of them empties its line, and one that cannot fills it.`,
    about: [keyEvents.query],
    answer: { choice: describeShare(share), wrong: ['none', 'about half', 'all'] },
  };
});

const describeShare = (share: number) =>
  share < 0.1 ? 'none' : share > 0.9 ? 'all' : 'about half';

export const questions = [
  valueLost,
  reasonForRemoval,
  causingQuery,
  queueingDelay,
  wastedAnswers,
  fasterDatabase,
];
