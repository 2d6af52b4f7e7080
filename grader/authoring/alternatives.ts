import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Variant } from '../lab/mutant.ts';
import { solutionFolder } from '../os/paths.ts';

/** The variants of a lab that are whole solutions, each in `alternatives/<name>/`. */
export const alternativesOf = (slug: string, variants: readonly Variant[]): Variant[] =>
  variants.filter(({ name }) => existsSync(join(solutionFolder(slug), 'alternatives', name)));
