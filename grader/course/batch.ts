/**
 * Grades many submissions in parallel, each on one core. A missing, broken or hostile submission
 * affects only its own result. An interrupted batch resumes where it stopped.
 */

import { availableParallelism } from 'node:os';
import { problemReport } from '../grading/assemble.ts';
import { grade } from '../grading/grade.ts';
import type { GradeOptions } from '../grading/options.ts';
import type { Lab } from '../lab/lab.ts';
import { ISOLATIONS } from '../os/isolation.ts';
import type { Report } from '../results/report.ts';
import { withSubmissionCopy } from '../submission/copy.ts';
import {
  type Conditions,
  type FailureCause,
  keyOf,
  LEFT_OUT_MAX,
  NO_LAB,
  type ResultLine,
  ResultLog,
  readResults,
  resultsFile,
} from './results.ts';
import type { Student } from './student.ts';

export interface SubmissionToGrade {
  readonly lab: Lab;
  readonly folder: string;
  /** Folders that stand in for labs that this one is built on. */
  readonly references: Readonly<Record<string, string>>;
}

/** Why none of a student's work can be graded. Both fields are stored in the result line. */
export interface GradingFailure {
  readonly cause: FailureCause;
  readonly trouble: string;
}

/** Selects stored results that are graded again instead of reused. */
export interface RegradeOptions {
  /** Regrade submissions that lost points. */
  readonly failed: boolean;
  /** Regrade submissions with an undecided verdict. */
  readonly undecided: boolean;
  readonly students: readonly string[];
}

export interface BatchOptions {
  readonly students: readonly Student[];
  /** Finds a student's submissions. */
  readonly submissionsOf: (
    student: Student,
  ) => Promise<readonly SubmissionToGrade[] | GradingFailure>;
  readonly out: string;
  readonly seeds: GradeOptions['seeds'];
  /** The conditions that the results depend on, besides the files. */
  readonly conditions: Omit<Conditions, 'files' | 'isolation'>;
  readonly redo: RegradeOptions;
  readonly isolation: NonNullable<GradeOptions['isolation']>;
  /** How many submissions are graded in parallel. @default one per core */
  readonly jobs?: number;
  readonly signal?: AbortSignal;
  readonly onResult?: (result: ResultLine, isReused: boolean) => void;
}

/** Grades the submissions that have no result under these conditions, and returns all results. */
export async function gradeBatch(options: BatchOptions): Promise<readonly ResultLine[]> {
  const { students, jobs = availableParallelism() } = options;
  const batch = new Batch(options);
  const waiting = [...students];
  const drainQueue = async () => {
    for (;;) {
      const student = waiting.shift();
      if (student === undefined || options.signal?.aborted) return;
      await batch.gradeStudent(student);
    }
  };
  try {
    await Promise.all(Array.from({ length: Math.max(1, jobs) }, drainQueue));
  } finally {
    batch.close();
  }
  options.signal?.throwIfAborted();
  return batch.results.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

/**
 * An exception is the grader's fault. It is reported, not scored, and retried by the next batch.
 */
const graderFaultOf = ({ message }: Error): GradingFailure => ({
  cause: 'grader',
  trouble: message,
});

class Batch {
  readonly results: ResultLine[] = [];
  readonly #options: BatchOptions;
  readonly #previous: ReadonlyMap<string, ResultLine>;
  readonly #log: ResultLog;

  constructor(options: BatchOptions) {
    this.#options = options;
    const file = resultsFile(options.out);
    this.#previous = readResults(file);
    this.#log = new ResultLog(file);
  }

  close(): void {
    this.#log.close();
  }

  async gradeStudent(student: Student): Promise<void> {
    const submitted = await this.#options.submissionsOf(student).catch(graderFaultOf);
    if ('trouble' in submitted) {
      this.#record({ student, lab: NO_LAB, files: '', ...submitted });
      return;
    }
    for (const submission of submitted) await this.#gradeOne(student, submission);
  }

  async #gradeOne(student: Student, { lab, folder, references }: SubmissionToGrade): Promise<void> {
    const { seeds, isolation, signal } = this.#options;
    try {
      await withSubmissionCopy(lab, folder, references, async (copy) => {
        const { folder: submission, uses, problems, hash: files } = copy;
        const previous = this.#previous.get(keyOf({ student: student.name, lab: lab.slug }));
        if (previous !== undefined && this.#canReuse(previous, files)) {
          this.#publish(previous, true);
          return;
        }
        const report =
          problems.length > 0
            ? problemReport(lab, problems)
            : await grade({
                lab: lab.slug,
                submission,
                seeds,
                uses,
                isolation,
                jobs: 1,
                signal,
              });
        const names = copy.leftOut.slice(0, LEFT_OUT_MAX).map(({ name }) => name);
        const leftOut = names.length > 0 ? { leftOut: names } : {};
        this.#record({ student, lab: lab.slug, files, report, ...leftOut });
      });
    } catch (error) {
      if (signal?.aborted) return;
      this.#record({ student, lab: lab.slug, files: '', ...graderFaultOf(error as Error) });
    }
  }

  #canReuse(previous: ResultLine, files: string): boolean {
    const { conditions, redo } = this.#options;
    const { report } = previous;
    if (report === undefined || redo.students.includes(previous.student)) return false;
    if (redo.failed && report.earned < report.points) return false;
    if (redo.undecided && report.verdict === 'undecided') return false;
    const { grader, seeds } = conditions;
    const oldConditions = previous.conditions;
    // A result from a stricter isolation level is valid under this one.
    const levelOf = (isolation: Conditions['isolation'] = 'home') => ISOLATIONS.indexOf(isolation);
    const isStrictEnough = levelOf(oldConditions.isolation) >= levelOf(this.#options.isolation);
    return (
      isStrictEnough &&
      oldConditions.files === files &&
      oldConditions.grader === grader &&
      oldConditions.seeds === seeds
    );
  }

  #record(result: {
    student: Student;
    lab: string;
    files: string;
    trouble?: string;
    cause?: FailureCause;
    report?: Report;
    leftOut?: string[];
  }) {
    const { student, files, lab, ...rest } = result;
    const { conditions, isolation } = this.#options;
    const line: ResultLine = {
      version: 1,
      student: student.name,
      lab,
      conditions: { files, ...conditions, isolation },
      ...rest,
    };
    this.#log.append(line);
    this.#publish(line, false);
  }

  #publish(line: ResultLine, isReused: boolean): void {
    this.results.push(line);
    this.#options.onResult?.(line, isReused);
  }
}
