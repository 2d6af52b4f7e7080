/** How a scenario ends a run as failed. */

import type { Failure, FindingKind } from '../../../results/report.ts';

/** A broken rule of a run on servers; `kind` is `safety` when absent. */
export type Violation = Omit<Failure, 'kind'> & { readonly kind?: FindingKind };

/** Ends a run as failed. */
export class Failed extends Error {
  override readonly name = 'Failed';
  readonly failure: Failure;
  /** For how long something was waited for in vain. */
  readonly waitedMs: number;
  constructor({ kind = 'safety', ...rest }: Violation, waitedMs = 0) {
    super(rest.evidence);
    this.failure = { kind, ...rest };
    this.waitedMs = waitedMs;
  }
}
