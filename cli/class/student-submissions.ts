/** Finds a student's submissions, and exports those of a whole class for a similarity tool. */
import { existsSync, mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { GradingFailure } from '../../grader/course/batch.ts';
import { statDownload } from '../../grader/course/download.ts';
import { type ExtractedUpload, extractUpload } from '../../grader/course/extract.ts';
import { flattenUsageMessage } from '../../grader/course/missing-points.ts';
import { exportForTool, type StudentSubmission, TOOLS } from '../../grader/course/similarity.ts';
import type { Student, Upload } from '../../grader/course/student.ts';
import type { InvalidSubmission } from '../../grader/submission/errors.ts';
import type { Submission } from '../../grader/submission/find.ts';
import { entriesIn } from '../../grader/submission/read.ts';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { ZipError } from '../../grader/submission/zip.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { displayPath } from '../workspace/workspace.ts';
import { lookUpSubmissions } from './submissions.ts';

type FoundSubmission = Submission | InvalidSubmission;

const noSubmissionFailure = (reason = ''): GradingFailure => ({
  cause: 'absent',
  trouble: `nothing was handed in${reason}`,
});
/** A failure that only the instructor can resolve. The student has no mark until then. */
const needsReviewFailure = (reason: string): GradingFailure => ({
  cause: 'submission',
  trouble: reason,
});

/** Returns a student's submissions, or why there are none. An exception is the grader's fault. */
export async function findStudentSubmissions(
  { upload }: Pick<Student, 'upload'>,
  options: { lab?: string | undefined; scratch: string },
): Promise<readonly FoundSubmission[] | GradingFailure> {
  const extraction = await resolveSubmissionFolder(upload, options.scratch);
  if ('trouble' in extraction) return extraction;
  const { folder, notes } = extraction;
  if (entriesIn(folder)?.every(({ name }) => name.startsWith('.')))
    return noSubmissionFailure(': the folder is empty');
  try {
    const lookup = await lookUpSubmissions(folder, options);
    if (lookup.type === 'submissions') {
      return lookup.submissions.map((submission) => ({
        ...submission,
        notes: [...notes, ...(submission.notes ?? [])],
      }));
    }
    const { kind, lab, isFallback, problem } = lookup;
    if (kind === 'duplicate')
      return needsReviewFailure(`${problem.text}; name the one that counts in a column dir`);
    if (isFallback && kind === 'not-started') return noSubmissionFailure(`: ${problem.text}`);
    if (isFallback) return needsReviewFailure(`${problem.text}; with --lab, that earns 0 points`);
    return [{ lab, problem, notes }];
  } catch (error) {
    if (error instanceof UsageError) return needsReviewFailure(error.message);
    throw error;
  }
}

async function resolveSubmissionFolder(
  upload: Upload,
  scratch: string,
): Promise<ExtractedUpload | GradingFailure> {
  if (upload.type === 'none') return noSubmissionFailure();
  if (upload.type === 'unclear') return needsReviewFailure(`${upload.reason}; add a column dir`);
  if (upload.type === 'explicit-path') {
    const { path } = upload;
    if (statDownload(path)) return { folder: path, notes: [] };
    const state = existsSync(path) ? 'a file' : 'missing';
    return needsReviewFailure(
      `the roster names the folder ${displayPath(path)}, which is ${state}`,
    );
  }
  try {
    return await extractUpload(upload, scratch);
  } catch (error) {
    if (!(error instanceof ZipError)) throw error;
    // The platform wrote this zip file, so the student may have done nothing wrong.
    const problem = `the hand-in cannot be taken from ${basename(error.file)}, as it ${error.message}`;
    return needsReviewFailure(`${problem}; download or unpack it again`);
  }
}

/** Exports the class for a similarity tool instead of grading it. */
export async function exportForSimilarityTool(
  ui: Ui,
  students: readonly Student[],
  { lab, out, exportFor: toolName }: { lab?: string; out: string; exportFor: string },
): Promise<number> {
  const tool = TOOLS.find((candidate) => candidate === toolName);
  if (tool === undefined) {
    const problem = `--export-for got ${JSON.stringify(toolName)}`;
    throw new UsageError({ problem, value: toolName, allowed: TOOLS, advice: 'give one of these' });
  }
  const exports = await withTempFolder(async (tempDir) => {
    const submissions: StudentSubmission[] = [];
    for (const student of students) {
      const scratch = mkdtempSync(join(tempDir, 'student-'));
      const lookup = await findStudentSubmissions(student, { lab, scratch });
      const reportSkipped = (reason: string) =>
        ui.err(`- ${student.name}: ${flattenUsageMessage(reason)}`);
      if ('trouble' in lookup) reportSkipped(lookup.trouble);
      for (const submission of 'trouble' in lookup ? [] : lookup) {
        if ('problem' in submission) reportSkipped(submission.problem.text);
        else submissions.push({ student, ...submission });
      }
    }
    if (submissions.length === 0) {
      throw new UsageError({
        problem: 'nobody has handed in anything',
        advice: 'check the roster',
      });
    }
    return exportForTool(tool, submissions, join(out, tool));
  });
  for (const labExport of exports) {
    for (const { student, reason } of labExport.skippedStudents) ui.err(`- ${student}: ${reason}`);
    ui.out(
      `${labExport.lab}: ${labExport.studentCount} submissions for ${tool}`,
      `  then     ${labExport.command}`,
    );
  }
  return 0;
}
