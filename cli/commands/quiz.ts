/** `lab quiz <roster>`: makes each student's questions from their own code, and the examiner's key. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as z from 'zod';
import { filesIn } from '../../grader/course/output-folder.ts';
import { type QuizKey, quizKeySchema } from '../../grader/course/quiz.ts';
import { keyPage, sheetsPage } from '../../grader/course/quiz-pages.ts';
import { openRunner } from '../../grader/grading/grade.ts';
import { commitmentOf, deriveSeedSet } from '../../grader/grading/seed-set.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { languageOf } from '../../grader/lab/language.ts';
import { whyNotIsolated } from '../../grader/lab/language-offer.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import type { Isolation } from '../../grader/os/isolation.ts';
import type { Quiz, QuizRequest } from '../../grader/questions/quiz.ts';
import { formatCsv } from '../../grader/report/formats/csv.ts';
import { plural } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { isSource } from '../../grader/submission/collect.ts';
import type { SubmissionCopy } from '../../grader/submission/copy.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { shellQuote } from '../../grader/text/shell-quote.ts';
import {
  EACH_SUBMISSION_OPTIONS,
  exitCodeOfGaps,
  type Gap,
  gapOfProblems,
  loadStudents,
  makeForEach,
  ROSTER_ARGUMENT,
} from '../class/each-submission.ts';
import { claimFolder, readKeyFile, writeJsonFile } from '../class/key-folder.ts';
import { confirmIsolation, parseIsolation } from '../class/options.ts';
import { quizPaths } from '../class/quiz-folder.ts';
import { formatRosterSummary } from '../class/roster.ts';
import { readSecret } from '../class/secret.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { findAssignment, referenceFoldersOf } from '../workspace/select.ts';
import { displayPath } from '../workspace/workspace.ts';

/** A run may fail with one seed, or offer few questions. */
const SEEDS_TRIED = 3;

const settingsSchema = z.object({
  version: z.literal(1),
  count: z.int(),
  /** Tells whether the secret is the same, without giving it away. */
  commitment: z.string(),
});

export const command = defineCommand({
  summary: 'make questions on each student’s own runs, which count for a mark',
  arguments: { roster: ROSTER_ARGUMENT },
  options: {
    assignment: {
      type: 'text',
      value: 'name',
      isRequired: true,
      help: 'an assignment of course.yml that has points for questions',
    },
    count: {
      type: 'count',
      value: 'count',
      min: 1,
      max: 20,
      default: 4,
      help: 'how many questions',
    },
    ...EACH_SUBMISSION_OPTIONS,
  },
  async run(ui, { roster: path, count, assignment: assignmentName, ...options }) {
    const { assignment, lab } = await findAssignment(assignmentName);
    if (assignment.questions === undefined) {
      const problem = `the assignment ${assignment.name} has no points for questions`;
      throw new UsageError({ problem, advice: 'give it some in course.yml: questions: 10' });
    }
    const secret = readSecret(options.secretFile);
    const isolation = parseIsolation(options);
    const references = referenceFoldersOf(
      lab,
      options.withReference ?? assignment.withReference.join(),
    );
    const students = await loadStudents(ui, path, lab, options, assignment.name);
    ui.err(...(await confirmIsolation(isolation, [lab])));
    const paths = quizPaths((await loadCourse())?.folder ?? '.', assignment.name);
    const seedsOf = (student: string) =>
      deriveSeedSet(secret, `quiz\0${assignment.name}\0${student}`, SEEDS_TRIED);
    claimFolder(paths.settings, settingsSchema, {
      version: 1,
      count,
      commitment: commitmentOf(seedsOf('')),
    });
    const title = `Questions on ${assignment.name}`;
    const scenarios = scenariosOf(lab).flatMap(({ id, hidden }) => (hidden ? [] : id));
    const outcomes = await makeForEach<QuizKey>(ui, students, {
      lab,
      references,
      jobs: options.jobs,
      stored: ({ name }) => readKeyFile(paths.keyOf(name), quizKeySchema),
      async make(student, copy) {
        const { seeds } = seedsOf(student.name);
        const quiz = await askQuestions(lab, copy, { scenarios, seeds, count }, isolation);
        if ('reason' in quiz) return quiz;
        const key = quizKeySchema.parse({ version: 1, questions: quiz.questions });
        const folder = join(paths.sheets, student.name);
        rmSync(folder, { recursive: true, force: true });
        for (const [name, text] of Object.entries(quiz.eventFiles))
          writeAtomically(join(folder, basename(name)), text);
        writeAtomically(join(folder, 'sheet.html'), sheetsPage(title, [{ student, key }]));
        for (const name of filesIn(copy.folder).filter(isSource))
          writeAtomically(join(folder, lab.slug, name), readFileSync(join(copy.folder, name)));
        writeJsonFile(paths.keyOf(student.name), key);
        return key;
      },
      describe: ({ questions }) => plural(questions.length, 'question'),
    });
    const sheets = outcomes.flatMap(({ student, made }) => (made ? { student, key: made } : []));
    writeAtomically(paths.allSheets, sheetsPage(title, sheets));
    writeAtomically(paths.keyPage, keyPage(title, sheets));
    if (!existsSync(paths.answers)) {
      const columns = Array.from({ length: count }, (_, i) => `q${i + 1}`);
      const rows = [...students.keys()].map(({ name, fullName }) => [
        name,
        fullName,
        ...columns.map(() => ''),
      ]);
      writeAtomically(paths.answers, formatCsv([['student', 'name', ...columns], ...rows]));
    }
    const gaps = Map.groupBy(
      outcomes.filter(({ gap }) => gap),
      ({ gap }) => gap?.reason,
    );
    const gapRows = [...gaps].map(
      ([reason, group]) => `${abbreviateList(group.map(({ student }) => student.name))}: ${reason}`,
    );
    const batchArguments = [path, '--assignment', assignment.name];
    if (options.submissions !== undefined)
      batchArguments.push('--submissions', options.submissions);
    ui.out(
      `${sheets.length} of ${plural(students.size, 'student')} ${sheets.length === 1 ? 'has' : 'have'} a sheet`,
      ...formatRosterSummary([
        ['Print', `${displayPath(paths.allSheets)}; each one, with code and events, is in sheets/`],
        ['Key', `${displayPath(paths.keyPage)}: keep it to yourself, like key/`],
        ['Answers', `enter them in ${displayPath(paths.answers)}`],
        ...gapRows
          .slice(0, GAP_ROWS_MAX)
          .map((row, i) => [i === 0 ? 'No sheet' : '', row] as const),
        ...(gapRows.length > GAP_ROWS_MAX
          ? [['', 'and more, for the reasons in the lines above'] as const]
          : []),
        ['Then', `${ui.command} batch ${batchArguments.map(shellQuote).join(' ')}`],
      ]),
    );
    return exitCodeOfGaps(outcomes);
  },
});

const GAP_ROWS_MAX = 4;

async function askQuestions(
  lab: Lab,
  { folder, uses }: SubmissionCopy,
  request: QuizRequest,
  isolation: Isolation,
): Promise<Quiz | Gap> {
  const reason = whyNotIsolated(languageOf(lab, folder), isolation);
  if (reason !== undefined) return { reason };
  const submission = await loadSubmission(lab, folder, { uses, isUntrusted: isolation !== 'home' });
  if ('problems' in submission) return gapOfProblems(submission.problems);
  const runner = await openRunner(lab, submission.loaded, { jobs: 1, isolation });
  try {
    const quiz = await runner.quiz?.(request);
    if (quiz === undefined) return { reason: 'a run never ended, or its worker died' };
    return quiz.questions.length > 0 ? quiz : { reason: 'no run that is asked about passes' };
  } finally {
    await runner.close();
  }
}
