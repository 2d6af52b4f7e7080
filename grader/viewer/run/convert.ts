/** From a replayed run to what its page holds. */
import type { Replay, TraceLine } from '../../grading/replay.ts';
import { plain, squeezed } from '../../results/plain.ts';
import type { DescribedOperation, Finding } from '../../results/report.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { namesIn, nodesOf } from '../../trace/story.ts';
import { answerWords, brief } from '../../trace/words.ts';
import type { PageData, PageEvent, PageFinding, PageOperation } from './data.ts';

/** Longer texts are cut: a page is read, and has to be small. */
const TEXT_MAX = 240;

export interface PageOptions extends Pick<PageData, 'title' | 'lab' | 'scenario' | 'command'> {
  readonly replay: Replay;
  readonly shrunk?: string;
}

export function pageData(options: PageOptions): PageData {
  const { replay, title, lab, scenario, command, shrunk } = options;
  const { trace } = replay;
  const { finding, seed, verdict, chart } = replay.result;
  const present = new Set(trace.map(({ node }) => node));
  // A node that was never switched on has no lane.
  const nodes = replay.nodes.filter((node) => present.has(node));
  const events = eventsOf(trace, nodes);
  const head = { title, lab, scenario, seed, verdict, command };
  const more = { shrunk, ...(chart && { chart }) };
  if (finding === undefined) return { ...head, ...more, nodes, events, start: events.length - 1 };
  const at = microseconds(wrongAtMs(finding));
  const later = events.findIndex((event) => event.at > at);
  const start = later < 0 ? events.length : later;
  const told = toldOf(finding, trace, nodes, (i) => (i < start ? i : i + 1));
  events.splice(start, 0, { at, k: 'fail', text: finding.rule });
  return { ...head, ...more, finding: told, nodes, events, start };
}

function eventsOf(trace: readonly TraceLine[], nodes: readonly string[]): PageEvent[] {
  const index = new Map(nodes.map((node, i) => [node, i]));
  const operations = new Map<string, number>();
  return trace.map((line): PageEvent => {
    const { atMs, node, kind, short, facts } = line;
    const n = node === undefined ? undefined : index.get(node);
    const { message, changes, call, cuts, clock, answered, isCopy, why } = facts;
    return {
      at: microseconds(atMs),
      n,
      k: kind,
      text: textOf(line),
      m: message,
      ...(facts.kind === 'send' ? { wire: envelopeOf(facts.wire), short } : {}),
      ...(isCopy ? { isCopy } : {}),
      why,
      set: changes,
      ...(call === undefined ? {} : { op: numberOf(operations, `${node} ${call}`) }),
      ...(answered === undefined ? {} : { answer: answerOf(answered) }),
      cuts,
      clock,
    };
  });
}

/** Of a message what is in it, at its sending; of a change nothing, as its fields say it. */
function textOf({ kind, facts, text }: TraceLine): string {
  if (kind === 'change' || (facts.wire !== undefined && kind !== 'send')) return '';
  return shown(facts.wire === undefined ? text : plain(brief(facts.wire.body)));
}

const envelopeOf = ({ from, to, kind, method }: NonNullable<TraceEvent['wire']>) => {
  return { from, to, kind, method: plain(method) };
};

/** The value alone, as it stands behind its call; for an error, with a verb. */
function answerOf(answered: NonNullable<TraceEvent['answered']>): string {
  const { ok, value } = answered;
  return shown(plain(ok && value !== undefined ? JSON.stringify(value) : answerWords(answered)));
}

/** The same number for the same name. */
function numberOf(names: Map<string, number>, name: string): number {
  if (!names.has(name)) names.set(name, names.size + 1);
  return names.get(name) as number;
}

function shown(text: string): string {
  const told = squeezed(text);
  return told.length > TEXT_MAX ? `${told.slice(0, TEXT_MAX - 1)}…` : told;
}

const microseconds = (ms: number) => Math.round(ms * 1000) / 1000;

/** The violation stands where it happened: a history is judged some time after it goes wrong. */
const wrongAtMs = ({ atMs, core = [] }: Finding) =>
  core.find(({ isCulprit }) => isCulprit)?.returnAtMs ?? atMs;

/** `placeOf` says where an event of the trace is in the page. */
function toldOf(
  finding: Finding,
  trace: readonly TraceLine[],
  nodes: readonly string[],
  placeOf: (event: number) => number,
): PageFinding {
  const core = coreOf(finding, trace, nodes, placeOf);
  const { rule, evidence, lookAt, picture, story = [] } = finding;
  const names = new Set(nodes);
  const named = [
    ...namesIn(evidence, names),
    ...story.flatMap(({ event = -1 }) => {
      const line = trace[event];
      return line === undefined ? [] : [...nodesOf(line, names), line.facts.wire?.from];
    }),
    ...core.map(({ client }) => nodeOf(client)),
  ];
  return {
    rule,
    evidence,
    lookAt,
    ...(picture === undefined ? {} : { picture }),
    story: story.map(({ atMs, text, event }) => {
      return {
        at: microseconds(atMs),
        text,
        ...(event === undefined ? {} : { i: placeOf(event) }),
      };
    }),
    core,
    nodes: [...nodes.keys()].filter((n) => named.includes(nodes[n])),
  };
}

/** `c1.4` is a program of c1. */
const nodeOf = (client: string) => client.split('.')[0] ?? '';

/** The operations of the illegal core, with the events in which they were called and returned. */
function coreOf(
  { core = [] }: Finding,
  trace: readonly TraceLine[],
  nodes: readonly string[],
  placeOf: (event: number) => number,
): PageOperation[] {
  if (core.length === 0) return [];
  const calls = callsIn(trace);
  return core.map((operation) => {
    const { client, text, callAtMs, returnAtMs, isCulprit = false } = operation;
    const lane = nodeOf(client);
    const isOfClient = ({ node }: Call) => node === lane || !nodes.includes(lane);
    const then = calls.filter((call) => call.atMs === microseconds(callAtMs) && isOfClient(call));
    const call = then.sort((a, b) => likeness(b, operation) - likeness(a, operation))[0];
    // Each call is one operation.
    if (call !== undefined) calls.splice(calls.indexOf(call), 1);
    return {
      client,
      text,
      from: callAtMs,
      to: returnAtMs,
      isCulprit,
      ...(call === undefined ? {} : { call: placeOf(call.event) }),
      ...(call?.end === undefined ? {} : { end: placeOf(call.end) }),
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
  for (const [event, { node, atMs, facts }] of trace.entries()) {
    if (facts.call === undefined) continue;
    const id = `${node} ${facts.call}`;
    if (facts.kind === 'call') {
      const { method, args } = facts.called;
      calls.set(id, { node, atMs: microseconds(atMs), event, values: [method, ...args] });
    } else Object.assign(calls.get(id) ?? {}, { end: event, endAtMs: microseconds(atMs) });
  }
  return [...calls.values()];
}

/** Programs of one client may call in the same instant: when they were answered, and with what they called. */
function likeness({ endAtMs, values }: Call, { returnAtMs, text }: DescribedOperation): number {
  const isSameEnd = endAtMs === (returnAtMs === undefined ? undefined : microseconds(returnAtMs));
  const isNamed = values.every(
    (value) => typeof value === 'object' || text.includes(String(value)),
  );
  return (isSameEnd ? 2 : 0) + (isNamed ? 1 : 0);
}
