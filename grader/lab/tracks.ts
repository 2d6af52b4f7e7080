/** The tracks and prerequisites of the syllabus, for the labs that this copy of the course has. */
import { course } from './catalog.ts';
import { type Lab, type PartOverview, pointsOf, pointsOfPart } from './lab.ts';
import { loadLab } from './load.ts';
import { SYLLABUS, type Track, type TrackStep } from './syllabus.ts';

const isInCourse = (slug: string) => course.some((entry) => entry.slug === slug);

/** Tracks with a missing lab are omitted, because their summaries would be wrong. */
export const tracks: readonly Track[] = (SYLLABUS.tracks ?? []).filter(({ steps }) =>
  steps.every(({ lab }) => isInCourse(lab)),
);

/** The slugs of the labs to do before this one. */
export function prerequisitesOf({ slug, uses = [] }: Pick<Lab, 'slug' | 'uses'>): string[] {
  return [...new Set([...uses, ...(SYLLABUS.buildsOn?.[slug] ?? [])])].filter(isInCourse);
}

interface TimedLab {
  readonly hours: string;
  readonly parts: readonly PartOverview[];
}

interface LoadedTrackStep<L extends TimedLab> {
  readonly lab: L;
  readonly parts: readonly L['parts'][number][];
}

export const stepIn = <L extends TimedLab>(lab: L, { parts }: TrackStep): LoadedTrackStep<L> => ({
  lab,
  parts: lab.parts.filter(({ id }) => parts?.includes(id) ?? true),
});

export const loadStep = async (step: TrackStep): Promise<LoadedTrackStep<Lab>> =>
  stepIn(await loadLab(step.lab), step);

/** Estimates hours in the format of `Lab.hours`. A part's hours are proportional to its points. */
export function estimateHours(steps: readonly LoadedTrackStep<TimedLab>[]): string {
  let [minHours, maxHours] = [0, 0];
  for (const { lab, parts } of steps) {
    const pointsFraction = parts.reduce((sum, part) => sum + pointsOfPart(part), 0) / pointsOf(lab);
    const [labMinHours = 0, labMaxHours = labMinHours] = lab.hours.split(/[–-]/).map(Number);
    minHours += pointsFraction * labMinHours;
    maxHours += pointsFraction * labMaxHours;
  }
  if (maxHours < 1) return String(maxHours);
  return [...new Set([Math.max(1, Math.round(minHours)), Math.round(maxHours)])].join('–');
}
