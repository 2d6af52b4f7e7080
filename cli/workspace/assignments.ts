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
  const pad = (cells: readonly string[]) =>
    cells
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd();
  // A row that is too wide has its deadline below it, or else all but its name.
  const fitCount =
    [4, 3].find((count) => table.every((row) => pad(row.slice(0, count)).length <= 78)) ?? 1;
  const [header = [], ...rows] = table.map((row) => {
    const rest = row.slice(fitCount).filter(Boolean).join('  ');
    return [
      pad(row.slice(0, fitCount)),
      ...(rest ? wrap(rest, 74).map((line) => `      ${line}`) : []),
    ];
  });
  return [
    `  ${style.colours.bold(header[0] ?? '')}`,
    ...rows.flatMap(([first, ...rest], i) => [
      `${tasks[i]?.status === 'done' ? '✓' : ' '} ${first}`,
      ...rest,
    ]),
    ...(tasks.some(({ assignment }) => assignment?.gradingPoints) ? ['', GRADING_POINTS_NOTE] : []),
  ];
}

/** The name of the course, its assignments, and what late work costs. */
export const formatCourse = ({ name, assignments, latePolicy }: Progress, ui: Ui): string[] => [
  ...(name ? [...wrap(name, 80).map(ui.style.colours.bold), ''] : []),
  ...formatAssignments(assignments, ui),
  ...(latePolicy ? ['', ...wrap(latePolicy, 80)] : []),
];
