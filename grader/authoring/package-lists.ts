/**
 * Limits the npm package of a course to what students get, and the reference solutions. npm takes
 * the lists from an `.npmignore` in each folder of labs and solutions, which the build writes.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outages, syllabus } from '../lab/catalog.ts';
import { loadDefinition } from '../lab/load.ts';
import { readText } from '../os/files.ts';
import { ROOT } from '../os/root.ts';
import { type Files, listFiles, readSource } from './export-sources.ts';
import { figureFiles, kitFiles, labFiles, referenceFiles } from './lab-files.ts';

/** The solutions of single steps, and the example that the page on the line protocol shows. */
const SHIPPED_SOLUTION = /\/steps\/[^/]+\.patch$|\/line-protocol\/election\.py$/;

/** The files of `labs/`, `outages/` and `solutions/` as the package has them. */
export async function packageFiles(): Promise<{ files: Files; problems: string[] }> {
  const labs = await Promise.all([...syllabus, ...outages].map(({ slug }) => loadDefinition(slug)));
  const { dependencies } = JSON.parse(readText(join(ROOT, 'package.json')));
  const lists = await Promise.all(
    labs.map((lab) =>
      labFiles(lab, {
        withHiddenParts: false,
        labs: labs.map(({ slug }) => slug),
        hasPackage: (name) => name in dependencies,
      }),
    ),
  );
  const otherNames = [
    'labs/syllabus.json',
    'labs/hints.md',
    ...listFiles('solutions').filter((name) => SHIPPED_SOLUTION.test(name)),
  ];
  const files = new Map([
    ...otherNames.map((name) => [name, readSource(name)] as const),
    ...kitFiles(),
    ...lists.flatMap((list) => [...list.files]),
    ...labs.flatMap((lab) => [...referenceFiles(lab), ...figureFiles(lab)]),
  ]);
  return { files, problems: lists.flatMap((list) => list.problems) };
}

/** Returns the reasons for which `npm pack` must not go on, as it cannot edit what it packs. */
export async function writePackageLists(folders: readonly string[]): Promise<string[]> {
  const { files, problems } = await packageFiles();
  const names = [...files.keys()].filter((name) => !/\/hidden\.ts$/i.test(name));
  for (const folder of folders) {
    const patterns = names
      .filter((name) => name.startsWith(`${folder}/`))
      .map((name) => `!${name.slice(folder.length).replaceAll(/[[\]*?{}()!\\]/g, '\\$&')}`);
    const [file, text] = [
      join(ROOT, folder, '.npmignore'),
      `${['*', '!*/', ...patterns].join('\n')}\n`,
    ];
    if (!existsSync(file) || readText(file) !== text) writeFileSync(file, text);
  }
  const editedPages = names.filter(
    (name) => name.endsWith('.md') && String(files.get(name)) !== readText(join(ROOT, name)),
  );
  return [
    ...problems,
    ...editedPages.map(
      (name) =>
        `${name} tells of hidden parts: npx lab init FOLDER packs the course without them, into FOLDER/vendor`,
    ),
  ];
}
