/** Formats the tracks with the student's progress. */
import {
  countDone,
  hasAllParts,
  type Progress,
  type TrackProgress,
} from '../../grader/progress/progress.ts';
import { formatHours } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { Ui } from '../terminal/ui.ts';

/** One line for each track. `>` marks the one that the student follows. */
export function formatTrackOverview({ tracks, track }: Progress, { style }: Ui): string[] {
  return tracks.map(({ name, summary, hours, tasks }) => {
    const prefix = `${name === track?.name ? '>' : ' '} ${style.colours.bold(name.padEnd(12))}`;
    const done = countDone(tasks) === 0 ? '' : `${countDone(tasks)}/${tasks.length}`;
    return `${prefix}${summary.padEnd(44)}${formatHours(hours).padStart(14)}${done.padStart(7)}`.trimEnd();
  });
}

/** One line for each step of a track. */
export function formatTrack(track: TrackProgress, { style }: Ui): string[] {
  const rows = track.tasks.map((task) => {
    const ids = hasAllParts(task) ? '' : ` ${task.parts.map(({ id }) => id).join(',')}`;
    const title = truncate(task.lab.title, 40);
    const hours = formatHours(task.hours).padStart(13);
    const name = style.colours.bold((task.name + ids).padEnd(24));
    return `${task.status === 'done' ? '✓' : ' '} ${name}${title.padEnd(40)}${hours}`;
  });
  return [`Track ${track.name}: ${track.summary} (${formatHours(track.hours)})`, '', ...rows];
}
