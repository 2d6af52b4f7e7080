/**
 * The diagnosis of a wrong view: what the observer has thought of the member before, what has
 * happened to both, and which message or timer led to the wrong report.
 */
import type { Diagnosis, FailedRun, NodeId, TimelineEntry } from 'faultlab';
import { eventEntry, type Trace } from '../../kit/exchanges.ts';
import { formatValue } from '../../kit/format.ts';
import { filterToMember } from '../checks/calls.ts';
import { TOLERATED_SILENCE_MS } from '../contract.ts';

type TraceRecord = Trace[number];

/** The states whose report breaks each rule. */
const WRONG_STATES: Readonly<Record<string, readonly unknown[]>> = {
  'false-death': ['dead'],
  'leaver-dead': ['dead'],
  risen: ['alive', 'suspect'],
  'false-leave': ['left'],
};
const AGREEMENT_RULES = ['not-detected', 'not-back', 'leave-lost', 'cut-unnoticed'];
const ROWS_MAX = 6;

export function diagnose({ finding, about, trace }: FailedRun): Diagnosis | undefined {
  const [node, subject] = about.nodes;
  const wrongStates = WRONG_STATES[finding.ruleId];
  if (node === undefined || subject === undefined) return undefined;
  if (wrongStates === undefined && !AGREEMENT_RULES.includes(finding.ruleId)) return undefined;
  const records = trace.filter(
    (record) =>
      record.node === node &&
      (reportedState(record, subject) !== undefined ||
        ['pause', 'resume', 'restart'].includes(record.kind)),
  );
  // The event in which the wrong report is made runs to its end, and may make further reports.
  const wrongIndex = records.findIndex(
    (record) =>
      record.atMs >= finding.atMs && wrongStates?.includes(reportedState(record, subject)),
  );
  const history = wrongIndex < 0 ? records : records.slice(0, wrongIndex + 1);
  const lastReport = history.findLast((record) => reportedState(record, subject) !== undefined);
  if (lastReport === undefined) return undefined;
  const message = findCausingMessage(lastReport, subject, trace);
  const entries = history.slice(-ROWS_MAX).flatMap((record) => {
    return record === lastReport && message ? [message, eventEntry(record)] : [eventEntry(record)];
  });
  const diagnosis = { title: `What ${node} has thought of ${subject}`, moments: entries };
  if (finding.ruleId !== 'false-death') return diagnosis;
  if (message !== undefined)
    return { ...diagnosis, hint: `why does this message make ${node} declare ${subject} dead?` };
  const earlierRecords = history.slice(0, history.indexOf(lastReport));
  return {
    ...diagnosis,
    hint: chooseTimeoutHint(earlierRecords, { node, subject, atMs: finding.atMs }),
  };
}

/** The state that a record reports for a member, if any. */
function reportedState({ details }: TraceRecord, subject: NodeId): unknown {
  const view = details.emitted?.value;
  const isView = typeof view === 'object' && view !== null && 'of' in view && 'state' in view;
  return isView && view.of === subject ? view.state : undefined;
}

/** The message whose arrival led to a report, if it names the member that the report is about. */
function findCausingMessage(
  report: TraceRecord,
  subject: NodeId,
  trace: Trace,
): TimelineEntry | undefined {
  const cause = trace[report.details.cause ?? -1];
  const wire = cause?.kind === 'deliver' ? cause.details.wire : undefined;
  if (wire === undefined || !JSON.stringify([wire.from, wire.body]).includes(`"${subject}"`))
    return undefined;
  const label = wire.kind === 'reply' ? `the reply to ${wire.method}` : wire.method;
  const text = `${label} arrives from ${wire.from}: ${formatValue(filterToMember(subject)(wire.body))}`;
  return { atMs: report.atMs, event: cause?.index, text };
}

/** The hint for an observer that declared a member dead on its own timeout. */
function chooseTimeoutHint(
  earlierRecords: readonly TraceRecord[],
  { node, subject, atMs }: { node: NodeId; subject: NodeId; atMs: number },
): string {
  const states = earlierRecords.flatMap((record) => reportedState(record, subject) ?? []);
  const last = earlierRecords.at(-1);
  const isRecent = atMs - (last?.atMs ?? 0) < TOLERATED_SILENCE_MS;
  if (last?.kind === 'resume' && isRecent)
    return `${node} has just been paused itself: does that time count against ${subject}?`;
  if (!states.includes('suspect'))
    return `${node} has never suspected ${subject}: how much silence does it take for a death?`;
  if (states.at(-1) === 'alive')
    return 'the suspicion had been refuted: what ends its timer, or what does that check?';
  if (isRecent)
    return 'this suspicion has had little time: how long is its timer, and which suspicion started it?';
  return `no refutation has won at ${node}: did ${subject} hear of the suspicion, and did its answer arrive in time?`;
}
