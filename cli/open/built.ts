/** Code that does not build is a result for a page to show, not an error. */
import type { Built } from '../../grader/app/backend.ts';
import { SubmissionProblems } from '../../grader/submission/load.ts';

export async function unlessUnbuilt<Value>(run: () => Promise<Value>): Promise<Built<Value>> {
  try {
    return { kind: 'built', value: await run() };
  } catch (error) {
    if (error instanceof SubmissionProblems) return { kind: 'problems', problems: error.problems };
    throw error;
  }
}
