/**
 * Opens a submission in this process: bundles it and creates a session. The workers of a grading do
 * not use this, because they receive a finished bundle (`worker.ts`).
 */
import { readFileSync } from 'node:fs';
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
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

/** The script that sets up each realm: `realm/boot.ts`, as the build has bundled it. */
export const bootScript = (): string => readFileSync(BOOT_FILE, 'utf8');

/** Opens a submission that is already bundled. */
export async function openBundle(
  lab: SimulatedLab,
  loaded: LoadedBundle,
  options: OpenOptions = {},
): Promise<SimulationSession> {
  return new SimulationSession({
    ...options,
    lab,
    loaded,
    bootCode: bootScript(),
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
