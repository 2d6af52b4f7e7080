/** Where the parts of the package and the files of each lab are, in a checkout and in the compiled form. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './root.ts';
import { COLLECTIONS, findWorkspace, isOfCourse, ownLabs } from './workspace.ts';

export { ROOT };

/** The compiled worker: child processes run JavaScript only. */
export const WORKER_FILE = join(ROOT, 'dist', 'grader', 'runners', 'simulation', 'worker.js');

/** The compiled worker for bulk runs of the course's own code. */
export const BULK_WORKER_FILE = join(ROOT, 'dist', 'grader', 'authoring', 'bulk-worker.js');

/** The compiled program of a process that holds one node: a single file, handed over as text. */
export const NODE_MAIN_FILE = join(ROOT, 'dist', 'grader', 'realm', 'node-main.js');

/** The source of what lives inside a realm. */
export const BOOT_FILE = join(ROOT, 'grader', 'realm', 'boot.ts');

/** The workspace, for a lab that it adds to the course. */
export function ownerOf(slug: string): string | undefined {
  if (isOfCourse(slug)) return undefined;
  const workspace = findWorkspace();
  return ownLabs(workspace).includes(slug) ? workspace : undefined;
}

/** The folder that holds `labs/` and `solutions/` with this lab: the package, or the workspace. */
export const homeOf = (slug: string): string => ownerOf(slug) ?? ROOT;

/** The folder with the definition and the handout of a lab or an outage. */
export function labFolder(slug: string): string {
  const home = homeOf(slug);
  const collection = COLLECTIONS.find((name) => existsSync(join(home, name, slug))) ?? 'labs';
  return join(home, collection, slug);
}

/** The folder with the reference solution and its planted bugs, whether it exists or not. */
export const solutionFolder = (slug: string): string => join(homeOf(slug), 'solutions', slug);

/**
 * Whether a path below that folder tests the grader, and so is no part of the reference solution. Labs of older
 * workspaces keep their alternatives in `second.ts`, `third.ts` and `independent/`.
 */
export const testsTheGrader = (path: string): boolean =>
  /^((mutants|variants|idle|second|third)\.ts$|(alternatives|independent)[\\/]|[^\\/]+\.txt$)/.test(
    path,
  );

/** The grader's copy of a file that a lab gives: beside the lab, or else in its skeleton. */
export function givenFile(slug: string, name: string): string {
  const beside = join(labFolder(slug), name);
  return existsSync(beside) ? beside : join(labFolder(slug), 'skeleton', name);
}

/** The compiled definition of a lab that is not of the course, where workers find it. */
export function ownDefinition(slug: string): string | undefined {
  const owner = ownerOf(slug);
  return owner === undefined ? undefined : ownFile(owner, slug, 'lab');
}

/** One compiled module of a lab of one's own. */
export const ownFile = (workspace: string, slug: string, name: string): string =>
  join(workspace, '.lab', 'labs', slug, `${name}.mjs`);
