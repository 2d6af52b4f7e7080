/** Warns of results whose marks are not comparable, because they were graded differently. */
import { groupBy } from '../../grader/course/group-by.ts';
import type { GradingInputs, ResultLine } from '../../grader/course/results.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import type { Ui } from '../terminal/ui.ts';
import { isSeedSetId } from './options.ts';

export function warnOfMixedConditions(ui: Ui, results: readonly ResultLine[]): void {
  const gradedResults = results.filter(
    ({ report, conditions }) => report && conditions.files !== '',
  );
  const differences = [...groupBy(gradedResults, ({ lab }) => [lab])].flatMap(([lab, labResults]) =>
    CONDITIONS.flatMap((describe) => {
      const groups = groupBy(labResults, ({ conditions }) => [describe(conditions)]);
      if (groups.size === 1) return [];
      return [...groups].map(([condition, group]) => {
        const students = abbreviateList(group.map(({ student }) => student));
        return `  ${sanitizeLine(`${lab} with ${condition}: ${students}`)}`;
      });
    }),
  );
  if (differences.length === 0) return;
  const { bold, yellow } = ui.style.colours;
  ui.err(
    '',
    bold(yellow('Warning: the shards were graded differently, so the marks are not comparable.')),
    ...differences,
    '  do: grade all shards with one version and the same options, and merge again',
  );
}

/** Describes each condition that marks depend on. */
const CONDITIONS: readonly ((conditions: GradingInputs) => string)[] = [
  ({ seeds }) => (isSeedSetId(seeds) ? `seed set ${seeds.slice(0, 12)}` : `seeds ${seeds}`),
  ({ grader }) => `grader ${grader}`,
  ({ references }) => (references ? `reference ${references.join(',')}` : 'no reference'),
];
