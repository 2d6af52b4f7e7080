/** The tracks and prerequisites of the syllabus, for the labs that this copy of the course has. */
import { partsWithin, type SteppedPart } from '../results/steps.ts';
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
  readonly parts: readonly (PartOverview & Pick<SteppedPart, 'steps'>)[];
}

interface LoadedTrackStep<L extends TimedLab> {
  readonly lab: L;
  /** They have only the steps and scenarios that the track asks for. */
  readonly parts: readonly L['parts'][number][];
}

export function stepIn<L extends TimedLab>(lab: L, { parts, only }: TrackStep): LoadedTrackStep<L> {
  if (only === undefined)
    return { lab, parts: lab.parts.filter(({ id }) => parts?.includes(id) ?? true) };
  const ids = lab.parts
    .flatMap(({ steps = [] }) => steps)
    .flatMap(({ title, scenarios }) => (only.includes(title) ? scenarios : []));
  return { lab, parts: partsWithin(lab.parts, ids) };
}

export const loadStep = async (step: TrackStep): Promise<LoadedTrackStep<Lab>> =>
  stepIn(await loadLab(step.lab), step);

/** Estimates hours in the format of `Lab.hours`. */
export function estimateHours(steps: readonly LoadedTrackStep<TimedLab>[]): string {
  const ranges = steps.flatMap(rangesOfHours);
  const minHours = ranges.reduce((sum, [least]) => sum + least, 0);
  const maxHours = ranges.reduce((sum, [, most]) => sum + most, 0);
  if (maxHours < 1) return String(maxHours);
  return [...new Set([Math.max(1, Math.round(minHours)), Math.round(maxHours)])].join('–');
}

/** A piece of a lab takes what its steps do, or else its share of the lab's points. */
function rangesOfHours({ lab, parts }: LoadedTrackStep<TimedLab>): [number, number][] {
  const fraction = parts.reduce((sum, part) => sum + pointsOfPart(part), 0) / pointsOf(lab);
  const minutes = parts
    .flatMap(({ steps = [] }) => steps)
    .flatMap((s) => (s.minutes ? [s.minutes] : []));
  if (fraction < 1 && minutes.length > 0)
    return minutes.map(([least, most]) => [least / 60, most / 60]);
  const [least = 0, most = least] = lab.hours.split(/[–-]/).map(Number);
  return [[fraction * least, fraction * most]];
}
