/** Chooses the labs of a copy of the course, such as an export or a site. */
import type { Lab } from '../../grader/lab/lab.ts';
import { UsageError } from '../terminal/errors.ts';
import { findLab } from './select.ts';

/** @throws {UsageError} if there is no lab, or one is built on a lab that is not among them */
export async function loadLabsToExport(slugs: readonly string[]): Promise<Lab[]> {
  if (slugs.length === 0)
    throw new UsageError({ what: '--labs names no lab', todo: 'name some, or leave it out' });
  const labs = await Promise.all([...new Set(slugs)].map((slug) => findLab(slug).load()));
  for (const lab of labs) {
    const missing = (lab.uses ?? []).filter((slug) => !slugs.includes(slug));
    if (missing.length === 0) continue;
    const what = `${lab.slug} is built on ${missing.join(', ')}, which is not among the labs`;
    throw new UsageError({ what, todo: `add it: --labs ${[...missing, ...slugs].join(',')}` });
  }
  return labs;
}
