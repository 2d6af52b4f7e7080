/** Finds and loads `course.yml`. Without that file, all labs are as they were shipped. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readExactText } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import {
  COURSE_FILE,
  customLabs,
  findWorkspace,
  isBuiltInLab,
  isCopyOfCourse,
  isSlug,
} from '../os/workspace.ts';
import type { CourseFile, CourseProblem } from './course-schema.ts';
import { LabLoadError } from './load-error.ts';

const COURSE_BYTES_MAX = 1024 * 1024;

let lastLoaded: { readonly text: string; readonly course: CourseFile } | undefined;

let isIgnored = false;

/** For the commands of authors, which are about a lab as it was written. */
export function ignoreCourse(): void {
  isIgnored = true;
}

/** The course of this workspace, if it has one. @throws {LabLoadError} */
export async function loadCourse(): Promise<CourseFile | undefined> {
  if (isIgnored) return undefined;
  const folder = courseFolder();
  const file = join(folder, COURSE_FILE);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) {
    if (!existsSync(join(folder, 'course.yaml'))) return undefined;
    throw new LabLoadError(`course.yaml is not read\n  do: rename it to ${COURSE_FILE}`);
  }
  if (!stats.isFile() || stats.size > COURSE_BYTES_MAX)
    throw new LabLoadError(`${COURSE_FILE} must be a file of at most 1 MiB`);
  const text = readExactText(file);
  if (lastLoaded?.text !== text || lastLoaded.course.folder !== folder) {
    const { parseCourse } = await import('./course-parser.ts');
    const course = parseCourse(text, folder);
    course.refuse(checkSlugs(course));
    lastLoaded = { text, course };
  }
  return lastLoaded.course;
}

function checkSlugs({ labs, assignments, exams, folder }: CourseFile): CourseProblem[] {
  const isLab = (slug: string) =>
    isSlug(slug) && (isBuiltInLab(slug) || customLabs(folder).includes(slug));
  return [
    ...assignments.flatMap(({ lab }, i) => {
      const text = `there is no lab ${JSON.stringify(lab)}; the README lists them`;
      return isLab(lab) ? [] : { path: ['assignments', i, 'lab'], text };
    }),
    ...exams.flatMap(({ lab }, i) => {
      const text = `an exam is about a lab that is assigned, and no assignment has ${lab}`;
      return assignments.some((other) => other.lab === lab)
        ? []
        : { path: ['exams', i, 'lab'], text };
    }),
    ...Object.keys(labs)
      .filter((slug) => !assignments.some(({ lab }) => lab === slug))
      .map((slug) => ({ path: ['labs', slug], text: `no assignment has the lab ${slug}` })),
  ];
}

/** The workspace may be a student's repository, whose file must not decide a mark. */
function courseFolder(): string {
  const workspace = findWorkspace();
  return existsSync(join(ROOT, COURSE_FILE)) || isCopyOfCourse(workspace) ? ROOT : workspace;
}
