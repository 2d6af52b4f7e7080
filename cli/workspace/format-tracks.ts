/** Formats the tracks with the student's progress. */
import {
  countDone,
  hasWholeParts,
  type Progress,
  stepStandingsOf,
  type Task,
  type TrackProgress,
} from '../../grader/progress/progress.ts';
import { describeScope, formatScore } from '../../grader/progress/text.ts';
import { formatHours, wrap } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { Ui } from '../terminal/ui.ts';

const COLUMNS = 80;
const NAME_COLUMNS = 22;

/** One line for each track. `>` marks the one that the student follows. */
export function formatTrackOverview({ tracks, track }: Progress, { style }: Ui): string[] {
  return tracks.map(({ name, summary, hours, tasks }) => {
    const prefix = `${name === track?.name ? '>' : ' '} ${style.colours.bold(name.padEnd(12))}`;
    const done = countDone(tasks) === 0 ? '' : `${countDone(tasks)}/${tasks.length}`;
    return `${prefix}${summary.padEnd(44)}${formatHours(hours).padStart(14)}${done.padStart(7)}`.trimEnd();
  });
}

/** The labs of a track with the steps that it names, and its ending. */
export function formatTrack(track: TrackProgress, ui: Ui): string[] {
  const { name, summary, hours, tasks, ending } = track;
  const rows = tasks.flatMap((task) => [
    formatTaskRow(task, ui),
    ...(hasWholeParts(task) ? [] : stepStandingsOf(task)).map(
      ({ title, status }) => `    ${markOf(status === 'done')} ${title}`,
    ),
  ]);
  if (ending) {
    const command = ui.style.colours.bold(`${ui.command} up ${ending.lab}`);
    rows.push(`${markOf(ending.isDone)} ${command}`, `      ${ending.summary}`);
  }
  return [...wrap(`Track ${name}: ${summary} (${formatHours(hours)})`, COLUMNS), '', ...rows];
}

/** A lab in one line: its points once it is begun, and until then its hours. */
export function formatTaskRow(task: Task, { style }: Ui, note = ''): string {
  const { name, lab, hours, status, isStarted, best } = task;
  // Beside a number of steps, a bare fraction would read as steps.
  const unit = hasWholeParts(task) ? '' : ' points';
  const figure = isStarted || best > 0 ? formatScore(task, unit) : formatHours(hours);
  const scope = describeScope(task);
  const label = name.padEnd(NAME_COLUMNS - 1);
  const room = COLUMNS - label.length - figure.length - 5;
  const fullTitle = scope ? `${scope}: ${lab.title}` : lab.title;
  const title = (truncate(fullTitle, room - note.length) + note).padEnd(room);
  const mark = status !== 'done' && isStarted ? '>' : markOf(status === 'done');
  return `${mark} ${style.colours.bold(label)} ${title}  ${figure}`;
}

const markOf = (isDone: boolean) => (isDone ? '✓' : ' ');
