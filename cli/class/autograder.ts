/** The policy for late work that `lab pack` puts into an autograder, and that `lab grade` applies there. */
import { dirname, join, resolve } from 'node:path';
import {
  type AutograderPolicy,
  autograderPolicyOf,
  autograderPolicySchema,
  markOnGradescope,
  submissionMetadataSchema,
} from '../../grader/course/autograder-policy.ts';
import { rulesOf } from '../../grader/course/works.ts';
import type { Assignment, CourseFile } from '../../grader/lab/course-schema.ts';
import { withNotes } from '../../grader/report/formats/format.ts';
import type { Report } from '../../grader/results/report.ts';
import { UsageError } from '../terminal/errors.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';
import { readKeyFile } from './key-folder.ts';
import { OpenTerm } from './term.ts';

/** Undefined without a deadline. @param root the folder with the grades of the term */
export async function packLatePolicy(
  course: CourseFile,
  work: Assignment,
  root: string,
): Promise<AutograderPolicy | undefined> {
  const rules = rulesOf(course, work);
  if (rules === undefined) return undefined;
  const term = await OpenTerm.open({ place: { course, work, root, typed: {} } });
  const ungraded = term.missing.map(({ name }) => name);
  return withUsageErrors(async () => autograderPolicyOf(term.with(), work.name, rules, ungraded));
}

/**
 * Returns a function that marks a report. Gradescope puts its metadata beside the submission.
 * @throws {UsageError}
 */
export function openLatePolicy(file: string, submission: string) {
  const advice = 'make the autograder again with lab pack';
  const policy = readKeyFile(file, autograderPolicySchema, advice);
  if (policy === undefined) throw new UsageError({ problem: `there is no ${file}`, advice });
  const metadataFile = join(dirname(resolve(submission)), 'submission_metadata.json');
  const metadata = readKeyFile(
    metadataFile,
    submissionMetadataSchema,
    'grade the download with lab batch',
  );
  return (report: Report): { report: Report; score?: number | undefined } => {
    const { notes, ...score } = metadata
      ? markOnGradescope(report, policy, metadata)
      : {
          notes: ['Nothing is deducted for lateness, as the time of this submission is not known.'],
        };
    return { ...score, report: withNotes(report, [...notes, ...(report.notes ?? [])]) };
  };
}
