/**
 * Grades a submission that is loaded in a runner: the parts, the questions, and the report. It does
 * no I/O, so a web page grades with it too.
 */
import type { Lab } from '../lab/lab.ts';
import { ANSWERS_FILE, answersIn, explanationOf } from '../questions/answers.ts';
import { type ExplainedRun, hasQuestions, scoredRunsOf } from '../questions/sheet.ts';
import { asDemandedBy, WRITE_UP_FILE } from '../questions/write-up.ts';
import type { Explanation, Report } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { buildReport, problemReport } from './assemble.ts';
import type { RunnerGradeOptions } from './options.ts';
import { gradeParts } from './parts.ts';

export interface LoadedSubmission {
  readonly runner: Runner;
  /** The hash of the bundle. */
  readonly hash: string;
  /** The text of a file of the submission, or undefined if there is none to use. */
  readonly readFile: (name: string) => string | undefined;
}

/** Closes the runner when it is done. Rejects when `signal` aborts. */
export async function gradeLoaded(
  lab: Lab,
  submission: LoadedSubmission,
  options: RunnerGradeOptions,
): Promise<Report> {
  const { runner, hash } = submission;
  const abortPromise = new Promise<never>((_, reject) => {
    options.signal?.addEventListener('abort', () => reject(options.signal?.reason), { once: true });
  });
  abortPromise.catch(() => {});
  try {
    options.signal?.throwIfAborted();
    const problems = await Promise.race([runner.problems?.() ?? [], abortPromise]);
    if (problems.length > 0) return problemReport(lab, problems);
    const pendingExplanation = gradeExplanation(lab, submission, options);
    const parts = await Promise.race([
      gradeParts(lab, runner, options, pendingExplanation),
      abortPromise,
    ]);
    const explanation = await Promise.race([pendingExplanation, abortPromise]);
    return buildReport(lab, hash, [], parts, explanation);
  } finally {
    await runner.close();
  }
}

/** Grades the answers and the write-up, if the submission has any or points depend on them. */
async function gradeExplanation(
  lab: Lab,
  { runner, readFile }: LoadedSubmission,
  { only: scenarioIds }: RunnerGradeOptions,
): Promise<Explanation | undefined> {
  if (scenarioIds !== undefined || runner.explain === undefined) return undefined;
  if (!hasQuestions(lab)) return undefined;
  const answersText = readFile(ANSWERS_FILE);
  const writeUp = readFile(WRITE_UP_FILE);
  const hasExplainPoints = lab.parts.some((part) => part.explain !== undefined);
  if (answersText === undefined && writeUp === undefined && !hasExplainPoints) return undefined;
  const sheet = await runner.explain({ writeUp, answers: answersIn(answersText, lab.slug) });
  const checked = sheet?.writeUp && { writeUp: asDemandedBy(lab, sheet.writeUp) };
  if (sheet !== undefined) return explanationOf(lab, { ...sheet, ...checked }, answersText);
  const runs = await Promise.all(
    scoredRunsOf(lab).map((run) => gradeRunWithoutQuestions(runner, run)),
  );
  return { runs, questions: [], problem: 'the questions could not be made: a run never ended' };
}

/** When question generation fails, blame the submission only if the run also fails on its own. */
async function gradeRunWithoutQuestions(
  runner: Runner,
  run: Omit<ExplainedRun, 'verdict'>,
): Promise<ExplainedRun> {
  const options = { shouldCheckDeterminism: false, onSeed() {} };
  const [result] = await runner.runSeeds(run.scenario, [run.seed], options);
  return { ...run, verdict: result?.verdict === 'failed' ? 'failed' : 'undecided' };
}
