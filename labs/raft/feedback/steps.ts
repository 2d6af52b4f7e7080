/** Groups a trace into steps: one event on one node, with all its immediate effects. */
import { type NodeId, sortNodes, type TimelineEntry, type WireMessage } from 'faultlab';
import { formatTimestamp } from '../../kit/calls.ts';
import { LATE_MS, type Trace } from '../../kit/exchanges.ts';
import type { RaftOutputs, RaftState } from '../contract.ts';
import { messageFormatters } from './format.ts';

export interface Step {
  readonly atMs: number;
  readonly node: NodeId;
  /** The index of this step among all steps. */
  readonly position: number;
  readonly cause: Trace[number];
  /** When the message that caused this step was sent. */
  readonly sentMs: number | undefined;
  readonly effects: Trace[number][];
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

export function stepsOf(trace: Trace): Step[] {
  const steps: Step[] = [];
  const last = new Map<NodeId, Step>();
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
      last.set(node, step);
    }
    const step = last.get(node);
    if (step === undefined || !EFFECTS.has(kind)) continue;
    step.effects.push(record);
    Object.assign(step.changes, details.changes);
  }
  return steps;
}

/**
 * `n3 gets appendEntries (t1 prev 19/t1 +0 commit 2) from n4: lastLogIndex 22 → 19; answers n4 (t1
 * ok)`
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
  const { wire, called } = details;
  if (called?.method === 'snapshot') return `snapshot(${called.args[0]}, …)`;
  if (kind === 'timer') return 'on a timer';
  if (kind === 'disk') return `on disk, ${text.replace(/ \.$/, '')}`;
  if (wire === undefined) return text;
  const late = atMs - sentMs > LATE_MS ? `, sent at ${formatTimestamp(sentMs)}` : '';
  const request = `${wire.method} (${formatBody({ ...wire, kind: 'request', body: wire.args })})`;
  return wire.kind === 'request'
    ? `gets ${request} from ${wire.from}${late}`
    : `gets the reply of ${wire.from} (${formatBody(wire)}) to ${request}${late}`;
}

function formatChanges({ effects, changes }: Step): string[] {
  const before = effects.find(({ kind }) => kind === 'change')?.details.before;
  return FIELDS.filter((field) => field in changes).map(
    (field) => `${field} ${before?.[field]} → ${changes[field]}`,
  );
}

function formatOutputs(effects: Trace): string[] {
  const indices = (name: keyof RaftOutputs) =>
    effects.flatMap(({ details: { emitted } }) =>
      emitted?.name === name ? (emitted.value as RaftOutputs['apply']).index : [],
    );
  const applied = indices('apply');
  const list = applied.length > 4 ? `${applied[0]} … ${applied.at(-1)}` : applied.join(', ');
  return [
    ...indices('restore').map((index) => `restores ${index}`),
    ...(applied.length > 0 ? [`applies ${list}`] : []),
    ...effects
      .filter(({ details }) => details.answered?.method === 'readIndex')
      .map(({ text }) => text),
  ];
}

function formatSends(effects: Trace): string[] {
  const receivers = new Map<string, NodeId[]>();
  for (const wire of effects.flatMap(({ details }) => details.wire ?? [])) {
    const what = `${wire.kind === 'reply' ? 'replies' : `sends ${wire.method}`} (${formatBody(wire)})`;
    receivers.set(what, [...(receivers.get(what) ?? []), wire.to]);
  }
  return [...receivers].map(([what, nodes]) => {
    const distinct = new Set(nodes);
    return `${what} to ${sortNodes(distinct)}${distinct.size < nodes.length ? `, ${nodes.length} in all` : ''}`;
  });
}
