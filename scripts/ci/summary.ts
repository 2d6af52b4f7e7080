/**
 * The summary at the end of a CI run: each suite that is still due, each failure, and the count.
 * Failures come last, because a viewer may show only the end of a log.
 */
import { wrap } from '../../grader/results/text.ts';
import type { JobResult } from './job.ts';

export const formatResult = ({ job, status, seconds }: JobResult): string =>
  `${(status === 'failed' ? 'FAILED' : status).padEnd(11)} ${`${seconds} s`.padStart(6)}  ${job.name}`;

/** @param unfinishedSuites the names of the due suites that got no verdict in this run */
export function summarize(
  results: readonly JobResult[],
  unfinishedSuites: readonly string[],
): { lines: string[]; exitCode: 0 | 1 } {
  const passed = results.filter(({ status }) => status === 'passed');
  const failed = results.filter(({ status }) => status === 'failed');
  const lines = [
    '',
    ...passed
      .filter(({ wasRetried }) => wasRetried)
      .map(({ job }) =>
        job.lane === 'exclusive'
          ? `Undecided, and passed on a retry: ${job.name}`
          : `Failed beside other jobs, and passed alone: ${job.name}`,
      ),
    ...formatDueSuites(unfinishedSuites),
    ...failed.flatMap(({ job, outputTail }) => ['', `== ${job.name} failed`, outputTail]),
    ...(failed.length > 0 ? ['', 'To repeat what failed:'] : []),
    ...failed.map(({ job }) => `  ${job.command}`),
    ...failed.flatMap(({ failedTests = [] }) => failedTests.map((name) => `Failed test: ${name}`)),
    `${passed.length} passed, ${failed.length} failed`,
  ];
  return { lines, exitCode: failed.length > 0 ? 1 : 0 };
}

function formatDueSuites(names: readonly string[]): string[] {
  if (names.length === 0) return ['No deep suite was left out.'];
  return [
    `Due, and not run to the end (${names.length}):`,
    ...wrap(names.join(' '), 78).map((line) => `  ${line}`),
    'To run and record them: npm run ci -- --due',
  ];
}
