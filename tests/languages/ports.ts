/** The labs in foreign languages, found by their folders, with their programs and mutants. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ForeignLanguage,
  isForeign,
  languagesOf,
  referenceFolder,
} from '../../grader/lab/language.ts';
import { loadLab } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import { ROOT } from '../../grader/os/paths.ts';
import { loadSubmission } from '../../grader/submission/load.ts';

export interface Port {
  readonly slug: string;
  readonly language: ForeignLanguage;
}

export const PORTS: readonly Port[] = readdirSync(join(ROOT, 'labs')).flatMap((slug) =>
  languagesOf({ slug })
    .filter(isForeign)
    .map((language) => ({ slug, language })),
);

/** The references of the labs that a port builds on, by slug. */
export async function referencesOf({ slug, language }: Port): Promise<Record<string, string>> {
  const { uses = [] } = await loadLab(slug);
  return Object.fromEntries(uses.map((used) => [used, referenceFolder(used, language)]));
}

export async function loadReference(port: Port, edits: Mutant['edit'] = []) {
  const folder = referenceFolder(port.slug, port.language);
  return loadSubmission(await loadLab(port.slug), folder, {
    edits,
    uses: await referencesOf(port),
  });
}

export async function mutantsOf({ slug, language }: Port): Promise<readonly Mutant[]> {
  const file = join(referenceFolder(slug, language), 'mutants.ts');
  return existsSync(file) ? (await import(file)).default : [];
}
