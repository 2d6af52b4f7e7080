/** Diagnoses a node that took a value as chosen, though no majority had accepted it. */
import type { Diagnosis, FailedRun, TimelineEntry } from 'faultlab';
import { formatValue as formatJson } from '../../kit/calls.ts';
import type { Trace } from '../../kit/exchanges.ts';
import type { AcceptorRequest, PaxosContract } from '../checks/types.ts';
import type { Slot } from '../contract.ts';
import { formatReplyAbout, formatRequest, formatValue } from './format.ts';
import { type Phase, phaseEntry, phasesOf, type Reply } from './phases.ts';

const PHASES_MAX = 4;

/**
 * Shows what a node had heard about a slot, and the event on which it took a value as chosen.
 * `about.keys` has the slot and the formatted value.
 */
export function diagnoseUnchosenValue({
  about,
  trace,
}: FailedRun<PaxosContract>): Diagnosis | undefined {
  const [node = '', slot, value] = [about.nodes[0], Number(about.keys[0]), about.keys[1]];
  const learnEvent = trace.findLast(
    ({ node: learner, details: { answered, emitted } }) =>
      learner === node &&
      (answered?.method === 'decide' || (emitted?.name === 'apply' && emitted.value.slot === slot)),
  );
  if (learnEvent === undefined) return undefined;
  const past = trace.slice(0, trace.indexOf(learnEvent));
  const phases = phasesOf(past, [node]).filter(({ args }) =>
    'slot' in args
      ? args.slot === slot || (args.value !== null && formatValue(args.value) === value)
      : args.from <= slot,
  );

  // A write to the disk may lie between a message and its effect.
  let cause = learnEvent;
  while (cause.details.cause !== undefined) cause = trace[cause.details.cause] as typeof cause;
  const isFromReplica = cause.details.wire?.from.startsWith('r');
  const shown = phases
    .filter((phase) => phase.method === 'accept' || (phase === phases.at(-1) && !isFromReplica))
    .slice(-PHASES_MAX);
  const verb = learnEvent.kind === 'emit' ? `applies ${value} in #${slot}` : `returns ${value}`;
  return {
    title: `What ${node} had heard about slot ${slot}`,
    moments: [
      ...(cause === learnEvent ? [] : [causeEntry(cause, phases, slot)]),
      ...shown.map((phase) => phaseEntry(phase, slot)),
      { atMs: learnEvent.atMs, text: `${node} then ${verb}` },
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
