/** The calls that decided a failure: those before a harmful change or removal, or those made in place of a change. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { valueWords } from '../../labs/kit/calls.ts';
import {
  between,
  type Exchange,
  exchangesOf,
  outcomeWords,
  toldExchange,
  withoutRepeats,
} from '../../labs/kit/exchanges.ts';
import type { Change } from './contract.ts';

const replyWords = (body: unknown) =>
  Array.isArray(body) && body.length > 3 ? `[${body[0]} … ${body.at(-1)}]` : valueWords(body);

const shown = (title: string, calls: readonly Exchange[]): Diagnosis => ({
  title,
  moments: withoutRepeats(
    [...new Set(calls)].map((call) =>
      toldExchange(call, undefined, outcomeWords(call, replyWords)),
    ),
  ),
});

const argsOf = ({ args }: Exchange) => args as Partial<Change>;

export function closeUp({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const calls = exchangesOf(trace, (method) => method !== 'publish').filter(({ reply }) => reply);
  const named = (method: string, among = calls) => among.filter((call) => call.method === method);
  /** The last calls of an enactor up to this one, with the plans and the lease that it went by. */
  const upTo = (last: Exchange | undefined, count: number) => {
    const own = calls.filter(({ from, atMs }) => from === last?.from && atMs <= last.atMs);
    return [
      ...named('plans', own).slice(-1),
      ...named('lease', own).slice(-1),
      ...own.slice(-count),
    ];
  };
  switch (finding.ruleId) {
    case 'stale-record':
    case 'empty-record': {
      const ofEndpoint = calls.filter((call) => argsOf(call).endpoint === about.keys[0]);
      const [change, before] = named('change', ofEndpoint)
        .filter(({ reply }) => reply?.body === 'done')
        .sort((a, b) => Number(b.arrivedMs) - Number(a.arrivedMs));
      if (change && before && Number(argsOf(change).plan) < Number(argsOf(before).plan))
        return shown(`The calls of ${change.from} up to that change`, upTo(change, 4));
      if (finding.ruleId === 'empty-record')
        return shown('That change, and the calls up to the removal', [
          ...upTo(change, 1),
          ...upTo(named('remove').at(-1), 4),
        ]);
      const last = calls.at(-1);
      return shown(
        `The last calls about ${about.keys[0]}, and those of ${last?.from ?? 'enactors'}`,
        [...ofEndpoint.slice(-2), ...upTo(last, 6)],
      );
    }
    case 'plans-kept':
      return shown('The last removals', named('remove').slice(-5));
    case 'not-mended':
    case 'too-many-requests':
      return shown('The last calls of one enactor', upTo(named('change').at(-1), 8));
    case 'no-empty-record': {
      const resumed = trace.findLast(
        ({ kind, node }) => kind === 'resume' && node?.startsWith('e'),
      );
      if (resumed === undefined) return undefined;
      const since = calls.filter(between(resumed.atMs));
      return shown(`The first changes of ${resumed.node} after its stall, and the next removal`, [
        ...named('change', since)
          .filter(({ from }) => from === resumed.node)
          .slice(0, 2),
        ...named('remove', since).slice(0, 1),
      ]);
    }
    default:
      return undefined;
  }
}
