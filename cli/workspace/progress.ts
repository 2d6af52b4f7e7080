/** Gathers from a workspace what `grader/progress/` needs in order to work out a student's progress. */

import type { Lab } from '../../grader/lab/lab.ts';
import { partsLackingIn } from '../../grader/lab/language-offer.ts';
import type { LabLoadError } from '../../grader/lab/load-error.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { loadCourseOutline } from '../../grader/progress/load.ts';
import { adviceFor } from '../../grader/progress/next-step.ts';
import { withoutParts } from '../../grader/progress/outline.ts';
import { type Progress, progressOf, type StudentWork } from '../../grader/progress/progress.ts';
import { verdictOf } from '../../grader/progress/standing.ts';
import { ensureLabState, type State } from '../../grader/progress/state.ts';
import { findLab, splitList, startedLabs } from './select.ts';
import { hashSources } from './source-hashes.ts';
import { readState, updateState } from './state.ts';
import { workFolder, workLanguage } from './workspace.ts';

type WorkOf = Pick<Lab, 'slug' | 'uses'>;

/** The labs underneath for which the reference solution stands in. */
export const referencesOf = (lab: WorkOf, { labs }: State): string[] =>
  splitList(labs[lab.slug]?.reference).filter((slug) => lab.uses?.includes(slug));

/** The hash of the sources that a test of the lab would read now. */
export function presentCode(root: string, lab: WorkOf, state: State): string {
  const uses = referencesOf(lab, state).map((slug) => [slug, solutionFolder(slug)]);
  const submission = workFolder(root, lab.slug);
  return hashSources(lab, { submission, uses: Object.fromEntries(uses) });
}

/** Whether the present code is known to fail a scenario. */
export function isKnownToFail(root: string, lab: WorkOf, scenario: string): boolean {
  const state = readState(root);
  const results = { saved: state.labs[lab.slug], code: presentCode(root, lab, state) };
  return verdictOf(results, scenario) === 'failed';
}

export function warnOfLeftOutLab(slug: string, { message }: LabLoadError): void {
  process.stderr.write(`lab: ${slug} is left out: ${message}\n`);
}

export async function readWork(
  root: string,
  onLeftOut?: typeof warnOfLeftOutLab,
): Promise<StudentWork> {
  const started = startedLabs(root).map(({ slug }) => slug);
  let course = await loadCourseOutline(onLeftOut);
  for (const { slug, lackingParts } of course.labs) {
    if (lackingParts === undefined || !started.includes(slug)) continue;
    const lab = await findLab(slug).load();
    course = withoutParts(course, slug, partsLackingIn(workLanguage(root, lab), lab));
  }
  const state = readState(root);
  const hashes = course.labs
    .filter(({ slug }) => state.labs[slug])
    .map((lab) => [lab.slug, presentCode(root, lab, state)]);
  return { course, state, started, code: Object.fromEntries(hashes), nowMs: Date.now() };
}

export const readProgress = async (
  root: string,
  onLeftOut?: typeof warnOfLeftOutLab,
): Promise<Progress> => progressOf(await readWork(root, onLeftOut));

/** Call it when the student's own store is up. That counts if it is the next step of their track. */
export async function recordEndOfTrack(root: string, slug: string): Promise<void> {
  const { next } = adviceFor(await readProgress(root), undefined);
  if (next.kind !== 'up' || next.task.name !== slug) return;
  updateState(root, (state) => {
    ensureLabState(state, slug).wasUp = true;
  });
}
