/** The table of a whole term: a row for each student, and a column for each graded assignment. */
import { formatCsv } from '../report/formats/csv.ts';
import { roundPoints } from '../results/points.ts';
import { compareNames } from './statistics.ts';
import { maxPointsOf, type TermMarks } from './term.ts';
import type { Term } from './term-inputs.ts';

export const TOTALS_FILE = 'totals.csv';

/**
 * A pending mark leaves the total empty. A student whom a roster lacks has 0 points there.
 * @param outdated the assignments whose marks are all pending
 */
export function totalsCsv(term: Term, { totals }: TermMarks, outdated: readonly string[]): string {
  const columns = term.assignments.map((work) => ({
    name: work.name,
    maxPoints: maxPointsOf(work),
  }));
  const hasLateDays = totals.some(({ lateDays: { used, left } }) => used + left > 0);
  const rows = totals
    .toSorted((a, b) => compareNames(a.person.name, b.person.name))
    .map(({ person, marks, lateDays }) => {
      const cells = columns.map(({ name }) =>
        outdated.includes(name) ? undefined : marks.has(name) ? marks.get(name) : 0,
      );
      const sumOf = (numbers: readonly unknown[]) =>
        roundPoints(numbers.filter((n) => typeof n === 'number').reduce((a, b) => a + b, 0));
      return [
        person.name,
        [...person.rows.values()].findLast(({ fullName }) => fullName)?.fullName ?? '',
        ...cells.map((cell) => (cell === 'excused' ? 'EX' : (cell ?? ''))),
        cells.includes(undefined) ? '' : sumOf(cells),
        sumOf(columns.map(({ maxPoints }, i) => cells[i] !== 'excused' && maxPoints)),
        ...(hasLateDays ? [lateDays.used, lateDays.left] : []),
      ];
    });
  const header = ['student', 'name', ...columns.map(({ name }) => name), 'total', 'out_of'];
  return formatCsv([
    [...header, ...(hasLateDays ? ['late_days_used', 'late_days_left'] : [])],
    ...rows,
  ]);
}
