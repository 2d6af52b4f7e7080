/** The error by which a scenario fails a run. */

import type { Failure } from '../../../results/failure.ts';
import type { FindingKind } from '../../../results/report.ts';

/** A rule that a run on servers has broken. `kind` defaults to `safety`. */
export type Violation = Omit<Failure, 'kind'> & { readonly kind?: FindingKind };

/** Ends a run with the verdict `failed`. */
export class ScenarioFailure extends Error {
  override readonly name = 'Failed';
  readonly failure: Failure;
  /** How long the scenario waited before it gave up. */
  readonly waitedMs: number;
  constructor({ kind = 'safety', ...rest }: Violation, waitedMs = 0) {
    super(rest.evidence);
    this.failure = { kind, ...rest };
    this.waitedMs = waitedMs;
  }
}
