/** The worker jobs of mutation testing: the runs of one program, or of one mutant. */
import { SimCluster } from '../../cluster/cluster.ts';
import { asSimulated, findScenario, type SimulatedLab } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { Mutant } from '../../lab/mutant.ts';
import type { Scenario } from '../../lab/scenario.ts';
import type { SetCpuBudget } from '../../os/job-process.ts';
import { solutionFolder } from '../../os/paths.ts';
import { openSession } from '../../runners/simulation/open.ts';
import type { SimulationSession } from '../../runners/simulation/session.ts';
import { SubmissionBuildError } from '../../submission/load.ts';
import { probesIn } from '../../submission/probes.ts';

export interface RunId {
  readonly scenario: string;
  readonly seed: number;
}

export const formatRunId = ({ scenario, seed }: RunId): string => `${scenario} with seed ${seed}`;

export interface BaselineJob {
  readonly type: 'baseline';
  readonly lab: string;
  readonly edit: Mutant['edit'];
  /** Further edits, which add the probes of `submission/probes.ts`. */
  readonly probes: Mutant['edit'];
  readonly runs: readonly RunId[];
}

/** A run of the unmutated program. */
export interface BaselineRun extends RunId {
  readonly events: number;
  readonly cpuMs: number;
  /** The indexes of the mutations that it reaches; undefined if that is not known. */
  readonly coveredMutations: readonly number[] | undefined;
  /** Why it did not pass. */
  readonly problem: string | undefined;
}

export interface MutantJob {
  readonly type: 'mutant';
  readonly lab: string;
  readonly edit: Mutant['edit'];
  /** The runs to try, in this order, until one fails. */
  readonly runs: readonly RunId[];
  readonly runTimeoutMs: number;
}

export type MutantOutcome =
  | { readonly verdict: 'killed'; readonly killedBy: RunId }
  | { readonly verdict: 'survived' }
  | { readonly verdict: 'undecided'; readonly reason: string }
  /** The mutant does not compile. */
  | { readonly verdict: 'invalid' };

function scenarioOf(lab: SimulatedLab, { scenario: id }: RunId): Scenario {
  const scenario = findScenario(lab, id);
  if (scenario === undefined) throw new Error(`${lab.slug} has no scenario ${id}`);
  return scenario;
}

/** Opens the reference with edits; undefined if it does not compile then. */
function tryOpenSession(
  lab: SimulatedLab,
  options: Parameters<typeof openSession>[2],
): Promise<SimulationSession | undefined> {
  return openSession(lab, solutionFolder(lab.slug), options).catch((error: unknown) => {
    if (error instanceof SubmissionBuildError) return undefined;
    throw error;
  });
}

/** Runs the program with probes. A run that does not pass is repeated without them. */
export async function runBaseline(job: BaselineJob): Promise<BaselineRun[]> {
  const lab = asSimulated(await loadLab(job.lab));
  const baseline: BaselineRun[] = [];
  const coverage = new CoverageRecorder(lab);
  const instrumentedSession = await tryOpenSession(coverage.lab, {
    edits: [...job.edit, ...job.probes],
  });
  for (const run of job.runs) {
    const scenario = scenarioOf(lab, run);
    const startUsage = process.cpuUsage();
    let result = (await instrumentedSession?.run(scenario, run.seed, { keepTrace: true }))?.result;
    let coveredMutations = coverage.takeCoverage();
    if (result?.verdict !== 'passed') {
      const plainSession = await openSession(lab, solutionFolder(lab.slug), { edits: job.edit });
      ({ result } = await plainSession.run(scenario, run.seed));
      plainSession.close();
      coveredMutations = undefined;
    }
    const cpuMs = process.cpuUsage(startUsage).user / 1000;
    const problem = result.finding?.evidence ?? result.undecided;
    baseline.push({ ...run, events: result.events, cpuMs, coveredMutations, problem });
  }
  instrumentedSession?.close();
  return baseline;
}

/** Collects the probes from all runs of a seed: a session returns the trace of only the first. */
class CoverageRecorder {
  /** The instrumented lab. Run it with `keepTrace`. */
  readonly lab: SimulatedLab;
  #cluster: SimCluster | undefined;
  #coveredMutations: Set<number> | undefined = new Set();

  constructor(lab: SimulatedLab) {
    this.lab = {
      ...lab,
      prepare: (cluster, scenario) => {
        this.#readLastRun();
        if (cluster instanceof SimCluster) this.#cluster = cluster;
        lab.prepare?.(cluster, scenario);
      },
    };
  }

  /** Returns the mutations covered since the last call; undefined if coverage is unknown. */
  takeCoverage(): number[] | undefined {
    this.#readLastRun();
    const coveredMutations = this.#coveredMutations && [...this.#coveredMutations];
    this.#coveredMutations = new Set();
    return coveredMutations;
  }

  #readLastRun(): void {
    const ids = probesIn(this.#cluster?.trace.records ?? []);
    this.#cluster = undefined;
    if (ids === undefined) this.#coveredMutations = undefined;
    else for (const id of ids) this.#coveredMutations?.add(id);
  }
}

export async function runMutant(job: MutantJob, onRun: SetCpuBudget): Promise<MutantOutcome> {
  const lab = asSimulated(await loadLab(job.lab));
  const session = await tryOpenSession(lab, {
    edits: job.edit,
    runTimeoutMs: job.runTimeoutMs,
    onRun,
  });
  if (session === undefined) return { verdict: 'invalid' };
  let reason: string | undefined;
  try {
    for (const run of job.runs) {
      const { result } = await session.run(scenarioOf(lab, run), run.seed);
      if (result.verdict === 'failed') return { verdict: 'killed', killedBy: run };
      if (result.undecided !== undefined) reason ??= `${formatRunId(run)}: ${result.undecided}`;
    }
  } finally {
    session.close();
  }
  return reason === undefined ? { verdict: 'survived' } : { verdict: 'undecided', reason };
}
