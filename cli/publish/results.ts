/** Grades the present code for a site: only open scenarios, with the public seeds of `lab test`. */
import { type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { LanguageUnavailableError, languageOf } from '../../grader/lab/language.ts';
import { scenariosIn } from '../../grader/results/report.ts';
import { gradeAndPrint } from '../grading/print.ts';
import type { Ui } from '../terminal/ui.ts';
import { courseReferences, referenceFoldersOf } from '../workspace/select.ts';
import { hashSources } from '../workspace/source-hashes.ts';
import { readState } from '../workspace/state.ts';
import { workFolder } from '../workspace/workspace.ts';
import { readFigures } from './figures.ts';

export type LabResult = Exclude<Awaited<ReturnType<typeof gradeAfresh>>, void>;

export const countPassed = (results: readonly { readonly verdict: string }[]): number =>
  results.filter(({ verdict }) => verdict === 'passed').length;

/** Tells the outcome in a sentence, and returns nothing if the site should not show the lab. */
export async function gradeAfresh(ui: Ui, root: string, lab: Lab, tell: (text: string) => void) {
  const submission = workFolder(root, lab.slug);
  if (languageOf(lab, submission) === undefined) return tell(`left out, as it has no ${lab.entry}`);
  const reference = readState(root).labs[lab.slug]?.reference ?? (await courseReferences(lab));
  const uses = referenceFoldersOf(lab, reference);
  const only = scenariosOf(lab).flatMap(({ id, hidden }) => (hidden ? [] : id));
  const effort = {
    seeds: { mode: 'test' },
    firstFailureOnly: { passedBefore: [] },
    shrinkBudget: 0,
  } as const;
  const options = { submission, uses, only, ...effort };
  const report = await gradeAndPrint(ui, lab, options, { silent: true }).catch((error) => {
    if (!(error instanceof LanguageUnavailableError)) throw error;
  });
  if (!report || report.isIncomplete) return tell('cannot be graded here; lab test says why');
  const passed = countPassed(scenariosIn(report));
  if (passed === 0) return tell('left out, as it passes no scenario');
  const figures = readFigures(submission);
  const isStale = figures !== undefined && figures.code !== hashSources(lab, options);
  const remark = isStale ? '; its figures are of older code, so run lab bench again' : '';
  tell(`passes ${passed} of ${only.length} scenarios${remark}`);
  return { lab, report, references: Object.keys(uses), figures: isStale ? undefined : figures };
}
