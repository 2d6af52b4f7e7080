/** Crashes the coordinator, and checks that it has kept the work that was finished. */

import { formatSeconds } from '../../kit/format.ts';
import { COORDINATOR } from '../contract.ts';
import { attemptsOf, attemptsOfTask, formatTask, type TaskAttempt } from './attempts.ts';
import { clauses } from './clauses.ts';
import { ganttChart } from './gantt-chart.ts';
import { DURABLE_AFTER_MS } from './limits.ts';
import { findJob } from './submitted-jobs.ts';
import type { MapReduceCluster } from './types.ts';
import { workersOf } from './workers.ts';

/** An attempt that begins this soon after a boot may follow an assignment from before the crash. */
const STALE_ASSIGNMENT_MS = 100;
/** How long a crash waits for the coordinator's next write. A diskless one never writes. */
const WRITE_WAIT_MS = 300;
/** No disk operation ends this soon after a boot. */
const BEFORE_FIRST_READ_MS = 0.01;

export class CoordinatorCrashes {
  readonly #cluster: MapReduceCluster;
  /** The attempts whose tasks must not run again, each with the crash that it must survive. */
  readonly #finishedAttempts: { readonly attempt: TaskAttempt; readonly crashedMs: number }[] = [];
  /** Attempts begun before this time belong to an earlier incarnation, and may be refused. */
  #assignmentsFromMs = 0;

  constructor(cluster: MapReduceCluster) {
    this.#cluster = cluster;
  }

  /** Crashes the coordinator, and restarts it after `downMs`. */
  crash(downMs: number): void {
    const cluster = this.#cluster;
    cluster.crash(COORDINATOR);
    const crashedMs = cluster.nowMs;
    for (const attempt of attemptsOf(cluster)) {
      const { startMs, endMs = crashedMs } = attempt;
      if (startMs >= this.#assignmentsFromMs && endMs < crashedMs - DURABLE_AFTER_MS)
        this.#finishedAttempts.push({ attempt, crashedMs });
    }
    cluster.run(downMs);
    cluster.restart(COORDINATOR);
    this.#assignmentsFromMs = cluster.nowMs + STALE_ASSIGNMENT_MS;
  }

  /** Like {@link crash}, but tears the coordinator's next write. */
  crashInWrite(downMs: number): void {
    const cluster = this.#cluster;
    cluster.setCrashMode(COORDINATOR, 'torn');
    cluster.crashAt(COORDINATOR, 'write', 1);
    cluster.runUntil(() => !cluster.isUp(COORDINATOR), WRITE_WAIT_MS);
    cluster.disarm(COORDINATOR);
    this.crash(downMs);
  }

  /** Like {@link crash}, but what the workers send meanwhile arrives just after the boot. */
  crashAndDelayMessages(downMs: number, { afterBootMs = BEFORE_FIRST_READ_MS } = {}): void {
    const cluster = this.#cluster;
    cluster.hold({ from: workersOf(cluster), to: COORDINATOR }, { forMs: downMs + afterBootMs });
    this.crash(downMs);
  }

  expectNoReruns(): void {
    const cluster = this.#cluster;
    for (const { attempt, crashedMs } of this.#finishedAttempts) {
      const rerun = attemptsOfTask(cluster, attempt).find(({ startMs }) => startMs > crashedMs);
      if (rerun === undefined) continue;
      cluster.violate(
        clauses.runAgain,
        `${formatTask(rerun)} of ${rerun.job} had been run to the end before ${COORDINATOR} crashed at ${formatSeconds(crashedMs)}, and began again on ${rerun.worker} at ${formatSeconds(rerun.startMs)}`,
        { diagram: ganttChart(cluster, findJob(cluster, rerun.job)?.submittedMs ?? 0) },
      );
    }
  }
}
