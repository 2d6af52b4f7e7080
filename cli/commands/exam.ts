/** `lab exam <roster>`: plants a bug in each student's own code, and writes the instructor's key. */
import { rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Student } from '../../grader/course/student.ts';
import {
  chooseExamBug,
  distanceToBand,
  type ExamKey,
  examKeySchema,
  SPREAD_BAND,
} from '../../grader/drill/exam.ts';
import { BugSearch } from '../../grader/drill/plant.ts';
import { quickScenarios } from '../../grader/drill/trial.ts';
import { hasUndecided } from '../../grader/grading/assemble.ts';
import { grade } from '../../grader/grading/grade.ts';
import { deriveSeedSet } from '../../grader/grading/seed-set.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { type SimulatedLab, seedCounts } from '../../grader/lab/lab.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { writeAtomically } from '../../grader/os/files.ts';
import type { Isolation } from '../../grader/os/isolation.ts';
import { formatCsv } from '../../grader/report/formats/csv.ts';
import { scenariosIn } from '../../grader/results/report.ts';
import { sanitizeLine } from '../../grader/results/sanitize.ts';
import { plural } from '../../grader/results/text.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import type { SubmissionCopy } from '../../grader/submission/copy.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import {
  EACH_SUBMISSION_OPTIONS,
  exitCodeOfGaps,
  type Gap,
  gapOfProblems,
  loadStudents,
  makeForEach,
  type Outcome,
  ROSTER_ARGUMENT,
} from '../class/each-submission.ts';
import { claimFolder, readKeyFile, writeJsonFile } from '../class/key-folder.ts';
import { confirmIsolation, parseIsolation } from '../class/options.ts';
import { formatRosterSummary } from '../class/roster.ts';
import { readSecret } from '../class/secret.ts';
import { defineCommand } from '../command.ts';
import { warningCounter, writeCopy } from '../drill/copy.ts';
import { examFolderOf, examPaths, examSchema, uploadIdOf } from '../drill/exam-folder.ts';
import { PART_OPTION, selectDrill, whyNoBugIsPlanted } from '../drill/select.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { courseReferences, findLab, referenceFoldersOf, splitList } from '../workspace/select.ts';

export const command = defineCommand({
  summary: 'plant a bug in each student’s own code, for a supervised exam',
  arguments: { roster: ROSTER_ARGUMENT },
  options: {
    assignment: {
      type: 'text',
      value: 'name',
      help: 'an exam of course.yml, which has its lab and parts',
    },
    lab: { type: 'text', value: 'lab', help: 'the lab of the submissions' },
    part: PART_OPTION,
    out: {
      type: 'text',
      value: 'folder',
      help: 'for the copies and the key; another name gives other bugs (default: exam)',
    },
    ...EACH_SUBMISSION_OPTIONS,
  },
  async run(ui, { roster: path, ...givenOptions }) {
    const { out, assignment, ...options } = {
      ...givenOptions,
      ...(await describedExam(givenOptions)),
    };
    const { lab, scenarios } = selectDrill(await findLab(options.lab).load(), options.part);
    const secret = readSecret(options.secretFile);
    const isolation = parseIsolation(options);
    const references = referenceFoldersOf(
      lab,
      options.withReference ?? (await courseReferences(lab)),
    );
    const students = await loadStudents(ui, path, lab, options);
    ui.err(...(await confirmIsolation(isolation, [lab])));
    const name = `exam ${basename(resolve(out))}`;
    const seedCount = Math.max(...scenarios.map((scenario) => seedCounts(lab, scenario).grade));
    const settings = {
      version: 1 as const,
      lab: lab.slug,
      parts: splitList(options.part?.toUpperCase()).toSorted(),
      references: Object.keys(references).toSorted(),
      seeds: deriveSeedSet(secret, name, seedCount).seeds,
    };
    const paths = examPaths(out);
    claimFolder(paths.settings, examSchema, settings);
    const exam = { ...settings, lab, scenarios, isolation, out, secret: `${secret}\0${name}` };
    const outcomes = await makeForEach<ExamKey>(ui, students, {
      lab,
      references,
      jobs: options.jobs,
      stored: (student) => readKeyFile(paths.keyOf(student), examKeySchema),
      make: (student, copy) => makeCopy(exam, student, copy),
      describe: ({ spread }) => `spread ${formatPercent(spread)}`,
    });
    writeAtomically(paths.table, formatCsv([KEY_HEADER, ...outcomes.map(keyRowOf)]));
    printSummary(ui, out, outcomes, assignment ? `--assignment ${assignment}` : `--exam ${out}`);
    return exitCodeOfGaps(outcomes);
  },
});

type ExamChoice = Partial<Record<'assignment' | 'lab' | 'part' | 'out', string>>;

/** The lab, the parts and the folder, from `course.yml` if an exam of it is named. */
async function describedExam({ assignment: name, lab, part, out }: ExamChoice) {
  const course = await loadCourse();
  if (name === undefined && lab !== undefined) return { lab, out: out ?? 'exam' };
  const exam = course?.exams.find((exam) => exam.name.toLowerCase() === name?.toLowerCase());
  if (course === undefined || exam === undefined) {
    throw new UsageError({
      problem:
        name === undefined ? 'no lab is named' : `course.yml has no exam ${JSON.stringify(name)}`,
      allowed: course?.exams.map((exam) => exam.name) ?? [],
      advice: 'give --lab, or --assignment with the name of an item of exams in course.yml',
    });
  }
  for (const [flag, value] of Object.entries({ lab, part, out }))
    rejectConflictingFlags(['--assignment', value !== undefined && `--${flag}`]);
  const parts = exam.parts && { part: exam.parts.join() };
  return { assignment: exam.name, lab: exam.lab, ...parts, out: examFolderOf(course, exam.name) };
}

interface Exam {
  readonly lab: SimulatedLab;
  readonly scenarios: readonly Scenario[];
  readonly parts: readonly string[];
  readonly references: readonly string[];
  readonly isolation: Isolation;
  readonly out: string;
  readonly secret: string;
}

async function makeCopy(
  exam: Exam,
  student: Student,
  copy: SubmissionCopy,
): Promise<ExamKey | Gap> {
  const { lab, scenarios, isolation } = exam;
  const { folder, uses } = copy;
  const refusal = whyNoBugIsPlanted(lab, folder);
  if (refusal !== undefined) return { reason: refusal };
  const isUntrusted = isolation !== 'home';
  const submission = await loadSubmission(lab, folder, { uses, isUntrusted });
  if ('problems' in submission) return gapOfProblems(submission.problems);
  const ids = scenarios.map(({ id }) => id);
  const report = await grade({
    lab: lab.slug,
    submission: folder,
    uses,
    isolation,
    jobs: 1,
    seeds: { mode: 'test' },
    only: ids,
    shrinkBudget: 0,
  });
  if (hasUndecided(report)) return { reason: 'a run was undecided', isMachineFault: true };
  const passing = scenariosIn(report).flatMap(({ id, verdict }) =>
    verdict === 'passed' ? id : [],
  );
  if (passing.length < ids.length / 2)
    return { reason: `passes only ${passing.length} of ${ids.length} scenarios, less than half` };

  const triedScenarios = quickScenarios(scenarios).filter(({ id }) => passing.includes(id));
  const search = await BugSearch.open({
    lab,
    copy,
    isolation,
    bundle: submission.loaded,
    scenarios: triedScenarios,
    secret: `${exam.secret}\0${student.name}`,
    countWarnings: warningCounter({ isUntrusted }),
  });
  const bug = await chooseExamBug(search, triedScenarios.length);
  if (bug === undefined) return { reason: 'no small change of this code makes a good bug' };

  const paths = examPaths(exam.out);
  const failedIds = ids.filter((id) => !passing.includes(id));
  // Without a key, these are the remains of a command that was stopped.
  for (const path of [paths.copyOf(student), paths.originalOf(student)])
    rmSync(path, { recursive: true, force: true });
  writeCopy(paths.copyOf(student), {
    lab: lab.slug,
    files: bug.files,
    references: exam.references,
    selection: failedIds.length > 0 ? passing : exam.parts,
    remarks: [
      'Hand in the folder `work/`. Your repair counts if it passes every scenario that your solution passed, also with seeds that you do not have. So change as little as you can.',
      ...(failedIds.length > 0
        ? [`These scenarios did not pass before, and do not count: ${failedIds.join(', ')}.`]
        : []),
    ],
  });
  for (const [name, text] of search.original)
    writeAtomically(join(paths.originalOf(student), name), text);
  const { file, line, before, after } = bug.slip;
  const key: ExamKey = {
    version: 1,
    upload: uploadIdOf(student),
    file: file.name,
    line,
    before,
    after,
    ...bug.symptom,
    failing: [...bug.symptom.failing],
    passing,
  };
  writeJsonFile(paths.keyOf(student), key);
  return key;
}

const KEY_HEADER = 'student name file line before after scenario seed rule spread note'.split(' ');

const formatPercent = (fraction: number) => `${Math.round(100 * fraction)} %`;
const BAND = `${formatPercent(SPREAD_BAND.min)} to ${formatPercent(SPREAD_BAND.max)}`;

function keyRowOf({ student, made: key, gap }: Outcome<ExamKey>): (string | number)[] {
  const names = [student.name, student.fullName];
  if (key === undefined)
    return [...names, ...KEY_HEADER.slice(3).fill(''), `no copy: ${gap.reason}`];
  const { file, line, before, after, scenario, seed, rule, spread } = key;
  const change = [before, after || '(removed)'].map((code) => sanitizeLine(code));
  const note = distanceToBand(spread) > 0 ? `the spread is outside ${BAND}` : '';
  return [...names, file, line, ...change, scenario, seed, rule, spread.toFixed(2), note];
}

function printSummary(
  ui: Ui,
  out: string,
  outcomes: readonly Outcome<ExamKey>[],
  option: string,
): void {
  const paths = examPaths(out);
  const namesOf = (some: typeof outcomes) =>
    abbreviateList(
      some.map(({ student }) => student.name),
      6,
    );
  const spreads = outcomes.flatMap(({ made }) => made?.spread ?? []);
  const outliers = outcomes.filter(({ made }) => made && distanceToBand(made.spread) > 0);
  const gaps = outcomes.filter(({ gap }) => gap);
  const range = [...new Set([Math.min(...spreads), Math.max(...spreads)].map(formatPercent))];
  const rows = [
    spreads.length > 0 && ['Copies', `${paths.copies}: give each student only their own folder`],
    ['Key', `${paths.table}: keep it to yourself, like all else in ${out}`],
    spreads.length > 0 && ['Spread', `the bugs fail ${range.join(' to ')} of the scenarios`],
    outliers.length > 0 && ['', `outside ${BAND}: ${namesOf(outliers)}`],
    gaps.length > 0 && ['No copy', `${namesOf(gaps)}; the key says why`],
    spreads.length > 0 && ['Then', `${ui.command} batch ROSTER --submissions REPAIRS ${option}`],
  ] satisfies (false | [string, string])[];
  ui.out(
    `${spreads.length} of ${plural(outcomes.length, 'student')} ${spreads.length === 1 ? 'has' : 'have'} a copy with a bug`,
    ...formatRosterSummary(rows.filter((row) => row !== false)),
  );
}
