/** Draws the task attempts of a run as bars over time. */
import type { Cluster } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf } from '../checks/attempts.ts';

/** The width of the bars. With a worker's name, a line fits into a panel of the HTML page. */
const COLUMNS = 52;

/**
 * Draws a line per worker. `m3───` is a run of map task 3 and `r0` one of reduce task 0. A run that
 * ends with `✗` was ended by a crash, and one with `…` has not ended.
 */
export function ganttChart(cluster: Cluster, fromMs: number): string[] {
  const attempts = attemptsOf(cluster).filter(({ toMs = cluster.nowMs }) => toMs >= fromMs);
  const untilMs = Math.max(cluster.nowMs, fromMs + 1);
  const columnOf = (ms: number) =>
    Math.max(0, Math.floor(((ms - fromMs) / (untilMs - fromMs)) * (COLUMNS - 1)));
  const lines = cluster.nodes
    .filter((node) => node.startsWith('w'))
    .map((worker) => {
      const cells: string[] = Array.from({ length: COLUMNS }, () => ' ');
      for (const { phase, task, fromMs, toMs, hasCrashed, ...run } of attempts) {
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
  const [from, until] = [formatSeconds(fromMs), formatSeconds(untilMs)];
  return [...lines, `     ${from}${until.padStart(COLUMNS - from.length)}`];
}
