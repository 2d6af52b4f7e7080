/**
 * A story tells what was done to the nodes. A close-up tells what their code did at the moment that decided a failure.
 * Only a lab knows which moment that is. It reads the trace after the run, so it can change no run and no verdict.
 */
import { plainLine, squeezed } from '../results/plain.ts';
import type { Failure, Finding } from '../results/report.ts';
import { inSeconds, wrap } from '../results/text.ts';
import { namesIn, tellStory } from './story.ts';
import type { TraceRecord } from './trace.ts';

export interface FailedRun {
  readonly finding: Finding;
  /** What the failure says that it is about, with defaults. */
  readonly about: Required<NonNullable<Failure['about']>>;
  readonly trace: readonly TraceRecord[];
  /** What right clocks showed at time 0. */
  readonly epochMs: number;
}

export interface TimelineEntry {
  readonly atMs: number;
  readonly text: string;
}

export interface Diagnosis {
  /** `The last steps of n3` */
  readonly title: string;
  /** In any order. Of many, the first and the last are shown. */
  readonly moments: readonly TimelineEntry[];
  /** A question that fits these moments better than that of the finding. */
  readonly lookAt?: string | undefined;
}

export type Diagnoser = (run: FailedRun) => Diagnosis | undefined;

const WIDTH = 78;
const FIRST_ROWS = 7;
const LAST_ROWS = 9;

/** The finding with its story, and with the close-up below its picture. */
export function explained(
  run: Omit<FailedRun, 'about'> & Pick<Failure, 'about'>,
  make: Diagnoser | undefined,
): Finding {
  const { finding, trace } = run;
  const names = new Set(trace.flatMap(({ node }) => node ?? []));
  const nodes = [...new Set(namesIn(finding.evidence, names))];
  const about = { nodes, keys: [], operations: [], sinceMs: 0, atMs: finding.atMs, ...run.about };
  // The trace of a storm is long, and has no deciding moment.
  const closeUp = finding.kind === 'runaway' ? undefined : attempt(make, { ...run, about });
  const hasCloseUp = closeUp !== undefined;
  const story = tellStory(trace, { ...finding, atMs: about.atMs }, { hasCloseUp });
  if (!hasCloseUp) return { ...finding, story };
  const picture = [...(finding.picture ? [...finding.picture, ''] : []), ...linesOf(closeUp)];
  return { ...finding, picture, story, lookAt: closeUp.lookAt ?? finding.lookAt };
}

function attempt(make: Diagnoser | undefined, run: FailedRun): Diagnosis | undefined {
  try {
    return make?.(run);
  } catch {
    return undefined; // A submission may send anything; its finding stands without a close-up.
  }
}

function linesOf({ title, moments }: Diagnosis): string[] {
  const sorted = moments.toSorted((a, b) => a.atMs - b.atMs);
  const column = inSeconds(sorted.at(-1)?.atMs ?? 0).length + 2;
  const rows = sorted.map(({ atMs, text }) =>
    wrap(plainLine(squeezed(text)), WIDTH - column - 1).map(
      (line, i) => `${(i === 0 ? inSeconds(atMs) : '').padStart(column)} ${line}`,
    ),
  );
  const left = rows.length - FIRST_ROWS - LAST_ROWS;
  if (left > 1) rows.splice(FIRST_ROWS, left, [`${'⋮'.padStart(column)} ${left} more`]);
  return [...wrap(`${title}:${rows.length === 0 ? ' none' : ''}`, WIDTH), ...rows.flat()];
}
