/** Runs one job in a process group of its own, with its output in a log file. */
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { exitCodeOf } from '../../grader/results/report.ts';
import type { Job, JobResult } from './job.ts';

/** A job that runs this long has hung: the slowest takes less than half of it. */
const JOB_TIMEOUT_MS = 60 * 60_000;
const TAIL_CHARACTERS = 4000;

export interface ExecuteOptions {
  readonly cwd: string;
  readonly logFolder: string;
  /** After this the job is killed, and is `out of time`. */
  readonly limitMs: number;
}

const runningGroups = new Set<number>();

/** Ends the jobs that are running, and their child processes. */
export function killRunningJobs(): void {
  for (const pid of runningGroups) killGroup(pid);
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has ended by itself.
  }
}

/** Vitest exits with 0 even if it skipped tests. */
const isIncomplete = (output: string) => /^Skipped long test: /m.test(output);

/**
 * Each job is a session. With autogrouping, Linux shares the processor equally between sessions,
 * and `nice` counts only within one; see sched(7). Other systems have no such file, and without
 * privileges the kernel accepts only one change in 100 ms.
 */
const reniceSession = (niceness: number) =>
  niceness === 0
    ? 'true'
    : `for _ in 1 2 3; do echo ${niceness} 2>/dev/null >/proc/self/autogroup && break; sleep 0.1; done`;

export async function executeJob(job: Job, options: ExecuteOptions): Promise<JobResult> {
  const { cwd, logFolder, limitMs } = options;
  mkdirSync(logFolder, { recursive: true });
  const logFile = join(logFolder, `${job.name.replaceAll(/\W+/g, '-')}.log`);
  // A retry must not erase the only evidence of a failure.
  if (existsSync(logFile)) renameSync(logFile, `${logFile}.1`);
  closeSync(openSync(logFile, 'w'));
  // Real servers have deadlines in real time, so they get the processor first.
  const niceness = job.lane === 'cpu' || job.lane === 'core' ? 10 : 0;
  const script = `exec >>"$0" 2>&1; ${reniceSession(niceness)}; ${job.command}`;
  const child = execa('nice', ['-n', `${niceness}`, 'bash', '-c', script, logFile], {
    cwd,
    stdio: 'ignore',
    detached: true,
    reject: false,
  });
  const { pid } = child;
  if (pid !== undefined) runningGroups.add(pid);
  let isKilled = false;
  const timer = setTimeout(
    () => {
      isKilled = true;
      if (pid !== undefined) killGroup(pid);
    },
    Math.min(limitMs, JOB_TIMEOUT_MS),
  );
  const { failed, exitCode, durationMs, shortMessage = '' } = await child;
  clearTimeout(timer);
  if (pid !== undefined) runningGroups.delete(pid);
  const output = stripVTControlCharacters(readFileSync(logFile, 'utf8')).trimEnd();
  const hasMissedDeadline = isKilled && limitMs < JOB_TIMEOUT_MS;
  const exitStatus = failed ? 'failed' : isIncomplete(output) ? 'incomplete' : 'passed';
  return {
    job,
    status: hasMissedDeadline ? 'out of time' : exitStatus,
    seconds: Math.round(durationMs / 1000),
    outputTail: (output || shortMessage).slice(-TAIL_CHARACTERS),
    isUndecided: exitCode === exitCodeOf({ verdict: 'undecided' }),
    failedTests: [...new Set(output.match(/(?<=^ FAIL {2}).+/gm))],
  };
}
