/**
 * Loads the outline of this copy of the course. Loading all labs takes several times as long as the
 * rest of `lab list`, so the build stores the outlines of those that are the same for every user.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { course, refuseNamesake } from '../lab/catalog.ts';
import { loadCourse } from '../lab/course-file.ts';
import { loadAssignments, loadDefinition, loadLab } from '../lab/load.ts';
import { LabLoadError } from '../lab/load-error.ts';
import { IS_COMPILED, ROOT } from '../os/root.ts';
import { LAB_PARENT_FOLDERS, labsIn } from '../os/workspace.ts';
import { type CourseOutline, type LabOutline, outlineCourse, outlineLab } from './outline.ts';

export const OUTLINES_FILE = join(ROOT, 'dist', 'cli', 'overviews.json');

let stored: readonly LabOutline[] | undefined;

/**
 * A lab that does not load is left out, so that a draft does not stop the work on the others.
 * @throws {LabLoadError} for a mistake in `course.yml`, or in a lab that it assigns
 */
export async function loadCourseOutline(
  onLeftOut?: (slug: string, error: LabLoadError) => void,
): Promise<CourseOutline> {
  const assignedLabs = (await loadAssignments()).map(({ lab }) => lab);
  stored ??= IS_COMPILED ? JSON.parse(readFileSync(OUTLINES_FILE, 'utf8')) : [];
  const labs = course.map(async ({ slug }) => {
    const isThis = (lab: { readonly slug: string }) => lab.slug === slug;
    try {
      refuseNamesake(slug);
      return (
        (!assignedLabs.some(isThis) && stored?.find(isThis)) || outlineLab(await loadLab(slug))
      );
    } catch (error) {
      if (!(error instanceof LabLoadError)) throw error;
      onLeftOut?.(slug, error);
      return [];
    }
  });
  return outlineCourse((await Promise.all(labs)).flat(), await loadCourse(), assignedLabs);
}

/**
 * The text of `OUTLINES_FILE`. It leaves out labs with hidden parts, which a package lacks, and
 * labs that do not load, so that they fail when they are asked for.
 */
export async function formatOutlines(): Promise<string> {
  const slugs = LAB_PARENT_FOLDERS.flatMap((folder) =>
    labsIn(join(ROOT, folder)).filter((slug) => !existsSync(join(ROOT, folder, slug, 'hidden.ts'))),
  );
  const labs = slugs.map((slug) =>
    loadDefinition(slug)
      .then(outlineLab)
      .catch(() => []),
  );
  return JSON.stringify((await Promise.all(labs)).flat());
}
