/** The files of an exam, which `lab exam` writes and `lab batch --exam` reads. */
import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import type { GradingFailure } from '../../grader/course/batch.ts';
import type { DownloadItem } from '../../grader/course/download.ts';
import type { Student } from '../../grader/course/student.ts';
import { examKeySchema, markRepair } from '../../grader/drill/exam.ts';
import type { GradeOptions, SeedChoice } from '../../grader/grading/options.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import type { CourseFile } from '../../grader/lab/course-schema.ts';
import { withoutQuestionPoints } from '../../grader/lab/lab.ts';
import { entriesIn } from '../../grader/submission/read.ts';
import { readKeyFile } from '../class/key-folder.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import { findLab, selectReferences } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

export const examSchema = z.object({
  version: z.literal(1),
  lab: z.string(),
  parts: z.array(z.string()),
  references: z.array(z.string()),
  /** The hidden seeds that repairs are marked with. */
  seeds: z.array(z.int()).min(1),
});

/** Where an exam of `course.yml` is kept. */
export const examFolderOf = (course: CourseFile, name: string) =>
  displayPath(join(course.folder, 'exams', name));

export const examPaths = (out: string) => ({
  settings: join(out, 'exam.json'),
  table: join(out, 'key.csv'),
  keys: join(out, 'key'),
  copies: join(out, 'copies'),
  grades: join(out, 'grades'),
  copyOf: ({ name }: Student) => join(out, 'copies', name),
  keyOf: ({ name }: Student) => join(out, 'key', name, 'bug.json'),
  originalOf: ({ name }: Student) => join(out, 'key', name, 'original'),
});

/** The places and times of an upload's files. A repair may have the very same contents. */
export function uploadIdOf({ upload }: Student): string {
  const pathOf = ({ path, zipSource }: DownloadItem) => zipSource?.file ?? path;
  const paths =
    upload.type === 'explicit-path'
      ? [upload.path]
      : upload.type === 'folder'
        ? [pathOf(upload.item)]
        : upload.type === 'files'
          ? upload.files.map(({ item }) => pathOf(item))
          : [];
  const versions = paths.map((path) => [path, statSync(path, { throwIfNoEntry: false })?.mtimeMs]);
  return hash('sha256', JSON.stringify(versions)).slice(0, 16);
}

export type ExamOptions = {
  readonly out: string;
  readonly detail?: string;
  readonly timezone?: string;
} & {
  readonly [Name in 'lab' | 'assignment' | 'seeds' | 'seedSet' | 'withReference']?: unknown;
};

/** What a batch needs to mark the repairs. @throws {UsageError} if the folder holds no exam */
export async function openExam(folder: string, options: ExamOptions, label: string) {
  const decided = ['lab', 'assignment', 'seeds', 'seedSet', 'withReference'] as const;
  for (const name of decided.filter((name) => options[name] !== undefined))
    rejectConflictingFlags([label, `--${name.replace(/[A-Z]/, '-$&').toLowerCase()}`]);
  const paths = examPaths(resolve(folder));
  const exam = readKeyFile(paths.settings, examSchema);
  if (exam === undefined) {
    const problem = `${JSON.stringify(folder)} is not the folder of an exam: it has no exam.json`;
    throw new UsageError({ problem, advice: 'give the --out folder of lab exam' });
  }
  const lab = withoutQuestionPoints(await findLab(exam.lab).load());
  const references = selectReferences(lab, exam.references);
  const timezone = options.timezone ?? (await loadCourse())?.timezone;
  const seeds: SeedChoice = { mode: 'grade', from: exam.seeds };
  const keyOf = (student: Student) => readKeyFile(paths.keyOf(student), examKeySchema);
  return {
    /** The options of the batch that follow from the exam. */
    options: {
      lab: lab.slug,
      withReference: exam.references.join(','),
      ...(timezone && { timezone }),
      detail: options.detail ?? 'rule',
      out: options.out === 'grades' ? examPaths(folder).grades : options.out,
    },
    seeds,
    /** The students who have got a copy. */
    names: (entriesIn(paths.keys) ?? []).map(({ name }) => name),
    /** Why this student's upload is not marked, if it is not. */
    refusalOf(student: Student): GradingFailure | undefined {
      if (student.upload.type === 'none') return undefined;
      const key = keyOf(student);
      if (key !== undefined && key.upload !== uploadIdOf(student)) return undefined;
      const trouble = key
        ? 'this is the upload from before the exam; give the repairs with --submissions, and no column dir'
        : 'lab exam made no copy for this student; key.csv says why';
      return { cause: 'submission', trouble };
    },
    grade(request: GradeOptions, student: Student) {
      const key = keyOf(student);
      if (key === undefined) throw new Error('the key of this student is missing');
      const original = join(paths.originalOf(student), lab.slug);
      return markRepair({ lab, key, original, references }, request);
    },
  };
}
