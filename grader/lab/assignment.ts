/**
 * A lab as a course has it: with the scenarios and points of one assignment, or of all. It does no
 * I/O, and expects a course that `course-checks.ts` has accepted.
 */

import { sumPoints } from '../results/points.ts';
import type { PartStep } from '../results/report.ts';
import { stepsOf } from '../results/steps.ts';
import type { Assignment, CourseFile } from './course-schema.ts';
import {
  allPartsOf,
  isSimulated,
  type Lab,
  type Part,
  scenariosOf,
  withoutQuestionPoints,
} from './lab.ts';
import type { AnyScenario } from './scenario.ts';

type Course = Pick<CourseFile, 'labs' | 'assignments' | 'leads' | 'writeUps'>;

/** Whether a word of `steps:` names this step, by its title or its kind. */
export const namesStep = (name: string, { title, kind = 'core' }: PartStep): boolean =>
  [title.toLowerCase(), kind].includes(name.toLowerCase());

/** The parts of an assignment with their scenarios, waived ones included, at the lab's points. */
export function chosenParts(lab: Lab, { parts, steps }: Assignment): Part[] {
  return lab.parts.flatMap((part) => {
    if (parts?.includes(part.id) === false) return [];
    const partSteps = stepsOf(part);
    const isChosen = ({ id }: AnyScenario) => {
      const step = partSteps.find(({ scenarios }) => scenarios.includes(id));
      return steps?.some((name) => namesStep(name, step ?? { title: '', scenarios: [] })) ?? true;
    };
    const scenarios = part.scenarios.filter(isChosen);
    return scenarios.length === 0 ? [] : { ...part, scenarios };
  });
}

/** The scenarios of an assignment that count, in the groups that share a number of `points:`. */
export function pointGroups(lab: Lab, course: Course, assignment: Assignment) {
  const waived = course.labs[lab.slug]?.waive ?? [];
  const { points } = assignment;
  const parts = chosenParts(lab, assignment);
  const groups =
    typeof points === 'object'
      ? parts.map((part) => ({ parts: [part], points: points[part.id] }))
      : [{ parts, points }];
  return groups.map((group) => ({
    scenarios: scenariosOf(group).filter(({ id }) => !waived.includes(id)),
    points: group.points,
  }));
}

/**
 * Shares `total` in proportion, in hundredths. Hidden scenarios keep their points, so that the open
 * ones earn the same in a copy that lacks them.
 */
function withPoints(scenarios: readonly AnyScenario[], total: number | undefined): AnyScenario[] {
  if (total === undefined) return [...scenarios];
  const [open, hidden] = [scenarios.filter((s) => !s.hidden), scenarios.filter((s) => s.hidden)];
  const scale = (total - sumPoints(hidden)) / (sumPoints(open) || 1);
  const hundredthsBefore = (i: number) => Math.round(100 * scale * sumPoints(open.slice(0, i)));
  const pointsAt = (i: number) => (hundredthsBefore(i + 1) - hundredthsBefore(i)) / 100;
  return [...open.map((scenario, i) => ({ ...scenario, points: pointsAt(i) })), ...hidden];
}

/**
 * The lab with only what these assignments count. A scenario that several of them count has the
 * points of the first.
 */
export function narrowLab(wholeLab: Lab, course: Course, assignments: readonly Assignment[]): Lab {
  const lab = withoutQuestionPoints(wholeLab);
  const counted = new Map(
    assignments
      .toReversed()
      .flatMap((assignment) => pointGroups(lab, course, assignment))
      .flatMap(({ scenarios, points }) => withPoints(scenarios, points))
      .map((scenario) => [scenario.id, scenario]),
  );
  const keptParts = lab.parts
    .map((part) => ({
      ...part,
      scenarios: part.scenarios.flatMap(({ id }) => counted.get(id) ?? []),
    }))
    .filter(({ scenarios }) => scenarios.length > 0);
  const hasPart = (id: string) => keptParts.some((part) => part.id === id);
  const parts = keptParts.map((part) => ({
    ...part,
    ...(part.needs && { needs: part.needs.filter(hasPart) }),
    ...(part.steps && { steps: stepsOf(part) }),
  }));
  const narrowed = { ...lab, parts, allParts: allPartsOf(lab) };
  if (!isSimulated(lab)) return narrowed;
  return {
    ...narrowed,
    ...(course.writeUps && { asksForWriteUp: true }),
    ...(!course.leads && { withholdsLeads: true }),
    ...(lab.hunts && { hunts: lab.hunts.filter(({ needs }) => needs.every(hasPart)) }),
    ...(lab.explain && { explain: lab.explain.filter(({ scenario }) => counted.has(scenario)) }),
  };
}

/** The lab with further scenarios, each in a last step of the part that its id names. */
export function withScenarios(lab: Lab, added: readonly AnyScenario[]): Lab {
  const parts = lab.parts.map((part) => {
    const scenarios = added.filter(({ id }) => id.startsWith(part.id));
    if (scenarios.length === 0) return part;
    const longerPart = { ...part, scenarios: [...part.scenarios, ...scenarios] };
    return part.steps ? { ...longerPart, steps: stepsOf(longerPart) } : longerPart;
  });
  return { ...lab, parts };
}
