/** What progress is measured against: the labs, assignments and tracks of a course, as JSON. */
import { narrowLab } from '../lab/assignment.ts';
import type { CourseFile } from '../lab/course-schema.ts';
import { describeLatePolicy, formatDue } from '../lab/course-text.ts';
import { allPartsOf, type Lab, pointsOfPart } from '../lab/lab.ts';
import type { TrackEnding } from '../lab/syllabus.ts';
import { estimateHours, stepIn, tracks } from '../lab/tracks.ts';
import { hasQuestions } from '../questions/sheet.ts';
import { roundPoints } from '../results/points.ts';
import type { PartStep } from '../results/report.ts';

export interface CourseOutline {
  readonly name?: string | undefined;
  /** What late work costs, in sentences. It is empty if nothing has a deadline. */
  readonly latePolicy: string;
  /** In the order of the syllabus. */
  readonly labs: readonly LabOutline[];
  /** In the order of their deadlines. */
  readonly assignments: readonly AssignmentOutline[];
  readonly tracks: readonly TrackOutline[];
}

export interface LabOutline
  extends Pick<
    Lab,
    'slug' | 'title' | 'summary' | 'hours' | 'on' | 'uses' | 'lackingParts' | 'courseLanguages'
  > {
  readonly hasQuestions: boolean;
  readonly parts: readonly PartOutline[];
}

export interface PartOutline {
  readonly id: string;
  readonly title: string;
  /** Those of its scenarios and questions together. */
  readonly points: number;
  readonly scenarios: readonly ScenarioOutline[];
  readonly steps?: readonly PartStep[] | undefined;
  readonly explain?: { readonly points: number } | undefined;
}

export interface ScenarioOutline {
  readonly id: string;
  readonly title: string;
  readonly points: number;
}

export interface AssignmentOutline {
  readonly name: string;
  readonly lab: string;
  /** With only the scenarios that the assignment counts, at its points. */
  readonly parts: readonly PartOutline[];
  /** In ISO 8601. */
  readonly due?: string | undefined;
  /** The deadline in the zone of the course, or ''. */
  readonly dueText: string;
  /** Further points that only the grading gives, for hidden scenarios or a quiz. */
  readonly gradingPoints: number;
}

export interface TrackOutline {
  readonly name: string;
  readonly summary: string;
  readonly hours: string;
  /** The parts have only the steps and scenarios that the track asks for. */
  readonly steps: readonly { lab: string; parts: readonly PartOutline[]; hours: string }[];
  readonly ending?: TrackEnding | undefined;
}

export function outlineLab(lab: Lab): LabOutline {
  const { slug, title, summary, hours, on, uses, lackingParts, courseLanguages } = lab;
  const parts = lab.parts.map((part) => ({
    id: part.id,
    title: part.title,
    points: pointsOfPart(part),
    scenarios: part.scenarios.map(({ id, title, points }) => ({ id, title, points })),
    steps: part.steps,
    explain: part.explain && { points: part.explain.points },
  }));
  const outline = { slug, title, summary, hours, on, uses, hasQuestions: hasQuestions(lab), parts };
  return {
    ...outline,
    ...(lackingParts && { lackingParts }),
    ...(courseLanguages && { courseLanguages }),
  };
}

/**
 * `assignedLabs` are the labs of the assignments, as `loadLab` gives them. Assignments and tracks
 * that name a missing lab are left out.
 */
export function outlineCourse(
  labs: readonly LabOutline[],
  course: CourseFile | undefined,
  assignedLabs: readonly Lab[],
): CourseOutline {
  const assignments = course ? outlineAssignments(course, assignedLabs) : [];
  return {
    name: course?.name,
    latePolicy: course && assignments.some(({ due }) => due) ? describeLatePolicy(course) : '',
    labs,
    assignments,
    tracks: outlineTracks(labs),
  };
}

function outlineAssignments(course: CourseFile, labs: readonly Lab[]): AssignmentOutline[] {
  const assignments = course.assignments.flatMap((assignment) => {
    const lab = labs.find(({ slug }) => slug === assignment.lab);
    if (lab === undefined) return [];
    const wholeLab = { ...lab, parts: allPartsOf(lab) } as Lab;
    return {
      name: assignment.name,
      lab: lab.slug,
      parts: outlineLab(narrowLab(wholeLab, course, [assignment])).parts,
      due: assignment.due,
      dueText: formatDue(assignment, course.timezone),
      gradingPoints: roundPoints(assignment.hiddenPoints + (assignment.questions ?? 0)),
    };
  });
  return assignments.toSorted((a, b) => (a.due ?? 'never').localeCompare(b.due ?? 'never'));
}

const outlineTracks = (labs: readonly LabOutline[]): TrackOutline[] =>
  tracks.flatMap((track) => {
    const steps = track.steps.flatMap((step) =>
      labs.filter(({ slug }) => slug === step.lab).map((lab) => stepIn(lab, step)),
    );
    if (steps.length < track.steps.length) return [];
    return {
      ...track,
      hours: estimateHours(steps),
      steps: steps.map((step) => ({
        lab: step.lab.slug,
        parts: step.parts.map((part) => ({ ...part, points: pointsOfPart(part) })),
        hours: estimateHours([step]),
      })),
    };
  });

/** The course without these parts of a lab. An assignment keeps them, as they count in its mark. */
export function withoutParts(
  course: CourseOutline,
  slug: string,
  ids: readonly string[],
): CourseOutline {
  const narrow = <T extends Pick<LabOutline, 'parts'>>(outline: T, name: string): T =>
    name === slug
      ? { ...outline, parts: outline.parts.filter(({ id }) => !ids.includes(id)) }
      : outline;
  return {
    ...course,
    labs: course.labs.map((lab) => narrow(lab, lab.slug)),
    tracks: course.tracks.map((track) => ({
      ...track,
      steps: track.steps.map((step) => narrow(step, step.lab)),
    })),
  };
}
