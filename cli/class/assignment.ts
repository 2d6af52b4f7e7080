/**
 * Fills in the options of `lab batch` and `lab merge` from an assignment of `course.yml`. An option
 * on the command line still wins.
 */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { rulesOf, type Work, worksOf } from '../../grader/course/works.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import type { CourseFile } from '../../grader/lab/course-schema.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { UsageError } from '../terminal/errors.ts';
import { findAssignment, findLab } from '../workspace/select.ts';
import { scenarioHashesOf } from './scenario-hashes.ts';
import type { PlaceInTerm } from './term.ts';

export const ASSIGNMENT_OPTION = {
  type: 'text',
  value: 'name',
  help: 'an assignment of course.yml, which has its lab, deadline and seeds',
} as const;

export interface GradedAssignment {
  /** The lab as this assignment counts it. */
  readonly lab: Lab;
  /** Changes with everything in the course that the points depend on. */
  readonly hash: string;
}

type TypedOptions = PlaceInTerm['typed'] & {
  readonly assignment?: string;
  readonly lab?: string;
  readonly out: string;
  readonly timezone?: string;
  readonly seedSet?: string;
};

export type WithAssignment<Options> = Options & {
  readonly place?: PlaceInTerm;
  /** Missing for an exam, whose own folder says what counts. */
  readonly graded?: GradedAssignment;
  /** Set if a roster would not call the assignment by the name of its lab. */
  readonly title?: string;
};

/** Whether no other assignment has this lab, so that a platform may call it by the lab's name. */
export const isWholeLab = ({ assignments }: CourseFile, { lab, isExam }: Work): boolean =>
  !isExam && assignments.filter((other) => other.lab === lab).length <= 1;

/** Each assignment and each exam has its own folder in `--out`. @throws {UsageError} */
export async function withAssignment<Options extends TypedOptions>(
  options: Options,
): Promise<WithAssignment<Options>> {
  const course = await loadCourse();
  const name = options.assignment ?? (course && assignmentMeant(course, options.lab));
  if (name === undefined) return options;
  const exam =
    course &&
    worksOf(course).find((work) => work.isExam && work.name.toLowerCase() === name.toLowerCase());
  const assigned = exam ? undefined : await findAssignment(name);
  const work: Work | undefined = exam ?? assigned?.assignment;
  if (course === undefined || work === undefined) return options;
  if (options.lab !== undefined && findLab(options.lab).slug !== work.lab) {
    const problem = `the assignment ${work.name} is about ${work.lab}, not ${options.lab}`;
    throw new UsageError({ problem, advice: 'leave --lab out' });
  }
  const { due, graceHours } = rulesOf(course, work) ?? {};
  const { seedSet, withReference = [] } = assigned?.assignment ?? {};
  const { timezone } = course;
  const typed = Object.entries(options).filter(
    ([key, value]) => TYPED_OPTIONS.includes(key) && value !== undefined,
  );
  return {
    ...(timezone && { timezone }),
    ...(due && { due: options.timezone ? due : localTimeOf(due, timezone), graceHours }),
    ...(seedSet && { seedSet }),
    ...(withReference.length > 0 && { withReference: withReference.join() }),
    ...options,
    lab: work.lab,
    out: join(options.out, work.name),
    place: { course, work, root: options.out, typed: Object.fromEntries(typed) },
    ...(!isWholeLab(course, work) && { title: work.name }),
    ...(assigned && { graded: { lab: assigned.lab, hash: await hashOf(assigned.lab) } }),
  };
}

const TYPED_OPTIONS = ['due', 'graceHours', 'percentPerDay', 'percentMax', 'column'];

/** A lab that the course does not assign is graded as it was shipped. */
function assignmentMeant({ assignments }: CourseFile, slug: string | undefined) {
  const candidates = assignments.filter(
    ({ lab }) => slug === undefined || lab === findLab(slug).slug,
  );
  if (candidates.length <= 1) return candidates[0]?.name;
  const lastDue = candidates.findLast(({ due }) => due && Date.parse(due) < Date.now());
  throw new UsageError({
    problem: `course.yml has several assignments${slug === undefined ? '' : ` of ${slug}`}`,
    allowed: candidates.map(({ name }) => name),
    advice: `say which, as in --assignment ${(lastDue ?? candidates[0])?.name}`,
  });
}

/** As the instructor has written it, unless clocks repeat that hour. */
function localTimeOf(instant: string, timezone: string | undefined): string {
  if (timezone === undefined) return instant;
  const local = Temporal.Instant.from(instant).toZonedDateTimeISO(timezone).toPlainDateTime();
  const [earlier, later] = (['earlier', 'later'] as const).map(
    (disambiguation) => local.toZonedDateTime(timezone, { disambiguation }).epochMilliseconds,
  );
  const text = local.toString({ smallestUnit: 'second' }).replace('T', ' ').replace(/:00$/, '');
  return earlier === later ? text : instant;
}

async function hashOf(lab: Lab): Promise<string> {
  const parts = lab.parts.map(({ id, needs, scenarios }) => [
    id,
    needs,
    scenarios.map(({ id, points }) => [id, points]),
  ]);
  const inputs = [parts, await scenarioHashesOf(lab), lab.courseLanguages];
  return hash('sha256', JSON.stringify(inputs)).slice(0, 12);
}
