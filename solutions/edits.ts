/** For variants that do a whole step or file in another way: edits that need no copy of what they replace. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { solutionFolder } from '../grader/os/paths.ts';

/**
 * `code` takes the place of the function or method that begins as it does, up to the first bracket. That one
 * stays under another name, and nobody calls it.
 */
export function rewritten(file: string, code: string) {
  const head = code.slice(0, code.indexOf('('));
  return { file, find: `${head}(`, replace: `${code}\n\n${head}Replaced(` };
}

/** For an outage: its trigger and the `repaired` files are those in the solution's folder `independent`. */
export function fromIndependent(...repaired: readonly string[]) {
  const swap = (file: string, exported: string) => {
    return {
      file,
      find: '',
      replace: `export ${exported} from './alternatives/independent/${file}';`,
    };
  };
  return [swap('trigger.ts', '{ default }'), ...repaired.map((file) => swap(file, '*'))];
}

/** For a lab: all that its entry exports comes from the solution's folder `independent`. */
export function entryFromIndependent(file: string) {
  return [{ file, find: '', replace: `export * from './alternatives/independent/${file}';` }];
}

/** For files that cannot import: each is replaced by the one in the solution's folder `independent`. */
export function copiesOfIndependent(slug: string, files: readonly string[]) {
  const folder = join(solutionFolder(slug), 'alternatives', 'independent');
  return files.map((file) => ({
    file,
    find: '',
    replace: readFileSync(join(folder, file), 'utf8'),
  }));
}
