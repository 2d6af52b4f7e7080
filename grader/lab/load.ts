/** Loads the modules of a lab by its name, from the package or from the workspace. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { workspaceOf } from '../os/paths.ts';
import { IS_COMPILED, ROOT } from '../os/root.ts';
import { isSlug, LAB_PARENT_FOLDERS } from '../os/workspace.ts';
import type { LegendEntry } from '../results/legend.ts';
import { isSimulated, type Lab, type SimulatedLab } from './lab.ts';
import type { WorkspaceModule } from './workspace-labs.ts';

/**
 * Loads the definition of a lab by its slug, or from `compiledFile` for a lab of a workspace.
 * @throws {Error} when there is no such lab
 */
export async function loadLab(slug: string, compiledFile?: string): Promise<Lab> {
  if (compiledFile !== undefined) return defaultExportOf<Lab>(compiledFile);
  const files = isSlug(slug)
    ? LAB_PARENT_FOLDERS.map((folder) => moduleFile(folder, slug, 'lab'))
    : [];
  const file = files.find((path) => existsSync(path));
  if (file !== undefined) return defaultExportOf<Lab>(file);
  const workspace = workspaceOf(slug);
  if (workspace === undefined) throw new Error(`there is no lab "${slug}"`);
  return loadFromWorkspace<Lab>({ workspace, slug, name: 'lab' });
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
  if (workspace !== undefined) return loadFromWorkspace({ workspace, slug, name });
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

async function loadFromWorkspace<T>(module: WorkspaceModule): Promise<T> {
  const { loadWorkspaceModule } = await import('./workspace-labs.ts');
  return (await loadWorkspaceModule(module)) as T;
}
