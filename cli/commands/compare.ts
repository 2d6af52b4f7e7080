/**
 * `lab compare <before> <after>`: shows how a change of the grader or the seeds affected the grades
 * of a class.
 */
import { compareResults, hasRegressions } from '../../grader/course/compare.ts';
import { loadGrading } from '../class/results-folder.ts';
import { defineCommand } from '../command.ts';

export const command = defineCommand({
  summary: 'compare two gradings of a class: whose mark has changed, and in which scenario',
  arguments: {
    before: { type: 'required', help: 'the --out folder of a batch' },
    after: { type: 'required' },
  },
  async run(ui, { before, after }) {
    const changes = compareResults(await loadGrading(before), await loadGrading(after));
    for (const { student, lab, before, after, marks, scenarios } of changes) {
      const points = `${before} → ${after}`;
      const change = marks ? `${marks.join(' → ')}  (points of the grader: ${points})` : points;
      ui.out(`${student}  ${lab}  ${change}`);
      ui.out(...scenarios.map((change) => `    ${change}`));
    }
    if (changes.length === 0) ui.out('No difference.');
    if (hasRegressions(changes)) return 1;
    return changes.some((change) => change.after === 'undecided') ? 3 : 0;
  },
});
