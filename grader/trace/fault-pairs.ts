/**
 * Pairs the end of a fault with its beginning, because "n1 resumes" confuses a reader who has not
 * seen that n1 was paused. A `heal` has no beginning: it describes the whole network by itself.
 */
import type { TraceEvent } from './event.ts';
import type { TraceRecord } from './trace.ts';

const FAULT_KINDS = new Set(['fault', 'crash', 'restart', 'pause', 'resume']);

/** Whether {@link faultStartsOf} needs this event. Filtering out the rest first makes it fast. */
export const isFaultOrNote = ({ kind }: TraceRecord) => kind === 'note' || FAULT_KINDS.has(kind);

/**
 * Returns the start events of the faults that `end` ends, and their annotations. The list is empty
 * if `end` ends nothing.
 */
export function faultStartsOf(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  if (end.kind === 'note') return annotationStartsOf(records, end);
  return faultsEndedBy(records, end).flatMap((fault) => [fault, ...annotationOf(records, fault)]);
}

/** Finds the earlier annotations that `end` negates with "no longer", or whose faults it undoes. */
function annotationStartsOf(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  const textWithoutNegation = end.text.replace(' no longer ', ' ');
  const negatedNote = recordsBefore(records, end).findLast(
    ({ kind, details }) => kind === 'note' && details.words === textWithoutNegation,
  );
  if (negatedNote !== undefined && textWithoutNegation !== end.text) return [negatedNote];
  const starts = records
    .filter(({ kind, atMs }) => atMs === end.atMs && FAULT_KINDS.has(kind))
    .filter((fault) => annotationOf(records, fault).includes(end))
    .map((fault) =>
      faultsEndedBy(records, fault).flatMap((endedFault) => annotationOf(records, endedFault)),
    );
  return starts.every(({ length }) => length > 0) ? starts.flat() : [];
}

function faultsEndedBy(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  const earlierRecords = recordsBefore(records, end);
  if (end.kind === 'restart' || end.kind === 'resume') {
    const kind = end.kind === 'restart' ? 'crash' : 'pause';
    return earlierRecords
      .filter((record) => record.kind === kind && record.node === end.node)
      .slice(-1);
  }
  if (end.details.fault?.do === 'endMessageFault') {
    const { rule } = end.details.fault;
    return earlierRecords.filter(({ details }) => details.fault?.rule === rule).slice(0, 1);
  }
  const { clock } = end.details;
  if (clock?.rate === 1)
    return earlierRecords
      .filter(
        ({ details }) => details.clock?.node === clock.node && details.clock.rate !== undefined,
      )
      .slice(-1);
  if (end.details.fault?.do !== 'mend') return [];
  const linkChanges = earlierRecords.filter(({ details }) => details.cuts !== undefined);
  const healedLinks = (linkChanges.at(-1)?.details.cuts ?? []).filter(
    (link) => !isCut(link, end.details),
  );
  return healedLinks.flatMap(
    (link) =>
      linkChanges[linkChanges.findLastIndex(({ details }) => !isCut(link, details)) + 1] ?? [],
  );
}

const isCut = (link: string, { cuts = [] }: TraceEvent) => cuts.includes(link);

/**
 * A fault's annotation, if any: the nearest with the same timestamp, preferring earlier records.
 */
function annotationOf(records: readonly TraceRecord[], fault: TraceRecord): TraceRecord[] {
  const isAnnotationOfFault = ({ kind, atMs, details }: TraceRecord) =>
    kind === 'note' && atMs === fault.atMs && details.tells;
  const annotation =
    recordsBefore(records, fault).findLast(isAnnotationOfFault) ??
    records.find(isAnnotationOfFault);
  return annotation === undefined ? [] : [annotation];
}

const recordsBefore = (records: readonly TraceRecord[], record: TraceRecord) =>
  records.slice(0, records.indexOf(record));
