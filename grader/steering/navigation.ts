/**
 * Moves through the history of a steering session, for the page and for the terminal. Each move
 * runs a script. A step that is refused changes nothing but `refusal`.
 */
import { STEPS_MAX, type SteeringScript, type SteeringStep } from '../lab/steering-script.ts';
import { describeStepIn } from './format.ts';
import { appliedStepsOf, moveToPosition, type SteeringHistory, withStep } from './history.ts';
import type { SteeringView } from './view.ts';

interface FrameWithView {
  readonly view: SteeringView;
}

/** Runs a script, and returns its view with whatever else the caller shows. */
export type ScriptRunner<Frame extends FrameWithView> = (script: SteeringScript) => Promise<Frame>;

export interface SteeringState<Frame extends FrameWithView> {
  readonly history: SteeringHistory;
  /** The result of the steps that are done. */
  readonly frame: Frame;
  /** Says which step of the last move could not be done, and why. */
  readonly refusal?: string | undefined;
}

/** Replays `history` to its position, stopping early if a step is refused or the run ends. */
export async function replayToPosition<Frame extends FrameWithView>(
  runScript: ScriptRunner<Frame>,
  baseScript: SteeringScript,
  history: SteeringHistory,
): Promise<SteeringState<Frame>> {
  const frame = await runScript({ ...baseScript, steps: appliedStepsOf(history) });
  const { startedStepCount } = frame.view;
  const refusal = describeRefusedStep(frame.view);
  if (refusal === undefined) return { history: moveToPosition(history, startedStepCount), frame };
  return {
    ...(await replayToPosition(
      runScript,
      baseScript,
      moveToPosition(history, startedStepCount - 1),
    )),
    refusal,
  };
}

export async function takeStep<Frame extends FrameWithView>(
  runScript: ScriptRunner<Frame>,
  state: SteeringState<Frame>,
  step: SteeringStep,
): Promise<SteeringState<Frame>> {
  const { history } = state;
  const { script, outcome } = state.frame.view;
  if (outcome.kind !== 'open') return { ...state, refusal: 'This run is over. Go back first.' };
  if (history.position >= STEPS_MAX)
    return { ...state, refusal: `A run has at most ${STEPS_MAX} steps.` };
  const frame = await runScript({ ...script, steps: [...appliedStepsOf(history), step] });
  const { view } = frame;
  // The code may have been edited since the last move, so that the run ends at an earlier step.
  if (view.startedStepCount <= history.position)
    return replayToPosition(runScript, script, history);
  const refusal = describeRefusedStep(view);
  if (refusal !== undefined) return { ...state, refusal };
  return { history: withStep(history, view.script.steps.at(-1) ?? step), frame };
}

function describeRefusedStep(view: SteeringView): string | undefined {
  const { outcome, script, startedStepCount } = view;
  const step = script.steps[startedStepCount - 1];
  if (outcome.kind !== 'refused' || step === undefined) return undefined;
  return `Step ${startedStepCount} (${describeStepIn(view, step)}) cannot be done: ${outcome.reason}.`;
}
