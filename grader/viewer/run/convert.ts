/** Converts a replayed run to the data of its page. */

import type { Replay, TraceLine } from '../../grading/replay.ts';
import type { Subject } from '../../results/failure.ts';
import type { Finding } from '../../results/report.ts';
import { collapseRepeats, sanitize } from '../../results/sanitize.ts';
import { formatBareSeconds } from '../../results/text.ts';
import { pictureOf } from '../../results/timeline.ts';
import { truncate } from '../../text/truncate.ts';
import { subjectOf } from '../../trace/diagnosis.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { formatBrief, formatCallOutcome } from '../../trace/format.ts';
import type { StateDiagram } from '../../trace/state-diagram.ts';
import { nodesInvolvedIn, nodesMentionedIn } from '../../trace/story.ts';
import type { PageEvent, PageFinding, RunPageData } from './data.ts';
import { splitIntoBlocks } from './diagram-blocks.ts';
import { framesOf, type ViolationMarker } from './frames.ts';
import { pageCodeOf } from './page-code.ts';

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
  const { atMs, index: initialEvent } = violationOf(finding, trace, events);
  const pageIndexOf = (i: number) => (i < initialEvent ? i : i + 1);
  const subject = subjectOf({ finding, trace, about: replay.about });
  // Evidence about a whole fleet names no node, but its diagnosis picks an example.
  const examples = nodesMentionedIn(pictureOf(finding).join('\n'), activeNodes as Set<string>);
  const about = subject.nodes.length > 0 ? subject : { ...subject, nodes: [...new Set(examples)] };
  const pageFinding = pageFindingOf({ ...finding, about }, trace, nodes, pageIndexOf);
  // The evidence of an exception or an endless loop names its line.
  const location = /(?<= at )[\w./-]+\.ts:\d+/.exec(finding.evidence)?.[0];
  events.splice(initialEvent, 0, { atMs, kind: 'fail', text: finding.rule, location });
  return {
    ...metadata,
    ...optionalFields,
    finding: pageFinding,
    shadow: shadowOf(trace, nodes, pageIndexOf),
    frames: buildFrames({ finding, about, index: initialEvent }),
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

/** The index of the event that begins a call. */
function indexOfCall(trace: readonly TraceLine[], callId: number | undefined): number | undefined {
  const index =
    callId === undefined ? -1 : trace.findIndex(({ details }) => details.callId === callId);
  return index < 0 ? undefined : index;
}

/** What a node goes on to do in the step in which it answers a call. */
const REST_OF_STEP = new Set(['send', 'drop', 'emit', 'log', 'state', 'change']);

/**
 * When the rule broke, and before which event the page shows that. A history is checked only some
 * time after its culprit has been answered.
 */
function violationOf(finding: Finding, trace: readonly TraceLine[], events: readonly PageEvent[]) {
  const call = indexOfCall(trace, finding.core?.find(({ isCulprit }) => isCulprit)?.callId);
  const answer = events.findIndex(({ kind, operation }) => kind === 'return' && operation === call);
  const atMs = events[answer]?.atMs ?? roundToMicroseconds(finding.atMs);
  const index = events.findIndex(
    (event, i) => event.atMs > atMs || (answer >= 0 && i > answer && !REST_OF_STEP.has(event.kind)),
  );
  return { atMs, index: index < 0 ? events.length : index };
}

function shadowOf(
  trace: readonly TraceLine[],
  nodes: readonly string[],
  pageIndexOf: (event: number) => number,
): RunPageData['shadow'] {
  const index = trace.findIndex(({ details }) => details.shadowOf !== undefined);
  const node = trace[index]?.details.shadowOf;
  return node === undefined ? undefined : { event: pageIndexOf(index), lane: nodes.indexOf(node) };
}

/** `pageIndexOf` maps an index in the trace to an index in the page's events. */
function pageFindingOf(
  finding: Finding & { readonly about: Subject },
  trace: readonly TraceLine[],
  nodes: readonly string[],
  pageIndexOf: (event: number) => number,
): PageFinding {
  const { rule, evidence, lookAt, about, core = [], story = [] } = finding;
  const names = new Set(nodes);
  const calls = [...about.operations, ...core].flatMap((operation) => {
    const event = indexOfCall(trace, operation.callId);
    return event === undefined ? [] : { event, isCulprit: 'isCulprit' in operation };
  });
  const steps: number[] = [];
  const diagramBlocks = splitIntoBlocks(pictureOf(finding)).map((block) =>
    block.kind === 'drawing'
      ? block
      : {
          ...block,
          entries: block.entries.map((entry) => {
            const event = eventOfEntry(entry, trace, names);
            if (event >= 0) steps.push(event);
            return event < 0 ? entry : { ...entry, event: pageIndexOf(event) };
          }),
        },
  );
  const evidenceNodes = [
    ...about.nodes,
    ...nodesMentionedIn(evidence, names),
    ...[...calls.map(({ event }) => event), ...steps].map((event) => trace[event]?.node),
  ];
  const storyNodes = story.flatMap(({ event = -1 }) => {
    const line = trace[event];
    return line === undefined ? [] : [...nodesInvolvedIn(line, names), line.details.wire?.from];
  });
  const lanesOf = (ids: readonly (string | undefined)[]) =>
    [...nodes.keys()].filter((lane) => ids.includes(nodes[lane]));
  return {
    rule,
    evidence,
    lookAt,
    diagramBlocks,
    story: story.map(({ atMs, text, event }) => {
      return {
        atMs: roundToMicroseconds(atMs),
        text,
        ...(event === undefined ? {} : { event: pageIndexOf(event) }),
      };
    }),
    counterexample: core.map(
      ({ client, callId, text, callAtMs, returnAtMs, isCulprit = false }) => {
        const event = indexOfCall(trace, callId);
        const call = event === undefined ? undefined : pageIndexOf(event);
        return { client, text, fromMs: callAtMs, toMs: returnAtMs, isCulprit, call };
      },
    ),
    markedCalls: calls.map(({ event, isCulprit }) => ({ call: pageIndexOf(event), isCulprit })),
    subjectNodes: about.nodes,
    evidenceLanes: lanesOf(evidenceNodes),
    nodes: lanesOf([...evidenceNodes, ...storyNodes]),
  };
}

/** The first event of the step that an entry of a timeline tells, by its time and its node; or -1. */
function eventOfEntry(
  { time, text }: { readonly time: string; readonly text: string },
  trace: readonly TraceLine[],
  names: ReadonlySet<string>,
): number {
  const nodes = nodesMentionedIn(text, names).slice(0, 2);
  const matches = (line: TraceLine) =>
    line.kind !== 'boot' &&
    nodes.includes(line.node ?? '') &&
    formatBareSeconds(line.atMs).trim() === time;
  const located = trace.findIndex(
    (line) => matches(line) && line.location !== undefined && text.includes(`(${line.location})`),
  );
  return located < 0 ? trace.findIndex(matches) : located;
}
