/** Reads a submission in Go, adds the given files of its lab, and has it compiled. */

import { join } from 'node:path';
import { isAllowedName, isIgnored } from '../bundler/file-names.ts';
import { applyEdit, type BundleResult, type LoadOptions } from '../bundler/loaded-bundle.ts';
import { buildGo, type GoModule } from '../languages/go/build.ts';
import { givenGoFiles } from '../languages/language.ts';
import { readText } from '../os/files.ts';
import { entriesIn } from './read.ts';
import { withTempFolder } from './temp-folder.ts';

export function readGoModule(
  slug: string,
  { folder, edits = [] }: Pick<LoadOptions, 'folder' | 'edits'>,
): Map<string, string> {
  const studentFiles = goFilesIn(folder).map((name) => [name, join(folder, name)] as const);
  const paths = new Map([...studentFiles, ...givenGoFiles(slug)]);
  const files = new Map([...paths].map(([name, path]) => [name, readText(path)]));
  for (const edit of edits) files.set(edit.file, applyEdit(files.get(edit.file) ?? '', edit));
  return files;
}

export const loadGoModule = (files: GoModule, isUntrusted = false): Promise<BundleResult> =>
  withTempFolder((folder) => buildGo(files, folder, isUntrusted));

/** The student's copy of the library is skipped, because its version may differ. */
export function goFilesIn(folder: string, prefix = ''): string[] {
  return (entriesIn(join(folder, prefix)) ?? []).flatMap((entry) => {
    const name = prefix + entry.name;
    if (isIgnored(entry.name) || !isAllowedName(entry.name) || name === 'faultlab') return [];
    if (entry.isDirectory()) return goFilesIn(folder, `${name}/`);
    return name.endsWith('.go') ? name : [];
  });
}
