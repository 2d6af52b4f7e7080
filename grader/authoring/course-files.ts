/**
 * What `course.yml` adds to a copy of the course: a file of that name for the copy's labs, and the
 * scenarios that it names. Students get only the fields that are listed here, so a new one stays
 * private until somebody decides otherwise.
 */
import { existsSync, realpathSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { stringify } from 'yaml';
import { namesStep } from '../lab/assignment.ts';
import type { CourseFile, CourseProblem } from '../lab/course-schema.ts';
import { pointsOfAssignment } from '../lab/course-text.ts';
import { isHiddenPath } from '../lab/hidden.ts';
import { allPartsOf, type Part, scenariosOf } from '../lab/lab.ts';
import { type LoadedAssignment, loadAssignments } from '../lab/load.ts';
import { COURSE_FILE } from '../os/workspace.ts';
import { sumPoints } from '../results/points.ts';
import { stepsOf } from '../results/steps.ts';
import { courseHandout, withCoursePoints } from './course-handout.ts';
import { FileList, folderOf } from './lab-files.ts';

interface CopyOptions {
  readonly labs: readonly string[];
  readonly withHiddenParts: boolean;
  readonly hasPackage: (name: string) => boolean;
}

/** Adds the course to the files of a copy, and adapts their handouts. @throws {LabLoadError} */
export async function addCourse(
  files: Map<string, Buffer>,
  course: CourseFile,
  options: CopyOptions,
): Promise<void> {
  const assignments = (await loadAssignments()).filter(({ lab }) =>
    options.labs.includes(lab.slug),
  );
  const slugs = [...new Set(assignments.map(({ lab }) => lab.slug))];
  for (const slug of slugs) {
    const ofLab = assignments.filter(({ lab }) => lab.slug === slug);
    for (const page of ['README.md', 'CONTRACT.md']) {
      const name = `${folderOf(slug)}/${page}`;
      const text = files.has(name) ? withCoursePoints(String(files.get(name)), ofLab) : undefined;
      if (text !== undefined)
        files.set(
          name,
          Buffer.from(page === 'README.md' ? courseHandout(text, course, ofLab) : text),
        );
    }
    course.refuse(addScenarioFiles(files, course, slug, options));
  }
  if (!options.withHiddenParts) course.refuse(findLeaks(files, course));
  if (assignments.length === 0) return;
  const written = options.withHiddenParts
    ? forGrader(course, assignments)
    : forStudents(course, assignments);
  const heading = '# Made by lab export. The course is graded by its own copy of this file.\n';
  files.set(
    COURSE_FILE,
    Buffer.from(heading + stringify(written, { aliasDuplicateObjects: false })),
  );
}

/** The path of a file that the course names, as a copy has it. */
const nameOf = ({ folder }: CourseFile, path: string) =>
  relative(folder, resolve(folder, path)).replaceAll(sep, '/');

/** The files that students must not get, each with the field that names it. */
function privateFiles(course: CourseFile) {
  return [
    ...Object.entries(course.labs).map(([slug, { hidden }]) => ({
      file: hidden,
      path: ['labs', slug, 'hidden'],
    })),
    ...course.assignments.map(({ seedSet }, i) => ({
      file: seedSet,
      path: seedSet === course.seedSet ? ['seedSet'] : ['assignments', i, 'seedSet'],
    })),
  ].flatMap(({ file, path }) => {
    const fullPath = file && resolve(course.folder, file);
    return fullPath && existsSync(fullPath) ? { realPath: realpathSync(fullPath), path } : [];
  });
}

/** A symbolic link to a private file is private, too. */
function findLeaks(files: ReadonlyMap<string, Buffer>, course: CourseFile): CourseProblem[] {
  const secrets = privateFiles(course);
  return [...files.keys()]
    .filter((name) => existsSync(join(course.folder, name)))
    .flatMap((name) =>
      secrets
        .filter(({ realPath }) => realPath === realpathSync(join(course.folder, name)))
        .map(({ path }) => ({
          path,
          text: `students would get ${name}, as their files import it or link to it`,
        })),
    );
}

function addScenarioFiles(
  files: Map<string, Buffer>,
  course: CourseFile,
  slug: string,
  { withHiddenParts, hasPackage }: CopyOptions,
): CourseProblem[] {
  const fields = withHiddenParts ? (['scenarios', 'hidden'] as const) : (['scenarios'] as const);
  const mayImport = (name: string) =>
    !/^(\.\.|solutions|node_modules)\//.test(name) && (withHiddenParts || !isHiddenPath(name));
  return fields.flatMap((field) => {
    const file = course.labs[slug]?.[field];
    if (file === undefined) return [];
    const list = new FileList(course.folder, mayImport);
    const problems = list.addCode([nameOf(course, file)], hasPackage);
    if (list.files.size === 0) problems.push(`${file} cannot be handed out: move it to course/`);
    for (const [name, contents] of list.files) {
      if (files.get(name)?.equals(contents) === false)
        problems.push(`${name} has the name of a file of Faultlab: move it to course/`);
      files.set(name, contents);
      for (const [, shipped = ''] of String(contents).matchAll(/['"]faultlab\/(\w+\/.+?)['"]/g))
        if (!files.has(shipped))
          problems.push(`${name} imports ${shipped}, which is not handed out`);
    }
    return problems.map((text) => ({ path: ['labs', slug, field], text }));
  });
}

const writtenAssignment = (course: CourseFile, { assignment }: LoadedAssignment) =>
  course.written.assignments[course.assignments.indexOf(assignment)];

/**
 * The handouts of a copy have the paragraphs already. The assignments of other labs stay known, as
 * they share the late days.
 */
function forGrader(course: CourseFile, assignments: readonly LoadedAssignment[]) {
  const labs = Object.entries(course.labs)
    .filter(([slug]) => assignments.some(({ lab }) => lab.slug === slug))
    .map(([slug, { waive, scenarios, hidden }]) => [
      slug,
      {
        waive,
        scenarios: scenarios && nameOf(course, scenarios),
        hidden: hidden && nameOf(course, hidden),
      },
    ]);
  const written = assignments.map((loaded) => writtenAssignment(course, loaded));
  const others = [
    ...course.written.assignments.filter((assignment) => !written.includes(assignment)),
    ...(course.written.otherAssignments ?? []),
  ];
  return {
    ...course.written,
    labs: Object.fromEntries(labs),
    assignments: written,
    otherAssignments: others.length > 0 ? others : undefined,
    exams: course.written.exams?.filter((_, i) =>
      assignments.some(({ lab }) => lab.slug === course.exams[i]?.lab),
    ),
  };
}

const openPartsOf = (parts: readonly Part[]) =>
  parts
    .map((part) => ({ ...part, scenarios: part.scenarios.filter(({ hidden }) => !hidden) }))
    .filter(({ scenarios }) => scenarios.length > 0);

/** Nothing in it names a hidden scenario, and each open one has the points that it has in a grading. */
function forStudents(course: CourseFile, allAssignments: readonly LoadedAssignment[]) {
  const assignments = allAssignments.filter(({ lab }) => openPartsOf(lab.parts).length > 0);
  const labs = assignments.flatMap(({ lab }) => {
    const { waive = [], scenarios } = course.labs[lab.slug] ?? {};
    const openIds = scenariosOf({ parts: openPartsOf(allPartsOf(lab)) }).map(({ id }) => id);
    const changes = {
      waive: waive.filter((id) => openIds.includes(id)),
      scenarios: scenarios && nameOf(course, scenarios),
    };
    return changes.waive.length > 0 || scenarios ? [[lab.slug, changes]] : [];
  });
  const { name, timezone, late, languages, leads, quoting } = course;
  return {
    name,
    timezone,
    late,
    languages,
    writeUps: course.writeUps || undefined,
    leads: leads ? undefined : false,
    quoting: quoting || undefined,
    labs: labs.length > 0 ? Object.fromEntries(labs) : undefined,
    assignments: assignments.map((loaded) => assignmentForStudents(course, loaded)),
  };
}

function assignmentForStudents(course: CourseFile, loaded: LoadedAssignment) {
  const { assignment, lab } = loaded;
  const { name, steps, points, withReference } = assignment;
  const parts = openPartsOf(lab.parts);
  const openSteps = parts.flatMap(stepsOf);
  return {
    name,
    lab: lab.slug,
    parts: parts.map(({ id }) => id),
    steps: steps?.filter(
      (title) => /^core$/i.test(title) || openSteps.some((step) => namesStep(title, step)),
    ),
    points:
      typeof points === 'object'
        ? Object.fromEntries(
            parts.flatMap(({ id, scenarios }) =>
              id in points ? [[id, sumPoints(scenarios)]] : [],
            ),
          )
        : points && sumPoints(scenariosOf({ parts })),
    hiddenPoints: pointsOfAssignment(assignment, lab).hidden || undefined,
    questions: assignment.questions,
    due: writtenAssignment(course, loaded)?.due,
    until: writtenAssignment(course, loaded)?.until,
    late: assignment.late,
    languages: assignment.languages,
    withReference: withReference.length > 0 ? withReference : undefined,
  };
}
