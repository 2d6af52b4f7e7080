/**
 * The earlier path and names of `edits.ts`. Labs that import them keep working. Such a lab has its
 * independent solution in `independent/`, not in `alternatives/independent/`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { solutionFolder } from '../grader/os/paths.ts';
import * as edits from './edits.ts';

const inEarlierFolder = (edit: { file: string; find: string; replace: string }) => ({
  ...edit,
  replace: edit.replace.replace('./alternatives/', './'),
});

/** @deprecated Use `replaceFunction` of `edits.ts`. */
export const rewritten = edits.replaceFunction;

/** @deprecated Use `useIndependentFix` of `edits.ts`. */
export const fromIndependent = (...repaired: readonly string[]) =>
  edits.useIndependentFix(...repaired).map(inEarlierFolder);

/** @deprecated Use `useIndependentSolution` of `edits.ts`. */
export const entryFromIndependent = (file: string) =>
  edits.useIndependentSolution(file).map(inEarlierFolder);

/** @deprecated Use `useIndependentFiles` of `edits.ts`. */
export const copiesOfIndependent = (slug: string, files: readonly string[]) =>
  files.map((file) => ({
    file,
    find: '',
    replace: readFileSync(join(solutionFolder(slug), 'independent', file), 'utf8'),
  }));
