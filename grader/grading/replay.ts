/**
 * Runs a submission in this process, to replay one run with its full trace or to generate
 * questions.
 */

import { asSimulated, findScenario, type SimulatedLab } from '../lab/lab.ts';
import { loadLab, withUsedLabs } from '../lab/load.ts';
import { makeSheet, type QuestionSheet } from '../questions/sheet.ts';
import type { SeedResult, Step } from '../results/report.ts';
import { sanitize, sanitizeDeep } from '../results/sanitize.ts';
import { openSession } from '../runners/simulation/open.ts';
import { withOwnScenarios } from '../runners/simulation/own-scenarios.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import { kindOf, sortNodes } from '../sim/names.ts';
import type { SubmissionLoadOptions } from '../submission/load.ts';
import type { EventKind, TraceEvent } from '../trace/event.ts';

/** One event of a replay. */
export interface TraceLine {
  readonly atMs: number;
  /** Undefined for a cluster-wide event. */
  readonly node: string | undefined;
  readonly kind: EventKind;
  readonly facts: TraceEvent;
  /** A description that is safe to print. */
  readonly text: string;
  /** A short summary of the message, if its lab has a formatter for it. */
  readonly short?: string | undefined;
}

export interface Replay {
  /** The node ids, grouped by kind and sorted. */
  readonly nodes: readonly string[];
  readonly result: SeedResult;
  readonly trace: readonly TraceLine[];
}

/** A submission, and the lab that it is opened for. */
export interface OpenOptions extends SubmissionLoadOptions {
  readonly lab: string;
  readonly submission: string;
  /** The student's compiled scenarios. */
  readonly ownScenarios?: string | undefined;
  /**
   * For a debugger: time at a breakpoint does not count, and the student's files keep their names.
   */
  readonly debugging?: boolean;
}

export interface ReplayOptions extends OpenOptions {
  readonly scenario: string;
  readonly seed: number;
  /** A shrunk plan to run instead of the generated one. */
  readonly plan?: readonly Step[];
}

/** Runs one scenario with one seed and keeps the whole trace. */
export async function replay(options: ReplayOptions): Promise<Replay> {
  const { scenario: id, seed, plan } = options;
  return withSession(options, async (session, lab) => {
    const scenario = findScenario(lab, id);
    if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
    const overrides = { keepTrace: true, locatesEndlessLoops: true, ...(plan ? { plan } : {}) };
    const { result, trace, names } = await session.run(scenario, seed, overrides);
    const formatters = await messageFormattersOf(lab);
    const printable = trace.map((line) => toPrintableLine(line, formatters));
    return { result: sanitizeDeep(result), trace: printable, nodes: sortNodeIds(names) };
  });
}

type MessageFormatters = NonNullable<SimulatedLab['messageFormatters']>;

/** The message formatters of a lab and of the labs that it uses. */
async function messageFormattersOf(lab: SimulatedLab): Promise<MessageFormatters> {
  const labs = await withUsedLabs(lab);
  return Object.assign({}, ...labs.map(({ messageFormatters }) => messageFormatters));
}

/** Wraps a trace line so that its text is sanitized lazily, because most lines are never read. */
function toPrintableLine(line: TraceLine, formatters: MessageFormatters): TraceLine {
  const { atMs, node, kind, facts } = line;
  const { wire } = facts;
  const format =
    wire && Object.hasOwn(formatters, wire.method) ? formatters[wire.method] : undefined;
  return {
    atMs,
    node,
    kind,
    facts,
    get text() {
      return sanitize(line.text);
    },
    get short() {
      try {
        return wire && format && sanitize(format(wire));
      } catch {
        return undefined; // The body does not match the lab's contract.
      }
    },
  };
}

/** Groups ids by kind and sorts them numerically: `n2`, `n4`, `n7`, `c1`. */
function sortNodeIds(names: readonly string[]): string[] {
  const kinds = [...new Set(names.map(kindOf))];
  return kinds.flatMap((kind) => sortNodes(names.filter((name) => kindOf(name) === kind)));
}

/** The questions that a lab asks about a submission. */
export async function explain(options: OpenOptions, writeUp?: string): Promise<QuestionSheet> {
  return withSession(options, (session, lab) => makeSheet(session, lab, writeUp));
}

/** Opens a submission in this process. @throws {SubmissionProblems} when it does not build */
export async function withSession<T>(
  options: OpenOptions,
  use: (session: SimulationSession, lab: SimulatedLab) => Promise<T>,
): Promise<T> {
  const { submission, debugging, ownScenarios, ...choice } = options;
  const lab = await withOwnScenarios(asSimulated(await loadLab(options.lab)), ownScenarios);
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
