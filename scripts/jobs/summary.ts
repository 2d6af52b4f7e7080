/** The end of a run of jobs. Failures come last, because a viewer may show only the end of a log. */
import type { FinalResult } from './schedule.ts';

const TAIL_CHARACTERS = 4000;

/** The end of an output may show only the last of the tests that Vitest reports as failed. */
const failedTestsIn = (output: string) => [...new Set(output.match(/(?<=^ FAIL {2}).+/gm))];

export function summarize(results: readonly FinalResult[]): string[] {
  const passed = results.filter(({ verdict }) => verdict === 'passed');
  const failed = results.filter(({ verdict }) => verdict !== 'passed');
  return [
    ...passed.flatMap(({ job, wasRetried }) =>
      wasRetried ? `Passed only when it ran again, alone: ${job.name}` : [],
    ),
    ...failed.flatMap(({ job, output }) => [`== ${job.name}`, output.slice(-TAIL_CHARACTERS), '']),
    ...failed.flatMap(({ output }) => failedTestsIn(output).map((name) => `Failed test: ${name}`)),
    ...(failed.length > 0 ? ['To repeat what failed:'] : []),
    ...failed.map(({ job }) => `  ${job.command}`),
    `${passed.length} passed, ${failed.length} failed`,
  ];
}
