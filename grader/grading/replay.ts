/** One run of a submission, in this process: again with its whole trace, or to ask questions about it. */

import { findScenario, type SimulatedLab, simulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { makeSheet, type Sheet } from '../questions/sheet.ts';
import { allPlain, plain } from '../results/plain.ts';
import type { SeedResult, Step } from '../results/report.ts';
import { openSession } from '../runners/simulation/open.ts';
import type { Session } from '../runners/simulation/session.ts';
import { kindOf } from '../sim/names.ts';
import type { LoadChoice } from '../submission/load.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';

/** One event of a replay. */
export interface TraceLine {
  readonly atMs: number;
  /** Undefined for what concerns the whole cluster. */
  readonly node: string | undefined;
  readonly kind: EventKind;
  readonly facts: TraceEvent;
  /** In words, safe to print. */
  readonly text: string;
  /** What a message says, in a few words, if its lab has any. */
  readonly short?: string | undefined;
}

export interface Replay {
  /** The names of the nodes, those of a kind together and in order. */
  readonly nodes: readonly string[];
  readonly result: SeedResult;
  readonly trace: readonly TraceLine[];
}

/** A submission, and the lab that it is opened for. */
export interface OpenOptions extends LoadChoice {
  readonly lab: string;
  readonly submission: string;
  /** Runs for a debugger: its stops do not count as time, and the student's files are named. */
  readonly debugging?: boolean;
}

export interface ReplayOptions extends OpenOptions {
  readonly scenario: string;
  readonly seed: number;
  /** A shrunk plan instead of the drawn one. */
  readonly plan?: readonly Step[];
}

/** Runs one scenario with one seed and keeps the whole trace. */
export async function replay(options: ReplayOptions): Promise<Replay> {
  const { scenario: id, seed, plan } = options;
  return withSession(options, async (session, lab) => {
    const scenario = findScenario(lab, id);
    if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
    const choice = { keepTrace: true, findsLoops: true, ...(plan ? { plan } : {}) };
    const { result, trace, names } = await session.run(scenario, seed, choice);
    const words = await messageFormattersOf(lab);
    const shown = trace.map((line) => shownLine(line, words));
    return { result: allPlain(result), trace: shown, nodes: inOrder(names) };
  });
}

type MessageFormatters = NonNullable<SimulatedLab['messageFormatters']>;

/** Those of the lab, and of the labs that it is built on. */
async function messageFormattersOf({
  uses = [],
  messageFormatters,
}: SimulatedLab): Promise<MessageFormatters> {
  const used = await Promise.all(uses.map(async (slug) => simulated(await loadLab(slug))));
  return Object.assign({}, ...used.map((lab) => lab.messageFormatters), messageFormatters);
}

/** Its words are made when they are read, as most never are. */
function shownLine(line: TraceLine, words: MessageFormatters): TraceLine {
  const { atMs, node, kind, facts } = line;
  const { wire } = facts;
  const tell = wire && Object.hasOwn(words, wire.method) ? words[wire.method] : undefined;
  return {
    atMs,
    node,
    kind,
    facts,
    get text() {
      return plain(line.text);
    },
    get short() {
      try {
        return wire && tell && plain(tell(wire));
      } catch {
        return undefined; // a body that is none of the lab's
      }
    },
  };
}

/** As a reader looks for them: `n2`, `n4`, `n7`, `c1`. */
function inOrder(names: readonly string[]): string[] {
  const kinds = [...new Set(names.map(kindOf))];
  return kinds.flatMap((kind) =>
    names
      .filter((name) => kindOf(name) === kind)
      .sort((a, b) => a.localeCompare(b, 'en', { numeric: true })),
  );
}

/** The questions that a lab asks about a submission. */
export async function explain(options: OpenOptions, writeUp?: string): Promise<Sheet> {
  return withSession(options, (session, lab) => makeSheet(session, lab, writeUp));
}

/** Opens a submission in this process. @throws {SubmissionProblems} when it does not build */
export async function withSession<T>(
  options: OpenOptions,
  use: (session: Session, lab: SimulatedLab) => Promise<T>,
): Promise<T> {
  const lab = simulated(await loadLab(options.lab));
  const { submission, debugging, ...choice } = options;
  const session = await openSession(lab, submission, {
    ...choice,
    ...(debugging ? { debugging: submission } : {}),
  });
  try {
    return await use(session, lab);
  } finally {
    session.close();
  }
}
