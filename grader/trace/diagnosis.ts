/**
 * Adds the story and the diagnosis to a finding. The story says what was done to the nodes. The
 * diagnosis says what their code did at the step that caused the failure, which only the lab can
 * identify. Both read the trace after the run, so they cannot change a verdict.
 */

import type { Failure } from '../results/failure.ts';
import type { Finding } from '../results/report.ts';
import { collapseRepeats, sanitizeLine } from '../results/sanitize.ts';
import { formatBareSeconds, wrap } from '../results/text.ts';
import type { AnyContract } from './contract.ts';
import { nodesMentionedIn, storyOf } from './story.ts';
import type { TraceRecord } from './trace.ts';

/** The input of a lab's `diagnose` function. */
export interface FailedRun<C = AnyContract> {
  readonly finding: Finding;
  /** The `about` of the failure, with its defaults filled in. */
  readonly about: Required<NonNullable<Failure['about']>>;
  readonly trace: readonly TraceRecord<C>[];
  /** The true wall-clock time at virtual time 0. */
  readonly epochMs: number;
}

/** One line of a diagnosis, at a virtual time. */
export interface TimelineEntry {
  readonly atMs: number;
  readonly text: string;
}

/** A short timeline of what the code did at the step that caused a failure. */
export interface Diagnosis {
  /** The heading: `The last steps of n3`. */
  readonly title: string;
  /**
   * The entries, in any order. If there are many, only the first and the last few are shown. If
   * there are none, the heading is omitted too.
   */
  readonly moments: readonly TimelineEntry[];
  /** Replaces the finding's hint with one that fits this timeline better. */
  readonly hint?: string | undefined;
}

/** Explains a failed run, or returns undefined if it has nothing to add. Exceptions are ignored. */
export type Diagnoser = (run: FailedRun) => Diagnosis | undefined;

const WIDTH = 78;
const FIRST_ROWS = 7;
const LAST_ROWS = 9;

/** Returns the finding with its story, and with the diagnosis appended to its picture. */
export function explainFinding(
  run: Omit<FailedRun, 'about'> & Pick<Failure, 'about'>,
  diagnose: Diagnoser | undefined,
): Finding {
  const { finding, trace } = run;
  const names = new Set(trace.flatMap(({ node }) => node ?? []));
  const nodes = [...new Set(nodesMentionedIn(finding.evidence, names))];
  const about = {
    nodes,
    keys: [],
    operations: [],
    sinceMs: 0,
    storyFromMs: 0,
    atMs: finding.atMs,
    ...run.about,
  };
  // The trace of a runaway is long, and no single step caused it.
  const diagnosis =
    finding.kind === 'runaway' ? undefined : tryDiagnose(diagnose, { ...run, about });
  const hasDiagnosis = diagnosis !== undefined && diagnosis.moments.length > 0;
  const lookAt = diagnosis?.hint ?? finding.lookAt;
  const story = storyOf(
    trace,
    { ...finding, atMs: about.atMs },
    { hasDiagnosis, fromMs: about.storyFromMs },
  );
  if (!hasDiagnosis) return { ...finding, story, lookAt };
  const diagram = [
    ...(finding.picture ? [...finding.picture, ''] : []),
    ...formatDiagnosis(diagnosis),
  ];
  return { ...finding, picture: diagram, story, lookAt };
}

function tryDiagnose(diagnose: Diagnoser | undefined, run: FailedRun): Diagnosis | undefined {
  try {
    return diagnose?.(run);
  } catch {
    return undefined; // A submission may send anything. The finding stands without a diagnosis.
  }
}

function formatDiagnosis({ title, moments }: Diagnosis): string[] {
  const sortedEntries = moments.toSorted((a, b) => a.atMs - b.atMs);
  const timeWidth = formatBareSeconds(sortedEntries.at(-1)?.atMs ?? 0).length + 2;
  const rows = sortedEntries.map(({ atMs, text }) =>
    wrap(sanitizeLine(collapseRepeats(text)), WIDTH - timeWidth - 1).map(
      (line, i) => `${(i === 0 ? formatBareSeconds(atMs) : '').padStart(timeWidth)} ${line}`,
    ),
  );
  const omittedCount = rows.length - FIRST_ROWS - LAST_ROWS;
  if (omittedCount > 1)
    rows.splice(FIRST_ROWS, omittedCount, [`${'⋮'.padStart(timeWidth)} ${omittedCount} more`]);
  return [...wrap(`${title}:`, WIDTH), ...rows.flat()];
}
