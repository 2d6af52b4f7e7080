/** Finds a student's submissions, and exports those of a whole class for a similarity tool. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { GradingFailure, SubmissionToGrade } from '../../grader/course/batch.ts';
import { flattenUsageMessage } from '../../grader/course/missing-points.ts';
import { exportForTool, type StudentSubmission, TOOLS } from '../../grader/course/similarity.ts';
import type { Student } from '../../grader/course/student.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { displayPath } from '../workspace/workspace.ts';
import { submissionsIn } from './submissions.ts';

type FoundSubmission = Omit<SubmissionToGrade, 'references'>;

/** Returns a student's submissions, or why there are none. An exception is the grader's fault. */
export async function findStudentSubmissions(
  student: Student,
  lab?: string,
): Promise<readonly FoundSubmission[] | GradingFailure> {
  const { folder, unclear, isFolderExplicit } = student;
  if (unclear) return { cause: 'submission', trouble: `${unclear}; add a column dir` };
  if (!existsSync(folder)) {
    const name = displayPath(folder);
    return isFolderExplicit
      ? { cause: 'submission', trouble: `the roster names the folder ${name}, which is missing` }
      : { cause: 'absent', trouble: `nothing was handed in: there is no folder ${name}` };
  }
  try {
    return await submissionsIn(folder, lab);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const isEmpty = readdirSync(folder).every((name) => name.startsWith('.'));
    return isEmpty
      ? { cause: 'absent', trouble: 'nothing was handed in: the folder is empty' }
      : { cause: 'submission', trouble: error.message };
  }
}

/** Exports the class for a similarity tool instead of grading it. */
export async function exportForSimilarityTool(
  ui: Ui,
  students: readonly Student[],
  { lab, out, exportFor: toolName }: { lab?: string; out: string; exportFor: string },
): Promise<number> {
  const tool = TOOLS.find((known) => known === toolName);
  if (tool === undefined) {
    const what = `--export-for got ${JSON.stringify(toolName)}`;
    throw new UsageError({ what, value: toolName, allowed: TOOLS, todo: 'give one of these' });
  }
  const submissions: StudentSubmission[] = [];
  for (const student of students) {
    const found = await findStudentSubmissions(student, lab);
    if ('trouble' in found) ui.err(`- ${student.name}: ${flattenUsageMessage(found.trouble)}`);
    else submissions.push(...found.map((submission) => ({ student, ...submission })));
  }
  if (submissions.length === 0) {
    throw new UsageError({ what: 'nobody has handed in anything', todo: 'check the roster' });
  }
  for (const written of await exportForTool(tool, submissions, join(out, tool))) {
    for (const { student, why } of written.leftOut) ui.err(`- ${student}: ${why}`);
    ui.out(
      `${written.lab}: ${written.students} submissions for ${tool}`,
      `  then     ${written.command}`,
    );
  }
  return 0;
}
