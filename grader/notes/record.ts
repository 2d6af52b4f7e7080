/** Replays the run of a bug, and keeps as much of it as a note needs. */
import { replayInSession } from '../grading/replay-run.ts';
import { findScenario, type SimulatedLab } from '../lab/lab.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { stateDiagramOf } from '../trace/state-table.ts';
import { keepEvents } from '../viewer/figure/keep-events.ts';
import { RunModel } from '../viewer/run/browser/run.ts';
import { runPageData } from '../viewer/run/convert.ts';
import type { RunPageData } from '../viewer/run/data.ts';
import { type RunToStore, type StoredRun, toStoredRun } from './stored-run.ts';

/** Of a longer run, only the end and the events that its finding cites are kept. */
const EVENTS_MAX = 3000;
/** A mended run goes on for this many events past the old failure, or until a call returns. */
const LATER_EVENTS_MAX = 20;

/** `labs` are the session's lab and those that it uses. Undefined if the run has no verdict. */
export async function recordRun(
  session: SimulationSession,
  { untilMs = Infinity, ...run }: RunToStore,
  labs: readonly SimulatedLab[],
): Promise<StoredRun | undefined> {
  const { lab } = session;
  const scenario = findScenario(lab, run.scenario);
  const replay = scenario && (await replayInSession(session, run, labs));
  if (!scenario || !replay || replay.result.verdict === 'undecided') return undefined;
  const first = replay.trace.findIndex(({ atMs }) => atMs > untilMs);
  const isEnd = ({ kind }: { kind: string }, i: number) =>
    first >= 0 && i >= first && (kind === 'return' || i >= first + LATER_EVENTS_MAX);
  const length = replay.result.finding ? 0 : replay.trace.findIndex(isEnd) + 1;
  const trace = replay.trace.slice(0, length || undefined);
  const about = { title: scenario.title, lab: lab.title, scenario: scenario.id, command: '' };
  const data = runPageData({
    ...about,
    replay: { ...replay, trace },
    stateDiagram: stateDiagramOf(lab),
  });
  // The page has one more event than the trace, where the rule broke.
  const indices = [...data.events.keys()].filter((i) => data.events[i]?.kind !== 'fail');
  const causes = new Map(trace.map(({ details }, i) => [indices[i], indices[details.cause ?? -1]]));
  const stored =
    trace.length > EVENTS_MAX
      ? { ...excerptOf(data), isExcerpt: true }
      : { ...data, events: data.events.map((event, i) => ({ ...event, cause: causes.get(i) })) };
  const isWhole = stored.events.length >= replay.trace.length;
  const shrunk = `the note keeps ${stored.events.length} of its ${replay.trace.length} events`;
  return toStoredRun({ ...stored, ...(!isWhole && { shrunk }) });
}

function excerptOf(data: RunPageData): RunPageData {
  const { finding, shadow, initialEvent } = data;
  const isIndex = (key: string, value: unknown): value is number =>
    ['event', 'call', 'judgedEvent'].includes(key) && typeof value === 'number';
  const cited: number[] = [];
  const links = JSON.stringify({ finding, shadow }, (key, value) => {
    if (isIndex(key, value)) cited.push(value);
    return value;
  });
  const window = [...data.events.keys()].slice(0, initialEvent + 1).slice(-EVENTS_MAX / 2);
  const { positionOf, ...kept } = keepEvents(new RunModel(data), window, cited);
  const moved = JSON.parse(links, (key, value) =>
    isIndex(key, value) ? positionOf(value) : value,
  );
  return { ...data, ...kept, ...moved, initialEvent: positionOf(initialEvent) };
}
