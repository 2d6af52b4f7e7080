/** Combines a submission with the TLA+ modules of its lab. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { SpecificationLab } from '../../lab/lab.ts';
import { labFolder } from '../../os/paths.ts';
import type { SpecificationSubmission } from './check.ts';

export function openSpecification(
  lab: SpecificationLab,
  { specificationFiles = {} }: LoadedBundle,
): SpecificationSubmission {
  return { lab, submittedFiles: specificationFiles, modules: modulesOf(lab.slug) };
}

export function modulesOf(slug: string): SpecificationSubmission['modules'] {
  const folder = join(labFolder(slug), 'modules');
  const names = readdirSync(folder).filter((name) => name.endsWith('.tla'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}
