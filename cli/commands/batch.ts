/**
 * `lab batch <roster>`: grades a whole class. Results are saved as they come, so it can be resumed.
 */
import { gradeBatch, type RegradeOptions } from '../../grader/course/batch.ts';
import { deduct, penaltiesOf, type Terms } from '../../grader/course/late.ts';
import { describeMissingPoints } from '../../grader/course/missing-points.ts';
import { namesAmong } from '../../grader/course/people.ts';
import { NO_LAB, type ResultLine } from '../../grader/course/results.ts';
import { shardOf } from '../../grader/course/roster.ts';
import { scaleReport } from '../../grader/course/scale-report.ts';
import type { Student } from '../../grader/course/student.ts';
import type { Work } from '../../grader/course/works.ts';
import { hasUndecided } from '../../grader/grading/assemble.ts';
import type { Report } from '../../grader/results/report.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { truncate } from '../../grader/text/truncate.ts';
import { type WithAssignment, withAssignment } from '../class/assignment.ts';
import { checkGradebookOptions, GRADEBOOK_OPTIONS, reportBatch } from '../class/batch-report.ts';
import {
  buildId,
  COURSE_OPTIONS,
  confirmIsolation,
  graderId,
  parseIsolation,
  resolveSeeds,
  seedChoiceId,
} from '../class/options.ts';
import { readClass } from '../class/read-class.ts';
import { requireSubmissions } from '../class/roster.ts';
import { scenarioHashesOf } from '../class/scenario-hashes.ts';
import { exportForSimilarityTool, findStudentSubmissions } from '../class/student-submissions.ts';
import { defineCommand } from '../command.ts';
import { type ExamOptions, examFolderOf, openExam } from '../drill/exam-folder.ts';
import { BACKEND_OPTION, useBackend } from '../options.ts';
import { closestMatches, UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { findLab, selectReferences, splitList } from '../workspace/select.ts';

export const command = defineCommand({
  summary: 'grade a class; run the same command again to resume',
  arguments: {
    roster: { type: 'required', help: 'a CSV file, or a folder or zip file of all submissions' },
  },
  options: {
    ...GRADEBOOK_OPTIONS,
    lab: { type: 'text', value: 'lab', help: 'only this lab' },
    submissions: {
      type: 'text',
      value: 'path',
      help: 'the download, as a folder or zip file (default: beside the roster)',
    },
    exam: {
      type: 'text',
      value: 'folder',
      help: 'mark the repairs of this exam, made by lab exam',
    },
    withReference: {
      type: 'text',
      value: 'labs',
      help: 'use the reference solution of these labs',
    },
    seeds: COURSE_OPTIONS.seeds,
    seedSet: COURSE_OPTIONS.seedSet,
    isolation: COURSE_OPTIONS.isolation,
    backend: BACKEND_OPTION,
    redo: {
      type: 'text',
      value: 'which',
      help: 'failed or student=NAME: grade them again; undecided always are',
    },
    shard: { type: 'text', value: 'i/n', help: 'only this part of the class' },
    exportFor: {
      type: 'text',
      value: 'tool',
      help: 'grade nothing: write the class for dolos or jplag',
    },
    jobs: {
      type: 'count',
      value: 'count',
      min: 1,
      help: 'how many submissions at the same time (default: one per core)',
    },
  },
  async run(ui, { roster: path, ...givenOptions }) {
    const { exam, options } = await withExamOrAssignment(givenOptions);
    const { openTerm, roster, termsOf } = await readClass(ui, path, {
      ...options,
      ignoresTeams: exam !== undefined,
    });
    const allStudents = roster.students;
    const students = options.shard ? shardOf(allStudents, parseShard(options.shard)) : allStudents;
    const { lab, jobs, out, graded } = options;
    requireSubmissions(path, roster);
    if (options.exportFor !== undefined)
      return exportForSimilarityTool(ui, students, { ...options, exportFor: options.exportFor });
    const seeds = exam?.seeds ?? resolveSeeds(options);
    const isolation = parseIsolation(options);
    useBackend(options.backend);
    const references = splitList(options.withReference).filter((slug) => slug !== 'none');
    for (const slug of references) findLab(slug);
    const redo = parseRedo(allStudents, options.redo);
    await checkGradebookOptions(path, roster, options);
    await openTerm.requireEarlierWork(roster, ui.command);
    const labs = lab === undefined ? undefined : [graded?.lab ?? (await findLab(lab).load())];
    ui.err(...(await confirmIsolation(isolation, labs)));
    const examNameOf = namesAmong(exam?.names ?? [], allStudents, openTerm.lists.logins);
    const inExam = (student: Student) => ({ ...student, name: examNameOf(student.name) });
    const abortController = new AbortController();
    const onInterrupt = () => {
      // Print now: on SIGINT, a running grading deletes its temporary copy and exits the process.
      ui.err('Stopped. What has been graded is kept: run the same command to resume.');
      abortController.abort(new Error('interrupted'));
    };
    process.once('SIGINT', onInterrupt);
    try {
      const { results, scenarioCounts } = await gradeBatch({
        students,
        submissionsOf: async (student, scratch) => {
          const submissions =
            exam?.refusalOf(inExam(student)) ??
            (await findStudentSubmissions(student, { lab, scratch }));
          if ('trouble' in submissions) return submissions;
          return submissions.map((submission) => ({
            ...submission,
            references: selectReferences(submission.lab, references),
          }));
        },
        lab: labs?.[0],
        termsOf,
        out,
        seeds,
        conditions: {
          grader: graderId(),
          seeds: seedChoiceId(seeds),
          ...(graded && { assignment: graded.hash }),
        },
        scenarioHashesOf: (gradedLab) => scenarioHashesOf(gradedLab, buildId()),
        regrade: redo,
        grade: exam && ((request, student) => exam.grade(request, inExam(student))),
        isolation,
        jobs,
        signal: abortController.signal,
        onResult: createProgressPrinter(ui, students, termsOf, exam && options.place?.work.points),
      });
      return await reportBatch(ui, roster, {
        students,
        results,
        scenarioCounts,
        options,
        openTerm,
      });
    } catch (error) {
      if (!abortController.signal.aborted) throw error;
      return 3;
    } finally {
      process.off('SIGINT', onInterrupt);
    }
  },
});

/** An exam is named by its folder, or as an assignment if `course.yml` has it. */
async function withExamOrAssignment<
  Options extends ExamOptions & Parameters<typeof withAssignment>[0],
>(typed: Options & { readonly exam?: string }) {
  const isOfCourse = typed.exam === undefined || typed.assignment !== undefined;
  const options: WithAssignment<typeof typed> = isOfCourse ? await withAssignment(typed) : typed;
  const { place } = options;
  const folder =
    typed.exam ?? (place?.work.isExam ? examFolderOf(place.course, place.work.name) : undefined);
  if (folder === undefined) return { options };
  const { assignment, ...withoutAssignment } = typed;
  const exam = await openExam(
    folder,
    place?.work.isExam ? withoutAssignment : typed,
    typed.exam ? '--exam' : `the exam ${assignment}`,
  );
  return { exam, options: { ...options, ...exam.options, ...(place && { out: options.out }) } };
}

/** Further students with nothing to run appear only in the list at the end. */
const UNRUN_LINES_MAX = 20;

/** Prints the points of each result. The total grows when a student turns out to have several labs. */
function createProgressPrinter(
  ui: Ui,
  students: readonly Student[],
  termsOf: (student: Student) => Terms | undefined,
  examPoints: Work['points'],
) {
  const studentsByName = new Map(students.map((student) => [student.name, student]));
  const pendingStudents = new Set(studentsByName.keys());
  let doneCount = 0;
  let unrunCount = 0;
  return (result: ResultLine, isReused: boolean) => {
    const student = studentsByName.get(result.student);
    const { commit, timedBy = result.student } = result;
    const report =
      result.report && typeof examPoints === 'number'
        ? scaleReport(result.report, examPoints)
        : result.report;
    const at = commit?.at ?? studentsByName.get(timedBy)?.submittedAt;
    pendingStudents.delete(result.student);
    doneCount++;
    const wasRun = result.report?.problems.length === 0;
    if (!wasRun && ++unrunCount > UNRUN_LINES_MAX) return;
    const parts = [
      `${doneCount}/${doneCount + pendingStudents.size}`.padStart(9),
      sanitizeLine(result.student),
      result.lab === NO_LAB ? '' : result.lab,
      report && student && !hasUndecided(report)
        ? formatPoints(report, penaltiesOf(termsOf(student), at))
        : '',
      isReused ? '(as before)' : '',
      describeMissingPoints(result),
    ];
    const line = parts.filter(Boolean).join('  ');
    ui.err(truncate(line, 80));
  };
}

/** What lateness costs is not known yet if late days could pay for it. */
function formatPoints(
  { earned, points }: Report,
  [percent = 0, ...withLateDays]: readonly number[],
) {
  if (withLateDays.length > 0) return `${earned}/${points}  (before lateness)`;
  return `${deduct(earned, percent)}/${points}${percent > 0 ? '  (late)' : ''}`;
}

function parseShard(text: string): { index: number; count: number } {
  const [, index, count] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (index && count && index <= count) return { index, count };
  const problem = `--shard got ${JSON.stringify(text)}`;
  throw new UsageError({
    problem,
    advice: 'give the part and how many there are, such as --shard 1/4',
  });
}

function parseRedo(allStudents: readonly Student[], text = ''): RegradeOptions {
  // A name may contain commas and spaces, and PowerShell turns a comma into a space.
  const items = text.split(/[,\s]+(?=(?:failed|undecided)(?:$|[,\s])|student=)/).filter(Boolean);
  const students = items.flatMap((item) => (item.startsWith('student=') ? item.slice(8) : []));
  const [invalidItem] = items.filter((item) => !/^(failed|undecided|student=.+)$/.test(item));
  if (invalidItem !== undefined) {
    const problem = `--redo got ${JSON.stringify(invalidItem)}`;
    const allowed = ['failed', 'undecided', 'student=NAME'];
    throw new UsageError({
      problem,
      value: invalidItem,
      allowed,
      advice: 'give some of these, separated by commas',
    });
  }
  const names = allStudents.map(({ name }) => name);
  const unknownName = students.find((name) => !names.includes(name));
  if (unknownName !== undefined) {
    const problem = `--redo names ${JSON.stringify(unknownName)}, who is not in the roster`;
    const advice = 'give the name by which the progress lines call the student';
    throw new UsageError({ problem, allowed: closestMatches(unknownName, names), advice });
  }
  // What is undecided is always graded again.
  return { failed: items.includes('failed'), students };
}
