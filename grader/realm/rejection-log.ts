/**
 * Finds out in which step of a run a promise was rejected that nothing handles. An engine reports
 * such rejections only after the run, but in their order. So a run that is repeated rejects a
 * promise of its own before a step, with a {@link StepMark}, and the last mark before the program's
 * rejection gives its step. A promise hook would tell that too, but an error in a hook, such as a
 * stack overflow, ends the process.
 */

export class StepMark {
  readonly #step: number;

  constructor(step: number) {
    this.#step = step;
  }

  /** Runs no code of `reason`, which may be a hostile proxy. */
  static stepOf(reason: unknown): number | undefined {
    return typeof reason === 'object' && reason !== null && #step in reason
      ? reason.#step
      : undefined;
  }
}

interface LoggedRejection {
  readonly reason: unknown;
  /** The last step that was marked before it, or 0. */
  readonly step: number;
}

export class RejectionLog {
  #step = 0;
  #first: LoggedRejection | undefined;

  /** Takes the reasons of unhandled rejections, marks included, in their order. */
  readonly add = (reason: unknown): void => {
    const markedStep = StepMark.stepOf(reason);
    if (markedStep !== undefined) this.#step = markedStep;
    else this.#first ??= { reason, step: this.#step };
  };

  /** Returns the program's first rejection, and empties the log. */
  take(): LoggedRejection | undefined {
    const first = this.#first;
    this.#first = undefined;
    this.#step = 0;
    return first;
  }
}
