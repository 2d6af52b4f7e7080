/**
 * The paths of the package's programs and of each lab's files, in a checkout and when installed.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './root.ts';
import { customLabs, findWorkspace, isBuiltInLab, LAB_PARENT_FOLDERS } from './workspace.ts';

export { ROOT };

/** The simulation worker. Child processes can run only compiled JavaScript. */
export const WORKER_FILE = join(ROOT, 'dist', 'grader', 'runners', 'simulation', 'worker.js');

/** The compiled worker for bulk runs of the course's own code. */
export const BULK_WORKER_FILE = join(ROOT, 'dist', 'grader', 'authoring', 'bulk-worker.js');

/** The program of a process that hosts one node. It is a single file, passed as a string. */
export const NODE_MAIN_FILE = join(ROOT, 'dist', 'grader', 'realm', 'node-main.js');

/** The script that bootstraps a realm. */
export const BOOT_FILE = join(ROOT, 'dist', 'grader', 'realm', 'boot.js');

/** The workspace that defines a custom lab; undefined for a built-in or unknown lab. */
export function workspaceOf(slug: string): string | undefined {
  if (isBuiltInLab(slug)) return undefined;
  const workspace = findWorkspace();
  return customLabs(workspace).includes(slug) ? workspace : undefined;
}

/** The folder that holds `labs/` and `solutions/` with this lab: the package, or the workspace. */
export const courseRootOf = (slug: string): string => workspaceOf(slug) ?? ROOT;

/** The folder with the definition and the handout of a lab or an outage. */
export function labFolder(slug: string): string {
  const base = courseRootOf(slug);
  const parentFolder =
    LAB_PARENT_FOLDERS.find((name) => existsSync(join(base, name, slug))) ?? 'labs';
  return join(base, parentFolder, slug);
}

/** The folder for the reference solution and its mutants. It may not exist. */
export const solutionFolder = (slug: string): string => join(courseRootOf(slug), 'solutions', slug);

/** The folders of the reference solutions of these labs, by slug. */
export const solutionFoldersBySlug = (slugs: readonly string[] = []): Record<string, string> =>
  Object.fromEntries(slugs.map((slug) => [slug, solutionFolder(slug)]));

/**
 * Whether a path below a solution folder is a fixture for testing the grader, the patch of a
 * step, or in another language, and so not part of the reference solution.
 */
export const isGraderFixture = (path: string): boolean =>
  /^((mutants|variants|no-ops)\.ts$|(alternatives|go|line-protocol|mit|python)[\\/]|[^\\/]+\.txt$|steps[\\/].+\.patch$|LIMITS\.md$)/.test(
    path,
  );

/** The grader's copy of a given file: in the lab's folder, or else in its skeleton. */
export function givenFile(slug: string, name: string): string {
  const labFolderPath = join(labFolder(slug), name);
  return existsSync(labFolderPath) ? labFolderPath : join(labFolder(slug), 'skeleton', name);
}

/** The path of a compiled module of a custom lab. */
export const customLabFile = (workspace: string, slug: string, name: string): string =>
  join(workspace, '.lab', 'labs', slug, `${name}.mjs`);
