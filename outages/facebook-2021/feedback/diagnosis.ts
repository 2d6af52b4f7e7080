/**
 * Shows what one site knew when it decided: what its probes found, what other sites answered, and
 * whether it withdrew.
 */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import { between, eventEntry, mergeRepeats, type Trace } from '../../../labs/kit/exchanges.ts';
import { formatTimestamp } from '../../../labs/kit/format.ts';
import type { BackboneContract } from '../checks/types.ts';
import type { View } from '../contract.ts';

type TraceRecord = Trace<BackboneContract>[number];

/** The `view` RPCs that a site sends between two probe rounds, in parallel or not. */
interface Poll {
  readonly event: number;
  readonly atMs: number;
  readonly views: Map<string, View | undefined>;
}

const RULES_ABOUT_SETTLED_SITES = ['stranded', 'few-left', 'missing'];

const isWithdrawal = ({ details }: TraceRecord) => details.emitted?.name === 'withdrawn';
const isDecision = (record: TraceRecord) =>
  isWithdrawal(record) || record.details.emitted?.name === 'advertised';
const isCutOff = (record: TraceRecord | undefined) =>
  record?.details.emitted?.name === 'reached' && record.details.emitted.value?.dataCentres === 0;

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const { ruleId } = finding;
  if (RULES_ABOUT_SETTLED_SITES.includes(ruleId)) {
    const [site] = about.nodes;
    if (site === undefined) return undefined;
    return {
      title: `What ${site} saw and did`,
      moments: stepsOf(site, trace, about.sinceMs, finding.atMs),
    };
  }
  if (ruleId !== 'nobody-found' && ruleId !== 'flaps') return undefined;
  const withdrawals = trace.filter(isWithdrawal).filter(between(about.sinceMs));
  // Earlier withdrawals leave some site advertised, so only the last one is certainly wrong.
  const withdrawal = ruleId === 'flaps' ? withdrawals[0] : withdrawals.at(-1);
  if (withdrawal?.node === undefined) return undefined;
  const { node, atMs } = withdrawal;
  const past = trace.slice(0, trace.indexOf(withdrawal) + 1);
  return {
    hint: hintForWithdrawal(past.filter((record) => record.node === node)),
    title: `What led to the ${ruleId === 'flaps' ? 'first of these withdrawals' : 'last withdrawal'}`,
    moments: stepsOf(node, past, atMs, atMs),
  };
}

/** Asks about what a site is known to have seen before it withdrew. */
function hintForWithdrawal(records: readonly TraceRecord[]): string | undefined {
  const lastProbe = records.findLast(({ details }) => details.emitted?.name === 'reached');
  if (lastProbe !== undefined && !isCutOff(lastProbe))
    return 'this site still reached a data centre: how many does it need to be of use?';
  const views = [
    ...(pollsOf(records)
      .findLast(between(lastProbe?.atMs ?? 0))
      ?.views.values() ?? []),
  ];
  const hasHeardOfHealth = views.some((view) => view !== undefined && view.reached > 0);
  return views.includes(undefined) && !hasHeardOfHealth
    ? 'no site said that it reaches a data centre: what does this one conclude about those that do not answer?'
    : undefined;
}

/** The steps of a site that bear on its state at `endMs`, with all of its polls from `sinceMs`. */
function stepsOf(site: string, trace: Trace, sinceMs: number, endMs: number): TimelineEntry[] {
  const allRecords = trace.filter(({ node }) => node === site);
  const records = allRecords.slice(allRecords.findLastIndex(({ kind }) => kind === 'restart') + 1);
  const reachabilityEvents = records.filter(({ details }) => details.emitted?.name === 'reached');
  // Lost probes change the count all the time. What matters is when it left zero or fell to it.
  const lastTransition = reachabilityEvents.findLast(
    (reach, i) => isCutOff(reach) !== isCutOff(reachabilityEvents[i - 1]),
  );
  const transitionMs = lastTransition?.atMs ?? 0;
  const decision = records.findLast(isDecision);
  const isInForce =
    decision !== undefined && (isWithdrawal(decision) || decision.atMs >= transitionMs);
  const events = new Set([
    lastTransition,
    reachabilityEvents.at(-1),
    isInForce ? decision : undefined,
  ]);
  const polls = pollsOf(records).filter(between(transitionMs));
  const fromMs = Math.max(sinceMs, decision?.atMs ?? 0);
  const firstShownMs = polls.findLast(between(0, fromMs))?.atMs ?? 0;
  const lastPollMs = polls.at(-1)?.atMs;
  const hasStoppedAsking =
    isCutOff(lastTransition) &&
    (lastPollMs === undefined || (lastPollMs < sinceMs && sinceMs < endMs));
  const silence = `${site} has asked no site since ${formatTimestamp(lastPollMs ?? transitionMs)}`;
  return [
    ...[...events].flatMap((event) => (event ? eventEntry(event) : [])),
    ...mergeRepeats(
      polls.filter(between(firstShownMs)).map((poll) => ({
        atMs: poll.atMs,
        event: poll.event,
        text: `${site} ${describePoll(poll)}`,
      })),
    ),
    ...(hasStoppedAsking ? [{ atMs: endMs, text: silence }] : []),
  ];
}

function pollsOf(records: readonly TraceRecord[]): Poll[] {
  const polls: Poll[] = [];
  let hasProbed = true;
  for (const { atMs, index, kind, details } of records) {
    const { wire } = details;
    if (wire?.method === 'probe' && kind === 'send') hasProbed = true;
    if (wire?.method !== 'view') continue;
    if (kind === 'send' && wire.kind === 'request') {
      if (hasProbed) polls.push({ atMs, event: index, views: new Map() });
      hasProbed = false;
      polls.at(-1)?.views.set(wire.to, undefined);
    } else if (kind === 'deliver' && wire.kind === 'reply')
      polls.at(-1)?.views.set(wire.from, wire.body);
  }
  return polls;
}

function describePoll({ views }: Poll): string {
  const answers = [...views.values()].map((view) =>
    view ? `reached ${view.reached}${view.isAdvertised ? '' : ' and withdrawn'}` : 'no answer',
  );
  const counts = [...new Set(answers)]
    .sort()
    .map((answer) => `${answers.filter((other) => other === answer).length} × ${answer}`);
  const peers = views.size > 3 ? `${views.size} sites` : [...views.keys()].join(', ');
  return `asks ${peers} ⇒ ${counts.join(', ')}`;
}
