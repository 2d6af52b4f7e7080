/** Draws the task attempts of a run as bars over time. */
import type { Cluster } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf, type TaskAttempt } from './attempts.ts';
import { workersOf } from './workers.ts';

/** The width of the bars. With a worker's name, a line fits into a panel of the HTML page. */
const COLUMNS = 52;

/**
 * Draws a line per worker. `m3───` is a run of map task 3 and `r0` one of reduce task 0. A run that
 * ends with `✗` was ended by a crash, and one with `…` has not ended.
 */
export function ganttChart(cluster: Cluster, fromMs: number): string[] {
  const endOf = ({ endMs, crashedMs }: TaskAttempt) => endMs ?? crashedMs ?? cluster.nowMs;
  const attempts = attemptsOf(cluster).filter((attempt) => endOf(attempt) >= fromMs);
  const untilMs = Math.max(cluster.nowMs, fromMs + 1);
  const columnOf = (ms: number) =>
    Math.max(0, Math.floor(((ms - fromMs) / (untilMs - fromMs)) * (COLUMNS - 1)));
  const lines = workersOf(cluster).map((worker) => {
    const cells: string[] = Array.from({ length: COLUMNS }, () => ' ');
    for (const attempt of attempts) {
      if (attempt.worker !== worker) continue;
      const { phase, task, startMs, endMs, crashedMs } = attempt;
      const [startColumn, endColumn] = [columnOf(startMs), columnOf(endOf(attempt))];
      const endMarker = endMs !== undefined ? '' : crashedMs !== undefined ? '✗' : '…';
      const length = Math.max(1, endColumn - startColumn - 1);
      const bar = `${phase.charAt(0)}${task}`.padEnd(length, '─').slice(0, length) + endMarker;
      [...bar].forEach((cell, i) => {
        if (startColumn + i < COLUMNS) cells[startColumn + i] = cell;
      });
    }
    return `${worker.padEnd(5)}${cells.join('').trimEnd()}`;
  });
  const [startLabel, endLabel] = [formatSeconds(fromMs), formatSeconds(untilMs)];
  return [...lines, `     ${startLabel}${endLabel.padStart(COLUMNS - startLabel.length)}`];
}
