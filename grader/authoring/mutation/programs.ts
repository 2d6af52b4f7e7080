/**
 * The correct programs of a lab that can be mutated, and the files of each that a student writes.
 */
import type { SimulatedLab } from '../../lab/lab.ts';
import { loadSolutionList } from '../../lab/load.ts';
import type { Variant } from '../../lab/mutant.ts';
import { roadOf } from '../../lab/road.ts';
import { solutionFolder } from '../../os/paths.ts';
import { loadSubmission, SubmissionBuildError } from '../../submission/load.ts';
import { alternativesOf } from '../alternatives.ts';
import type { SourceFile } from './mutations.ts';

export interface CorrectProgram extends Omit<Variant, 'what'> {
  readonly files: readonly SourceFile[];
}

/**
 * Returns the reference, the alternatives in the order of `variants.ts`, and then `steps`, which is
 * the solution after the last step.
 * @throws {SubmissionBuildError} when one does not build
 */
export async function loadCorrectPrograms(lab: SimulatedLab): Promise<CorrectProgram[]> {
  const isStudentFile = (file: string) => !file.startsWith('../') && !lab.given.includes(file);
  const programs: CorrectProgram[] = [
    { name: 'reference', edit: [], files: await bundledFiles(lab, [], isStudentFile) },
  ];
  const variants = await loadSolutionList<Variant>(lab.slug, 'variants');
  for (const variant of alternativesOf(lab.slug, variants)) {
    const folder = `alternatives/${variant.name}/`;
    const isInFolder = (file: string) =>
      file.startsWith(folder) && isStudentFile(file.slice(folder.length));
    programs.push({ ...variant, files: await bundledFiles(lab, variant.edit, isInFolder) });
  }
  const lastStage = roadOf(lab).findLast(({ hasCode }) => hasCode);
  if (lastStage === undefined) return programs;
  const sources = [...lastStage.after];
  const edit = sources.map(([file, replace]) => ({ file, find: '', replace }));
  const files = sources.map(([file, text]) => ({ name: `steps/${file}`, text, replaces: file }));
  return [...programs, { name: 'steps', edit, files }];
}

/** The files that end up in the bundle, with the edits applied. */
async function bundledFiles(
  lab: SimulatedLab,
  edits: Variant['edit'],
  shouldInclude: (name: string) => boolean,
): Promise<SourceFile[]> {
  const submission = await loadSubmission(lab, solutionFolder(lab.slug), { edits });
  if ('problems' in submission) throw new SubmissionBuildError(submission.problems);
  const sourceMap: { sources: string[]; sourcesContent: string[] } = JSON.parse(
    submission.loaded.map,
  );
  return sourceMap.sources
    .map((name, i) => ({ name, text: sourceMap.sourcesContent[i] ?? '' }))
    .filter(({ name }) => shouldInclude(name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
