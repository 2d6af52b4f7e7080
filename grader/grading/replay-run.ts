/** Repeats one run in a session, and makes its trace safe to show. It does no I/O. */
import { findScenario, type SimulatedLab } from '../lab/lab.ts';
import type { Failure, Judged } from '../results/failure.ts';
import type { SeedResult, Step } from '../results/report.ts';
import { sanitize, sanitizeDeep } from '../results/sanitize.ts';
import type { SimulationRun } from '../runners/simulation/run.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { kindOf, sortNodes } from '../sim/names.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';
import { type MessageFormatters, summarizeMessage } from '../trace/format.ts';
import type { Path } from '../trace/path.ts';
import type { Asides } from '../trace/trace.ts';

/** One event of a replay. */
export interface TraceLine {
  readonly atMs: number;
  /** Undefined for a cluster-wide event. */
  readonly node: string | undefined;
  readonly kind: EventKind;
  readonly details: TraceEvent;
  /** A description that is safe to print. */
  readonly text: string;
  /** A short summary of the message, if its lab has a formatter for it. */
  readonly summary?: string | undefined;
  /** The line of the program that caused or handled the event: `raft.ts:41`. */
  readonly location?: string | undefined;
  /** The path through the program's code in this event, or in the one that had this effect. */
  readonly path?: Path | undefined;
}

export interface Replay {
  /** The node ids, grouped by kind and sorted. */
  readonly nodes: readonly string[];
  readonly result: SeedResult;
  /** What the finding is about, as far as the lab has said. */
  readonly about?: Failure['about'];
  readonly judged?: Judged | undefined;
  /** The text of each of the program's files, by the name that locations use. */
  readonly sources?: Readonly<Record<string, string>>;
  readonly trace: readonly TraceLine[];
  readonly asides?: Asides | undefined;
}

export interface RunToReplay {
  readonly scenario: string;
  readonly seed: number;
  /** A shrunk plan to run instead of the generated one. */
  readonly plan?: readonly Step[] | undefined;
}

/** `labs` are the session's lab and those that it uses. Their formatters summarize the messages. */
export async function replayInSession(
  session: SimulationSession,
  { scenario: id, seed, plan }: RunToReplay,
  labs: readonly SimulatedLab[],
): Promise<Replay> {
  const scenario = findScenario(session.lab, id);
  if (scenario === undefined) throw new Error(`${session.lab.slug} has no scenario ${id}`);
  const overrides = {
    keepTrace: true,
    keepStacks: true,
    recordsPaths: true,
    locatesEndlessLoops: true,
  };
  const run = await session.run(scenario, seed, { ...overrides, ...(plan && { plan }) });
  return { ...toReplay(run, labs), sources: session.sourcesOf(scenario) };
}

/** The replay of a run that has kept its trace. */
export function toReplay(
  {
    result,
    about,
    judged,
    trace,
    asides,
    names,
  }: Pick<SimulationRun, 'result' | 'trace' | 'names'> &
    Pick<Replay, 'about' | 'judged' | 'asides'>,
  labs: readonly SimulatedLab[],
): Replay {
  const formatters = Object.assign({}, ...labs.map(({ messageFormatters }) => messageFormatters));
  const printableTrace = trace.map((line) => toPrintableLine(line, formatters));
  return {
    result: sanitizeDeep(result),
    about,
    judged,
    asides,
    trace: printableTrace,
    nodes: sortNodeIds(names),
  };
}

/** Wraps a trace line so that its text is sanitized lazily, because most lines are never read. */
function toPrintableLine(line: TraceLine, formatters: MessageFormatters): TraceLine {
  const { atMs, node, kind, details } = line;
  return {
    atMs,
    node,
    kind,
    details,
    get text() {
      return sanitize(line.text);
    },
    get summary() {
      const summary = details.wire && summarizeMessage(details.wire, formatters);
      return summary && sanitize(summary);
    },
    get location() {
      return line.location && sanitize(line.location);
    },
    get path() {
      return line.path;
    },
  };
}

/** Groups ids by kind and sorts them numerically: `n2`, `n4`, `n7`, `c1`. */
function sortNodeIds(names: readonly string[]): string[] {
  const kinds = [...new Set(names.map(kindOf))];
  return kinds.flatMap((kind) => sortNodes(names.filter((name) => kindOf(name) === kind)));
}
