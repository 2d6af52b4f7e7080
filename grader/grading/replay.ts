/**
 * Runs a submission in this process, to replay one run with its full trace or to generate
 * questions.
 */

import { asSimulated, type SimulatedLab } from '../lab/lab.ts';
import { languageOf } from '../lab/language.ts';
import { withFileNamesInFindings } from '../lab/language-offer.ts';
import { loadLab, withUsedLabs } from '../lab/load.ts';
import {
  buildQuestionSheet,
  type QuestionSheet,
  type StoredExplanation,
} from '../questions/sheet.ts';
import { openSession } from '../runners/simulation/open.ts';
import { withOwnScenarios } from '../runners/simulation/own-scenarios.ts';
import type { SimulationSession } from '../runners/simulation/session.ts';
import type { SubmissionLoadOptions } from '../submission/load.ts';
import { type Memory, recallSheet } from './memory.ts';
import { type Replay, type RunToReplay, replayInSession } from './replay-run.ts';

export type { Replay, TraceLine } from './replay-run.ts';

/** A submission, and the lab that it is opened for. */
export interface SubmissionSessionOptions extends SubmissionLoadOptions {
  readonly lab: string;
  readonly submission: string;
  /** The student's compiled scenarios. */
  readonly ownScenarios?: string | undefined;
  /**
   * For a debugger: time at a breakpoint does not count, and the student's files keep their names.
   */
  readonly debugging?: boolean;
}

export interface ReplayOptions extends SubmissionSessionOptions, RunToReplay {}

/** Runs one scenario with one seed and keeps the whole trace. */
export async function replay(options: ReplayOptions): Promise<Replay> {
  return withSession(options, async (session, lab) => {
    const run = await replayInSession(session, options, await withUsedLabs(lab));
    const language = languageOf(lab, options.submission);
    return { ...run, result: withFileNamesInFindings(language, lab.slug, run.result) };
  });
}

/** The questions that a lab asks about a submission. */
export async function generateQuestions(
  options: SubmissionSessionOptions,
  stored: StoredExplanation = {},
  memory?: Memory,
): Promise<QuestionSheet> {
  const build = (request: StoredExplanation) =>
    withSession(options, (session, lab) => buildQuestionSheet(session, lab, request));
  return recallSheet(memory, await loadLab(options.lab), stored, build);
}

/** Opens a submission in this process. @throws {SubmissionBuildError} when it does not build */
export async function withSession<T>(
  options: SubmissionSessionOptions,
  callback: (session: SimulationSession, lab: SimulatedLab) => Promise<T>,
): Promise<T> {
  const { submission, debugging, ownScenarios, ...loadOptions } = options;
  const lab = await withOwnScenarios(asSimulated(await loadLab(options.lab)), ownScenarios);
  const session = await openSession(lab, submission, {
    ...loadOptions,
    ...(debugging ? { debugging: submission } : {}),
  });
  try {
    return await callback(session, lab);
  } finally {
    session.close();
  }
}
