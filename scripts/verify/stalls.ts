/**
 * Grades the reference of a lab on servers while the grader and its servers are paused again and
 * again, as a busy hypervisor pauses a virtual machine. Unlike load, that does not show in the load
 * average. A scenario may end undecided; one that fails is a bug in the lab. Linux only.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Verdict } from '../../grader/results/report.ts';
import { processTreeOf, signal } from '../../grader/servers/harness/machines/process-tree.ts';
import { verdictOf } from '../jobs/execute.ts';

/**
 * All are below the runner's `STALL_MS`. After a longer stall it never reports a run as failed.
 */
const STALLS_MS = [200, 1400, 300, 900, 500, 1900];
const BETWEEN_STALLS_MS = 1600;

/** Returns whether it was running. A process that the scenario has paused must not be resumed. */
function pause(pid: number): boolean {
  try {
    const isPaused = /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
    return !isPaused && process.kill(pid, 'SIGSTOP');
  } catch {
    return false; // The process has exited.
  }
}

export async function runWithStalls(slug: string, scenario: string | undefined): Promise<Verdict> {
  if (process.platform !== 'linux') {
    console.log(`this needs Linux, and runs on ${process.platform}`);
    return 'undecided';
  }
  const grading = execa({
    env: { FAULTLAB_BACKEND: 'local' },
    stdio: 'inherit',
    reject: false,
  })`npm run --silent verify -- ${slug}:reference ${scenario ? ['--scenario', scenario] : []}`;

  let pausedPids: number[] = [];
  /** Resumes the grader last, so that it cannot pause a server that this loop would then resume. */
  const resumeAll = () => {
    for (const pid of pausedPids.splice(0).reverse()) signal(pid, 'SIGCONT');
  };
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(130));
  process.on('exit', resumeAll);

  for (let i = 0; grading.pid !== undefined; i++) {
    if (await Promise.race([grading, sleep(BETWEEN_STALLS_MS)])) break;
    pausedPids = processTreeOf(grading.pid).filter(pause);
    await sleep(STALLS_MS[i % STALLS_MS.length]);
    resumeAll();
  }
  return verdictOf(await grading);
}
