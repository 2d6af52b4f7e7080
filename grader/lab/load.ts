/** Loads the modules of a lab by its name, from the package or from the workspace. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { workspaceOf } from '../os/paths.ts';
import { IS_COMPILED, ROOT } from '../os/root.ts';
import { isSlug, LAB_PARENT_FOLDERS } from '../os/workspace.ts';
import type { LegendEntry } from '../results/legend.ts';
import { narrowLab, withScenarios } from './assignment.ts';
import { checkLabInCourse } from './course-checks.ts';
import { loadCourse } from './course-file.ts';
import { checkLanguages, withCourseLanguages } from './course-languages.ts';
import type { Assignment, CourseFile } from './course-schema.ts';
import { requireParts, withHiddenParts } from './hidden.ts';
import { isSimulated, type Lab, type SimulatedLab } from './lab.ts';
import type { CompiledLab } from './workspace-labs.ts';

/**
 * Loads a lab as the course has it: with what its assignments count, or only the named one. Without
 * `course.yml`, or an assignment in it, that is the lab as it was written.
 * @throws {LabLoadError} for a mistake in the lab, or in what `course.yml` says about it
 */
export async function loadLab(slug: string, assignmentName?: string): Promise<Lab> {
  const course = await loadCourse();
  const assignments = course?.assignments.filter(({ lab }) => lab === slug) ?? [];
  if (course === undefined || assignments.length === 0) return loadDefinition(slug);
  const labs = checkedLabs.get(course) ?? new Map<string, Lab>();
  const lab = labs.get(slug) ?? (await loadCheckedLab(slug, course));
  checkedLabs.set(course, labs.set(slug, lab));
  const narrowTo = (chosen: readonly Assignment[]) =>
    withCourseLanguages(narrowLab(lab, course, chosen), course, chosen);
  if (assignmentName === undefined) return narrowTo(assignments);
  const assignment = assignments.find(({ name }) => name === assignmentName);
  if (assignment === undefined) throw new Error(`${slug} has no assignment "${assignmentName}"`);
  return { ...narrowTo([assignment]), assignment: assignmentName };
}

/** Adding scenarios compiles the lab, which is too slow to repeat for each student of a class. */
const checkedLabs = new WeakMap<CourseFile, Map<string, Lab>>();

async function loadCheckedLab(slug: string, course: CourseFile): Promise<Lab> {
  const { scenarios, hidden } = course.labs[slug] ?? {};
  const lab =
    (scenarios ?? hidden) === undefined
      ? await loadDefinition(slug)
      : await (await import('./workspace-labs.ts')).loadExtendedLab(slug, course);
  const usedLabs = await Promise.all((lab.uses ?? []).map((used) => loadDefinition(used)));
  course.refuse([...checkLabInCourse(lab, usedLabs, course), ...checkLanguages(lab, course)]);
  return lab;
}

export interface LoadedAssignment {
  readonly assignment: Assignment;
  /** The lab with only the scenarios of the assignment, and with its points. */
  readonly lab: Lab;
}

/** All assignments of the course; none without `course.yml`. @throws {LabLoadError} */
export async function loadAssignments(): Promise<LoadedAssignment[]> {
  const course = await loadCourse();
  const loaded: LoadedAssignment[] = [];
  for (const assignment of course?.assignments ?? [])
    loaded.push({ assignment, lab: await loadLab(assignment.lab, assignment.name) });
  return loaded;
}

/**
 * Loads a lab as it was written, or from `compiledFile`. A worker needs no more, as it is told which
 * scenarios to run.
 * @throws {Error} when there is no such lab
 */
export async function loadDefinition(slug: string, compiledFile?: string): Promise<Lab> {
  if (compiledFile !== undefined) {
    const { lab, hidden, added = [] } = await defaultExportOf<CompiledLab>(compiledFile);
    return withScenarios(withHiddenParts(lab, hidden), added.flat());
  }
  const folder = LAB_PARENT_FOLDERS.find(
    (name) => isSlug(slug) && existsSync(moduleFile(name, slug, 'lab')),
  );
  if (folder !== undefined) {
    const lab = await defaultExportOf<Lab>(moduleFile(folder, slug, 'lab'));
    const hiddenFile = moduleFile(folder, slug, 'hidden');
    if (!existsSync(hiddenFile)) return lab;
    return withHiddenParts(lab, requireParts(slug, await defaultExportOf(hiddenFile)));
  }
  const workspace = workspaceOf(slug);
  if (workspace === undefined) throw new Error(`there is no lab "${slug}"`);
  const { loadWorkspaceLab } = await import('./workspace-labs.ts');
  return loadWorkspaceLab(workspace, slug);
}

/** The lab's dependencies followed by the lab itself, keeping only simulated labs. */
export async function withUsedLabs(lab: Lab): Promise<SimulatedLab[]> {
  const usedLabs = await Promise.all((lab.uses ?? []).map((slug) => loadLab(slug)));
  return [...usedLabs, lab].filter(isSimulated);
}

/** The legend of a lab, and those that it inherits. */
export const legendOf = async (lab: Lab): Promise<LegendEntry[]> =>
  (await withUsedLabs(lab)).flatMap(({ legend = [] }) => legend);

/**
 * Loads `mutants.ts` or `variants.ts` from beside the reference solution. A missing file is an
 * empty list.
 */
export async function loadSolutionList<T>(
  slug: string,
  name: 'mutants' | 'variants',
): Promise<readonly T[]> {
  const workspace = workspaceOf(slug);
  if (workspace !== undefined) {
    const { loadWorkspaceList } = await import('./workspace-labs.ts');
    return (await loadWorkspaceList(workspace, slug, name)) as readonly T[];
  }
  const file = moduleFile('solutions', slug, name);
  return existsSync(file) ? defaultExportOf(file) : [];
}

/**
 * The compiled grader loads compiled modules, because a course's workers may read only `dist/`.
 */
const moduleFile = (folder: string, slug: string, name: string) =>
  IS_COMPILED
    ? join(ROOT, 'dist', folder, slug, `${name}.js`)
    : join(ROOT, folder, slug, `${name}.ts`);

const defaultExportOf = async <T>(file: string): Promise<T> =>
  ((await import(pathToFileURL(file).href)) as { default: T }).default;
