/**
 * Shows why servers are out of service: where the answers began to come too late, or else what
 * happened to one server, `about.nodes[0]`, around its first departure from `about.sinceMs` on.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangeEntry,
  exchangesOf,
  mergeRepeats,
  type Trace,
} from '../../../labs/kit/exchanges.ts';
import { formatRoundedSeconds, formatValue } from '../../../labs/kit/format.ts';

const RULES_ABOUT_DEPARTURES = ['recovery', 'calm-latency', 'others-suffer'];
/** The period that the evidence of `recovery` describes. */
const RECENT_MS = 10_000;
/** A shorter gap between two requests gets no line in the timeline. */
const LONG_SILENCE_MS = 10_000;

const requestsIn = (trace: Trace) => exchangesOf(trace, (method) => method === 'membership');
const waitMsOf = ({ args }: Exchange) => Number(Object(args).waitMs);
const answeredAtMs = ({ reply }: Exchange) => reply?.atMs ?? Number.NaN;
const isLate = (request: Exchange) => answeredAtMs(request) - request.atMs > waitMsOf(request);

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const { ruleId, atMs } = finding;
  const [server] = about.nodes;
  if (!RULES_ABOUT_DEPARTURES.includes(ruleId) || server === undefined) return undefined;
  return (
    (ruleId === 'recovery' ? explainLateAnswers(trace, atMs) : undefined) ??
    explainDeparture(trace, server, about.sinceMs, atMs)
  );
}

/** Applies only if most recent answers are late, because a correct repair has a few of them too. */
function explainLateAnswers(trace: Trace, nowMs: number): Diagnosis | undefined {
  const answered = requestsIn(trace)
    .filter(({ reply }) => reply !== undefined)
    .sort((a, b) => answeredAtMs(a) - answeredAtMs(b));
  const recent = answered.filter((request) => answeredAtMs(request) >= nowMs - RECENT_MS);
  if (recent.filter(isLate).length <= recent.length / 2) return undefined;
  const late = answered.filter(isLate);
  // Late answers before a long gap belong to an earlier overload, which has ended.
  const startIndex = late
    .map(answeredAtMs)
    .findLastIndex((atMs, i, times) => atMs - (times[i - 1] ?? -RECENT_MS) >= RECENT_MS);
  const [first, ...others] = late.slice(startIndex);
  if (first === undefined) return undefined;
  const index = answered.indexOf(first);
  const summary = `, like ${others.length} of the ${answered.length - index - 1} answers since ${formatRoundedSeconds(answeredAtMs(first))}`;
  return {
    title: 'Where the answers began to come too late',
    moments: [
      ...answered
        .slice(0, index + 1)
        .slice(-2)
        .filter((request) => answeredAtMs(request) > answeredAtMs(first) - RECENT_MS)
        .map((request) => answerEntry(request)),
      ...others.slice(-1).map((request) => answerEntry(request, summary)),
    ],
  };
}

function answerEntry(request: Exchange, suffix = ''): TimelineEntry {
  const { from, to, atMs } = request;
  const ageMs = Math.ceil(answeredAtMs(request) - atMs);
  return {
    atMs: answeredAtMs(request),
    event: request.reply?.event,
    text: `${to} answers ${from} after ${ageMs} ms (waitMs: ${waitMsOf(request)})${isLate(request) ? ': too late' : ''}${suffix}`,
  };
}

function explainDeparture(
  trace: Trace,
  server: string,
  sinceMs: number,
  nowMs: number,
): Diagnosis | undefined {
  const outputs = trace.filter(({ node, details }) => node === server && details.emitted);
  const isConfirmation = ({ details }: Trace[number]) => details.emitted?.name === 'confirmed';
  const left = outputs.find((output) => !isConfirmation(output) && output.atMs >= sinceMs);
  if (left === undefined) return undefined;
  // A server can leave only while in service, so the outputs just before and after its departure
  // are confirmations.
  const index = outputs.indexOf(left);
  const [confirmed, back] = [outputs[index - 1], outputs[index + 1]];
  const allRequests = requestsIn(trace).filter(({ from }) => from === server);
  const requests = allRequests.filter(between(confirmed?.atMs ?? 0, back?.atMs));
  const silenceMs = nowMs - (allRequests.at(-1)?.atMs ?? 0);
  const moments: TimelineEntry[] = [
    ...(confirmed
      ? [{ atMs: confirmed.atMs, event: confirmed.index, text: `${server} is confirmed` }]
      : []),
    { atMs: left.atMs, event: left.index, text: `${server} leaves the service` },
    ...mergeRepeats(requests.map(requestEntry)),
  ];
  if (back)
    moments.push({
      atMs: back.atMs,
      event: back.index,
      text: `${server} is confirmed, and back in service`,
    });
  else if (silenceMs >= LONG_SILENCE_MS)
    moments.push({
      atMs: nowMs,
      text: `${server} has not asked for ${formatRoundedSeconds(silenceMs)}`,
    });
  return {
    title: `How ${server} left the service`,
    moments,
    hint:
      confirmed && !requests.some(({ atMs }) => atMs < left.atMs)
        ? `${server} left ${formatRoundedSeconds(left.atMs - confirmed.atMs)} after it was confirmed, with no question in between: what calls \`leave\` then?`
        : undefined,
  };
}

function requestEntry(request: Exchange): TimelineEntry {
  const { to, args, arrivedMs, reply } = request;
  const outcome =
    arrivedMs !== undefined && reply === undefined
      ? `arrives, and ${to} has not answered`
      : describeOutcome({ ...request, ...(reply && { arrivedMs: reply.atMs }) }, () =>
          isLate(request) ? 'answered too late' : 'answered',
        );
  return exchangeEntry(request, formatValue(args), outcome);
}
