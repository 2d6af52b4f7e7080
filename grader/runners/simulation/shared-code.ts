/**
 * Decides when a run may use shared code: classes and functions that are compiled once for all
 * incarnations (see `bundler/shared-code.ts`). It saves about a fifth of the time, and it must
 * never change a verdict.
 */
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { SimulationRun } from './run.ts';

export interface SharedCodeOptions {
  /** Skips shared code. A run that is known to fail would otherwise execute twice. */
  readonly withoutSharedCode?: boolean;
  /** A failure may go unconfirmed, because the caller reruns its final plan without shared code. */
  readonly isTentative?: boolean;
  /** Records the call stack of each send. This disables shared code, which shifts columns. */
  readonly keepStacks?: boolean;
}

export class SharedCodePolicy {
  /** The rewritten bundle for a realm to evaluate; undefined if there is none to use. */
  readonly source: string | undefined;
  /** The last failure with shared code was reproduced without it, event for event. */
  #wasLastFailureConfirmed = false;

  constructor(bundle: LoadedBundle, { isEnabled }: { readonly isEnabled: boolean }) {
    this.source = isEnabled ? bundle.sharedCode : undefined;
  }

  /** Calls `runOnce` with shared code if that is allowed, and again without it after a failure. */
  async run(
    options: SharedCodeOptions,
    runOnce: (mode: { readonly sharedCode: boolean }) => Promise<SimulationRun>,
  ): Promise<SimulationRun> {
    const sharedCode =
      this.source !== undefined && !options.withoutSharedCode && !options.keepStacks;
    const run = await runOnce({ sharedCode });
    // Shared classes are frozen, which can break a correct program. Rerun unshared before
    // reporting a failure.
    const needsConfirmation =
      run.result.verdict !== 'passed' && !run.mustDiscardRealms && !run.hasNestedCalls;
    const skipsConfirmation = options.isTentative && this.#wasLastFailureConfirmed;
    if (!sharedCode || !needsConfirmation || skipsConfirmation) return run;
    const unsharedRun = await runOnce({ sharedCode: false });
    this.#wasLastFailureConfirmed = unsharedRun.result.traceHash === run.result.traceHash;
    return unsharedRun;
  }
}
