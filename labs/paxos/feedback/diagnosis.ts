/** Diagnoses a lack of progress. The generic diagnosis shows the steps that break a safety rule. */

import { type Diagnosis, type FailedRun, sortNodes } from 'faultlab';
import { between, type Exchange, exchangesOf } from '../../kit/exchanges.ts';
import { formatTimestamp } from '../../kit/format.ts';
import { ballotTimeline } from './ballots.ts';
import { diagnoseStuckLeader } from './takeover.ts';

export function diagnose(run: FailedRun): Diagnosis | undefined {
  const { ruleId } = run.finding;
  if (ruleId === 'not-applied' || ruleId === 'chosen-not-applied') return diagnoseStuckLeader(run);
  if (ruleId === 'no-decision' || ruleId === 'no-leader') return diagnoseNoProgress(run);
  return ruleId === 'no-takeover' ? diagnoseNoTakeover(run) : undefined;
}

/** Shows how the ballots ended. Without a new one, other calls may show what held replicas back. */
function diagnoseNoProgress(run: FailedRun): Diagnosis {
  const { nodes, sinceMs } = run.about;
  const moments = ballotTimeline(run);
  if (moments.length === 0) return diagnoseNoTakeover(run);
  if (!moments.some(between(sinceMs))) moments.push(...(diagnoseNoTakeover(run).moments ?? []));
  return {
    title: `Ballots of ${sortNodes(nodes)}, with progress due from ${formatTimestamp(sinceMs)}`,
    moments,
  };
}

/** Shows who went on calling whom, and who answered, since a takeover was due. */
function diagnoseNoTakeover({ about, trace }: FailedRun): Diagnosis {
  const calls = exchangesOf(trace.filter(between(about.sinceMs)));
  const routeOf = ({ from, to, method }: Exchange) => `${from} ${to} ${method}`;
  const answered = new Set(calls.filter(({ reply, isLost }) => reply && !isLost).map(routeOf));
  const rows = new Map<string, { first: Exchange; lastMs: number; receivers: Set<string> }>();
  for (const call of calls.filter(({ from }) => from.startsWith('r'))) {
    const key = `${call.from} ${call.method} ${answered.has(routeOf(call))}`;
    const { first = call, receivers = new Set<string>() } = rows.get(key) ?? {};
    rows.set(key, { first, lastMs: call.atMs, receivers: receivers.add(call.to) });
  }
  const moments = [...rows.values()].map(({ first, lastMs, receivers }) => ({
    atMs: first.atMs,
    event: first.send?.index,
    text: `${first.from} → ${sortNodes(receivers)} ${first.method}, last at ${formatTimestamp(lastMs)} ⇒ ${answered.has(routeOf(first)) ? 'replies' : 'no reply so far'}`,
  }));
  return { title: `All calls of replicas since ${formatTimestamp(about.sinceMs)}`, moments };
}
