/** Applies the `languages:` of `course.yml` to a lab. A lab that offers no choice is left alone. */

import { chosenParts } from './assignment.ts';
import type { Assignment, CourseFile, CourseProblem } from './course-schema.ts';
import type { Lab } from './lab.ts';
import { type Language, languagesOf } from './language.ts';
import { describeLackingParts, listTitles, partsLackingIn } from './language-offer.ts';

/** Undefined if the course does not restrict the assignment. */
function namedLanguages(lab: Lab, course: CourseFile, { languages }: Assignment) {
  return languages ?? (languagesOf(lab).length > 1 ? course.languages : undefined);
}

/** Adds the languages that at least one of these assignments allows, if all of them name some. */
export function withCourseLanguages(
  lab: Lab,
  course: CourseFile,
  assignments: readonly Assignment[],
): Lab {
  const lists = assignments.map((assignment) => namedLanguages(lab, course, assignment));
  if (lists.includes(undefined)) return lab;
  return {
    ...lab,
    courseLanguages: languagesOf(lab).filter((name) => lists.flat().includes(name)),
  };
}

export function checkLanguages(lab: Lab, course: CourseFile): CourseProblem[] {
  const offered = languagesOf(lab);
  return course.assignments.flatMap((assignment, i) => {
    const named = assignment.lab === lab.slug ? namedLanguages(lab, course, assignment) : undefined;
    if (named === undefined) return [];
    const path = assignment.languages ? ['assignments', i, 'languages'] : ['languages'];
    const missing = named.filter((name) => !offered.includes(name));
    if (assignment.languages ? missing.length > 0 : missing.length === named.length) {
      const text = `${lab.slug} can be solved in ${listTitles(offered)}, not in ${listTitles(missing)}: give ${assignment.name} languages among those`;
      return { path, text };
    }
    const lacksPart = (name: Language) =>
      chosenParts(lab, assignment).some(({ id }) => partsLackingIn(name, lab).includes(id));
    return named.filter(lacksPart).map((name) => ({
      path,
      text: `${describeLackingParts(lab, name)}: give ${assignment.name} other parts, or languages without ${name}`,
    }));
  });
}
