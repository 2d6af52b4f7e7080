/**
 * Reads a submission in a foreign language, adds the given files of its lab and the labs that it
 * builds on, and has it built.
 */

import { join, posix } from 'node:path';
import { isAllowedName, isIgnored } from '../bundler/file-names.ts';
import { applyEdit, type BundleResult, type LoadOptions } from '../bundler/loaded-bundle.ts';
import type { Lab } from '../lab/lab.ts';
import { type ForeignLanguage, givenFilesIn, LANGUAGES, LIBRARY } from '../lab/language.ts';
import { loadLab } from '../lab/load.ts';
import { type Module, TOOLCHAINS } from '../languages/toolchains.ts';
import { readText } from '../os/files.ts';
import { entriesIn } from './read.ts';
import { withTempFolder } from './temp-folder.ts';

type LabFiles = Pick<Lab, 'slug' | 'given' | 'uses'>;

export interface ModuleOptions extends Pick<LoadOptions, 'folder' | 'edits'> {
  /** The folders of the labs that this one builds on, by slug. Each becomes a package. */
  readonly uses?: Readonly<Record<string, string>>;
}

export async function readModule(
  language: ForeignLanguage,
  lab: LabFiles,
  { folder, uses = {}, edits = [] }: ModuleOptions,
): Promise<Map<string, string>> {
  const ownFiles = sourceFilesIn(language, lab, folder);
  const paths = new Map([
    ...ownFiles.map((name) => [name, join(folder, name)] as const),
    ...givenFilesIn(language, lab),
  ]);
  const files = new Map([...paths].map(([name, path]) => [name, readText(path)]));
  for (const [slug, usedFolder] of Object.entries(uses))
    for (const [name, text] of await readPackage(language, slug, usedFolder))
      files.set(posix.join(slug, name), text);
  for (const edit of edits) files.set(edit.file, applyEdit(files.get(edit.file) ?? '', edit));
  return files;
}

async function readPackage(language: ForeignLanguage, slug: string, folder: string) {
  const files = await readModule(language, await loadLab(slug), { folder });
  const sources = [...files].filter(
    ([name]) => name.endsWith(LANGUAGES[language].extension) && !name.startsWith(`${LIBRARY}/`),
  );
  return TOOLCHAINS[language].asPackage(new Map(sources), slug);
}

export const buildModule = (
  language: ForeignLanguage,
  files: Module,
  isUntrusted = false,
): Promise<BundleResult> =>
  withTempFolder((scratch) => TOOLCHAINS[language].build(files, scratch, isUntrusted));

/** The folders of the library and of other labs are skipped, because the grader fills them. */
export function sourceFilesIn(language: ForeignLanguage, lab: LabFiles, folder: string): string[] {
  const reserved = [LIBRARY, ...(lab.uses ?? [])];
  const filesIn = (prefix: string): string[] =>
    (entriesIn(join(folder, prefix)) ?? []).flatMap((entry) => {
      const name = prefix + entry.name;
      if (isIgnored(entry.name) || !isAllowedName(entry.name) || reserved.includes(name)) return [];
      if (entry.isDirectory()) return filesIn(`${name}/`);
      return name.endsWith(LANGUAGES[language].extension) ? name : [];
    });
  return filesIn('');
}
