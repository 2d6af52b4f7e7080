/** The assignments of `course.yml` as a student sees them: deadlines, and points so far. */
import { loadCourse } from '../../grader/lab/course-file.ts';
import { describeOwnPolicy, formatDue } from '../../grader/lab/course-text.ts';
import { loadAssignments } from '../../grader/lab/load.ts';
import { roundPoints } from '../../grader/results/points.ts';
import { wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatScore, isFull, standingOf } from './standing.ts';
import { readState } from './state.ts';

export type AssignmentRow = Awaited<ReturnType<typeof loadAssignmentRows>>[number];

/** In the order of their deadlines; none without a course. */
export async function loadAssignmentRows(root: string) {
  const state = readState(root);
  const timezone = (await loadCourse())?.timezone;
  const rows = (await loadAssignments()).map(({ assignment, lab }) => ({
    name: assignment.name,
    lab,
    due: assignment.due,
    dueText: formatDue(assignment, timezone),
    score: standingOf(root, lab, state),
    gradingPoints: roundPoints(assignment.hiddenPoints + (assignment.questions ?? 0)),
  }));
  return rows.toSorted((a, b) => (a.due ?? 'never').localeCompare(b.due ?? 'never'));
}

export function formatAssignments(rows: readonly AssignmentRow[], { style }: Ui): string[] {
  const cells = rows.map(({ name, lab, dueText, score, gradingPoints }) => [
    name,
    `${lab.slug} ${lab.parts.map(({ id }) => id).join('')}`,
    formatScore(score, gradingPoints > 0 ? ` +${gradingPoints}` : ''),
    dueText,
  ]);
  const table = [['Assignment', 'Lab and parts', 'Points', 'Due'], ...cells];
  const widthOf = (column: number) => Math.max(...table.map((row) => row[column]?.length ?? 0));
  const [header = '', ...lines] = table.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd(),
  );
  return [
    `  ${style.colours.bold(header)}`,
    ...rows.map(({ score }, i) => `${isFull(score) ? '✓' : ' '} ${lines[i]}`),
    ...(rows.some((row) => row.gradingPoints > 0)
      ? ['', 'Only the grading gives the points after +, for hidden scenarios or a quiz.']
      : []),
  ];
}

/** The name of the course, its assignments, and what late work costs. */
export async function formatCourse(root: string, ui: Ui): Promise<string[]> {
  const course = await loadCourse();
  if (course === undefined) return [];
  const { percentPerDay, percentMax, graceHours, days } = course.late;
  const sentences = [
    percentPerDay > 0 && `Late work loses ${percentPerDay}% a day, at most ${percentMax}%.`,
    graceHours > 0 && `Up to ${graceHours} h late cost nothing.`,
    days > 0 && `Free late days for the term: ${days}. They go where they save the most points.`,
    ...course.assignments.map((assignment) => describeOwnPolicy(course, assignment)),
  ].filter(Boolean);
  const rows = await loadAssignmentRows(root);
  const hasPolicy = sentences.length > 0 && rows.some(({ due }) => due);
  return [
    ...(course.name ? [ui.style.colours.bold(course.name), ''] : []),
    ...formatAssignments(rows, ui),
    ...(hasPolicy ? ['', ...wrap(sentences.join(' '), 80)] : []),
  ];
}
