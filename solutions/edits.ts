/**
 * Edits for variants that replace a whole function or file, without quoting the text that they
 * replace.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { solutionFolder } from '../grader/os/paths.ts';

/**
 * Replaces the function or method whose head, up to the first bracket, is that of `code`. The
 * original stays under another name, unused.
 */
export function replaceFunction(file: string, code: string) {
  const head = code.slice(0, code.indexOf('('));
  return { file, find: `${head}(`, replace: `${code}\n\n${head}Replaced(` };
}

/** Takes the trigger and the `repaired` files of an outage from `alternatives/independent/`. */
export function useIndependentFix(...repaired: readonly string[]) {
  const swap = (file: string, exported: string) => {
    return {
      file,
      find: '',
      replace: `export ${exported} from './alternatives/independent/${file}';`,
    };
  };
  return [swap('trigger.ts', '{ default }'), ...repaired.map((file) => swap(file, '*'))];
}

/** Makes the entry of a lab re-export that of `alternatives/independent/`. */
export function useIndependentSolution(file: string) {
  return [{ file, find: '', replace: `export * from './alternatives/independent/${file}';` }];
}

/** Makes a class of `alternatives/<alternative>/solution.ts` the default export of `file`. */
export function useAlternativeClass(file: string, alternative: string, className: string) {
  const source = `./alternatives/${alternative}/solution.ts`;
  const replace = `export { ${className} as default } from '${source}';\nexport class`;
  return { file, find: 'export default class', replace };
}

/**
 * Replaces files that cannot import, such as TLA+ modules, with those of
 * `alternatives/independent/`.
 */
export function useIndependentFiles(slug: string, files: readonly string[]) {
  const folder = join(solutionFolder(slug), 'alternatives', 'independent');
  return files.map((file) => ({
    file,
    find: '',
    replace: readFileSync(join(folder, file), 'utf8'),
  }));
}
