/**
 * Selects the calls that explain a failure: those that led to a harmful change or removal, or the
 * last calls of an enactor that should have made a change.
 */
import type { Diagnosis, FailedRun } from 'faultlab';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangeEntry,
  exchangesOf,
  mergeRepeats,
} from '../../../labs/kit/exchanges.ts';
import { formatValue } from '../../../labs/kit/format.ts';
import type { Change } from '../contract.ts';

const formatReply = (body: unknown) =>
  Array.isArray(body) && body.length > 3 ? `[${body[0]} … ${body.at(-1)}]` : formatValue(body);

const diagnosisOf = (title: string, calls: readonly Exchange[]): Diagnosis => ({
  title,
  moments: mergeRepeats(
    [...new Set(calls)].map((call) =>
      exchangeEntry(call, undefined, describeOutcome(call, formatReply)),
    ),
  ),
});

const argsOf = ({ args }: Exchange) => args as Partial<Change>;

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const calls = exchangesOf(trace, (method) => method !== 'publish').filter(({ reply }) => reply);
  const callsTo = (method: string, candidates = calls) =>
    candidates.filter((call) => call.method === method);
  /** An enactor's last calls up to `lastCall`, with the plans and the lease that it relied on. */
  const callsUpTo = (lastCall: Exchange | undefined, count: number) => {
    const enactorCalls = calls.filter(
      ({ from, atMs }) => from === lastCall?.from && atMs <= lastCall.atMs,
    );
    return [
      ...callsTo('plans', enactorCalls).slice(-1),
      ...callsTo('lease', enactorCalls).slice(-1),
      ...enactorCalls.slice(-count),
    ];
  };
  switch (finding.ruleId) {
    case 'stale-record':
    case 'empty-record': {
      const endpointCalls = calls.filter((call) => argsOf(call).endpoint === about.keys[0]);
      const [change, previousChange] = callsTo('change', endpointCalls)
        .filter(({ reply }) => reply?.body === 'done')
        .sort((a, b) => Number(b.arrivedMs) - Number(a.arrivedMs));
      if (
        change &&
        previousChange &&
        Number(argsOf(change).plan) < Number(argsOf(previousChange).plan)
      )
        return diagnosisOf(`The calls of ${change.from} up to that change`, callsUpTo(change, 4));
      if (finding.ruleId === 'empty-record')
        return diagnosisOf('That change, and the calls up to the removal', [
          ...callsUpTo(change, 1),
          ...callsUpTo(callsTo('remove').at(-1), 4),
        ]);
      const lastCall = calls.at(-1);
      return diagnosisOf(
        `The last calls about ${about.keys[0]}, and those of ${lastCall?.from ?? 'enactors'}`,
        [...endpointCalls.slice(-2), ...callsUpTo(lastCall, 6)],
      );
    }
    case 'plans-kept':
      return callsTo('remove').length === 0
        ? { title: 'Removals', moments: [{ atMs: finding.atMs, text: 'none has arrived so far' }] }
        : diagnosisOf('The last removals', callsTo('remove').slice(-5));
    case 'not-mended':
    case 'too-many-requests':
      return diagnosisOf(
        'The last calls of one enactor',
        callsUpTo(callsTo('change').at(-1) ?? calls.at(-1), 8),
      );
    case 'no-empty-record': {
      const resumeEvent = trace.findLast(
        ({ kind, node }) => kind === 'resume' && node?.startsWith('e'),
      );
      if (resumeEvent === undefined) return undefined;
      const callsSinceResume = calls.filter(between(resumeEvent.atMs));
      return diagnosisOf(
        `The first changes of ${resumeEvent.node} after its stall, and the next removal`,
        [
          ...callsTo('change', callsSinceResume)
            .filter(({ from }) => from === resumeEvent.node)
            .slice(0, 2),
          ...callsTo('remove', callsSinceResume).slice(0, 1),
        ],
      );
    }
    default:
      return undefined;
  }
}
