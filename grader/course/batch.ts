/**
 * Grades many submissions in parallel, each on one core. A missing, broken or hostile submission
 * affects only its own result. An interrupted batch resumes where it stopped, and a regrade runs
 * only the scenarios that have changed.
 */

import { existsSync, mkdtempSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { hasUndecided, problemReport } from '../grading/assemble.ts';
import { grade } from '../grading/grade.ts';
import type { GradeOptions } from '../grading/options.ts';
import { type Lab, pointsOf, withoutQuestionPoints } from '../lab/lab.ts';
import { withNotes } from '../report/formats/format.ts';
import { type Report, scenariosIn } from '../results/report.ts';
import { type SubmissionCopy, withSubmissionCopy } from '../submission/copy.ts';
import type { InvalidSubmission } from '../submission/errors.ts';
import type { Submission } from '../submission/find.ts';
import { withTempFolder } from '../submission/temp-folder.ts';
import { fingerprintsOf } from './copies.ts';
import { filesToKeep, keptFolder, replaceKeptFiles } from './graded-files.ts';
import { deduct, isAfterLastDay, penaltiesOf, type Terms } from './late.ts';
import { hasKeptCopy, keepCopy, updateFolder } from './output-folder.ts';
import { canReuse, unchangedResults } from './regrade.ts';
import { RepositoryError } from './repository.ts';
import {
  type FailureCause,
  type GradedVersion,
  type GradingInputs,
  keyOf,
  NO_LAB,
  RESULTS_FILE,
  type ResultLine,
  ResultLog,
  readResults,
  resultsFile,
  SKIPPED_FILES_MAX,
  versionsIn,
} from './results.ts';
import { type Student, uploadNameOf } from './student.ts';
import {
  isAtLeastAsGood,
  termsId,
  timeOf,
  uploadOf,
  type Version,
  versionsToGrade,
} from './versions.ts';

export type SubmissionToGrade =
  /** `references` are the reference solutions that replace this lab's dependencies. */
  (Submission & { readonly references: Readonly<Record<string, string>> }) | InvalidSubmission;

/** Why none of a student's work can be graded. Both fields are stored in the result line. */
export interface GradingFailure {
  readonly cause: FailureCause;
  readonly trouble: string;
}

/** Selects stored results that are graded again instead of reused. */
export interface RegradeOptions {
  /** Regrade submissions that lost points. */
  readonly failed: boolean;
  readonly students: readonly string[];
}

export interface BatchOptions {
  readonly students: readonly Student[];
  /** Finds a student's submissions. It may unpack them into the empty folder `scratch`. */
  readonly submissionsOf: (
    student: Student,
    scratch: string,
  ) => Promise<readonly SubmissionToGrade[] | GradingFailure>;
  /** The only lab that is graded, as its assignment counts it. */
  readonly lab?: Lab | undefined;
  /** Chooses among the commits of a repository. Without it, the checked-out files are graded. */
  readonly termsOf?: (student: Student) => Terms | undefined;
  readonly out: string;
  readonly seeds: GradeOptions['seeds'];
  /** The conditions that the results depend on, besides the files. */
  readonly conditions: Pick<GradingInputs, 'grader' | 'seeds' | 'assignment'>;
  readonly scenarioHashesOf: (lab: Lab) => Promise<Record<string, string>>;
  readonly regrade: RegradeOptions;
  /** Marks a copy of a student's submission. @default an ordinary grading */
  readonly grade?: ((request: GradeOptions, student: Student) => Promise<Report>) | undefined;
  readonly isolation: NonNullable<GradeOptions['isolation']>;
  /** How many submissions are graded in parallel. @default one per core */
  readonly jobs?: number;
  readonly signal?: AbortSignal;
  readonly onResult?: (result: ResultLine, isReused: boolean) => void;
}

/** How many results of scenarios come from runs of this batch, and how many from an earlier one. */
export interface ScenarioCounts {
  run: number;
  kept: number;
}

/** Grades the submissions that have no result under these conditions, and returns all results. */
export async function gradeBatch(
  options: BatchOptions,
): Promise<{ results: readonly ResultLine[]; scenarioCounts: ScenarioCounts }> {
  const { students, jobs = availableParallelism() } = options;
  const batch = new Batch(options);
  const queue = [...students];
  const drainQueue = async () => {
    for (;;) {
      const student = queue.shift();
      if (student === undefined || options.signal?.aborted) return;
      await withTempFolder((scratch) => batch.gradeStudent(student, scratch));
    }
  };
  const workers = Array.from({ length: Math.min(jobs, students.length) }, drainQueue);
  try {
    await Promise.all(workers);
  } finally {
    // If one result cannot be saved, the gradings under way still need the log.
    queue.length = 0;
    await Promise.allSettled(workers);
    batch.close();
  }
  options.signal?.throwIfAborted();
  const results = batch.results.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  return { results, scenarioCounts: batch.scenarioCounts };
}

/**
 * An exception is the grader's fault. It is reported, not scored, and retried by the next batch.
 */
const failureOf = (error: Error): GradingFailure =>
  error instanceof RepositoryError
    ? { cause: 'submission', trouble: `the repository ${error.message}; clone it again, in full` }
    : { cause: 'grader', trouble: error.message };

/** What the grading of one version has given for one lab. */
interface Outcome extends Version {
  readonly fields: Partial<
    Pick<ResultLine, 'conditions' | 'leftOut' | 'fingerprints' | 'report' | 'cause' | 'trouble'>
  >;
  readonly lab: string;
  readonly isReused?: boolean;
  readonly hasLaterWork?: boolean;
  /** For `graded-files/`. */
  readonly files?: ReadonlyMap<string, Buffer>;
}

/** Undefined unless the points are known. */
const earnedBy = ({ fields: { report } }: Outcome) =>
  report === undefined || hasUndecided(report) ? undefined : report.earned;

/** Whether a version with these points could not give a better mark than one of the others. */
const isHopeless = (version: Version, points: number, others: readonly Outcome[], terms?: Terms) =>
  others.some((other) => {
    const earned = earnedBy(other);
    return (
      earned !== undefined &&
      isAtLeastAsGood({ ...other, points: earned }, { ...version, points }, terms)
    );
  });

/** First comes one that is undecided, or else the best without late days. */
function inOrderOfLine(outcomes: readonly Outcome[], terms: Terms | undefined): Outcome[] {
  const markOf = (outcome: Outcome) => {
    const [percent = 0] = penaltiesOf(terms, timeOf(outcome));
    const earned = earnedBy(outcome);
    return earned === undefined ? Number.POSITIVE_INFINITY : deduct(earned, percent);
  };
  const first = outcomes.reduce((a, b) => (markOf(b) > markOf(a) ? b : a));
  return [first, ...outcomes.filter((outcome) => outcome !== first)];
}

class Batch {
  readonly results: ResultLine[] = [];
  readonly scenarioCounts: ScenarioCounts = { run: 0, kept: 0 };
  readonly #options: BatchOptions;
  readonly #previousResults: ReadonlyMap<string, ResultLine>;
  readonly #log: ResultLog;
  /** By team or student, lab and files. Members share a grading, and most commits change no file. */
  readonly #reports = new Map<string, Promise<Report>>();
  readonly #scenarioHashes = new Map<string, Promise<Record<string, string>>>();

  constructor(options: BatchOptions) {
    this.#options = options;
    const file = resultsFile(options.out);
    this.#previousResults = readResults(file);
    this.#log = new ResultLog(file);
  }

  close(): void {
    this.#log.close();
  }

  async gradeStudent(student: Student, scratch: string): Promise<void> {
    const { termsOf, out, signal } = this.#options;
    const terms = termsOf?.(student);
    const failedWith = (error: Error, lab = NO_LAB): Outcome[] => [
      { handIn: student, lab, fields: failureOf(error) },
    ];
    const outcomes = await this.#gradeVersions(student, terms, scratch).catch(failedWith);
    for (const [lab, ofLab] of Map.groupBy(outcomes, (outcome) => outcome.lab)) {
      if (signal?.aborted && ofLab.some(({ fields }) => fields.trouble)) return;
      const ordered = inOrderOfLine(ofLab, terms);
      const line = this.#lineOf(student, ordered, terms);
      const graded = ordered.filter(({ files }) => files);
      const isReused = graded.length > 0 && graded.every((outcome) => outcome.isReused);
      // A result that stays changes nothing, not even files that the instructor has edited since.
      const isKept =
        isReused && this.#isStored(line) && existsSync(join(out, keptFolder(student.name, lab)));
      const files = versionsIn(line).flatMap((version, i) => {
        const { files } = ordered[i] ?? {};
        return files && !isKept ? [[version, files] as const] : [];
      });
      await updateFolder(out, replaceKeptFiles(out, files)).then(
        () => this.#record(line, isReused),
        (error) => this.#record(this.#lineOf(student, failedWith(error, lab), terms), false),
      );
    }
  }

  /** Grades each version that could give the best mark. */
  async #gradeVersions(student: Student, terms: Terms | undefined, scratch: string) {
    const { lab: onlyLab, submissionsOf } = this.#options;
    const labs = onlyLab && [onlyLab.slug, ...(onlyLab.uses ?? [])];
    const outcomes: Outcome[] = [];
    const othersOf = ({ slug }: Lab) => outcomes.filter(({ lab }) => lab === slug);
    const canWin = (version: Version, lab: Lab) =>
      !isHopeless(version, pointsOf(withoutQuestionPoints(lab)), othersOf(lab), terms);
    let lastFailure: Outcome | undefined;
    const versions = await versionsToGrade(student, terms, labs);
    const isTooLate = ({ commit }: Version) => isAfterLastDay(terms, commit?.at);
    for (const version of versions) {
      if (onlyLab && !canWin(version, onlyLab)) continue;
      const upload = await uploadOf(version, scratch);
      const submissions = await submissionsOf(
        { ...student, upload },
        mkdtempSync(join(scratch, 'version-')),
      );
      if ('trouble' in submissions) {
        lastFailure = { ...version, lab: NO_LAB, fields: submissions };
        // Many commits lack the lab. But an upload that cannot be read might have counted.
        if (submissions.cause === 'absent' || version.commit) continue;
        return [lastFailure];
      }
      for (const submission of submissions.filter(({ lab }) => canWin(version, onlyLab ?? lab))) {
        const graded = await this.#gradeOne(student, submission).catch((error) => ({
          fields: failureOf(error),
        }));
        const outcome: Outcome = {
          ...version,
          lab: submission.lab.slug,
          ...graded,
          hasLaterWork: !isTooLate(version) && versions.some(isTooLate),
        };
        const sameFiles = othersOf(submission.lab).filter(
          ({ fields }) => fields.conditions?.files === outcome.fields.conditions?.files,
        );
        const earned = earnedBy(outcome);
        if (earned === undefined || !isHopeless(version, earned, sameFiles, terms))
          outcomes.push(outcome);
      }
    }
    return outcomes.length > 0 || lastFailure === undefined ? outcomes : [lastFailure];
  }

  async #gradeOne(
    student: Student,
    submission: SubmissionToGrade,
  ): Promise<Pick<Outcome, 'fields' | 'isReused' | 'files'>> {
    const { notes = [] } = submission;
    const lab = withoutQuestionPoints(this.#options.lab ?? submission.lab);
    if ('problem' in submission)
      return { fields: { report: withNotes(problemReport(lab, [submission.problem]), notes) } };
    const { folder, references } = submission;
    return withSubmissionCopy(lab, folder, references, async (copy) => {
      const {
        report,
        conditions,
        isReused = false,
      } = await this.#gradeCopy(student, lab, copy, Object.keys(references));
      const skippedNames = copy.skippedFiles.slice(0, SKIPPED_FILES_MAX).map(({ name }) => name);
      const fingerprints = fingerprintsOf(lab, copy.folder);
      const fields = {
        conditions,
        report: withNotes(report, [...notes, ...copy.notes]),
        ...(skippedNames.length > 0 ? { leftOut: skippedNames } : {}),
        ...(fingerprints && { fingerprints }),
      };
      return { fields, isReused, files: filesToKeep(lab, copy, report) };
    });
  }

  async #gradeCopy(student: Student, lab: Lab, copy: SubmissionCopy, references: string[]) {
    const { seeds, isolation, grade: mark, scenarioHashesOf } = this.#options;
    // Each grading leaves a listener on its signal, and Node warns above ten. So derive a signal.
    const signal = this.#options.signal && AbortSignal.any([this.#options.signal]);
    const conditions = {
      ...this.#conditionsFor(copy.hash, references),
      scenarios: await this.#scenarioHashes.getOrInsertComputed(lab.slug, () =>
        scenarioHashesOf(lab),
      ),
    };
    if (copy.problems.length > 0) return { conditions, report: problemReport(lab, copy.problems) };
    const line = this.#previousResults.get(keyOf({ student: student.name, lab: lab.slug }));
    const stored = (line ? versionsIn(line) : []).filter((version) => !this.#isRedone(version));
    const previous = stored.find((version) => canReuse(version, conditions));
    if (previous?.report) {
      this.scenarioCounts.kept += scenariosIn(previous.report).length;
      return { conditions: previous.conditions, report: previous.report, isReused: true };
    }
    const request = {
      lab: lab.slug,
      assignment: lab.assignment,
      submission: copy.folder,
      uses: copy.uses,
      jobs: 1,
      seeds,
      isolation,
      signal,
      isForMarks: true,
    };
    if (mark) return { conditions, report: this.#count(await mark(request, student), []) };
    const keptResults = stored.flatMap((version) => unchangedResults(version, conditions));
    const keptIds = keptResults.map(({ id }) => id);
    const key = JSON.stringify([student.team ?? [student.name], lab.slug, copy.hash, keptIds]);
    const report = await this.#reports.getOrInsertComputed(key, async () =>
      this.#count(await grade({ ...request, keptResults }), keptIds),
    );
    return { conditions, report };
  }

  #count(report: Report, keptIds: readonly string[]): Report {
    for (const { id } of scenariosIn(report))
      this.scenarioCounts[keptIds.includes(id) ? 'kept' : 'run']++;
    return report;
  }

  #conditionsFor(files: string, references: readonly string[] = []): GradingInputs {
    const { conditions, isolation } = this.#options;
    return {
      files,
      ...conditions,
      isolation,
      ...(references.length > 0 && { references: references.toSorted() }),
    };
  }

  #isRedone({ student, report }: GradedVersion): boolean {
    const { failed, students } = this.#options.regrade;
    const hasLostPoints = report !== undefined && report.earned < report.points;
    return students.includes(student) || (failed && hasLostPoints);
  }

  #lineOf(student: Student, outcomes: readonly Outcome[], terms: Terms | undefined): ResultLine {
    const [main, ...otherVersions] = outcomes.map(({ handIn, commit, fields }) => {
      const { upload, timedBy, isMarkedLate } = handIn;
      const uploadName = uploadNameOf(upload);
      return {
        conditions: this.#conditionsFor(''),
        ...fields,
        ...(uploadName && { uploadName }),
        ...(timedBy && { timedBy }),
        ...(isMarkedLate && { isMarkedLate }),
        ...(commit && { commit }),
      };
    });
    const { name, team, platformTime, teamHandIns = [] } = student;
    const hasChoice = teamHandIns.length > 1 || outcomes.some(({ commit }) => commit);
    return {
      version: 1,
      student: name,
      lab: outcomes[0]?.lab ?? NO_LAB,
      ...(main as NonNullable<typeof main>),
      ...(platformTime && { platformTime }),
      ...(team && { team }),
      ...(otherVersions.length > 0 && { otherVersions }),
      ...(outcomes[0]?.hasLaterWork && { hasLaterWork: true }),
      ...(hasChoice && { terms: termsId(terms) }),
    };
  }

  #isStored = (line: ResultLine) => isDeepStrictEqual(line, this.#previousResults.get(keyOf(line)));

  #record(line: ResultLine, isReused: boolean): void {
    if (!this.#isStored(line)) this.#save(line);
    this.results.push(line);
    this.#options.onResult?.(line, isReused);
  }

  /** Before the first report is superseded, the log is kept as it was, for `lab compare`. */
  #save(line: ResultLine): void {
    const { out } = this.#options;
    const isRegrade = [...this.#previousResults.values()].some(
      ({ student, lab, report }) =>
        report && student === line.student && [lab, NO_LAB].includes(line.lab),
    );
    if (isRegrade && !hasKeptCopy(out, RESULTS_FILE)) keepCopy(out, RESULTS_FILE);
    this.#log.append(line);
  }
}
