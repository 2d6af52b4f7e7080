/** Chooses the starting point of `lab steer`, from the workspace's saved failures and progress. */
import type { SteeringStart } from '../../grader/steering/start.ts';
import { partsWithPoints, startSteering } from '../../grader/steering/start.ts';
import { chooseRun, replayChosenRun } from '../runs/choose-run.ts';
import { UsageError } from '../terminal/errors.ts';
import { readState } from '../workspace/state.ts';
import type { ProgramCache, ProgramChoice } from './program.ts';

export interface StartChoice extends ProgramChoice {
  readonly part?: string | undefined;
  readonly nodes?: string | undefined;
  readonly seed?: number | undefined;
  /** Begins within a run of this scenario, and not with an empty cluster. */
  readonly scenario?: string | undefined;
  readonly isShrunk?: boolean | undefined;
  readonly event?: number | undefined;
  readonly atMs?: number | undefined;
}

/** @throws {UsageError | SubmissionBuildError} */
export async function resolveSteeringStart(
  root: string,
  programs: ProgramCache,
  choice: StartChoice,
): Promise<SteeringStart> {
  const { lab, scenario, part, nodes, seed, event, atMs } = choice;
  const run =
    scenario === undefined
      ? undefined
      : await chooseRun(lab, scenario, { ...choice, shrunk: choice.isShrunk });
  // A plan that no longer fits its scenario is shown, as it cannot be steered.
  if (run?.savedFailure) await replayChosenRun(run);
  const request = run
    ? { scenario: run.scenario.id, seed: run.options.seed, plan: run.shrunk?.plan, event, atMs }
    : { part, nodes, seed, partsReached: partsWithPoints(readState(root).labs[lab]?.best.parts) };
  const start = await startSteering((await programs.open(choice)).session, request);
  if ('problem' in start) throw new UsageError(start);
  return start;
}
