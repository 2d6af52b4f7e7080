/**
 * Makes an error that a node does not catch end the run where it was thrown, with its line. A
 * timer or a handler reports its error at once. But that nothing handles a rejected promise is
 * known only after the run, which has gone on meanwhile and may have broken any rule. Such a run is
 * repeated: with marks that show the step of the rejection, and then up to that step, which crashes
 * the node. Runs without such an error pay nothing for this.
 */
import { RunEnded } from '../../cluster/run-hooks.ts';
import type { Realms, UnhandledRejection } from '../../realm/realms.ts';
import type { Repetition, SimulationRun } from './run.ts';

/** Each mark is a promise that lives until the run is over, so a longer run takes several passes. */
const MARKS_MAX = 10_000;

export interface RunOutcome {
  readonly run: SimulationRun;
  readonly rejection: UnhandledRejection | undefined;
}

interface RepeatableRun {
  readonly realms: Pick<Realms, 'mark'>;
  /** Whether somebody will read the finding, so that its line is worth one more run. */
  readonly isForReader: boolean;
  repeat(repetition: Repetition): Promise<RunOutcome>;
}

/** Returns the run as it would have ended if each uncaught error had been seen at once. */
export async function endAtUncaughtError(
  outcome: RunOutcome,
  { realms, isForReader, repeat }: RepeatableRun,
): Promise<SimulationRun> {
  const { run } = outcome;
  const hasFailed = run.result.verdict === 'failed';
  const keepsOrigins = isForReader;
  if (outcome.rejection === undefined && !(hasFailed && run.isCutOffInStep)) {
    const needsLine = isForReader && hasFailed && run.hasErrorWithoutLine && !run.mustDiscardRealms;
    return needsLine ? (await repeat({ keepsOrigins })).run : run;
  }

  // Realms that were cut off are gone with their rejections, so the steps before that run again.
  const lastStep = run.isCutOffInStep ? run.stepCount - 1 : run.stepCount;
  let [fromStep, stride] = [1, lastStep];
  let rejection: UnhandledRejection | undefined;
  do {
    stride = Math.max(1, Math.ceil(stride / MARKS_MAX));
    const marked = await repeat({
      keepsOrigins,
      beforeStep(step) {
        if (step > lastStep) throw new RunEnded();
        const index = (step - fromStep) / stride;
        if (Number.isInteger(index) && index >= 0 && index <= MARKS_MAX) realms.mark(step);
      },
    });
    rejection = marked.rejection;
    if (rejection === undefined) return run.isCutOffInStep ? run : marked.run;
    fromStep = rejection.step;
  } while (stride > 1);

  const { step: fatalStep, text, stack } = rejection;
  const { run: endedRun } = await repeat({
    beforeStep(step, node) {
      if (step === fatalStep) node.failed('crash', 'code that nothing awaits', text, stack);
    },
  });
  return endedRun;
}
