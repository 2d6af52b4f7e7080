/**
 * Tells whether the type declarations that `npm ci` emitted still describe a checkout. Code that
 * imports `faultlab` is checked several times faster against them than against the sources, which
 * the compiler would check as well.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const API_FOLDERS = ['grader', 'labs/kit'];

export function hasCurrentDeclarations(checkout: string): boolean {
  const modifiedMs = (...path: string[]) =>
    statSync(join(checkout, ...path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const emittedMs = modifiedMs('dist/types/grader/index.d.ts');
  const isUnchanged = (folder: string) =>
    readdirSync(join(checkout, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .every((name) => modifiedMs(folder, name) <= emittedMs);
  return emittedMs > 0 && API_FOLDERS.every(isUnchanged);
}
