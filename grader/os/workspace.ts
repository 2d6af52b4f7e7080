/**
 * The workspace: the folder that holds `work/`, `.lab/` and labs of one's own. Never a folder of npm, whose
 * contents are gone with the next installation, or belong to another user.
 */
import { accessSync, constants, existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installedIn, isPackage, ROOT } from './root.ts';

/** Labs and outages; an outage is a lab with another story. */
export const COLLECTIONS = ['labs', 'outages'] as const;

/** The checkout of the course around `cwd`, or the nearest folder with somebody's work, or `cwd` itself. */
export function findWorkspace(cwd = process.cwd()): string {
  const from = installedIn(cwd) ?? cwd;
  const checkout = nearest(from, isPackage);
  if (checkout !== undefined) return checkout;
  const beside = installedIn(ROOT);
  if (beside === undefined) return ROOT;
  return nearest(from, hasWork) ?? (isUsable(beside) ? beside : from);
}

/** The file with the progress and the remembered choices of a workspace. */
export const stateFile = (workspace: string): string => join(workspace, '.lab', 'state.json');

function nearest(from: string, isIt: (folder: string) => boolean): string | undefined {
  for (let folder = from; ; folder = dirname(folder)) {
    if (isIt(folder)) return folder;
    if (dirname(folder) === folder) return undefined;
  }
}

function hasWork(folder: string): boolean {
  if (existsSync(join(folder, '.lab'))) return true;
  return entriesOf(join(folder, 'work')).some(isOfCourse) || ownLabs(folder).length > 0;
}

/** Where version 0.1.0 kept all work, wherever it was called: still right for those who began with it. */
function isUsable(folder: string): boolean {
  if (!hasWork(folder)) return false;
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Whether the package has this lab: `labs/` also holds what its labs share. */
export const isOfCourse = (slug: string) =>
  COLLECTIONS.some((name) => existsSync(join(ROOT, name, slug, 'lab.ts')));

/** The names of the labs that a workspace adds to the course. */
export function ownLabs(workspace: string): readonly string[] {
  if (workspace === ROOT) return [];
  return labsIn(join(workspace, 'labs')).filter((slug) => !isOfCourse(slug));
}

export const isSlug = (name: string): boolean => /^[a-z0-9-]+$/.test(name);

/** The names of the subfolders that define a lab, alphabetically. */
export const labsIn = (folder: string): readonly string[] =>
  entriesOf(folder).filter((slug) => isSlug(slug) && existsSync(join(folder, slug, 'lab.ts')));

function entriesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}
