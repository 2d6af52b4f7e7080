/** Converts a replayed run to the data of its page. */
import type { Replay, TraceLine } from '../../grading/replay.ts';
import type { Subject } from '../../results/failure.ts';
import type { DescribedOperation, Finding } from '../../results/report.ts';
import { collapseRepeats, sanitize } from '../../results/sanitize.ts';
import { formatBareSeconds } from '../../results/text.ts';
import { truncate } from '../../text/truncate.ts';
import { subjectOf } from '../../trace/diagnosis.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { formatBrief, formatCallOutcome } from '../../trace/format.ts';
import type { StateDiagram } from '../../trace/state-diagram.ts';
import { nodesInvolvedIn, nodesMentionedIn } from '../../trace/story.ts';
import {
  type PageEvent,
  type PageFinding,
  type RunPageData,
  type RunPageOperation,
  splitLocation,
} from './data.ts';
import { splitIntoBlocks } from './diagram-blocks.ts';
import { framesOf, type ViolationMarker } from './frames.ts';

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
  // A node that never booted has no lane.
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
      sources: sourcesOf(events, options.sources),
      nodes,
      events,
      initialEvent: events.length - 1,
    };
  const atMs = roundToMicroseconds(violationAtMs(finding));
  const firstLaterIndex = events.findIndex((event) => event.atMs > atMs);
  const initialEvent = firstLaterIndex < 0 ? events.length : firstLaterIndex;
  const subject = subjectOf({ finding, trace, about: replay.about });
  // Evidence about a whole fleet names no node, but its diagnosis picks an example.
  const examples = nodesMentionedIn(finding.picture?.join('\n') ?? '', activeNodes as Set<string>);
  const about = subject.nodes.length > 0 ? subject : { ...subject, nodes: [...new Set(examples)] };
  const pageFinding = pageFindingOf({ ...finding, about }, trace, nodes, (i) =>
    i < initialEvent ? i : i + 1,
  );
  // The evidence of an exception or an endless loop names its line.
  const location = /(?<= at )[\w./-]+\.ts:\d+/.exec(finding.evidence)?.[0];
  events.splice(initialEvent, 0, { atMs, kind: 'fail', text: finding.rule, location });
  return {
    ...metadata,
    ...optionalFields,
    finding: pageFinding,
    frames: buildFrames({ finding, about, index: initialEvent }),
    sources: sourcesOf(events, options.sources),
    nodes,
    events,
    initialEvent,
  };
}

/** The lines of those files that an event comes from. */
function sourcesOf(events: readonly PageEvent[], sources: Replay['sources'] = {}) {
  const files = new Set(events.map(({ location }) => location && splitLocation(location).file));
  const entries = Object.entries(sources).filter(([file]) => files.has(file));
  return Object.fromEntries(entries.map(([file, text]) => [file, text.split(/\r?\n/)]));
}

function eventsOf({ trace, asides }: Replay, nodes: readonly string[]): PageEvent[] {
  const laneByNode = new Map(nodes.map((node, i) => [node, i]));
  const operations = new Map<string, number>();
  return trace.map((line, index): PageEvent => {
    const { atMs, node, kind, summary, details } = line;
    const lane = node === undefined ? undefined : laneByNode.get(node);
    const { message, changes, call, cuts, clock, answered, isCopy, why } = details;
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
      changes,
      ...(call === undefined ? {} : { operation: internId(operations, `${node} ${call}`) }),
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
  if (kind === 'change' || (details.wire !== undefined && kind !== 'send')) return '';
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

/** Assigns consecutive numbers to distinct names. */
function internId(names: Map<string, number>, name: string): number {
  return names.getOrInsertComputed(name, () => names.size + 1);
}

function shorten(text: string): string {
  const collapsed = collapseRepeats(text);
  return truncate(collapsed, TEXT_CHARS_MAX);
}

const roundToMicroseconds = (ms: number) => Math.round(ms * 1000) / 1000;

/** The time at which the violation happened. A history is checked only some time after that. */
const violationAtMs = ({ atMs, core = [] }: Finding) =>
  core.find(({ isCulprit }) => isCulprit)?.returnAtMs ?? atMs;

/** `pageIndexOf` maps an index in the trace to an index in the page's events. */
function pageFindingOf(
  finding: Finding & { readonly about: Subject },
  trace: readonly TraceLine[],
  nodes: readonly string[],
  pageIndexOf: (event: number) => number,
): PageFinding {
  const counterexample = counterexampleOperationsOf(finding, trace, nodes, pageIndexOf);
  const { rule, evidence, lookAt, picture = [], story = [] } = finding;
  const names = new Set(nodes);
  const mentionedNodes = [
    ...finding.about.nodes,
    ...nodesMentionedIn(evidence, names),
    ...story.flatMap(({ event = -1 }) => {
      const line = trace[event];
      return line === undefined ? [] : [...nodesInvolvedIn(line, names), line.details.wire?.from];
    }),
    ...counterexample.map(({ client }) => nodeOf(client)),
  ];
  return {
    rule,
    evidence,
    lookAt,
    diagramBlocks: splitIntoBlocks(picture).map((block) =>
      block.kind === 'drawing'
        ? block
        : {
            ...block,
            entries: block.entries.map((entry) => {
              const event = eventOfEntry(entry, trace, names);
              return event < 0 ? entry : { ...entry, event: pageIndexOf(event) };
            }),
          },
    ),
    story: story.map(({ atMs, text, event }) => {
      return {
        atMs: roundToMicroseconds(atMs),
        text,
        ...(event === undefined ? {} : { event: pageIndexOf(event) }),
      };
    }),
    counterexample,
    subjectNodes: finding.about.nodes,
    nodes: [...nodes.keys()].filter((lane) => mentionedNodes.includes(nodes[lane])),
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

/** The client `c1.4` is a process on node c1. */
const nodeOf = (client: string) => client.split('.')[0] ?? '';

/** The operations of the counterexample, with their invocation and completion events. */
function counterexampleOperationsOf(
  { core = [] }: Finding,
  trace: readonly TraceLine[],
  nodes: readonly string[],
  pageIndexOf: (event: number) => number,
): RunPageOperation[] {
  if (core.length === 0) return [];
  const calls = callsIn(trace);
  return core.map((operation) => {
    const { client, text, callAtMs, returnAtMs, isCulprit = false } = operation;
    const lane = nodeOf(client);
    const isFromClient = ({ node }: Call) => node === lane || !nodes.includes(lane);
    const candidates = calls.filter(
      (call) => call.atMs === roundToMicroseconds(callAtMs) && isFromClient(call),
    );
    const call = candidates.sort((a, b) => matchScore(b, operation) - matchScore(a, operation))[0];
    // A call matches at most one operation.
    if (call !== undefined) calls.splice(calls.indexOf(call), 1);
    return {
      client,
      text,
      fromMs: callAtMs,
      toMs: returnAtMs,
      isCulprit,
      ...(call === undefined ? {} : { call: pageIndexOf(call.event) }),
      ...(call?.end === undefined ? {} : { end: pageIndexOf(call.end) }),
    };
  });
}

interface Call {
  readonly node: string | undefined;
  readonly atMs: number;
  readonly event: number;
  readonly values: readonly unknown[];
  end?: number;
  endAtMs?: number;
}

function callsIn(trace: readonly TraceLine[]): Call[] {
  const calls = new Map<string, Call>();
  for (const [event, { node, atMs, details }] of trace.entries()) {
    if (details.call === undefined) continue;
    const id = `${node} ${details.call}`;
    if (details.kind === 'call') {
      const { method, args } = details.called;
      calls.set(id, { node, atMs: roundToMicroseconds(atMs), event, values: [method, ...args] });
    } else Object.assign(calls.get(id) ?? {}, { end: event, endAtMs: roundToMicroseconds(atMs) });
  }
  return [...calls.values()];
}

/**
 * Processes of one node may call in the same instant, so calls are ranked by completion time and
 * arguments.
 */
function matchScore({ endAtMs, values }: Call, { returnAtMs, text }: DescribedOperation): number {
  const isSameEnd =
    endAtMs === (returnAtMs === undefined ? undefined : roundToMicroseconds(returnAtMs));
  const matchesArguments = values.every(
    (value) => typeof value === 'object' || text.includes(String(value)),
  );
  return (isSameEnd ? 2 : 0) + (matchesArguments ? 1 : 0);
}
