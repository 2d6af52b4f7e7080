/** Finds the submissions of the labs that a lab builds on. They must be in the same language. */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Lab } from '../lab/lab.ts';
import {
  fileNameIn,
  isForeign,
  LANGUAGES,
  type Language,
  languageOf,
  languagesOf,
  referenceFolder,
} from '../lab/language.ts';
import { loadLab } from '../lab/load.ts';
import type { BuildProblem } from '../results/report.ts';

type FoldersBySlug = Readonly<Record<string, string>>;

/**
 * The folder of a lab that the submission in `folder` builds on: its substitute, or else the
 * folder next to the submission. A reference solution stands for itself in every language.
 */
function usedFolderOf(
  slug: string,
  language: Language | undefined,
  folder: string,
  substitutes: FoldersBySlug = {},
): string {
  const usedFolder = substitutes[slug] ?? join(folder, '..', slug);
  const isReference = folder === referenceFolder(basename(dirname(folder)), language);
  if (isReference && isForeign(language) && !(slug in substitutes))
    return referenceFolder(slug, language);
  return usedFolder === referenceFolder(slug) ? referenceFolder(slug, language) : usedFolder;
}

/** Returns the folders of all labs that `lab` builds on, or a problem for each missing one. */
export async function findUsedLabs(
  lab: Lab,
  language: Language,
  folder: string,
  substitutes: FoldersBySlug,
): Promise<FoldersBySlug | BuildProblem[]> {
  const slugs = lab.uses ?? [];
  const folderOf = (slug: string) => usedFolderOf(slug, language, folder, substitutes);
  const missingLabs = (await Promise.all(slugs.map((slug) => loadLab(slug)))).filter(
    ({ slug, entry }) => !existsSync(join(folderOf(slug), fileNameIn(language, entry))),
  );
  if (missingLabs.length === 0)
    return Object.fromEntries(slugs.map((slug) => [slug, folderOf(slug)]));
  // Include labs that are already substituted, or the suggested option would drop them.
  const references = slugs.filter(
    (slug) => slug in substitutes || missingLabs.some((usedLab) => usedLab.slug === slug),
  );
  // The students' copy of the course has few solutions or none.
  const alternative = references.every((slug) => existsSync(referenceFolder(slug, language)))
    ? `, or give --with-reference ${references.join(',')}`
    : '';
  return missingLabs.map((usedLab) => {
    const { slug, entry } = usedLab;
    const where = `../${slug}/${fileNameIn(language, entry)}`;
    const found = languageOf(usedLab, folderOf(slug));
    if (found !== undefined)
      return {
        where,
        text: `your ${lab.slug} is in ${LANGUAGES[language].title}, but it is built on your ${slug}, which is in ${LANGUAGES[found].title}`,
        advice: `Write ${languagesOf(lab).includes(found) ? 'both in one language' : `${slug} in ${LANGUAGES[language].title} too`}${alternative}.`,
      };
    const option = isForeign(language) ? ` --language ${language}` : '';
    return {
      where,
      text: `${lab.slug} is built on your ${slug}, which is missing`,
      advice: `Do that lab first (lab start ${slug}${option})${alternative}.`,
    };
  });
}
