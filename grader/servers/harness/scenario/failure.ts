/** The error by which a scenario fails a run. */

import type { Failure } from '../../../results/failure.ts';

/** Ends a run with the verdict `failed`. */
export class ScenarioFailure extends Error {
  override readonly name = 'Failed';
  readonly failure: Failure;
  /** How long the scenario waited before it gave up. */
  readonly waitedMs: number;
  constructor(failure: Failure, waitedMs = 0) {
    super(failure.evidence);
    this.failure = failure;
    this.waitedMs = waitedMs;
  }
}
