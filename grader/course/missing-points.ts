/** Explains to the instructor, in one line, why a student has no points or an undecided result. */
import { withDetail } from '../report/detail.ts';
import type { Report } from '../results/report.ts';
import { sanitizeLine } from '../results/sanitize.ts';
import type { ResultLine } from './results.ts';

/** Returns '' if there is nothing to explain: the submission was graded and earned points. */
export function describeMissingPoints({ report, trouble }: ResultLine): string {
  if (report === undefined) return flattenUsageMessage(trouble ?? 'not graded');
  const [problem] = report.problems;
  if (problem) return sanitizeLine(`${problem.where}: ${problem.text}`);
  return report.earned === 0 || report.verdict === 'undecided'
    ? sanitizeLine(describeFirstFailure(report))
    : '';
}

/**
 * Puts the message of a UsageError on one line. It has to be parsed, because `results.jsonl` stores
 * only the formatted message, with `allowed:` and `do:` on lines of their own.
 */
export function flattenUsageMessage(message: string): string {
  const [, what = message, allowed, todo] =
    /^(.*?)(?:\n\s*allowed: (.*?))?(?:\n\s*do: (.*))?$/s.exec(message) ?? [];
  const advice = todo === undefined ? '' : `; ${todo}`;
  // The allowed values come last, because the list may be long enough to be truncated.
  return sanitizeLine(`${what}${advice}${allowed === undefined ? '' : `: ${allowed}`}`, 240);
}

/** Describes the first scenario that did not pass, without revealing hidden seeds. */
function describeFirstFailure(report: Report): string {
  const results = withDetail(report, 'rule').parts.flatMap(({ scenarios }) => scenarios);
  const wantedVerdict = report.verdict === 'undecided' ? 'undecided' : 'failed';
  const firstUnpassed = results.find(({ verdict }) => verdict === wantedVerdict);
  if (firstUnpassed === undefined) return 'nothing was run';
  if (wantedVerdict === 'undecided')
    return `${firstUnpassed.id} could not be decided, through no fault of the student`;
  return `${firstUnpassed.id} failed: ${firstUnpassed.withheld?.rule ?? firstUnpassed.withheld?.kind ?? firstUnpassed.title}`;
}
