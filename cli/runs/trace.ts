/** Formats a replayed run as text: its events and its verdict. */
import type { Replay, TraceLine } from '../../grader/grading/replay.ts';
import { detailLines } from '../../grader/report/terminal.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { formatBareSeconds, seconds } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { formatEventInFull, formatMessage } from '../../grader/trace/format.ts';
import type { Ui } from '../terminal/ui.ts';

export interface TraceFilter {
  readonly from?: number;
  readonly until?: number;
  readonly node?: string;
  /** Keeps only events that mention this: a key, a command, `index 7`. */
  readonly follow?: string;
  /** Drops events that mention one of these, or are of such a kind: `appendEntries,timer,disk`. */
  readonly without?: string;
  readonly full?: boolean;
}

/**
 * These kinds are shown throughout a run. Messages, timers and disk operations appear only near its
 * end.
 */
const NOTABLE_KINDS = new Set([
  'boot',
  'crash',
  'restart',
  'pause',
  'resume',
  'fault',
  'state',
  'emit',
]);
for (const kind of ['call', 'return', 'log', 'note', 'fail']) NOTABLE_KINDS.add(kind);
const NOTABLE_EVENTS_MAX = 150;
const TAIL_LENGTH = 25;
/** Marks a line that follows omitted events. */
const GAP_MARKER = '⋮';
/** Lines are cut to this width unless --full is given. */
const COLUMNS = 80;

export const isFiltered = ({ from, until, node, follow, without }: TraceFilter): boolean =>
  [from, until, node, follow, without].some((criterion) => criterion !== undefined);

/** The events that match the filter, before any are omitted for length. */
export function filterEvents<Line extends TraceLine>(
  trace: readonly Line[],
  { from = 0, until = Number.POSITIVE_INFINITY, node, follow, without = '', full }: TraceFilter,
): Line[] {
  const includePattern = follow === undefined ? undefined : wordPattern(follow);
  const excludedTerms = without.split(',').filter((term) => term !== '');
  const excludePatterns = excludedTerms.map(wordPattern);
  return trace.filter(
    (event) =>
      event.atMs >= from &&
      event.atMs <= until &&
      (node === undefined || event.node === node) &&
      (includePattern === undefined ||
        includePattern.test(full ? fullTextOf(event) : event.text)) &&
      !excludedTerms.includes(event.kind) &&
      !excludePatterns.some((pattern) => pattern.test(event.text)),
  );
}

/** Matches whole words only: `x` does not match `index`, and 7 does not match 17. */
function wordPattern(text: string): RegExp {
  return new RegExp(`(?<![\\w.])${RegExp.escape(text)}(?![\\w.])`, 'i');
}

/**
 * A scenario's final checks may repeat a call many times. The filter drops repeats of the same call
 * at the same virtual time.
 */
function createRepeatFilter(): (line: TraceLine) => boolean {
  const seen = new Set<string>();
  return ({ atMs, node, kind, text }) => {
    if (kind !== 'call' && kind !== 'return') return true;
    const { size } = seen;
    return seen.add(`${atMs} ${node} ${text}`).size > size;
  };
}

/** The untruncated text of an event, for --full. */
export const fullTextOf = (line: TraceLine) =>
  sanitize(formatEventInFull(line), Number.POSITIVE_INFINITY);

export function formatTrace(trace: readonly TraceLine[], filter: TraceFilter): string[] {
  const { full } = filter;
  const isNew = createRepeatFilter();
  const matchingEvents = filterEvents(trace, filter).filter(
    (event) => full || (event.kind !== 'change' && isNew(event)),
  );
  if (matchingEvents.length === 0 && trace.length > 0) {
    const { follow, without, node, from, until } = filter;
    const conditions = [
      follow !== undefined && `mentions ${JSON.stringify(follow)}`,
      without !== undefined && `mentions none of ${JSON.stringify(without)}`,
      node !== undefined && `is on ${node}`,
      (from !== undefined || until !== undefined) && 'is in that interval',
    ].filter(Boolean);
    return [`None of the ${trace.length} events ${conditions.join(' and ')}.`];
  }
  const printsAll = full || isFiltered(filter);
  const notableEvents = matchingEvents
    .slice(0, -TAIL_LENGTH)
    .filter((event) => NOTABLE_KINDS.has(event.kind));
  const shownEvents = printsAll
    ? matchingEvents
    : [...notableEvents.slice(-NOTABLE_EVENTS_MAX), ...matchingEvents.slice(-TAIL_LENGTH)];
  const indices = new Map(matchingEvents.map((event, i) => [event, i]));
  const lines = shownEvents.map((event, i) => {
    const previousIndex = i === 0 ? -1 : (indices.get(shownEvents[i - 1] as TraceLine) ?? 0);
    const isAfterGap = (indices.get(event) ?? 0) > previousIndex + 1;
    const time = `${isAfterGap ? GAP_MARKER : ' '}${formatBareSeconds(event.atMs).padStart(8)}`;
    const prefix = `${time}  ${(event.node ?? '').padEnd(3)} ${event.kind.padEnd(8)} `;
    if (full) return prefix + fullTextOf(event);
    const { summary, details } = event;
    const { wire } = details;
    const hasSummary = wire !== undefined && summary !== undefined;
    const line =
      prefix + (hasSummary ? sanitize(formatMessage({ ...details, wire }, summary)) : event.text);
    return truncate(line, COLUMNS);
  });
  const omittedCount = matchingEvents.length - shownEvents.length;
  if (omittedCount > 0) {
    lines.push(
      '',
      `${GAP_MARKER} ${omittedCount} of ${matchingEvents.length} lines left out: --full --from --until --node --follow --without`,
    );
  }
  return lines;
}

export function formatOutcome({ result, trace }: Replay, ui: Ui): string[] {
  const { finding, undecided, virtualMs, traceHash, verdict } = result;
  const details = {
    'Broken rule': finding?.rule,
    Evidence: finding?.evidence,
    'Look at': finding?.lookAt,
    Undecided: undecided,
    'Trace hash': traceHash,
  };
  return [
    `${verdict} at ${seconds(virtualMs)}, ${trace.length} events`,
    ...Object.entries(details).flatMap(([label, text]) => detailLines(label, text, ui.style)),
  ];
}
