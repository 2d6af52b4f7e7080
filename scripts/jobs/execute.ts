/** Runs one job in a process group of its own, with its output in a log file. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { ROOT } from '../../grader/os/root.ts';
import { exitCodeOf, type Verdict } from '../../grader/results/report.ts';
import { signal } from '../../grader/servers/harness/machines/process-tree.ts';
import type { Job, JobResult } from './job.ts';

/** A job that runs this long has hung, and fails. It is generous, as cores may be shared. */
const HUNG_AFTER_MS = 80 * 60_000;

/**
 * Real servers have deadlines in real time, so jobs that only compute yield to them. Each job is a
 * session, and with autogrouping Linux shares the processor equally between sessions, whatever
 * `nice` says; see sched(7). Without privileges the kernel accepts only one change in 100 ms.
 */
const YIELD_TO_SERVERS = `renice -n 10 $$ >/dev/null
  for _ in 1 2 3; do echo 10 2>/dev/null >/proc/self/autogroup && break; sleep 0.1; done`;

/** Reads an exit code as `lab grade` means it. */
export function verdictOf({ exitCode }: { exitCode?: number | undefined }): Verdict {
  if (exitCode === 0) return 'passed';
  return exitCode === exitCodeOf({ verdict: 'undecided' }) ? 'undecided' : 'failed';
}

export async function executeJob(job: Job, logFile: string): Promise<JobResult> {
  mkdirSync(dirname(logFile), { recursive: true });
  writeFileSync(logFile, '');
  const script = ['exec >>"$0" 2>&1', job.lane === 'cpu' ? YIELD_TO_SERVERS : '', job.command];
  const child = execa('bash', ['-c', script.join('\n'), logFile], {
    cwd: ROOT,
    stdio: 'ignore',
    detached: true,
    reject: false,
    timeout: HUNG_AFTER_MS,
  });
  const killGroup = () => child.pid !== undefined && signal(-child.pid, 'SIGKILL');
  process.on('exit', killGroup);
  const result = await child;
  process.off('exit', killGroup);
  if (result.timedOut) killGroup();
  const log = stripVTControlCharacters(readFileSync(logFile, 'utf8')).trimEnd();
  return {
    job,
    verdict: verdictOf(result),
    seconds: Math.round(result.durationMs / 1000),
    output: result.timedOut ? `${log}\nIt hung, and was ended.` : log,
  };
}
