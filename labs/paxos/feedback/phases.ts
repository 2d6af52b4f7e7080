/** Groups the messages between a proposer and the acceptors into phases, and formats these. */

import { type NodeId, sortNodes, type TimelineEntry } from 'faultlab';
import { LATE_THRESHOLD_MS, type Trace } from '../../kit/exchanges.ts';
import { formatRoundedSeconds, formatTimestamp } from '../../kit/format.ts';
import { formatBallot, formatRequest } from '../checks/format.ts';
import type { AcceptorRequest } from '../checks/types.ts';
import type { Prepare, Promised, Proposal, Refusal, Slot } from '../contract.ts';
import { formatReplyAbout } from './format.ts';

/** A node that sends nothing for this long is shown as silent. */
export const SILENCE_MS = 1000;

/** A prepare or an accept, with all its calls and the replies that reached the caller. */
export interface Phase {
  readonly atMs: number;
  readonly node: NodeId;
  readonly text: string;
  readonly method: string;
  readonly args: Prepare | Proposal;
  readonly calls: { readonly atMs: number; readonly event: number; readonly to: NodeId }[];
  readonly replies: { readonly atMs: number; readonly from: NodeId; readonly body: Reply }[];
}

type Reply = Partial<Promised> | Refusal;

/** The phases of these nodes, oldest first. `checks/well-formed.ts` has checked their types. */
export function phasesOf(trace: Trace, nodes: readonly NodeId[]): Phase[] {
  const phases = new Map<string, Phase>();
  for (const { atMs, index, kind, node = '', details } of trace) {
    if (details.wire === undefined || !nodes.includes(node)) continue;
    const { from, to, method, args, body } = details.wire;
    if (method === 'forget' || !(from.startsWith('a') || to.startsWith('a'))) continue;
    const text = formatRequest([method, args] as AcceptorRequest);
    const phase =
      phases.get(text) ?? ({ atMs, node, text, method, args, calls: [], replies: [] } as Phase);
    phases.set(text, phase);
    if (kind === 'send') phase.calls.push({ atMs, event: index, to });
    if (kind === 'deliver') phase.replies.push({ atMs, from, body: body as Reply });
  }
  return [...phases.values()];
}

export const listNodes = (nodes: readonly NodeId[]) => sortNodes(new Set(nodes)).join(',');

/** `accept 3.p7 #0 lomi1 ⇒ a1 ok; a2 refused for 4.p2; a3 no reply` */
export function phaseEntry({ atMs, text, calls, replies }: Phase, slot?: Slot): TimelineEntry {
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
  return { atMs, event: calls[0]?.event, text: `${text} ⇒ ${parts.join('; ')}` };
}

/** The calls that repeated a phase since `sinceMs`, and the timeouts between them. */
export function retryEntry(phase: Phase, trace: Trace, sinceMs: number): TimelineEntry[] {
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
    `${phase.method} ${formatBallot(phase.args.ballot)} again to ${listNodes(retries.map(({ to }) => to))}`,
    pauseMs > SILENCE_MS ? `, after a pause of ${formatRoundedSeconds(pauseMs)}` : '',
    lastMs > first.atMs ? `, ${retries.length} calls until ${formatTimestamp(lastMs)}` : '',
    timedOut.length > 0 ? `; ${timedOut.length} × timeout (${listNodes(timedOut)})` : '',
  ];
  return [{ atMs: first.atMs, event: first.event, text: text.join('') }];
}
