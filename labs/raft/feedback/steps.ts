/** Groups a trace into steps: one event on one node, with all its immediate effects. */
import {
  type NodeId,
  sortNodes,
  type TimelineEntry,
  type TraceRecord,
  type WireMessage,
} from 'faultlab';
import { formatTimestamp } from '../../kit/calls.ts';
import { LATE_THRESHOLD_MS, type Trace } from '../../kit/exchanges.ts';
import type { RaftContract } from '../checks/types.ts';
import type { RaftOutputs, RaftState } from '../contract.ts';
import { messageFormatters } from './format.ts';

export interface Step {
  readonly atMs: number;
  readonly node: NodeId;
  /** The index of this step among all steps. */
  readonly position: number;
  readonly cause: TraceRecord<RaftContract>;
  /** When the message that caused this step was sent. */
  readonly sentMs: number | undefined;
  readonly effects: TraceRecord<RaftContract>[];
  /** The fields of `inspect()` that this step changed. */
  readonly changes: Partial<RaftState>;
}

const CAUSES = new Set([
  'deliver',
  'timer',
  'timeout',
  'disk',
  'call',
  'crash',
  'boot',
  'restart',
  'pause',
  'resume',
]);
const EFFECTS = new Set(['send', 'emit', 'change', 'return']);
const FIELDS = ['role', 'term', 'votedFor', 'lastLogIndex', 'commitIndex'] as const;

export function stepsOf(trace: Trace<RaftContract>): Step[] {
  const steps: Step[] = [];
  const lastStepByNode = new Map<NodeId, Step>();
  const sentMs = new Map<number | undefined, number>();
  for (const record of trace) {
    const { atMs, node, kind, details } = record;
    if (node === undefined) continue;
    if (kind === 'send') sentMs.set(details.message, atMs);
    if (CAUSES.has(kind)) {
      const step = {
        atMs,
        node,
        position: steps.length,
        cause: record,
        sentMs: sentMs.get(details.message),
        effects: [],
        changes: {},
      };
      steps.push(step);
      lastStepByNode.set(node, step);
    }
    const step = lastStepByNode.get(node);
    if (step === undefined || !EFFECTS.has(kind)) continue;
    step.effects.push(record);
    Object.assign(step.changes, details.changes);
  }
  return steps;
}

/**
 * Formats a step as one line, for example:
 * `n3 gets appendEntries (…) from n4: lastLogIndex 22 → 19; replies (t1 ok) to n4`
 */
export function describeStep(step: Step): TimelineEntry {
  const { atMs, node, effects, cause } = step;
  const isStart = cause.kind === 'boot' || cause.kind === 'restart';
  const effectTexts = [
    ...(isStart ? [] : formatChanges(step)),
    ...formatOutputs(effects),
    ...formatSends(effects),
  ];
  return {
    atMs,
    text: `${node} ${formatCause(step)}${effectTexts.length > 0 ? ': ' : ''}${effectTexts.join('; ')}`,
  };
}

const formatBody = (wire: WireMessage) => messageFormatters[wire.method]?.(wire) ?? '…';

function formatCause({ atMs, sentMs = atMs, cause: { details, kind, text } }: Step): string {
  const { wire, called: call } = details;
  if (call?.method === 'snapshot') return `snapshot(${call.args[0]}, …)`;
  if (kind === 'timer') return 'on a timer';
  if (kind === 'disk') return `on disk, ${text.replace(/ \.$/, '')}`;
  if (wire === undefined) return text;
  const sentAtText =
    atMs - sentMs > LATE_THRESHOLD_MS ? `, sent at ${formatTimestamp(sentMs)}` : '';
  const request = `${wire.method} (${formatBody({ ...wire, kind: 'request', body: wire.args })})`;
  return wire.kind === 'request'
    ? `gets ${request} from ${wire.from}${sentAtText}`
    : `gets the reply of ${wire.from} (${formatBody(wire)}) to ${request}${sentAtText}`;
}

function formatChanges({ effects, changes }: Step): string[] {
  const before = effects.find(({ kind }) => kind === 'change')?.details.before;
  return FIELDS.filter((field) => field in changes).map(
    (field) => `${field} ${before?.[field]} → ${changes[field]}`,
  );
}

function formatOutputs(effects: Trace<RaftContract>): string[] {
  const indices = (name: keyof RaftOutputs) =>
    effects.flatMap(({ details: { emitted } }) =>
      emitted?.name === name ? emitted.value.index : [],
    );
  const appliedIndices = indices('apply');
  const list =
    appliedIndices.length > 4
      ? `${appliedIndices[0]} … ${appliedIndices.at(-1)}`
      : appliedIndices.join(', ');
  return [
    ...indices('restore').map((index) => `restores ${index}`),
    ...(appliedIndices.length > 0 ? [`applies ${list}`] : []),
    ...effects
      .filter(({ details }) => details.answered?.method === 'readIndex')
      .map(({ text }) => text),
  ];
}

function formatSends(effects: Trace): string[] {
  const receivers = new Map<string, NodeId[]>();
  for (const wire of effects.flatMap(({ details }) => details.wire ?? [])) {
    const sendText = `${wire.kind === 'reply' ? 'replies' : `sends ${wire.method}`} (${formatBody(wire)})`;
    receivers.set(sendText, [...(receivers.get(sendText) ?? []), wire.to]);
  }
  return [...receivers].map(([sendText, nodes]) => {
    const distinctNodes = new Set(nodes);
    return `${sendText} to ${sortNodes(distinctNodes)}${distinctNodes.size < nodes.length ? `, ${nodes.length} in all` : ''}`;
  });
}
