/** Formats the syllabus with the student's progress, for a terminal or as a Markdown table. */
import { existsSync } from 'node:fs';
import { course, outages, workspaceLabs } from '../../grader/lab/catalog.ts';
import { LabLoadError } from '../../grader/lab/load-error.ts';
import { prerequisitesOf } from '../../grader/lab/tracks.ts';
import { formatHours, wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { type AssignmentRow, loadAssignmentRows } from './assignments.ts';
import { formatScore, isFull, type Score, standingOf } from './standing.ts';
import { readState } from './state.ts';
import { workFolder } from './workspace.ts';

/** The width of the longest slug plus a gap. */
const SLUG_COLUMNS = Math.max(...course.map(({ slug }) => slug.length)) + 2;

interface SyllabusRow extends Score {
  readonly slug: string;
  readonly title: string;
  readonly summary: string;
  readonly hours: string;
  /** `simulation`, or the real servers that it runs on. */
  readonly on: string;
  readonly buildsOn: readonly string[];
  readonly started: boolean;
  /** Only in a course that assigns the lab. */
  readonly assignments?: readonly (Pick<AssignmentRow, 'name' | 'due'> & Score)[];
}

const scoreOnly = ({ earned, points, best, isRetested }: Score): Score => ({
  earned,
  points,
  best,
  isRetested,
});

export async function loadSyllabusRows(root: string): Promise<SyllabusRow[]> {
  const state = readState(root);
  const labs = await Promise.all(
    course.map(({ slug, overview }) => loadOrWarn({ slug, load: overview })),
  );
  const assignments = Map.groupBy(await loadAssignmentRows(root), ({ lab }) => lab.slug);
  return labs
    .filter((lab) => lab !== undefined)
    .map((lab) => ({
      slug: lab.slug,
      title: lab.title,
      summary: lab.summary,
      hours: lab.hours,
      on: lab.on ?? 'simulation',
      buildsOn: prerequisitesOf(lab),
      started: existsSync(workFolder(root, lab.slug)),
      ...scoreOnly(standingOf(root, lab, state)),
      assignments: assignments
        .get(lab.slug)
        ?.map(({ name, due, score }) => ({ name, due, ...scoreOnly(score) })),
    }));
}

/** A custom lab that fails to load is skipped, so that the others are still listed. */
export async function loadOrWarn<L>({
  slug,
  load,
}: {
  readonly slug: string;
  readonly load: () => Promise<L>;
}): Promise<L | undefined> {
  try {
    return await load();
  } catch (error) {
    if (!(error instanceof LabLoadError)) throw error;
    process.stderr.write(`lab: ${slug} is left out: ${error.message}\n`);
    return undefined;
  }
}

const formatProgress = (row: SyllabusRow) =>
  row.started || row.best > 0 ? formatScore(row, ' points') : 'not started';

/** Outages and custom labs get their own headings. */
export function formatSyllabus(rows: readonly SyllabusRow[], { style }: Ui): string[] {
  const firstCustomSlug = rows.find(({ slug }) =>
    workspaceLabs.some((customLab) => customLab.slug === slug),
  )?.slug;
  const margin = ' '.repeat(SLUG_COLUMNS + 2);
  return rows.flatMap((row) => {
    const mark = isFull(row) ? '✓' : row.started ? '>' : ' ';
    const [title = '', ...titleOverflow] = wrap(row.title, 78 - margin.length);
    const summary = wrap(row.summary, 78 - margin.length);
    const details = [`${formatProgress(row)}, ${formatHours(row.hours)}`];
    if (row.buildsOn.length > 0) details.push(`after ${row.buildsOn.join(', ')}`);
    return [
      ...(row.slug === outages[0]?.slug ? ['', 'Outages in miniature'] : []),
      ...(row.slug === firstCustomSlug ? ['', 'Labs of your own'] : []),
      `${mark} ${style.colours.bold(row.slug.padEnd(SLUG_COLUMNS))}${title}`,
      ...[...titleOverflow, ...summary].map((line) => margin + line),
      ...wrap(details.join('; '), 80 - margin.length).map((line) => margin + line),
    ];
  });
}

/** A table of what was achieved, for a CV or a portfolio. It proves nothing on its own. */
export async function formatProgressMarkdown(root: string): Promise<string[]> {
  const state = readState(root);
  const lines = ['# Distributed systems, built and broken', ''];
  lines.push('| Lab | Points | Parts | Explained |', '| --- | --- | --- | --- |');
  let isAllRetested = true;
  for (const entry of course) {
    const lab = state.labs[entry.slug] && (await loadOrWarn(entry));
    if (lab === undefined) continue;
    const standing = standingOf(root, lab, state);
    const { explain, references } = standing;
    isAllRetested &&= standing.isRetested;
    const base = references.length > 0 ? ` (on the reference ${references.join(' and ')})` : '';
    const completedParts = lab.parts.filter(({ id }) => isFull(standing.parts[id] as Score));
    const parts = completedParts.map(({ title }) => title).join(', ') || '–';
    const answers = explain ? `${explain.right} of ${explain.asked}` : '–';
    lines.push(`| ${lab.title}${base} | ${formatScore(standing)} | ${parts} | ${answers} |`);
  }
  if (lines.length === 4) lines.push('| nothing yet | | | |');
  return [
    ...lines,
    '',
    'Tested by Faultlab, with injected faults. `npx lab test <lab>` repeats each test.',
    ...(isAllRetested
      ? []
      : ['Where it says "not retested", the points are not known for the present code.']),
  ];
}
