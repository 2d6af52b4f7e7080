/** Formats the tracks with the student's progress. */
import type { Track } from '../../grader/lab/syllabus.ts';
import {
  estimateHours,
  loadStepOverview,
  type StepOverview,
  tracks,
} from '../../grader/lab/tracks.ts';
import { formatHours } from '../../grader/results/text.ts';
import { truncate } from '../../grader/text/truncate.ts';
import type { Ui } from '../terminal/ui.ts';
import { unfinishedParts } from './next-step.ts';
import type { State } from './state.ts';

const isDone = (state: State, step: StepOverview) => unfinishedParts(state, step).length === 0;

/** One line for each track. `>` marks the one that the student follows. */
export function formatTrackOverview(state: State, { style }: Ui): Promise<string[]> {
  const lines = tracks.map(async ({ name, summary, steps }) => {
    const loadedSteps = await Promise.all(steps.map(loadStepOverview));
    const doneCount = loadedSteps.filter((step) => isDone(state, step)).length;
    const prefix = `${name === state.track ? '>' : ' '} ${style.colours.bold(name.padEnd(12))}`;
    const progress = doneCount === 0 ? '' : `${doneCount}/${steps.length}`;
    const hours = formatHours(estimateHours(loadedSteps)).padStart(14);
    return `${prefix}${summary.padEnd(44)}${hours}${progress.padStart(7)}`.trimEnd();
  });
  return Promise.all(lines);
}

/** One line for each step of a track. */
export async function formatTrack(track: Track, state: State, { style }: Ui): Promise<string[]> {
  const steps = await Promise.all(track.steps.map(loadStepOverview));
  const rows = steps.map((step) => {
    const { lab, parts } = step;
    const ids = parts.length < lab.parts.length ? ` ${parts.map(({ id }) => id).join(',')}` : '';
    const title = truncate(lab.title, 40);
    const hours = formatHours(estimateHours([step])).padStart(13);
    const name = style.colours.bold((lab.slug + ids).padEnd(24));
    return `${isDone(state, step) ? '✓' : ' '} ${name}${title.padEnd(40)}${hours}`;
  });
  return [
    `Track ${track.name}: ${track.summary} (${formatHours(estimateHours(steps))})`,
    '',
    ...rows,
  ];
}
