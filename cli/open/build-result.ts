/** Converts a submission's build errors into a result that the page can show. */
import type { BuildResult } from '../../grader/app/backend.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';

export async function catchBuildProblems<Value>(
  run: () => Promise<Value>,
): Promise<BuildResult<Value>> {
  try {
    return { kind: 'built', value: await run() };
  } catch (error) {
    if (error instanceof SubmissionBuildError)
      return { kind: 'problems', problems: error.problems };
    throw error;
  }
}
