/**
 * Follows one key: through the web server that made a wrong page or none, and through the repairs
 * that should have brought its value into the cache. Shows how an excess of queries began.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import {
  between,
  describeOutcome,
  type Exchange,
  eventEntry,
  exchangesOf,
  mergeRepeats,
  type Trace,
} from '../../../labs/kit/exchanges.ts';
import { formatTimestamp, formatValue } from '../../../labs/kit/format.ts';
import type { CacheRepairContract } from '../checks/types.ts';
import { isValid, type Value, type WebOutputs } from '../contract.ts';

/** This mirrors `system/web.ts`: older calls cannot belong to a page. */
const PAGE_TIMEOUT_MS = 5000;
/** Calls of a web server that are this close are shown as one step. */
const STEP_MS = 100;
/** If the first query takes longer than this to come, the previous repair may explain why. */
const PROMPT_QUERY_MS = 10_000;
/** Queries for one key that are this close belong to one burst. */
const BURST_GAP_MS = 1000;
const FIRST_QUERIES_MAX = 3;

type Page = WebOutputs['page'] & { readonly record: Trace[number] };

const keyOf = ({ args }: Exchange) => (args as { key?: unknown }).key;
const versionIn = ({ reply, isLost }: Exchange) => {
  const value = reply?.body as Value | null | undefined;
  return value && !isLost && isValid(value) ? value.version : Number.NaN;
};

export function diagnose({
  finding: { ruleId },
  about,
  trace,
}: FailedRun<CacheRepairContract>): Diagnosis | undefined {
  const [key = '', version] = about.keys;
  if (ruleId === 'cache-not-filled')
    return { title: `Repairs of ${key}`, moments: repairsOf(trace, key, about.sinceMs) };
  if (ruleId === 'database-load' || ruleId === 'calm-cost')
    return {
      title: 'The first queries of the excess',
      moments: firstQueries(trace, about.sinceMs),
    };
  if (!['pages-missing', 'outdated', 'invalid-used'].includes(ruleId)) return undefined;
  const pages = trace.flatMap((record) => {
    const { emitted } = record.details;
    return emitted?.name === 'page' ? { ...emitted.value, record } : [];
  });
  const isCited = (page: Page) =>
    page.record.node === about.nodes[0] && page.key === key && `${page.value?.version}` === version;
  const page =
    ruleId === 'pages-missing'
      ? pages.find(({ value, record }) => value === null && record.atMs >= about.sinceMs)
      : pages.findLast(isCited);
  if (page === undefined) return undefined;
  const { record, value } = page;
  const past = trace.slice(0, trace.indexOf(record));
  const messages = past.filter(({ details: { wire } }) =>
    [wire?.from, wire?.to].includes(record.node),
  );
  const calls = exchangesOf(messages);
  const keyCalls = calls.filter((call) => keyOf(call) === page.key);
  const lastRead = keyCalls.findLast(({ method }) => method === 'get');
  const sinceLastRead = calls.filter((call) => lastRead && isSameStep(lastRead, call));
  const entriesOf = (shown: readonly (Exchange | undefined)[]) => [
    ...mergeRepeats([...new Set(shown)].flatMap((call) => (call ? callEntry(past, call) : []))),
    eventEntry(record),
  ];
  if (value === null) {
    const recentCalls = keyCalls.filter(between(record.atMs - PAGE_TIMEOUT_MS));
    return {
      title: `The first of these pages that failed, and what ${record.node} had read`,
      moments: entriesOf([keyCalls.findLast(versionIn), ...recentCalls, ...sinceLastRead]),
    };
  }
  const title = `What led to this page of ${record.node}`;
  if (ruleId === 'invalid-used') {
    const source = calls.findLast(
      ({ reply }) => JSON.stringify(reply?.body) === JSON.stringify(value),
    );
    return { title, moments: entriesOf([source, ...sinceLastRead]) };
  }
  const newerRead = keyCalls.findLast(
    (call) => versionIn(call) > value.version && wasReplyReceived(past, call),
  );
  if (newerRead !== undefined)
    return {
      title,
      moments: entriesOf([newerRead, ...sinceLastRead]),
      hint: `${record.node} had read version ${versionIn(newerRead)} before this page: which value does a web server remember?`,
    };
  const replacement = past.find(({ details: { called } }) => {
    if (called?.method !== 'publish' || called.args[0] !== key) return false;
    const published = called.args[1];
    return isValid(published) && published.version > value.version;
  });
  const repairs = replacement ? repairsOf(past, key, replacement.atMs) : [];
  // A repair says nothing about a web server that has not read the cache since.
  const hasRead = lastRead !== undefined && lastRead.atMs >= (replacement?.atMs ?? 0);
  const ownSteps = entriesOf(sinceLastRead);
  const otherSteps = repairs.filter(({ atMs }) => !ownSteps.some((own) => own.atMs === atMs));
  return { title, moments: hasRead ? [...otherSteps, ...ownSteps] : ownSteps };
}

/** The first repair of a key since `sinceMs`. If it was late or missing, also the previous one. */
function repairsOf(trace: Trace, key: string, sinceMs: number): TimelineEntry[] {
  const calls = exchangesOf(trace, (method) => method !== 'get');
  const queries = calls.filter((call) => call.method === 'query' && keyOf(call) === key);
  const [first, ...later] = queries.filter(between(sinceMs));
  const isPrompt = first !== undefined && first.atMs < sinceMs + PROMPT_QUERY_MS;
  const previous = isPrompt ? undefined : queries.findLast(({ atMs }) => atMs < sinceMs);
  const repairs = [previous, first].flatMap((query) => {
    if (query === undefined) return [];
    const own = calls.filter(({ from }) => from === query.from);
    const claim = own.findLast((call) => call.method === 'claim' && isSameStep(call, query));
    const next = own.slice(own.indexOf(query) + 1).find(({ method }) => method !== 'claim');
    const write = next?.method === 'query' ? undefined : next;
    return [claim, query, write].flatMap((call) => (call ? callEntry(trace, call) : []));
  });
  if (first === undefined)
    return [...repairs, { atMs: sinceMs, text: `from now on nobody queries ${key}` }];
  if (later[0] === undefined) return repairs;
  const writes = calls
    .filter(between(later[0].atMs))
    .filter((call) => call.method === 'set' && keyOf(call) === key);
  const text = `from now on: ${later.length} × query, ${writes.length} × set for ${key}, until ${formatTimestamp(trace.at(-1)?.atMs ?? 0)}`;
  return [...repairs, { atMs: later[0].atMs, event: later[0].send?.index, text }];
}

/**
 * The first queries of the burst under way at `sinceMs`, and a count of the later ones. A
 * claim just before a query is shown, and so is the read of the cache before the first.
 */
function firstQueries(trace: Trace, sinceMs: number): TimelineEntry[] {
  const calls = exchangesOf(trace);
  const queries = calls.filter(({ method }) => method === 'query');
  let first = queries.find(between(sinceMs));
  if (first === undefined) return [];
  for (const query of queries.slice(0, queries.indexOf(first)).reverse())
    if (keyOf(query) === keyOf(first) && first.atMs - query.atMs <= BURST_GAP_MS) first = query;
  const burst = queries.slice(queries.indexOf(first));
  const firstOnes = burst.slice(0, FIRST_QUERIES_MAX);
  const shown = firstOnes.flatMap((query) => {
    const previous = calls
      .slice(0, calls.indexOf(query))
      .findLast(({ from }) => from === query.from);
    if (previous === undefined || (previous.method !== 'claim' && query !== first)) return [query];
    // A call without a reply holds up the query until its timeout.
    const gapMaxMs = previous.reply && !previous.isLost ? STEP_MS : BURST_GAP_MS;
    return query.atMs - previous.atMs <= gapMaxMs ? [previous, query] : [query];
  });
  const entries = [...new Set(shown)].map((call) => callEntry(trace, call));
  const rest = burst.slice(FIRST_QUERIES_MAX);
  if (rest[0] === undefined) return entries;
  const grants = calls
    .slice(calls.indexOf(firstOnes.at(-1) ?? first))
    .filter(({ method, reply }) => method === 'claim' && reply?.body === true);
  const servers = plural(new Set(rest.map(({ from }) => from)).size, 'web server');
  const keys = plural(new Set(rest.map(keyOf)).size, 'key');
  const text = `from now on: ${rest.length} × query by ${servers} for ${keys}, ${plural(grants.length, 'claim')} granted, until ${formatTimestamp(rest.at(-1)?.atMs ?? 0)}`;
  return [...entries, { atMs: rest[0].atMs, event: rest[0].send?.index, text }];
}

const plural = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;

const isSameStep = (first: Exchange, next: Exchange) =>
  between(first.atMs, first.atMs + STEP_MS)(next);

/** Whether the reply reached the web server. For a query, it must also have beaten the timeout. */
function wasReplyReceived(trace: Trace, { from, method, received }: Exchange): boolean {
  if (received === undefined || method !== 'query') return received !== undefined;
  return trace.some(
    ({ atMs, node, details }) =>
      atMs === received.atMs && node === from && details.emitted?.name === 'answered',
  );
}

/** Lists a call at its send time, even if it arrived late, so that it precedes its effects. */
function callEntry(trace: Trace, call: Exchange): TimelineEntry {
  const { atMs, from, to, method, args, reply } = call;
  const event = call.send?.index;
  const request = `${from} → ${to} ${method} ${formatValue(args)}`;
  if (reply && (method === 'set' || method === 'remove')) return { atMs, event, text: request };
  const isMissed =
    method === 'query' && reply && !call.isOrphaned && !wasReplyReceived(trace, call);
  const suffix = isMissed ? `, which ${from} did not get in time` : '';
  return { atMs, event, text: `${request} ⇒ ${describeOutcome(call)}${suffix}` };
}
