/** Finds the root folder of the package, in a checkout or below `node_modules`. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const moduleFolder = dirname(fileURLToPath(import.meta.url));

/** Whether a folder holds this package. */
export function isFaultlabRoot(folder: string): boolean {
  const file = join(folder, 'package.json');
  if (!existsSync(file)) return false;
  try {
    return JSON.parse(readFileSync(file, 'utf8'))?.name === 'faultlab';
  } catch {
    return false;
  }
}

function findRoot(startFolder: string): string {
  for (let folder = startFolder; ; folder = dirname(folder)) {
    if (isFaultlabRoot(folder)) return folder;
    if (dirname(folder) === folder)
      throw new Error(`no package.json of faultlab above ${startFolder}`);
  }
}

export const ROOT = findRoot(moduleFolder);

/** Whether this code runs in its compiled form (`dist/`). */
export const IS_COMPILED = moduleFolder.startsWith(join(ROOT, 'dist'));

/** The parent of the outermost `node_modules` that contains `path`; undefined if there is none. */
export function findInstallRoot(path: string): string | undefined {
  const [installRoot, ...nestedSegments] = `${path}${sep}`.split(`${sep}node_modules${sep}`);
  return nestedSegments.length === 0 ? undefined : installRoot || sep;
}
