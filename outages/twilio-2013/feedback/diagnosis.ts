/**
 * Shows the usages during which the billing of an account went wrong. A backlog or a late request
 * can put many correct calls between those and the failure. `about.keys` names the account, and
 * the charge if one was not due. `about.sinceMs` is when its totals diverged, if they did.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import {
  type Exchange,
  eventEntry,
  exchangeEntry,
  exchangesOf,
  LATE_THRESHOLD_MS,
  mergeRepeats,
  type Trace,
} from '../../../labs/kit/exchanges.ts';
import { formatTimestamp, formatValue } from '../../../labs/kit/format.ts';
import { RECHARGE, THRESHOLD } from '../contract.ts';

const LAST_CALLS = 6;

const outputOf = ({ details }: Trace[number]) => Object(details.emitted?.value);
const emitted = (events: Trace, name: string) =>
  events.filter(({ details }) => details.emitted?.name === name);
const callsIn = (events: Trace) => exchangesOf(events, (method) => method !== 'usage');

export function diagnose({ about, trace }: FailedRun): Diagnosis | undefined {
  const [account, charge] = about.keys;
  if (account === undefined) return undefined;
  const events = trace.filter(
    ({ details }) => Object(details.wire?.args ?? details.emitted?.value).account === account,
  );
  if (charge !== undefined) return explainOvercharge(events, account, charge);
  const { sinceMs } = about;
  if (sinceMs === 0) return explainMissingCharge(events, account);
  // A late request does its harm when it arrives, which may be several usages later.
  const effectiveMs = ({ arrivedMs, atMs }: Exchange) => arrivedMs ?? atMs;
  const calls = callsIn(events)
    .filter((call) => effectiveMs(call) <= sinceMs)
    .sort((a, b) => effectiveMs(a) - effectiveMs(b));
  return {
    title: `The last calls about ${account} until ${formatTimestamp(sinceMs)}`,
    moments: mergeRepeats(calls.slice(-LAST_CALLS).map(callEntry)),
  };
}

function explainOvercharge(events: Trace, account: string, id: string): Diagnosis | undefined {
  const overcharge = emitted(events, 'charged').find((event) => outputOf(event).charge === id);
  if (overcharge === undefined) return undefined;
  const earlier = events.slice(0, events.indexOf(overcharge));
  const requests = callsIn(events).filter(({ method }) => method === 'charge');
  const requestedAtMs = ({ atMs }: Trace[number]) =>
    requests.find(({ arrivedMs }) => arrivedMs === atMs)?.atMs ?? atMs;
  // A charge that overtook this one's request has made it needless.
  const overtaking = emitted(earlier, 'charged').find(
    ({ atMs }) => atMs > requestedAtMs(overcharge),
  );
  const charges = [firstUncreditedCharge(earlier) ?? overtaking ?? [], overcharge].flat();
  const hint =
    overtaking &&
    `${outputOf(overtaking).charge} was made while this request was on its way: how would the gateway know that it is no longer due?`;
  return {
    hint,
    title: `The calls about ${account} around ${charges.map((event) => outputOf(event).charge).join(' and ')}`,
    moments: entriesOfUsages(events, charges.map(requestedAtMs), overcharge.atMs),
  };
}

/** The first charge after the last point at which the store had credited every charge. */
function firstUncreditedCharge(events: Trace): Trace[number] | undefined {
  let owedAmount = 0;
  let first: Trace[number] | undefined;
  for (const event of events) {
    const name = event.details.emitted?.name;
    if (name === 'added') owedAmount -= Math.max(0, outputOf(event).amount);
    if (name === 'charged') {
      owedAmount += RECHARGE;
      first ??= event;
    }
    if (owedAmount <= 0) first = undefined;
  }
  return first;
}

function explainMissingCharge(events: Trace, account: string): Diagnosis | undefined {
  const writes = emitted(events, 'added');
  const firstLow =
    writes[writes.findLastIndex((event) => outputOf(event).balance >= THRESHOLD) + 1];
  const last = writes.at(-1);
  if (firstLow === undefined || last === undefined) return undefined;
  const requests = callsIn(events).filter(
    ({ method, atMs }) => method === 'charge' && atMs >= firstLow.atMs,
  );
  const summary = `${account} is at ${outputOf(last).balance}; requests to charge since ${formatTimestamp(firstLow.atMs)}: ${requests.length}`;
  return {
    title: `Where ${account} fell below ${THRESHOLD}, and stayed there`,
    moments: [
      ...emitted(events, 'charged').slice(-1).map(eventEntry),
      ...entriesOfUsages(events, [firstLow.atMs], last.atMs),
      { atMs: last.atMs, event: last.index, text: summary },
    ],
  };
}

/** The RPCs, with retries, and the acknowledgement of each usage in progress at these times. */
function entriesOfUsages(events: Trace, timesMs: number[], untilMs: number): TimelineEntry[] {
  const deliveries = exchangesOf(events, (method) => method === 'usage');
  const usageAt = (ms: number) => Object(deliveries.findLast(({ atMs }) => atMs <= ms)?.args).id;
  return [...new Set(timesMs.map(usageAt))].flatMap((usage) => {
    const calls = callsIn(events).filter(({ atMs }) => atMs <= untilMs && usageAt(atMs) === usage);
    const ends = emitted(events, 'priced').filter(
      (event) => event.atMs <= untilMs && outputOf(event).usage === usage,
    );
    return mergeRepeats([...calls.map(callEntry), ...ends.map(eventEntry)]);
  });
}

function callEntry(call: Exchange): TimelineEntry {
  const request = `${call.method} ${formatValue({ ...Object(call.args), account: undefined })}`;
  return exchangeEntry(call, request, describeReply(call));
}

/** Unlike `describeOutcome`, this reports late replies, and does not rely on crashes, which `events` lack. */
function describeReply({ reply, received, isLost }: Exchange): string {
  if (reply === undefined) return isLost ? 'lost' : 'no reply so far';
  const { body, atMs } = reply;
  const text =
    Array.isArray(body) && body.length > 1 ? `[…, ${formatValue(body.at(-1))}]` : formatValue(body);
  if (received === undefined) return `${text} (reply ${isLost ? 'lost' : 'not received'})`;
  return received.atMs - atMs > LATE_THRESHOLD_MS
    ? `${text} (reply late: at ${formatTimestamp(received.atMs)})`
    : text;
}
