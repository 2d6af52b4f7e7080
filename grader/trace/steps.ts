/**
 * Groups a trace into steps. A step is one event that a node handles, with all that its code does
 * before it returns. Diagnoses select steps, and `step-text.ts` puts them into words.
 */
import type { AnyContract, RecordedStateOf } from './contract.ts';
import type { EventKind } from './event.ts';
import type { TraceRecord } from './trace.ts';

/** One event that a node has handled, and what its code did in response. */
export interface NodeStep<C = AnyContract> {
  readonly atMs: number;
  readonly node: string;
  /** The index of this step among all steps. */
  readonly position: number;
  /** A message, a timer, a call, the end of a disk operation, a crash and so on. */
  readonly cause: TraceRecord<C>;
  /** The step that sent the message, or began the disk operation, which this one handles. */
  readonly origin: NodeStep<C> | undefined;
  /** Its sends, outputs, results and changes of state, and the disk operations that it began. */
  readonly effects: readonly TraceRecord<C>[];
  /** The fields of `inspect()` that it changed, with their new values. */
  readonly changes: RecordedStateOf<C>;
  /** The numbers of those of its messages that were lost. */
  readonly lostMessages: readonly number[];
}

interface OpenStep extends NodeStep {
  readonly effects: TraceRecord[];
  readonly lostMessages: number[];
}

const EFFECTS = new Set<EventKind>(['send', 'emit', 'change', 'return']);
const IGNORED = new Set<EventKind>(['drop', 'discard', 'note', 'log', 'state']);
const INTERRUPTIONS = new Set<EventKind>(['crash', 'restart', 'pause', 'resume']);

export const isInterruption = ({ cause }: NodeStep): boolean => INTERRUPTIONS.has(cause.kind);

/** The steps of all nodes, in the order in which they happened. */
export function stepsOf<C>(trace: readonly TraceRecord<C>[]): NodeStep<C>[];
export function stepsOf(trace: readonly TraceRecord[]): NodeStep[] {
  const steps: OpenStep[] = [];
  const lastByNode = new Map<string, OpenStep>();
  const byTraceIndex = new Map<number | undefined, OpenStep>();
  const byMessage = new Map<number | undefined, OpenStep>();
  for (const [index, record] of trace.entries()) {
    const { atMs, node, kind, details } = record;
    if (kind === 'drop' && details.message !== undefined)
      byMessage.get(details.message)?.lostMessages.push(details.message);
    if (node === undefined || IGNORED.has(kind)) continue;
    let step = lastByNode.get(node);
    // Calls without arguments are not traced, so an effect may have to stand for its cause.
    if (step === undefined || step.atMs !== atMs || !EFFECTS.has(kind)) {
      const origin =
        kind === 'disk' ? byTraceIndex.get(details.cause) : byMessage.get(details.message);
      if (kind === 'disk') origin?.effects.push(record);
      const contents = { effects: [], changes: {}, lostMessages: [] };
      step = { atMs, node, position: steps.length, cause: record, origin, ...contents };
      steps.push(step);
      lastByNode.set(node, step);
      byTraceIndex.set(index, step);
    }
    if (EFFECTS.has(kind)) step.effects.push(record);
    if (kind === 'send') byMessage.set(details.message, step);
    Object.assign(step.changes, details.changes);
  }
  return steps;
}
