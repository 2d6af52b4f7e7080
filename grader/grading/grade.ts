/**
 * The entry point of grading: loads a submission, opens a runner, grades the parts and builds the
 * report.
 */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadedBundle } from '../bundler/loaded-bundle.ts';
import { isOnServers, isSpecification, type Lab } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { decodeText } from '../os/files.ts';
import { customLabDefinition } from '../os/paths.ts';
import { ANSWERS_FILE, explanationOf } from '../questions/answers.ts';
import { hasQuestions } from '../questions/sheet.ts';
import { WRITE_UP_FILE } from '../questions/write-up.ts';
import type { Explanation, Report } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { bootScript } from '../runners/simulation/open.ts';
import { withOwnScenarios } from '../runners/simulation/own-scenarios.ts';
import { WorkerPool } from '../runners/simulation/pool.ts';
import { loadSubmission } from '../submission/load.ts';
import { problemReport, reportOf } from './assemble.ts';
import type { GradeOptions } from './options.ts';
import { gradeParts } from './parts.ts';

/**
 * Grades a submission. Never rejects for what a submission does; a submission that does not build
 * gives a Report with `problems`. Rejects for an unknown lab or when `signal` aborts.
 */
export async function grade(options: GradeOptions): Promise<Report> {
  const lab = await withOwnScenarios(await loadLab(options.lab), options.ownScenarios);
  const { isolation = 'home' } = options;
  const isUntrusted = isolation !== 'home';
  const submission = await loadSubmission(lab, options.submission, { ...options, isUntrusted });
  if ('problems' in submission) return problemReport(lab, submission.problems);
  const { loaded } = submission;
  const runner = await openRunner(lab, loaded, options);
  const aborted = new Promise<never>((_, reject) => {
    options.signal?.addEventListener('abort', () => reject(options.signal?.reason), { once: true });
  });
  aborted.catch(() => {});
  try {
    const problems = await Promise.race([runner.problems?.() ?? [], aborted]);
    if (problems.length > 0) return problemReport(lab, problems);
    const explain = explainFor(lab, runner, options);
    const parts = await Promise.race([gradeParts(lab, runner, options, explain), aborted]);
    const explanation = await Promise.race([explain, aborted]);
    return reportOf(lab, loaded.hash, [], parts, explanation);
  } finally {
    await runner.close();
  }
}

/** Opens the runner for this kind of lab. The caller must close it. */
export async function openRunner(
  lab: Lab,
  loaded: LoadedBundle,
  options: Pick<GradeOptions, 'jobs' | 'runTimeoutMs' | 'recordsIn' | 'isolation' | 'ownScenarios'>,
): Promise<Runner> {
  const { jobs, runTimeoutMs, recordsIn, isolation, ownScenarios } = options;
  if (isOnServers(lab)) {
    const { ServersRunner } = await import('../runners/servers/runner.ts');
    return new ServersRunner({ lab, loaded, jobs, recordsIn, isolation });
  }
  if (isSpecification(lab)) {
    const { SpecificationRunner } = await import('../runners/specification/runner.ts');
    return new SpecificationRunner(lab, loaded);
  }
  const bootCode = await bootScript();
  const limit = runTimeoutMs ? { runTimeoutMs } : {};
  const definition = customLabDefinition(lab.slug);
  const customLab = definition === undefined ? {} : { definition };
  return new WorkerPool(
    { type: 'open', lab: lab.slug, loaded, bootCode, ownScenarios, ...limit, ...customLab },
    { ...(jobs ? { jobs } : {}), ...(isolation ? { isolation } : {}) },
  );
}

/** Grades the answers and the write-up, if the submission has any or points depend on them. */
async function explainFor(
  lab: Lab,
  runner: Runner,
  { submission, only }: GradeOptions,
): Promise<Explanation | undefined> {
  if (only !== undefined || runner.explain === undefined) return undefined;
  if (!hasQuestions(lab)) return undefined;
  const text = readSmallFile(join(submission, ANSWERS_FILE));
  const writeUp = readSmallFile(join(submission, WRITE_UP_FILE));
  const hasExplainPoints = lab.parts.some((part) => part.explain !== undefined);
  if (text === undefined && writeUp === undefined && !hasExplainPoints) return undefined;
  const sheet = await runner.explain(writeUp);
  if (sheet !== undefined) return explanationOf(lab, sheet, text);
  return { runs: [], questions: [], problem: 'the questions could not be made: a run never ended' };
}

const TEXT_BYTES_MAX = 1024 * 1024;

/** Reads a text file, or returns undefined if it is missing or implausibly large. */
function readSmallFile(file: string): string | undefined {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats?.isFile() && stats.size <= TEXT_BYTES_MAX
    ? decodeText(readFileSync(file))
    : undefined;
}
