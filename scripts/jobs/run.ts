/** Runs a list of jobs for a person or a CI log: a line for each as it ends, then a summary. */
import { join } from 'node:path';
import { ROOT } from '../../grader/os/root.ts';
import { executeJob } from './execute.ts';
import type { Job } from './job.ts';
import { runJobs } from './schedule.ts';
import { summarize } from './summary.ts';

const LOG_FOLDER = '.lab/logs';

/** Sets the exit code: 0 only if every job has passed. */
export async function runAndReport(jobs: readonly Job[]): Promise<void> {
  // Exiting ends the jobs, which a signal to this process does not reach.
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(130));
  console.log(`${jobs.length} jobs. Their output goes to ${LOG_FOLDER}/`);
  const results = await runJobs(jobs, async (job, attempt) => {
    const name = `${job.name}${attempt === 1 ? '' : ' again'}`;
    console.log(`${'started'.padEnd(18)}${name}`);
    const logFile = join(ROOT, LOG_FOLDER, `${name.replaceAll(/\W+/g, '-')}.log`);
    const result = await executeJob(job, logFile);
    console.log(`${result.verdict.padEnd(9)}${`${result.seconds} s`.padStart(7)}  ${name}`);
    return result;
  });
  console.log(`\nIn all: ${(performance.now() / 60_000).toFixed(1)} minutes`);
  console.log(summarize(results).join('\n'));
  process.exitCode = results.every(({ verdict }) => verdict === 'passed') ? 0 : 1;
}
