/** Diagnoses from what the acceptors answered: a value that was not chosen, and no progress. */
import {
  type Diagnosis,
  type FailedRun,
  type NodeId,
  sortNodes,
  type TimelineEntry,
} from 'faultlab';
import { formatValue as formatJson, formatTimestamp } from '../../kit/calls.ts';
import { between, LATE_THRESHOLD_MS, type Trace } from '../../kit/exchanges.ts';
import { formatRoundedSeconds } from '../../kit/format.ts';
import type { AcceptorRequest, PaxosContract } from '../checks/types.ts';
import type { Prepare, Promised, Proposal, Refusal, Slot } from '../contract.ts';
import { formatBallot, formatReplyAbout, formatRequest, formatValue } from './format.ts';

const PHASES_MAX = 4;
/** A node that sends nothing for this long is shown as silent. */
const SILENCE_MS = 1000;

/** A prepare or an accept, with all its calls and the replies that reached the caller. */
interface Phase {
  readonly atMs: number;
  readonly node: NodeId;
  readonly text: string;
  readonly method: string;
  readonly args: Prepare | Proposal;
  readonly calls: { readonly atMs: number; readonly to: NodeId }[];
  readonly replies: { readonly atMs: number; readonly from: NodeId; readonly body: Reply }[];
}

/** The phases of one ballot. */
type Attempt = [Phase, ...Phase[]];

type Reply = Partial<Promised> | Refusal;

/** The phases of these nodes, oldest first. `checks/well-formed.ts` has checked their types. */
function phasesOf(trace: Trace, nodes: readonly NodeId[]): Phase[] {
  const phases = new Map<string, Phase>();
  for (const { atMs, kind, node = '', details } of trace) {
    if (details.wire === undefined || !nodes.includes(node)) continue;
    const { from, to, method, args, body } = details.wire;
    if (method === 'forget' || !(from.startsWith('a') || to.startsWith('a'))) continue;
    const text = formatRequest([method, args] as AcceptorRequest);
    const phase =
      phases.get(text) ?? ({ atMs, node, text, method, args, calls: [], replies: [] } as Phase);
    phases.set(text, phase);
    if (kind === 'send') phase.calls.push({ atMs, to });
    if (kind === 'deliver') phase.replies.push({ atMs, from, body: body as Reply });
  }
  return [...phases.values()];
}

const isRefused = ({ replies }: Phase) => replies.some(({ body }) => body.ok === false);
const ballotOf = ({ args }: Phase) => formatBallot(args.ballot);
const listNodes = (nodes: readonly NodeId[]) => sortNodes(new Set(nodes)).join(',');

/** `accept 3.p7 #0 lomi1 ⇒ a1 ok; a2 refused for 4.p2; a3 no reply` */
function phaseEntry({ atMs, text, calls, replies }: Phase, slot?: Slot): TimelineEntry {
  const outcomes = new Map<string, Map<NodeId, number>>();
  for (const reply of replies) {
    const outcome = formatReplyAbout(reply.body, slot);
    const arrivals = outcomes.get(outcome) ?? new Map<NodeId, number>();
    outcomes.set(outcome, arrivals.set(reply.from, arrivals.get(reply.from) ?? reply.atMs));
  }
  const parts = [...outcomes].map(([outcome, arrivals]) => {
    const lastMs = Math.max(...arrivals.values());
    const time =
      lastMs - atMs > LATE_THRESHOLD_MS
        ? ` ${arrivals.size > 1 ? 'by' : 'at'} ${formatTimestamp(lastMs)}`
        : '';
    return `${listNodes([...arrivals.keys()])} ${outcome}${time}`;
  });
  const silent = calls.map(({ to }) => to).filter((to) => !replies.some(({ from }) => from === to));
  if (silent.length > 0) parts.push(`${listNodes(silent)} no reply`);
  return { atMs, text: `${text} ⇒ ${parts.join('; ')}` };
}

/**
 * Shows what a node had heard about a slot, and the event on which it took a value as chosen.
 * `about.keys` has the slot and the formatted value.
 */
export function unchosenValue({ about, trace }: FailedRun<PaxosContract>): Diagnosis | undefined {
  const [node = '', slot, value] = [about.nodes[0], Number(about.keys[0]), about.keys[1]];
  const learning = trace.findLast(
    ({ node: learner, details: { answered, emitted } }) =>
      learner === node &&
      (answered?.method === 'decide' || (emitted?.name === 'apply' && emitted.value.slot === slot)),
  );
  if (learning === undefined) return undefined;
  const past = trace.slice(0, trace.indexOf(learning));
  const phases = phasesOf(past, [node]).filter(({ args }) =>
    'slot' in args
      ? args.slot === slot || (args.value !== null && formatValue(args.value) === value)
      : args.from <= slot,
  );

  // A write to the disk may lie between a message and its effect.
  let cause = learning;
  while (cause.details.cause !== undefined) cause = trace[cause.details.cause] as typeof cause;
  const isFromReplica = cause.details.wire?.from.startsWith('r');
  const shown = phases
    .filter((phase) => phase.method === 'accept' || (phase === phases.at(-1) && !isFromReplica))
    .slice(-PHASES_MAX);
  const verb = learning.kind === 'emit' ? `applies ${value} in #${slot}` : `returns ${value}`;
  return {
    title: `What ${node} had heard about slot ${slot}`,
    moments: [
      ...(cause === learning ? [] : [causeEntry(cause, phases, slot)]),
      ...shown.map((phase) => phaseEntry(phase, slot)),
      { atMs: learning.atMs, text: `${node} then ${verb}` },
    ],
  };
}

function causeEntry(record: Trace[number], phases: readonly Phase[], slot: Slot): TimelineEntry {
  const { atMs, details } = record;
  if (details.wire === undefined) return { atMs, text: record.text };
  const { kind, from, to, method, args, body } = details.wire;
  if (!from.startsWith('a') || method === 'forget') {
    const message = kind === 'reply' ? `reply to ${method}` : method;
    return { atMs, text: `${from} → ${to} ${message} ${formatJson(body)}` };
  }
  const request = formatRequest([method, args] as AcceptorRequest);
  const isRepeat = phases
    .find(({ text }) => text === request)
    ?.replies.some((reply) => reply.from === from && reply.atMs < atMs);
  const reply = formatReplyAbout(body as Reply, slot);
  return { atMs, text: `${from} answers ${request}${isRepeat ? ' again' : ''}: ${reply}` };
}

/**
 * Shows the first ballot in use since progress was due, one more, and how the others ended. If
 * none was in use, it shows the last one before.
 */
export function firstBallots({ about, finding, trace }: FailedRun): TimelineEntry[] {
  const phases = phasesOf(trace, about.nodes);
  const byBallot = new Map<string, Attempt>();
  for (const phase of phases) {
    const ballot = byBallot.get(ballotOf(phase));
    if (ballot) ballot.push(phase);
    else byBallot.set(ballotOf(phase), [phase]);
  }
  const ballots = [...byBallot.values()];
  const [first = ballots.at(-1), ...later] = ballots.filter((ballot) =>
    ballot.some(({ calls }) => calls.some(between(about.sinceMs))),
  );
  if (first === undefined) return [];
  // One refusal is normal. A ballot that is stuck without one says more, or else the next try.
  const isStuck = (ballot: Attempt) =>
    !ballot.some(isRefused) && finding.atMs - ballot[0].atMs > SILENCE_MS;
  const second =
    later.find(isStuck) ?? later.find(([{ node }]) => node === first[0].node) ?? later[0];
  const moments = [first, second ?? []].flatMap((ballot) => {
    const accepts = ballot.filter(({ method }) => method === 'accept');
    return [
      ballot.find(({ method }) => method === 'prepare'),
      accepts.find(isRefused) ?? accepts[0],
    ].flatMap((phase) =>
      phase ? [phaseEntry(phase), ...retryEntry(phase, trace, about.sinceMs)] : [],
    );
  });
  const lastMs = phases.reduce((ms, { calls }) => Math.max(ms, calls.at(-1)?.atMs ?? 0), 0);
  const silence = {
    atMs: lastMs,
    text: `no prepare or accept from ${listNodes(about.nodes)} after this`,
  };
  return [
    ...moments,
    ...otherBallotsEntry(
      later.filter((ballot) => ballot !== second),
      moments.at(-1)?.atMs ?? 0,
    ),
    ...(finding.atMs - lastMs > SILENCE_MS ? [silence] : []),
  ];
}

/** The calls that repeated a phase since `sinceMs`, and the timeouts between them. */
function retryEntry(phase: Phase, trace: Trace, sinceMs: number): TimelineEntry[] {
  const retries = phase.calls.filter(({ atMs }) => atMs > phase.atMs && atMs >= sinceMs);
  const [first] = retries;
  if (first === undefined) return [];
  const lastMs = retries.at(-1)?.atMs ?? first.atMs;
  const pauseMs = first.atMs - (phase.calls.findLast(({ atMs }) => atMs < first.atMs)?.atMs ?? 0);
  const timedOut = trace.flatMap(({ atMs, node, details: { unanswered } }) =>
    node === phase.node &&
    unanswered?.method === phase.method &&
    atMs > first.atMs &&
    atMs <= lastMs
      ? unanswered.to
      : [],
  );
  const text = [
    `${phase.method} ${ballotOf(phase)} again to ${listNodes(retries.map(({ to }) => to))}`,
    pauseMs > SILENCE_MS ? `, after a pause of ${formatRoundedSeconds(pauseMs)}` : '',
    lastMs > first.atMs ? `, ${retries.length} calls until ${formatTimestamp(lastMs)}` : '',
    timedOut.length > 0 ? `; ${timedOut.length} × timeout (${listNodes(timedOut)})` : '',
  ];
  return [{ atMs: first.atMs, text: text.join('') }];
}

/** `other ballots, up to 38.p3: 17 refused in phase 1`, not placed before `notBeforeMs`. */
function otherBallotsEntry(ballots: readonly Attempt[], notBeforeMs: number): TimelineEntry[] {
  const [first, last] = [ballots[0]?.[0], ballots.at(-1)?.[0]];
  if (first === undefined || last === undefined) return [];
  const endings = ballots.map((ballot) => {
    const refused = ballot.findLast(isRefused);
    return refused ? `refused in phase ${refused.method === 'prepare' ? 1 : 2}` : 'not refused';
  });
  const counts = [...new Set(endings)].map(
    (ending) => `${endings.filter((other) => other === ending).length} ${ending}`,
  );
  return [
    {
      atMs: Math.max(first.atMs, notBeforeMs),
      text: `other ballots, up to ${ballotOf(last)}: ${counts.join(', ')}`,
    },
  ];
}
