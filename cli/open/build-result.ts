/** Code that does not build is a result for a page to show, not an error. */
import type { BuildResult } from '../../grader/app/backend.ts';
import { SubmissionProblems } from '../../grader/submission/load.ts';

export async function catchBuildProblems<Value>(
  run: () => Promise<Value>,
): Promise<BuildResult<Value>> {
  try {
    return { kind: 'built', value: await run() };
  } catch (error) {
    if (error instanceof SubmissionProblems) return { kind: 'problems', problems: error.problems };
    throw error;
  }
}
