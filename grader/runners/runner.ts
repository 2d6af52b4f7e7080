/**
 * A runner runs the seeds of one kind of lab: in worker processes (`simulation/`), on real servers
 * (`servers/`), or in the model checker (`specification/`).
 */
import type { Quiz, QuizRequest } from '../questions/quiz.ts';
import type { QuestionSheet, StoredExplanation } from '../questions/sheet.ts';
import type { BuildProblem, SeedResult, ShrinkResult } from '../results/report.ts';

export interface SeedRunOptions {
  /** Runs the first seed twice, and compares the traces. */
  readonly shouldCheckDeterminism: boolean;
  readonly onSeed: (result: SeedResult) => void;
  /** Of the jobs that wait, one with the lowest rank starts first. @default 0 */
  readonly rank?: number | undefined;
  /** The runner may skip the remaining seeds once failed runs have taken this many events. */
  readonly failedEventsMax?: number;
  /** Once this aborts, the runner may skip the remaining seeds. */
  readonly signal?: AbortSignal;
}

export interface Runner {
  /** Returns build problems that only the runner can detect. */
  problems?(): Promise<readonly BuildProblem[]>;
  runSeeds(
    scenario: string,
    seeds: readonly number[],
    options: SeedRunOptions,
  ): Promise<readonly SeedResult[]>;
  /** Shrinks a failing run. Absent if the runner's runs are not reproducible. */
  shrink?(scenario: string, seed: number, budget?: number): Promise<ShrinkResult | undefined>;
  /** Builds the questions and checks the write-up. Resolves to undefined if that fails. */
  explain?(stored: StoredExplanation): Promise<QuestionSheet | undefined>;
  /** Builds the questions that count towards a mark. Resolves to undefined if that fails. */
  quiz?(request: QuizRequest): Promise<Quiz | undefined>;
  /** Stops all work immediately, including runs in progress. */
  close(): void | Promise<void>;
}

/** Begins the reason of a seed that is undecided because every worker that tried it has died. */
export const WORKER_ENDED = 'a worker process ended with';
