/** The deep checks of a lab in TLA+, beside its contract. The model checker needs no seeds. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { type Check, commandCheck } from './check.ts';

export function specificationChecks({ slug }: Lab): Check[] {
  const gradings = readdirSync(join(solutionFolder(slug), 'alternatives')).map(
    (name) => `node bin/lab.mjs grade solutions/${slug}/alternatives/${name} --lab ${slug}`,
  );
  return [
    commandCheck(`${slug}:independent`, 'the independent solutions pass', gradings.join(' && ')),
  ];
}
