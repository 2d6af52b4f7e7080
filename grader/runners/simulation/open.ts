/**
 * Opens a submission in this process: bundles it and creates a session. The workers of a grading do
 * not use this, because they receive a finished bundle (`worker.ts`).
 */
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { loadBoot } from '../../bundler/loader.ts';
import type { SimulatedLab } from '../../lab/lab.ts';
import { BOOT_FILE } from '../../os/paths.ts';
import {
  loadSubmission,
  SubmissionBuildError,
  type SubmissionLoadOptions,
} from '../../submission/load.ts';
import { engineFor } from './node-engine.ts';
import { SimulationSession, type SimulationSessionOptions } from './session.ts';

type OpenOptions = Omit<SimulationSessionOptions, 'lab' | 'loaded' | 'bootCode' | 'engine'>;

let bootCode: Promise<string> | undefined;

/** Returns the script that sets up each realm. It is bundled only once. */
export function bootScript(): Promise<string> {
  bootCode ??= loadBoot(BOOT_FILE);
  return bootCode;
}

/** Opens a submission that is already bundled. */
export async function openBundle(
  lab: SimulatedLab,
  loaded: LoadedBundle,
  options: OpenOptions = {},
): Promise<SimulationSession> {
  const bootCode = await bootScript();
  return new SimulationSession({
    ...options,
    lab,
    loaded,
    bootCode,
    engine: await engineFor(loaded),
  });
}

/** Opens the submission in a folder. @throws {SubmissionBuildError} when it does not build */
export async function openSession(
  lab: SimulatedLab,
  folder: string,
  options: OpenOptions & SubmissionLoadOptions = {},
): Promise<SimulationSession> {
  const submission = await loadSubmission(lab, folder, options);
  if ('problems' in submission) throw new SubmissionBuildError(submission.problems);
  return openBundle(lab, submission.loaded, options);
}
