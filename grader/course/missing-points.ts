/** Explains to the instructor, in one line, why a student lacks points or has no mark. */

import { partsWithUndecidedQuestions } from '../grading/assemble.ts';
import { redactResult } from '../report/detail.ts';
import { describeProblem } from '../report/formats/format.ts';
import { type Report, scenariosIn } from '../results/report.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import { abbreviateList } from '../submission/abbreviate.ts';
import type { ResultLine } from './results.ts';

/** Returns '' if there is nothing to explain: the submission has earned all points. */
export function describeMissingPoints({ report, trouble: errorMessage }: ResultLine): string {
  if (report === undefined) return flattenUsageMessage(errorMessage ?? 'not graded');
  const [problem] = report.problems;
  if (problem) return describeProblem({ problems: [{ ...problem, advice: '' }] }) ?? '';
  return report.verdict === 'passed' ? '' : sanitizeLine(describeFailures(report));
}

/**
 * Puts the message of a UsageError on one line. It has to be parsed, because `results.jsonl` stores
 * only the formatted message, with `allowed:` and `do:` on lines of their own.
 */
export function flattenUsageMessage(message: string): string {
  const [, problem = message, allowed, advice] =
    /^(.*?)(?:\n\s*allowed: (.*?))?(?:\n\s*do: (.*))?$/s.exec(message) ?? [];
  const adviceSuffix = advice === undefined ? '' : `; ${advice}`;
  // The allowed values come last, because the list may be long enough to be truncated.
  return sanitizeLine(
    `${problem}${adviceSuffix}${allowed === undefined ? '' : `: ${allowed}`}`,
    240,
  );
}

/** Names the scenarios that did not pass and the first broken rule, but no hidden seed. */
function describeFailures(report: Report): string {
  const scenariosWithVerdict = (expectedVerdict: string) =>
    scenariosIn(report).filter(({ verdict }) => verdict === expectedVerdict);
  const idsOf = (results: readonly { id: string }[]) => abbreviateList(results.map(({ id }) => id));
  const [undecided, failed] = [scenariosWithVerdict('undecided'), scenariosWithVerdict('failed')];
  if (undecided.length > 0) {
    return `${idsOf(undecided)} could not be decided, through no fault of the student`;
  }
  const parts = partsWithUndecidedQuestions(report);
  if (parts.length > 0) {
    return `the questions of part ${idsOf(parts)} could not be decided, through no fault of the student`;
  }
  const [firstFailure] = failed;
  if (firstFailure === undefined) return 'questions are open or wrong';
  const { withheld: redactedFailure, title } = redactResult(firstFailure, 'rule');
  return `${idsOf(failed)} failed: ${redactedFailure?.rule ?? redactedFailure?.kind ?? title}`;
}
