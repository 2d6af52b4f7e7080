/** What the two ways of running other people's submissions, sandboxes and pods, have in common. */
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import type { SeedResult } from '../../results/report.ts';
import type { Capability } from '../../servers/harness/machines/machine.ts';

/** A last resort: every step of a run has a deadline of its own. */
export const RUN_SECONDS_MAX = 900;

export interface RunJob {
  readonly type: 'run';
  readonly lab: string;
  /** The path of the compiled definition, for a lab of a workspace. */
  readonly definition: string | undefined;
  readonly scenario: string;
  readonly seed: number;
  readonly loaded: LoadedBundle;
  readonly recordDir: string | undefined;
}

/** The runs of one grading. */
export interface IsolatedRuns {
  /** @throws {Error} if the machine is at fault */
  run(job: RunJob): Promise<SeedResult>;
  /** Ends all runs, and removes what they have made. */
  close(): Promise<void>;
}

/** A place that has a system's servers, and confines them. */
export interface Venue {
  readonly kind: 'sandbox' | 'containers';
  /** That of its backend. */
  readonly description: string;
  readonly capabilities: ReadonlySet<Capability>;
  /** `recordsDir` gets the records of runs that do not pass. */
  open(recordsDir: string | undefined): IsolatedRuns;
}
