/** Finds the submissions in a folder or zip file. Student mistakes are returned, not thrown. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { statDownload } from '../../grader/course/download.ts';
import { loadAllLabs } from '../../grader/lab/catalog.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { BuildProblem } from '../../grader/results/report.ts';
import { sanitizeLine, sanitizeProblem } from '../../grader/results/sanitize.ts';
import {
  describeSubmissionError,
  guessLab,
  type SubmissionError,
} from '../../grader/submission/errors.ts';
import type { Submission } from '../../grader/submission/find.ts';
import { openSubmissions } from '../../grader/submission/open.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

export type SubmissionLookup =
  | { readonly type: 'submissions'; readonly submissions: readonly Submission[] }
  | {
      readonly type: 'problem';
      readonly kind: SubmissionError['type'] | 'not-started';
      readonly lab: Lab;
      /**
       * Whether `lab` is a fallback (the first of the course), because the intended lab is unknown.
       */
      readonly isFallback: boolean;
      readonly problem: BuildProblem;
    };

/**
 * `path` is a submission or a container of submissions, such as `work/`, a repository or a zip
 * file.
 *
 * @param scratch an empty folder, which must last as long as the submissions are used
 * @throws {UsageError} if there is no such path, or if the lab is ambiguous without `--lab`
 */
export async function lookUpSubmissions(
  path: string,
  { lab: slug, scratch }: { lab?: string | undefined; scratch: string },
): Promise<SubmissionLookup> {
  if (statDownload(path) === undefined) {
    const name = JSON.stringify(sanitizeLine(displayPath(resolve(path))));
    const problem = `${name} is ${existsSync(path) ? 'a file' : 'missing'}`;
    throw new UsageError({
      problem,
      advice: 'give the folder of a submission, or a zip file of it',
    });
  }
  const requestedLab = slug === undefined ? undefined : await findLab(slug).load();
  const { labs, errors } = await loadAllLabs();
  const search = await openSubmissions(path, { labs, requestedLab, scratch });
  // The submission may be for the lab that does not load, and must not earn 0 for that.
  if (errors[0] && requestedLab === undefined && search.type === 'none') throw errors[0];
  if (search.type === 'found') return { type: 'submissions', submissions: search.submissions };
  if (search.type === 'ambiguous') {
    const location = search.folder === '.' ? 'the submission' : sanitizeLine(search.folder);
    const problem = `${location} could belong to several labs: ${search.labs.join(', ')}`;
    throw new UsageError({
      problem,
      advice: `say which with --lab, such as --lab ${search.labs[0]}`,
    });
  }
  const intendedLab = requestedLab ?? guessLab(search, labs);
  const lab = intendedLab ?? labs[0];
  if (lab === undefined)
    throw new UsageError({ problem: 'this course has no lab', advice: 'lab list' });
  const context = { lab, isFallback: intendedLab === undefined };
  const problem = sanitizeProblem(describeSubmissionError(search, context));
  const kind = search.type === 'none' && search.isWorkspace ? 'not-started' : search.type;
  return { type: 'problem', kind, ...context, problem };
}
