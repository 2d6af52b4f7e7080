/**
 * A student's progress as plain data: the points of each lab and assignment, and what is done. The
 * commands, `lab open` and the static site all show this, and work out nothing themselves.
 */
import type { ScenarioResult } from '../results/report.ts';
import type { AssignmentOutline, CourseOutline, LabOutline, TrackOutline } from './outline.ts';
import {
  currentAnswers,
  type PartStanding,
  type Score,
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

/** Something to do: a lab, an assignment, or the parts of a lab that a track asks for. */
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

export interface TrackProgress extends Omit<TrackOutline, 'steps'> {
  readonly tasks: readonly Task[];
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
    const results = { saved: state.labs[lab.slug], code: code[lab.slug], isAssigned };
    const parts = outlines.map((part) => standingOf(part, results));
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
  const tracks = course.tracks.map(({ steps, ...track }) => ({
    ...track,
    tasks: steps.flatMap(({ lab: slug, parts, hours }) =>
      labsNamed(slug).map((lab) => {
        const outlines = lab.parts.filter(({ id }) => parts.includes(id));
        return { ...taskOf(lab, outlines), hours };
      }),
    ),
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

export const hasAllParts = ({ lab, parts }: Task): boolean => parts.length === lab.parts.length;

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
