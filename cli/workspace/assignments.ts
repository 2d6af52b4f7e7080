/** Formats the assignments of `course.yml` for a student: deadlines, and points so far. */
import type { Progress, Task } from '../../grader/progress/progress.ts';
import { formatScore, GRADING_POINTS_NOTE } from '../../grader/progress/text.ts';
import { wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';

export function formatAssignments(tasks: readonly Task[], { style }: Ui): string[] {
  const cells = tasks.map((task) => [
    task.name,
    `${task.lab.slug} ${task.parts.map(({ id }) => id).join('')}`,
    formatScore(task),
    task.assignment?.dueText ?? '',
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
    ...tasks.map(({ status }, i) => `${status === 'done' ? '✓' : ' '} ${lines[i]}`),
    ...(tasks.some(({ assignment }) => assignment?.gradingPoints) ? ['', GRADING_POINTS_NOTE] : []),
  ];
}

/** The name of the course, its assignments, and what late work costs. */
export const formatCourse = ({ name, assignments, latePolicy }: Progress, ui: Ui): string[] => [
  ...(name ? [ui.style.colours.bold(name), ''] : []),
  ...formatAssignments(assignments, ui),
  ...(latePolicy ? ['', ...wrap(latePolicy, 80)] : []),
];
