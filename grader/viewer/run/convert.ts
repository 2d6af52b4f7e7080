/** Converts a replayed run to the data of its page. */

import type { Replay, TraceLine } from '../../grading/replay.ts';
import { collapseRepeats, sanitize } from '../../results/sanitize.ts';
import { truncate } from '../../text/truncate.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { formatBrief, formatCallOutcome } from '../../trace/format.ts';
import type { StateDiagram } from '../../trace/state-diagram.ts';
import type { PageEvent, RunPageData } from './data.ts';
import { framesOf, type ViolationMarker } from './frames.ts';
import { pageCodeOf } from './page-code.ts';
import { placeFinding } from './page-finding.ts';

/** Longer strings are truncated to keep the page small. */
const TEXT_CHARS_MAX = 240;

export interface RunPageOptions
  extends Pick<RunPageData, 'title' | 'lab' | 'scenario' | 'command'> {
  readonly replay: Replay;
  readonly shrunk?: string;
  readonly stateDiagram?: StateDiagram | undefined;
  /** The files that the reader of the page may see. @default none */
  readonly sources?: Replay['sources'];
}

export function runPageData(options: RunPageOptions): RunPageData {
  const { replay, title, lab, scenario, command, shrunk, stateDiagram } = options;
  const { trace } = replay;
  const { finding, seed, verdict, chart } = replay.result;
  const activeNodes = new Set(trace.map(({ node }) => node));
  // A node that never boots has a lane only if it is sent something.
  const nodes = replay.nodes.filter((node) => activeNodes.has(node));
  const events = eventsOf(replay, nodes);
  const metadata = { title, lab, scenario, seed, verdict, command };
  const optionalFields = { shrunk, ...(chart && { chart }) };
  stateDiagram?.begin?.(replay.nodes);
  const buildFrames = (violation?: ViolationMarker) =>
    stateDiagram && framesOf(stateDiagram, replay, violation);
  if (finding === undefined)
    return {
      ...metadata,
      ...optionalFields,
      frames: buildFrames(),
      code: pageCodeOf(trace, events, options.sources),
      nodes,
      events,
      initialEvent: events.length - 1,
    };
  const placed = placeFinding(finding, replay, nodes);
  const [atMs, initialEvent] = [roundToMicroseconds(placed.atMs), placed.index];
  // The evidence of an exception or an endless loop names its line.
  const location = /(?<= at )[\w./-]+\.ts:\d+/.exec(finding.evidence)?.[0];
  events.splice(initialEvent, 0, { atMs, kind: 'fail', text: finding.rule, location });
  return {
    ...metadata,
    ...optionalFields,
    finding: placed.page,
    shadow: shadowOf(trace, nodes, placed.pageIndexOf),
    frames: buildFrames(placed),
    code: pageCodeOf(trace, events, options.sources),
    nodes,
    events,
    initialEvent,
  };
}

function eventsOf({ trace, asides }: Replay, nodes: readonly string[]): PageEvent[] {
  const laneByNode = new Map(nodes.map((node, i) => [node, i]));
  /** A shadow numbers its calls anew, so a return belongs to the latest call with its number. */
  const operations = new Map<string, number>();
  return trace.map((line, index): PageEvent => {
    const { atMs, node, kind, summary, details } = line;
    const lane = node === undefined ? undefined : laneByNode.get(node);
    const { message, changes, call, cuts, clock, answered, isCopy, why } = details;
    if (kind === 'call' && call !== undefined) operations.set(`${node} ${call}`, index);
    const copies = asides
      ?.get(index)
      ?.flatMap((aside) => (aside.kind === 'copy' ? aside.message : []));
    return {
      atMs: roundToMicroseconds(atMs),
      lane,
      kind,
      text: textOf(line),
      messageId: message,
      ...(details.kind === 'send' ? { header: headerOf(details.wire), summary } : {}),
      ...(isCopy ? { isCopy } : {}),
      why,
      location: line.location,
      ...(details.kind === 'disk' ? diskChangeOf(details) : {}),
      begunWrites: asides
        ?.get(index)
        ?.flatMap((aside) =>
          aside.kind === 'write'
            ? { lane: laneByNode.get(aside.node) ?? 0, file: formatFile(aside.file) }
            : [],
        ),
      ...(copies?.length ? { copies } : {}),
      changes,
      removed: details.removed,
      ...(call === undefined ? {} : { operation: operations.get(`${node} ${call}`) }),
      ...(answered === undefined ? {} : { resultText: formatCallResult(answered) }),
      cuts,
      clock,
    };
  });
}

/**
 * A send shows the message body. Its delivery and state changes need no text: the viewer derives
 * it.
 */
function textOf(line: TraceLine): string {
  // Reading `line.text` formats it, which most events do not need.
  const { kind, details } = line;
  if (kind === 'change' || (details.message !== undefined && kind !== 'send')) return '';
  return shorten(details.wire === undefined ? line.text : sanitize(formatBrief(details.wire.body)));
}

const formatFile = (name: string) => shorten(sanitize(name));

function diskChangeOf({ request, error }: TraceEvent & { kind: 'disk' }): Pick<PageEvent, 'disk'> {
  const { kind, file, data } = request;
  if (kind === 'read' || kind === 'list') return {};
  const target = kind === 'rename' ? { to: formatFile(data) } : {};
  const failure = error === '' ? {} : { isFailed: true as const };
  return { disk: { kind, file: formatFile(file), ...target, ...failure } };
}

const headerOf = ({ from, to, kind, method }: NonNullable<TraceEvent['wire']>) => {
  return { from, to, kind, method: sanitize(method) };
};

/** The text to show after a call: its result, or a description of its error. */
function formatCallResult(callResult: NonNullable<TraceEvent['answered']>): string {
  const { ok, value } = callResult;
  return shorten(
    sanitize(ok && value !== undefined ? JSON.stringify(value) : formatCallOutcome(callResult)),
  );
}

function shorten(text: string): string {
  const collapsed = collapseRepeats(text);
  return truncate(collapsed, TEXT_CHARS_MAX);
}

const roundToMicroseconds = (ms: number) => Math.round(ms * 1000) / 1000;

function shadowOf(
  trace: readonly TraceLine[],
  nodes: readonly string[],
  pageIndexOf: (event: number) => number,
): RunPageData['shadow'] {
  const index = trace.findIndex(({ details }) => details.shadowOf !== undefined);
  const node = trace[index]?.details.shadowOf;
  return node === undefined ? undefined : { event: pageIndexOf(index), lane: nodes.indexOf(node) };
}
