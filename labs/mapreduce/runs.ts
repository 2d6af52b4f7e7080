/**
 * Which function ran on which worker, and when. `jobs.ts` reports it; here it is recorded, and drawn as bars over
 * time.
 */
import type { Cluster, Invariant, InvariantContext, NodeId } from 'faultlab';
import { s } from '../kit/words.ts';
import type { Phase, Run } from './contract.ts';

export interface Ran extends Run {
  readonly worker: NodeId;
  readonly fromMs: number;
  /** Absent while it runs, and for ever when its worker has crashed. */
  toMs?: number;
  hasCrashed?: true;
}

export const nameOf = ({ phase, task }: Pick<Run, 'phase' | 'task'>) => `${phase} ${task}`;

/** All runs so far, in the order in which they began. */
export const runsOf = (at: Cluster | InvariantContext): Ran[] => at.state('runs', () => []);

export const hasEnded = ({ toMs }: Ran) => toMs !== undefined;

/** The tasks of one phase of a job that have been run to the end, on whichever worker. */
export function endedTasks(runs: readonly Ran[], job: string, phase: Phase): Set<number> {
  const ended = runs.filter((run) => run.job === job && run.phase === phase && hasEnded(run));
  return new Set(ended.map(({ task }) => task));
}

/** Keeps the record. */
export function recorder(): Invariant {
  return {
    name: 'runs',
    onEmit(worker, name, value, watch) {
      const runs = runsOf(watch);
      const { job, phase, task } = (value ?? {}) as Run;
      if (name === 'begins') runs.push({ job, phase, task, worker, fromMs: watch.nowMs });
      if (name !== 'ends') return;
      const isIt = (run: Ran) =>
        run.worker === worker && run.job === job && run.phase === phase && run.task === task;
      const run = runs.find((one) => isIt(one) && !hasEnded(one) && !one.hasCrashed);
      if (run) run.toMs = watch.nowMs;
    },
    onCrash(worker, watch) {
      for (const run of runsOf(watch))
        if (run.worker === worker && !hasEnded(run)) run.hasCrashed = true;
    },
  };
}

/** What fits beside the name of a worker in the panel of a page. */
const COLUMNS = 52;

/**
 * A line for each worker. `m3───` is a run of map task 3 and `r0` one of reduce task 0. A run that ends with `✗` was
 * ended by a crash, and one with `…` has not ended.
 */
export function bars(cluster: Cluster, fromMs: number): string[] {
  const runs = runsOf(cluster).filter(({ toMs = cluster.nowMs }) => toMs >= fromMs);
  const untilMs = Math.max(cluster.nowMs, fromMs + 1);
  const columnOf = (ms: number) =>
    Math.max(0, Math.floor(((ms - fromMs) / (untilMs - fromMs)) * (COLUMNS - 1)));
  const lines = cluster.nodes
    .filter((node) => node.startsWith('w'))
    .map((worker) => {
      const cells: string[] = Array.from({ length: COLUMNS }, () => ' ');
      for (const { phase, task, fromMs, toMs, hasCrashed, ...run } of runs) {
        if (run.worker !== worker) continue;
        const [from, to] = [columnOf(fromMs), columnOf(toMs ?? cluster.nowMs)];
        const end = toMs !== undefined ? '' : hasCrashed ? '✗' : '…';
        const length = Math.max(1, to - from - 1);
        const bar = `${phase.charAt(0)}${task}`.padEnd(length, '─').slice(0, length) + end;
        [...bar].forEach((cell, i) => {
          if (from + i < COLUMNS) cells[from + i] = cell;
        });
      }
      return `${worker.padEnd(5)}${cells.join('').trimEnd()}`;
    });
  const [from, until] = [s(fromMs), s(untilMs)];
  return [...lines, `     ${from}${until.padStart(COLUMNS - from.length)}`];
}
