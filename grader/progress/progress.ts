/**
 * A student's progress as plain data: the points of each lab and assignment, and what is done. The
 * commands, `lab open` and the static site all show this, and work out nothing themselves.
 */
import type { TrackEnding } from '../lab/syllabus.ts';
import type { PartStep, ScenarioResult } from '../results/report.ts';
import type {
  AssignmentOutline,
  CourseOutline,
  LabOutline,
  PartOutline,
  TrackOutline,
} from './outline.ts';
import {
  currentAnswers,
  leastStatus,
  type PartStanding,
  type Score,
  type Status,
  standingOf,
  totalOf,
  verdictOf,
} from './standing.ts';
import { ensureLabState, type LabState, recordScenarios, type State } from './state.ts';

/** All that progress depends on. It is JSON, so a server can send it to a page. */
export interface StudentWork {
  readonly course: CourseOutline;
  readonly state: State;
  /** The slugs of the labs whose files the student has. */
  readonly started: readonly string[];
  /** The hash of the present code of each lab that has results, by its slug. */
  readonly code: Readonly<Record<string, string | undefined>>;
  readonly nowMs: number;
}

/** Something to do: a lab, an assignment, or the parts or steps of a lab that a track asks for. */
export interface Task extends Score {
  /** What commands call it: the name of the assignment, or else the slug of the lab. */
  readonly name: string;
  readonly lab: LabOutline;
  readonly parts: readonly PartStanding[];
  readonly hours: string;
  readonly isStarted: boolean;
  /** The score of `lab explain`, if its questions were about the present code. */
  readonly answers: LabState['explain'];
  readonly assignment?: AssignmentOutline & { readonly isOverdue: boolean };
}

export interface TrackProgress extends Omit<TrackOutline, 'steps' | 'ending'> {
  readonly tasks: readonly Task[];
  readonly ending: (TrackEnding & { readonly isDone: boolean }) | undefined;
}

export interface Progress extends Pick<CourseOutline, 'name' | 'latePolicy'> {
  readonly labs: readonly Task[];
  readonly assignments: readonly Task[];
  readonly tracks: readonly TrackProgress[];
  /** The track that the student follows. */
  readonly track: TrackProgress | undefined;
  /** The lab that the student has worked on last. */
  readonly current: Task | undefined;
}

export function progressOf({ course, state, started, code, nowMs }: StudentWork): Progress {
  const taskOf = (lab: LabOutline, outlines = lab.parts): Task => {
    const isAssigned = course.assignments.some((assignment) => assignment.lab === lab.slug);
    const results = { saved: state.labs[lab.slug], code: code[lab.slug] };
    const parts = outlines.map((part) =>
      standingOf(part, { ...results, hasOwnPoints: isAssigned || !isWholePart(lab, part) }),
    );
    return {
      ...totalOf(parts),
      name: lab.slug,
      lab,
      parts,
      hours: lab.hours,
      isStarted: started.includes(lab.slug),
      answers: currentAnswers(results),
    };
  };
  const labsNamed = (slug: string) => course.labs.filter((lab) => lab.slug === slug);
  const assignments = course.assignments.flatMap((assignment) => {
    const { name, lab: slug, parts, due } = assignment;
    const isOverdue = due !== undefined && Date.parse(due) <= nowMs;
    const dueText = `${assignment.dueText}${isOverdue ? ' (past)' : ''}`;
    return labsNamed(slug).map((lab) => ({
      ...taskOf(lab, parts),
      name,
      assignment: { ...assignment, dueText, isOverdue },
    }));
  });
  const tracks = course.tracks.map(({ steps, ending, ...track }) => ({
    ...track,
    tasks: steps.flatMap(({ lab: slug, parts, hours }) =>
      labsNamed(slug).map((lab) => ({ ...taskOf(lab, parts), hours })),
    ),
    ending: ending && { ...ending, isDone: state.labs[ending.lab]?.wasUp === true },
  }));
  const labs = course.labs.map((lab) => taskOf(lab));
  const startedLabs = labs.filter(({ isStarted }) => isStarted);
  return {
    name: course.name,
    latePolicy: course.latePolicy,
    labs,
    assignments,
    tracks,
    track: tracks.find(({ name }) => name === state.track),
    current: startedLabs.find(({ name }) => name === state.last) ?? startedLabs.at(-1),
  };
}

/** The lab of this name, or else the assignment. */
export const taskNamed = ({ labs, assignments }: Progress, name: string): Task | undefined =>
  [...labs, ...assignments].find((task) => task.name === name);

export const assignmentsOf = ({ assignments }: Progress, slug: string): Task[] =>
  assignments.filter(({ lab }) => lab.slug === slug);

const isWholePart = (lab: LabOutline, { id, scenarios }: PartOutline) =>
  lab.parts.find((part) => part.id === id)?.scenarios.length === scenarios.length;

/** False if the task has only some steps of a part. */
export const hasWholeParts = ({ lab, parts }: Task): boolean =>
  parts.every((part) => isWholePart(lab, part));

export const isWholeLab = (task: Task): boolean =>
  task.parts.length === task.lab.parts.length && hasWholeParts(task);

/** What the student's track asks of a lab, if that is less than all, until the track's ending is done. */
export function scopeOnTrack({ track, assignments }: Progress, slug: string): Task | undefined {
  if (track === undefined || assignments.length > 0 || track.ending?.isDone) return undefined;
  return track.tasks.find((task) => task.name === slug && !isWholeLab(task));
}

/** The steps of a task, each with the status of its scenarios. */
export const stepStandingsOf = ({ parts }: Task): (PartStep & { status: Status })[] =>
  parts.flatMap(({ steps = [], scenarios }) =>
    steps.map((step) => ({
      ...step,
      status: leastStatus(scenarios.filter(({ id }) => step.scenarios.includes(id))),
    })),
  );

export const scenarioIdsOf = ({ parts }: Task): string[] =>
  parts.flatMap(({ scenarios }) => scenarios.map(({ id }) => id));

export const countDone = (tasks: readonly Task[]): number =>
  tasks.filter(({ status }) => status === 'done').length;

/**
 * The work as a page knows it during a test: with the hash of the lab's present code, and with the
 * results of that code which are not stored yet.
 */
export function withLiveResults(
  work: StudentWork,
  live: { slug: string; code: string | undefined; results: readonly ScenarioResult[] },
): StudentWork {
  const { slug, code, results } = live;
  const state = structuredClone(work.state);
  const saved = ensureLabState(state, slug);
  const newResults = results.filter(({ id }) => verdictOf({ saved, code }, id) === undefined);
  if (code !== undefined) recordScenarios(saved, newResults, code);
  return { ...work, state, code: { ...work.code, [slug]: code } };
}
