/**
 * Explains to a student why a submission cannot be graded at all. The explanation goes into the
 * `problems` of a report with 0 points, so that every platform shows it like any other result.
 */

import type { Lab } from '../lab/lab.ts';
import { fileNameIn, LANGUAGES, type Language } from '../lab/language.ts';
import { allowedLanguagesOf } from '../lab/language-offer.ts';
import type { BuildProblem } from '../results/report.ts';
import { abbreviateList } from './abbreviate.ts';
import type { OpenResult } from './open.ts';
import { editableFiles, findSimilarFileName, misnamedFileProblem } from './skeleton.ts';
import { isArchive, isZip } from './zip.ts';

export type SubmissionError = Exclude<OpenResult, { type: 'found' | 'ambiguous' }>;

/** A submission that does not contain the lab, and earns 0 points. */
export interface InvalidSubmission {
  readonly lab: Lab;
  readonly problem: BuildProblem;
  readonly notes?: readonly string[];
}

/** Guesses the intended lab from file and folder names. Undefined unless exactly one matches. */
export function guessLab(error: SubmissionError, labs: readonly Lab[]): Lab | undefined {
  if (error.type === 'duplicate') return labs.find(({ slug }) => slug === error.lab);
  if (error.type === 'wrong-lab') return undefined;
  const files = error.type === 'none' ? error.files : [error.name];
  const segments = new Set(files.flatMap((file) => file.split(/[/.]/)));
  const labsInPaths = labs.filter(({ slug }) => segments.has(slug));
  const candidates =
    labsInPaths.length > 0
      ? labsInPaths
      : labs.filter((lab) => findSimilarFileName(lab, lab.entry, files));
  return candidates.length === 1 ? candidates[0] : undefined;
}

export interface SubmissionErrorContext {
  /** The lab that the report is about. */
  readonly lab: Lab;
  /** Whether that lab is only a fallback, because the intended one is unknown. */
  readonly isFallback?: boolean;
}

export function describeSubmissionError(
  error: SubmissionError,
  context: SubmissionErrorContext,
): BuildProblem {
  const { lab } = context;
  switch (error.type) {
    case 'bad-zip':
      return makeProblem(
        `${error.name} ${error.reason}`,
        'Make a new zip file of the folder of the lab, and hand that in.',
      );
    case 'duplicate':
      return makeProblem(
        `the submission holds ${lab.slug} more than once: in ${abbreviateList(error.folders, 5)}`,
        'Keep the one that counts, and hand in again.',
      );
    case 'wrong-lab':
      return makeProblem(
        `the submission has no ${lab.slug}: ${error.folder} is ${error.labs.join(' or ')}`,
        `Hand in the folder work/${lab.slug}.`,
      );
    case 'none':
      return describeNothingFound(error, context);
  }
}

function describeNothingFound(
  { files, links, isWorkspace }: Extract<SubmissionError, { type: 'none' }>,
  { lab, isFallback = false }: SubmissionErrorContext,
): BuildProblem {
  const allowed = allowedLanguagesOf(lab);
  const isInUse = (name: Language) =>
    files.some((file) => file.includes(LANGUAGES[name].extension));
  const [language = 'typescript'] = [...allowed.filter(isInUse), ...allowed];
  const entry = fileNameIn(language, lab.entry);
  const missingText = `the submission ${isFallback ? 'holds no lab' : `has no ${entry}`}`;
  const submitAdvice = isFallback
    ? 'Hand in the folder of your lab, from work/.'
    : `Hand in the files of work/${lab.slug}: ${editableFiles(lab, language).join(', ')}.`;
  const similarName = findSimilarFileName(lab, entry, files);
  if (similarName !== undefined) return misnamedFileProblem(entry, similarName);
  if (links.length > 0) {
    const text = `${missingText}, but links, which are not followed: ${abbreviateList(links)}`;
    return makeProblem(text, 'Hand in the files themselves.');
  }
  if (isWorkspace) {
    return makeProblem(
      isFallback ? 'no lab is begun yet' : `${lab.slug} is not begun yet`,
      `Begin with "npx lab start ${lab.slug}", and commit the folder work/.`,
    );
  }
  if (files.length === 0) return makeProblem(`${missingText}: it is empty`, submitAdvice);
  const archive = files.find(isArchive);
  if (archive === undefined)
    return makeProblem(`${missingText}: it has ${abbreviateList(files)}`, submitAdvice);
  const reason = isZip(archive) ? 'lies in too many other zip files' : 'is not a zip file';
  return makeProblem(
    `${missingText}: ${archive} ${reason}`,
    'Hand in the files, or one zip file of them.',
  );
}

const makeProblem = (text: string, advice: string): BuildProblem => ({ where: '', text, advice });
