/**
 * Explains to a student why a submission cannot be graded at all. The explanation becomes the
 * problem of a report with 0 points, so that every platform shows it where it shows any other
 * result.
 */
import type { Lab } from '../lab/lab.ts';
import type { BuildProblem } from '../results/report.ts';
import { abbreviateList } from './abbreviate.ts';
import type { OpenResult } from './open.ts';
import { editableFiles, lookalikeOf, misnamedFile } from './skeleton.ts';
import { isArchive, isZip } from './zip.ts';

export type SubmissionError = Exclude<OpenResult, { type: 'found' | 'unclear' }>;

/** A submission that does not contain the lab, and earns 0 points. */
export interface InvalidSubmission {
  readonly lab: Lab;
  readonly mistake: BuildProblem;
  readonly notes?: readonly string[];
}

/** The lab that a submission was probably meant for, if only one fits its names. */
export function guessLab(mistake: SubmissionError, labs: readonly Lab[]): Lab | undefined {
  if (mistake.type === 'twice') return labs.find(({ slug }) => slug === mistake.lab);
  if (mistake.type === 'other') return undefined;
  const files = mistake.type === 'none' ? mistake.files : [mistake.name];
  const segments = new Set(files.flatMap((file) => file.split(/[/.]/)));
  const named = labs.filter(({ slug }) => segments.has(slug));
  const fitting =
    named.length > 0 ? named : labs.filter((lab) => lookalikeOf(lab, lab.entry, files));
  return fitting.length === 1 ? fitting[0] : undefined;
}

export interface SubmissionErrorContext {
  /** The lab that the report is about. */
  readonly lab: Lab;
  /** Whether that lab is only a fallback, because the intended one is unknown. */
  readonly isFallback?: boolean;
}

export function describeSubmissionError(
  mistake: SubmissionError,
  context: SubmissionErrorContext,
): BuildProblem {
  const { lab } = context;
  switch (mistake.type) {
    case 'bad-zip':
      return problem(
        `${mistake.name} ${mistake.why}`,
        'Make a new zip file of the folder of the lab, and hand that in.',
      );
    case 'twice':
      return problem(
        `the submission holds ${lab.slug} more than once: in ${abbreviateList(mistake.folders, 5)}`,
        'Keep the one that counts, and hand in again.',
      );
    case 'other':
      return problem(
        `the submission has no ${lab.slug}: ${mistake.folder} is ${mistake.labs.join(' or ')}`,
        `Hand in the folder work/${lab.slug}.`,
      );
    case 'none':
      return describeNothingFound(mistake, context);
  }
}

function describeNothingFound(
  { files, links, isWorkspace }: Extract<SubmissionError, { type: 'none' }>,
  { lab, isFallback = false }: SubmissionErrorContext,
): BuildProblem {
  const lacks = `the submission ${isFallback ? 'holds no lab' : `has no ${lab.entry}`}`;
  const handIn = isFallback
    ? 'Hand in the folder of your lab, from work/.'
    : `Hand in the files of work/${lab.slug}: ${editableFiles(lab).join(', ')}.`;
  const lookalike = lookalikeOf(lab, lab.entry, files);
  if (lookalike !== undefined) return misnamedFile(lab.entry, lookalike);
  if (links.length > 0) {
    const text = `${lacks}, but links, which are not followed: ${abbreviateList(links)}`;
    return problem(text, 'Hand in the files themselves.');
  }
  if (isWorkspace) {
    return problem(
      isFallback ? 'no lab is begun yet' : `${lab.slug} is not begun yet`,
      `Begin with "npx lab start ${lab.slug}", and commit the folder work/.`,
    );
  }
  if (files.length === 0) return problem(`${lacks}: it is empty`, handIn);
  const archive = files.find(isArchive);
  if (archive === undefined) return problem(`${lacks}: it has ${abbreviateList(files)}`, handIn);
  const why = isZip(archive) ? 'lies in too many other zip files' : 'is not a zip file';
  return problem(`${lacks}: ${archive} ${why}`, 'Hand in the files, or one zip file of them.');
}

const problem = (text: string, advice: string): BuildProblem => ({ where: '', text, advice });
