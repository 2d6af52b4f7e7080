/** Chooses the operations that a page draws, and places them in columns. */
import type { Annotation } from '../../checkers/exports/formats.ts';
import { byCall, type History, type Operation } from '../../checkers/index.ts';
import { truncate } from '../../text/truncate.ts';
import type { HistoryPageOperation, Timeline } from './data.ts';

const TEXT_CHARS_MAX = 2000;
const ANNOTATIONS_MAX = 200;

export type Highlights = ReadonlyMap<Operation, Pick<HistoryPageOperation, 'role' | 'name'>>;

export interface TimelineSource {
  readonly key: string;
  readonly operations: History;
  readonly operationsMax: number;
  readonly highlights: Highlights;
  readonly annotations: readonly Annotation[];
  describe(operation: Operation): string;
  locate(operation: Operation): string;
  showTime(time: number): string;
}

/** Returns the timeline, and the index in it of each operation that is drawn. */
export function timelineOf(source: TimelineSource): [Timeline, ReadonlyMap<Operation, number>] {
  const { key, highlights, showTime } = source;
  const visibleOperations = selectVisibleOperations(source);
  const annotations = nearbyAnnotations(source.annotations, visibleOperations);
  const times = [
    ...visibleOperations.flatMap(({ callAt, returnAt }) => [callAt, returnAt]),
    ...annotations.map(({ at }) => at),
  ];
  // Each time has two columns, so that an operation without a duration can end in the second.
  const sortedTimes = [...new Set(times)].sort((a, b) => a - b);
  const columns = new Map(sortedTimes.map((time, i) => [time, 2 * i]));
  const operations = visibleOperations.map((operation): HistoryPageOperation => {
    const { client, outcome, callAt, returnAt } = operation;
    const endColumn = columns.get(returnAt)! + (returnAt === callAt ? 1 : 0);
    return {
      client,
      outcome,
      text: truncate(source.describe(operation), TEXT_CHARS_MAX),
      location: source.locate(operation),
      callTime: showTime(callAt),
      startColumn: columns.get(callAt)!,
      ...(Number.isFinite(returnAt) ? { returnTime: showTime(returnAt), endColumn } : {}),
      ...highlights.get(operation),
    };
  });
  const timeline = {
    key,
    operations,
    operationCount: source.operations.length,
    annotations: annotations.map(({ at, text }) => ({ column: columns.get(at)!, text })),
  };
  return [timeline, new Map(visibleOperations.map((operation, i) => [operation, i]))];
}

/** The highlighted operations with their neighbours in time, or else the first ones. */
function selectVisibleOperations({
  operations,
  operationsMax,
  highlights,
}: TimelineSource): History {
  const sortedOperations = operations.toSorted(byCall);
  if (sortedOperations.length <= operationsMax || highlights.size === 0)
    return sortedOperations.slice(0, operationsMax);
  const radius = Math.floor(operationsMax / highlights.size / 2);
  const isVisible = new Uint8Array(sortedOperations.length);
  for (const [i, operation] of sortedOperations.entries())
    if (highlights.has(operation)) isVisible.fill(1, Math.max(0, i - radius), i + radius + 1);
  const visibleOperations = sortedOperations.filter((_, i) => isVisible[i] === 1);
  // The proof of a counter can rest on more operations than a page draws.
  return radius === 0 ? visibleOperations.slice(-operationsMax) : visibleOperations;
}

/** The annotations during the operations, and the last before them, which may still apply. */
function nearbyAnnotations(
  annotations: readonly Annotation[],
  visibleOperations: History,
): readonly Annotation[] {
  const from = visibleOperations[0]?.callAt ?? 0;
  const to = visibleOperations.reduce(
    (last, { callAt, returnAt }) => Math.max(last, Number.isFinite(returnAt) ? returnAt : callAt),
    from,
  );
  const sortedAnnotations = annotations.filter(({ at }) => at <= to).sort((a, b) => a.at - b.at);
  const first = sortedAnnotations.findLastIndex(({ at }) => at < from);
  return sortedAnnotations.slice(Math.max(0, first)).slice(-ANNOTATIONS_MAX);
}
