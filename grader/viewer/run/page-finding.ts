/**
 * Ties a finding to the events and lanes of its page. It follows the indices of events and the
 * identities of calls, because times and texts are ambiguous.
 */
import type { Replay, TraceLine } from '../../grading/replay.ts';
import type { Subject } from '../../results/failure.ts';
import type { Finding, StoryEvent } from '../../results/report.ts';
import { subjectOf } from '../../trace/diagnosis.ts';
import { nodesInvolvedIn, nodesMentionedIn } from '../../trace/story.ts';
import type { PageFinding } from './data.ts';
import type { ViolationMarker } from './frames.ts';

/** What a node goes on to do in the step in which it answers a call. */
const REST_OF_STEP = new Set(['send', 'drop', 'emit', 'log', 'state', 'change']);

/** Up to this many nodes, those that talk to the nodes of the evidence count among them. */
const PARTNERS_MAX = 10;

/** The indices of the events that begin and end a call. */
interface CallEvents {
  readonly call: number;
  readonly answer: number | undefined;
}

export interface PlacedFinding extends ViolationMarker {
  readonly atMs: number;
  readonly page: PageFinding;
  /** Maps an index in the trace to one in the page's events, which include the violation. */
  readonly pageIndexOf: (event: number) => number;
}

/** `lanes` are the nodes that the page has a lane for. */
export function placeFinding(
  finding: Finding,
  { trace, about: statedAbout, judged }: Replay,
  lanes: readonly string[],
): PlacedFinding {
  const { rule, evidence, lookAt, picture = [], steps, core = [], story = [] } = finding;
  const culpritId = core.find(({ isCulprit }) => isCulprit)?.callId ?? judged?.callId;
  const { atMs, index } = violationOf(finding, trace, callEventsOf(trace, culpritId)?.answer);
  const pageIndexOf = (event: number) => (event < index ? event : event + 1);
  const onPage = (event: number | undefined) =>
    event === undefined ? undefined : pageIndexOf(event);
  const linked = <Entry extends StoryEvent>(entry: Entry) => ({
    ...entry,
    event: onPage(entry.event),
  });

  const subject = subjectOf({ finding, trace, about: statedAbout });
  const callIds = new Set([...subject.operations, ...core].map(({ callId }) => callId)).add(
    culpritId,
  );
  const calls = [...callIds].flatMap((callId) => {
    const events = callEventsOf(trace, callId);
    return events ? { ...events, isCulprit: callId === culpritId } : [];
  });
  const eventsOf = (entries: readonly StoryEvent[] = []) =>
    entries.flatMap(({ event }) => event ?? []);
  const stepEvents = eventsOf(steps?.entries);
  const evidenceEvents = [
    ...stepEvents,
    ...calls.map(({ call }) => call),
    judged?.event ?? [],
  ].flat();

  const names = new Set(lanes);
  const nodesAt = (events: readonly number[]) => events.flatMap((i) => trace[i]?.node ?? []);
  const involvedIn = (events: readonly number[]) =>
    events.flatMap((i) => {
      const line = trace[i];
      const { from = [], to = [] } = line?.details.wire ?? {};
      return line ? [nodesInvolvedIn(line, names), from, to].flat() : [];
    });
  // Evidence about a whole fleet names no node, but its steps pick an example.
  const about: Subject =
    subject.nodes.length > 0 ? subject : { ...subject, nodes: [...new Set(nodesAt(stepEvents))] };
  const evidenceNodes = [
    ...about.nodes,
    ...nodesMentionedIn(evidence, names),
    ...nodesAt(evidenceEvents),
  ];
  const withPartners = new Set([
    ...evidenceNodes,
    ...involvedIn(evidenceEvents),
    ...calls.flatMap((call) => serversOf(trace, call)),
  ]);
  const lanesOf = (nodes: readonly string[]) =>
    lanes.flatMap((node, i) => (nodes.includes(node) ? i : []));

  const page: PageFinding = {
    rule,
    evidence,
    lookAt,
    drawing: picture.join('\n'),
    steps: steps && { title: steps.title, entries: steps.entries.map(linked) },
    story: story.map(linked),
    counterexample: core.map(
      ({ client, callId, text, callAtMs, returnAtMs, isCulprit: isStated = false }) => {
        const isCulprit = isStated || (callId !== undefined && callId === culpritId);
        const call = onPage(callEventsOf(trace, callId)?.call);
        return { client, text, fromMs: callAtMs, toMs: returnAtMs, isCulprit, call };
      },
    ),
    markedCalls: calls.map(({ call, isCulprit }) => ({ call: pageIndexOf(call), isCulprit })),
    judgedEvent: onPage(judged?.event),
    subjectNodes: about.nodes,
    evidenceLanes: lanesOf(withPartners.size <= PARTNERS_MAX ? [...withPartners] : evidenceNodes),
    nodes: lanesOf([...withPartners, ...involvedIn(eventsOf(story))]),
  };
  const citedEvents = [...evidenceEvents, ...eventsOf(story)];
  return { finding, about, atMs, index, citedEvents, page, pageIndexOf };
}

function callEventsOf(
  trace: readonly TraceLine[],
  callId: number | undefined,
): CallEvents | undefined {
  const call = trace.findIndex(({ details }) => callId !== undefined && details.callId === callId);
  const start = trace[call];
  if (start === undefined) return undefined;
  // A shadow numbers its calls anew, but only after a crash.
  const end = trace.findIndex(
    ({ kind, node, details }, i) =>
      i > call && node === start.node && (kind === 'crash' || details.call === start.details.call),
  );
  return { call, answer: trace[end]?.kind === 'return' ? end : undefined };
}

/** The nodes that replied to the caller while it waited. */
function serversOf(trace: readonly TraceLine[], { call, answer }: CallEvents): string[] {
  return trace
    .slice(call, answer)
    .flatMap(({ details: { wire } }) =>
      wire?.kind === 'reply' && wire.to === trace[call]?.node ? wire.from : [],
    );
}

/**
 * When the rule broke, and before which event the page shows that. A history is checked only some
 * time after its culprit has been answered.
 */
function violationOf(finding: Finding, trace: readonly TraceLine[], answer: number | undefined) {
  const { atMs } = trace[answer ?? -1] ?? finding;
  const index = trace.findIndex(
    (line, i) => line.atMs > atMs || (i > (answer ?? Infinity) && !REST_OF_STEP.has(line.kind)),
  );
  return { atMs, index: index < 0 ? trace.length : index };
}
