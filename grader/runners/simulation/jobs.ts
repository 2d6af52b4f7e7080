/**
 * The messages between a pool and its workers, and the code that runs a job. The worker may be a
 * process (`worker.ts`) or a Web Worker.
 */
import { findScenario } from '../../lab/lab.ts';
import { buildQuiz, type Quiz, type QuizRequest } from '../../questions/quiz.ts';
import {
  buildQuestionSheet,
  type QuestionSheet,
  type StoredExplanation,
} from '../../questions/sheet.ts';
import { isRunaway, type SeedResult, type ShrinkResult } from '../../results/report.ts';
import { runTwice } from './determinism.ts';
import type { SimulationSession } from './session.ts';
import { shrink, traceEndlessLoop } from './shrink.ts';

interface Job {
  readonly job: number;
  /** Applies the extended time limits; see `time-limits.ts`. */
  readonly usesExtendedLimits?: boolean;
}

export interface RunJob extends Job {
  readonly type: 'run';
  readonly scenario: string;
  readonly seeds: readonly number[];
  /** Reruns the first seed in new realms, to check determinism. */
  readonly shouldCheckDeterminism: boolean;
  /** The job ends once failed runs have taken this many events. JSON makes Infinity null. */
  readonly failedEventsMax?: number | null | undefined;
}

export interface ShrinkJob extends Job {
  readonly type: 'shrink';
  readonly scenario: string;
  readonly seed: number;
  /** The budget in simulation events. */
  readonly budget?: number;
  readonly isKnownToLoop: boolean;
}

/** Builds the lab's questions about this submission. */
export interface ExplainJob extends Job {
  readonly type: 'explain';
  /** The text of the student's write-up, to be checked. */
  readonly stored: StoredExplanation;
}

/** Builds the questions that count towards a mark. */
interface QuizJob extends Job, QuizRequest {
  readonly type: 'quiz';
}

export type WorkerJob = RunJob | ShrinkJob | ExplainJob | QuizJob;

export type WorkerResponse =
  | { readonly type: 'ready' }
  | { readonly type: 'begin'; readonly job: number; readonly seed: number }
  /** Announces a run and its time limit. */
  | { readonly type: 'attempt'; readonly job: number; readonly allowedMs: number }
  | {
      readonly type: 'seed';
      readonly job: number;
      readonly result: SeedResult;
      /** Where an endless loop was seen: `raft.ts:12:3`. */
      readonly loopLocation?: string | undefined;
    }
  | { readonly type: 'done'; readonly job: number }
  | { readonly type: 'shrunk'; readonly job: number; readonly shrunk: ShrinkResult | undefined }
  | { readonly type: 'sheet'; readonly job: number; readonly sheet: QuestionSheet }
  | { readonly type: 'quiz'; readonly job: number; readonly quiz: Quiz };

/**
 * A worker's session with its submission. It is reopened when a job needs the other time limits.
 */
export class WorkerSession {
  readonly #openSession: (options: {
    readonly usesExtendedLimits: boolean;
  }) => Promise<SimulationSession>;
  #current:
    | { readonly session: SimulationSession; readonly usesExtendedLimits: boolean }
    | undefined;

  constructor(
    openSession: (options: { readonly usesExtendedLimits: boolean }) => Promise<SimulationSession>,
  ) {
    this.#openSession = openSession;
  }

  async get({
    usesExtendedLimits = false,
  }: Pick<Job, 'usesExtendedLimits'> = {}): Promise<SimulationSession> {
    if (this.#current?.usesExtendedLimits !== usesExtendedLimits) {
      this.close();
      this.#current = {
        session: await this.#openSession({ usesExtendedLimits }),
        usesExtendedLimits,
      };
    }
    return this.#current.session;
  }

  close(): void {
    this.#current?.session.close();
    this.#current = undefined;
  }
}

/** Events cost more in other languages, where the usual budget would last for minutes. */
const FOREIGN_SHRINK_BUDGET_EVENTS = { go: 30_000, python: 30_000, process: 10_000 };

export async function performJob(
  job: WorkerJob,
  session: SimulationSession,
  respond: (response: WorkerResponse) => void,
): Promise<void> {
  const { lab, foreignType } = session;
  if (job.type === 'explain') {
    respond({ type: 'begin', job: job.job, seed: 0 });
    respond({
      type: 'sheet',
      job: job.job,
      sheet: await buildQuestionSheet(session, lab, job.stored),
    });
    return;
  }
  if (job.type === 'quiz') {
    respond({ type: 'begin', job: job.job, seed: 0 });
    respond({ type: 'quiz', job: job.job, quiz: await buildQuiz(session, lab, job) });
    return;
  }
  const scenario = findScenario(lab, job.scenario);
  if (scenario === undefined) throw new Error(`no ${job.scenario}`);
  if (job.type === 'shrink') {
    respond({ type: 'begin', job: job.job, seed: job.seed });
    const shrunk = job.isKnownToLoop
      ? await traceEndlessLoop(session, scenario, job.seed)
      : await shrink(
          session,
          scenario,
          job.seed,
          job.budget ?? (foreignType && FOREIGN_SHRINK_BUDGET_EVENTS[foreignType]),
        );
    respond({ type: 'shrunk', job: job.job, shrunk });
    return;
  }
  let eventsLeft = job.failedEventsMax ?? Infinity;
  for (const seed of job.seeds) {
    respond({ type: 'begin', job: job.job, seed });
    // A process has access to real time and randomness, so each of its seeds is run twice.
    const checksDeterminism =
      foreignType === 'process' || (job.shouldCheckDeterminism && seed === job.seeds[0]);
    const { result, endlessLoop } = checksDeterminism
      ? await runTwice(session, scenario, seed)
      : await session.run(scenario, seed, { locatesEndlessLoops: true });
    respond({ type: 'seed', job: job.job, result, loopLocation: endlessLoop?.location });
    if (result.verdict === 'failed') eventsLeft -= result.events;
    if (isRunaway(result) || (result.verdict === 'failed' && eventsLeft <= 0)) break;
  }
  respond({ type: 'done', job: job.job });
}
