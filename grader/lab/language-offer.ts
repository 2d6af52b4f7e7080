/** What a lab offers to work in one language: whether it is allowed, its parts, its file names. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSimulated, type Lab } from './lab.ts';
import {
  fileNameIn,
  isForeign,
  LANGUAGES,
  type Language,
  languagesOf,
  skeletonFolder,
} from './language.ts';

export const listTitles = (languages: readonly Language[]) =>
  new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(
    languages.map((language) => LANGUAGES[language].title),
  );

/** The languages that the lab offers and the course allows. */
export const allowedLanguagesOf = (lab: Pick<Lab, 'slug' | 'courseLanguages'>) =>
  lab.courseLanguages ?? languagesOf(lab);

/** Undefined if the course takes work in this language. */
export function whyNotAllowed(lab: Lab, language: Language): string | undefined {
  const allowed = allowedLanguagesOf(lab);
  if (allowed.includes(language)) return undefined;
  return `your course takes ${lab.assignment ?? lab.slug} in ${listTitles(allowed)}, not in ${LANGUAGES[language].title}`;
}

export const partsLackingIn = (language: Language | undefined, lab: Pick<Lab, 'lackingParts'>) =>
  (isForeign(language) && lab.lackingParts?.[language]) || [];

/** Says which parts cannot be solved in this language; undefined if all can. */
export function describeLackingParts(lab: Lab, language: Language | undefined): string | undefined {
  const ids = partsLackingIn(language, lab);
  if (language === undefined || ids.length === 0) return undefined;
  const parts = `part${ids.length > 1 ? 's' : ''} ${new Intl.ListFormat('en-GB').format(ids)}`;
  return `${parts} of ${lab.slug} cannot be solved in ${LANGUAGES[language].title}`;
}

/** The lab without the parts that the language lacks, and without their hunts and questions. */
export function labIn(language: Language | undefined, lab: Lab): Lab {
  const lackingIds = partsLackingIn(language, lab);
  if (lackingIds.length === 0 || !isSimulated(lab)) return lab;
  const isOffered = (id: string) => !lackingIds.includes(id.charAt(0));
  return {
    ...lab,
    parts: lab.parts.filter(({ id }) => isOffered(id)),
    ...(lab.hunts && { hunts: lab.hunts.filter(({ needs }) => needs.every(isOffered)) }),
    ...(lab.explain && { explain: lab.explain.filter(({ scenario }) => isOffered(scenario)) }),
  };
}

/** Handouts and hints are written once, and name files in TypeScript. This names their counterparts. */
export function withFileNamesIn(language: Language | undefined, slug: string, text: string) {
  if (!isForeign(language)) return text;
  return text.replaceAll(/(?<![\w.-])[\w-]+\.ts\b(?!:\d)/g, (name) => {
    const counterpart = fileNameIn(language, name);
    return existsSync(join(skeletonFolder(slug, language), counterpart)) ? counterpart : name;
  });
}

/** A copy of a report or a result, whose rules and hints name the files of the language. */
export function withFileNamesInFindings<T>(
  language: Language | undefined,
  slug: string,
  data: T,
): T {
  if (!isForeign(language)) return data;
  return JSON.parse(JSON.stringify(data), (key, value) =>
    ['rule', 'hint', 'lookAt'].includes(key) && typeof value === 'string'
      ? withFileNamesIn(language, slug, value)
      : value,
  );
}

/** A foreign program runs in the grader's worker, so its nodes cannot have a sandbox each. */
export const whyNotIsolated = (language: Language | undefined, isolation: string) =>
  isolation === 'official' && isForeign(language)
    ? `the isolation "official" does not run submissions in ${LANGUAGES[language].title}`
    : undefined;

/** Completes a sentence such as "bugs are planted". Undefined for work in TypeScript. */
export const onlyInTypeScript = (claim: string, language: Language | undefined) =>
  isForeign(language)
    ? `${claim} only in TypeScript, and this solution is in ${LANGUAGES[language].title}`
    : undefined;
