/** Locates labs and solutions. For the student's own files, see workspace.ts. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTION_FILE } from '../../grader/lab/closing-question.ts';
import {
  isForeign,
  LANGUAGES,
  type Language,
  referenceFolder,
  skeletonFolder,
} from '../../grader/lab/language.ts';
import { readText } from '../../grader/os/files.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';
import { findDrill } from '../../grader/os/workspace.ts';
import { UsageError } from '../terminal/errors.ts';

export { labFolder, ROOT, skeletonFolder };

export const handoutFile = (slug: string): string => join(labFolder(slug), 'README.md');
export const questionFile = (slug: string): string => join(labFolder(slug), QUESTION_FILE);

/** Returns '' for a lab that has none yet. */
export const readHandout = (slug: string): string =>
  existsSync(handoutFile(slug)) ? readText(handoutFile(slug)) : '';

export const isInstructorCopy = (): boolean => existsSync(join(ROOT, 'docs', 'templates'));

/**
 * @throws {UsageError} in a copy of the course made for students, which lacks what instructors need
 */
export function requireInstructorCopy(command: string): void {
  if (isInstructorCopy()) return;
  const problem = `${command} does not work in a copy of the course made for students`;
  throw new UsageError({ problem, advice: 'use the repository it was made from' });
}

/** @throws {UsageError} in a copy of the course made for students, or in a drill or exam on the lab */
export function requireSolution(slug: string, language?: Language): string {
  const drill = findDrill();
  if (drill !== undefined && existsSync(join(drill, 'work', slug))) {
    const problem = `the solution to ${slug} is not available in a drill or an exam`;
    throw new UsageError({ problem, advice: 'lab test and lab replay lead to the bug' });
  }
  const folder = referenceFolder(slug, language);
  if (existsSync(folder)) return folder;
  const problem = `this copy of the course has no solution to ${slug}${isForeign(language) ? ` in ${LANGUAGES[language].title}` : ''}`;
  throw new UsageError({ problem, advice: 'ask whoever runs your course' });
}
