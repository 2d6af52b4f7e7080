/**
 * The catalog lists every lab that can be started. A lab is any folder of `labs/` or `outages/`
 * that has a `lab.ts`, so adding or removing one edits no other file. `labs/syllabus.json` only
 * gives their order.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { solutionFolder } from '../os/paths.ts';
import { ROOT } from '../os/root.ts';
import {
  customLabs,
  findWorkspace,
  isBuiltInLab,
  isCopyOfCourse,
  LAB_PARENT_FOLDERS,
  labsIn,
} from '../os/workspace.ts';
import type { Lab } from './lab.ts';
import { loadLab, loadSolutionList } from './load.ts';
import { LabLoadError } from './load-error.ts';
import type { Mutant, Variant } from './mutant.ts';
import { SYLLABUS } from './syllabus.ts';

/** A lab by name. Its modules are loaded on demand. */
export interface CatalogEntry {
  readonly slug: string;
  readonly load: () => Promise<Lab>;
  /** Resolves to an empty list if the solutions are not installed. */
  readonly mutants: () => Promise<readonly Mutant[]>;
  readonly variants: () => Promise<readonly Variant[]>;
}

const workspace = findWorkspace();

/** @throws {LabLoadError} if the workspace has a folder for a lab of the course: nothing reads it */
export function refuseNamesake(slug: string): void {
  if (isCopyOfCourse(workspace) || !isBuiltInLab(slug)) return;
  const folder = LAB_PARENT_FOLDERS.find((name) => existsSync(join(workspace, name, slug)));
  if (folder === undefined) return;
  throw new LabLoadError(
    [
      `${folder}/${slug}/ has the name of a lab of the course, and cannot change it`,
      `  do: rename the folder, and the slug in its lab.ts, to have a lab of your own;`,
      `      to change the scenarios, points or handout of ${slug}, write course.yml`,
    ].join('\n'),
  );
}

const entryOf = (slug: string): CatalogEntry => ({
  slug,
  load: async () => {
    refuseNamesake(slug);
    return loadLab(slug);
  },
  mutants: () => loadSolutionList<Mutant>(slug, 'mutants'),
  variants: () => loadSolutionList<Variant>(slug, 'variants'),
});

/** Whether the lab is from the npm package, which omits alternatives, variants and survivors. */
export const isPackagedLab = (slug: string): boolean =>
  isBuiltInLab(slug) && !existsSync(join(solutionFolder(slug), 'mutants.ts'));

export const isMutantInstalled = (slug: string, { edit }: Mutant): boolean =>
  !isPackagedLab(slug) || !edit.some(({ file }) => file.startsWith('alternatives/'));

const { order } = SYLLABUS;

/** Labs that the syllabus does not name come last, alphabetically. */
const syllabusIndexOf = (slug: string) =>
  order.includes(slug) ? order.indexOf(slug) : order.length;

const entriesIn = (parentFolder: string): readonly CatalogEntry[] =>
  labsIn(join(ROOT, parentFolder))
    .toSorted((a, b) => syllabusIndexOf(a) - syllabusIndexOf(b))
    .map(entryOf);

export const syllabus = entriesIn('labs');
export const outages = entriesIn('outages');

/** The custom labs of the workspace that contains the current directory. */
export const workspaceLabs: readonly CatalogEntry[] = customLabs(workspace).map(entryOf);

/** All labs and outages, in the order of `lab list`. */
export const course: readonly CatalogEntry[] = [...syllabus, ...outages, ...workspaceLabs];

/** The labs that load, and the errors of the others: a draft must not stop the work on the rest. */
export async function loadAllLabs(): Promise<{ labs: Lab[]; errors: LabLoadError[] }> {
  const results = await Promise.all(
    course.map(({ load }) =>
      load().catch((error: unknown) => {
        if (error instanceof LabLoadError) return error;
        throw error;
      }),
    ),
  );
  return {
    labs: results.flatMap((result) => (result instanceof LabLoadError ? [] : result)),
    errors: results.filter((result) => result instanceof LabLoadError),
  };
}
