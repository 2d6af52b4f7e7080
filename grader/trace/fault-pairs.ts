/**
 * Pairs the end of a fault with its beginning, because "n1 resumes" confuses a reader who has not
 * seen that n1 was paused. A `heal` has no beginning: it describes the whole network by itself.
 */
import type { TraceEvent } from './event.ts';
import type { TraceRecord } from './trace.ts';

const FAULT_KINDS = new Set(['fault', 'crash', 'restart', 'pause', 'resume']);

/** Whether {@link beginningsOf} reads this event. Leaving out the others makes it fast. */
export const isFaultOrNote = ({ kind }: TraceRecord) => kind === 'note' || FAULT_KINDS.has(kind);

/**
 * Returns the start events of the faults that `end` ends, and their annotations. The list is empty
 * if `end` ends nothing.
 */
export function beginningsOf(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  if (end.kind === 'note') return beginningsOfAnnotation(records, end);
  return faultsEndedBy(records, end).flatMap((fault) => [fault, ...annotationOf(records, fault)]);
}

/** An annotation ends one that it negates with "no longer", or one whose faults it undoes. */
function beginningsOfAnnotation(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  const affirmed = end.text.replace(' no longer ', ' ');
  const negated = earlierThan(records, end).findLast(
    ({ kind, details }) => kind === 'note' && details.words === affirmed,
  );
  if (negated !== undefined && affirmed !== end.text) return [negated];
  const beginnings = records
    .filter(({ kind, atMs }) => atMs === end.atMs && FAULT_KINDS.has(kind))
    .filter((fault) => annotationOf(records, fault).includes(end))
    .map((fault) => faultsEndedBy(records, fault).flatMap((ended) => annotationOf(records, ended)));
  return beginnings.every(({ length }) => length > 0) ? beginnings.flat() : [];
}

function faultsEndedBy(records: readonly TraceRecord[], end: TraceRecord): TraceRecord[] {
  const earlier = earlierThan(records, end);
  if (end.kind === 'restart' || end.kind === 'resume') {
    const kind = end.kind === 'restart' ? 'crash' : 'pause';
    return earlier.filter((record) => record.kind === kind && record.node === end.node).slice(-1);
  }
  if (end.details.fault?.do !== 'mend') return [];
  const changes = earlier.filter(({ details }) => details.cuts !== undefined);
  const healedLinks = (changes.at(-1)?.details.cuts ?? []).filter(
    (link) => !isCut(link, end.details),
  );
  return healedLinks.flatMap(
    (link) => changes[changes.findLastIndex(({ details }) => !isCut(link, details)) + 1] ?? [],
  );
}

const isCut = (link: string, { cuts = [] }: TraceEvent) => cuts.includes(link);

/** The annotation that describes a fault, if any: the nearest of its instant, preferably before it. */
function annotationOf(records: readonly TraceRecord[], fault: TraceRecord): TraceRecord[] {
  const annotates = ({ kind, atMs, details }: TraceRecord) =>
    kind === 'note' && atMs === fault.atMs && details.tells;
  const annotation = earlierThan(records, fault).findLast(annotates) ?? records.find(annotates);
  return annotation === undefined ? [] : [annotation];
}

const earlierThan = (records: readonly TraceRecord[], record: TraceRecord) =>
  records.slice(0, records.indexOf(record));
