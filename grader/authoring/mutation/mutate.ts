/**
 * Mutation testing of a lab: runs mechanical mutants of a correct program against the scenarios and
 * seeds of `lab test`. A mutant that survives is harmless, or shows a check that the lab lacks.
 */
import { availableParallelism } from 'node:os';
import { type SimulatedLab, scenariosOf, seedCounts } from '../../lab/lab.ts';
import { instrument } from '../../submission/probes.ts';
import { type JobRunner, runInPool } from '../bulk-pool.ts';
import {
  type BaselineJob,
  type BaselineRun,
  formatRunId,
  type MutantJob,
  type MutantOutcome,
  type RunId,
} from './jobs.ts';
import type { KillCache } from './kill-cache.ts';
import { type Mutation, mutatedText, type SourceFile } from './mutations.ts';
import type { CorrectProgram } from './programs.ts';
import { isSameRun, orderRuns } from './run-order.ts';

export interface MutateOptions {
  readonly lab: SimulatedLab;
  readonly program: CorrectProgram;
  readonly mutations: readonly Mutation[];
  readonly cache: KillCache;
  /** Caps the seeds per scenario. The run that last killed a mutant is exempt. */
  readonly seedsMax?: number | undefined;
  readonly onResult: (result: MutationResult) => void;
}

export interface MutationResult {
  readonly mutation: Mutation;
  readonly outcome: MutantOutcome | { readonly verdict: 'unreached' };
}

/** The unmutated program does not pass, so the failure of a mutant would mean nothing. */
export class BaselineError extends Error {
  override readonly name = 'BaselineError';
}

/**
 * A mutant's run is cut off after this multiple of the slowest unmutated run, and no sooner than
 * the minimum. The session fails it only if it has used the CPU for much of that time, so a busy
 * machine leads to a retry or to no verdict, but not to a kill.
 */
const TIMEOUT_FACTOR = 10;
const TIMEOUT_MS_MIN = 4000;

/** Runs each mutant until a run fails. @throws {BaselineError} */
export async function runMutationTests(options: MutateOptions): Promise<void> {
  const { lab, program, mutations, cache, seedsMax = Infinity, onResult } = options;
  if (mutations.length === 0) return;
  const killingRuns = new Map<Mutation, RunId>();
  for (const mutation of mutations) {
    const killingRun = cache.killingRunOf(mutation.key);
    if (killingRun !== undefined) killingRuns.set(mutation, killingRun);
  }
  const isRunSelected = (run: RunId, mutation: Mutation) =>
    run.seed <= seedsMax || isSameRun(run, killingRuns.get(mutation));
  const baseline = await measureBaseline(
    options,
    runsOf(lab, program).filter((run) =>
      mutations.some((mutation) => isRunSelected(run, mutation)),
    ),
  );
  const slowestMs = Math.max(...baseline.map(({ cpuMs }) => cpuMs));
  const runTimeoutMs = Math.max(TIMEOUT_MS_MIN, TIMEOUT_FACTOR * slowestMs);

  const reportOutcome = (mutation: Mutation, outcome: MutationResult['outcome']) => {
    const killingRun = outcome.verdict === 'killed' ? outcome.killedBy : undefined;
    if (killingRun !== undefined) killingRuns.set(mutation, killingRun);
    cache.record(mutation.key, killingRun);
    onResult({ mutation, outcome });
  };
  const mutants = mutations.map((mutation, id) => {
    const coversMutation = ({ coveredMutations }: BaselineRun) =>
      mutation.probeSite === undefined || (coveredMutations?.includes(id) ?? true);
    return {
      mutation,
      runs: baseline.filter((run) => isRunSelected(run, mutation) && coversMutation(run)),
    };
  });
  for (const { mutation, runs } of mutants)
    if (runs.length === 0) reportOutcome(mutation, { verdict: 'unreached' });
  await runInPool<(typeof mutants)[number], MutantJob, MutantOutcome>(
    mutants.filter(({ runs }) => runs.length > 0),
    async ({ mutation, runs }, run) => {
      const job: MutantJob = {
        type: 'mutant',
        lab: lab.slug,
        edit: [...program.edit, wholeFileEdit(mutation.file, mutatedText(mutation))],
        runs: orderRuns(runs, mutation, killingRuns),
        runTimeoutMs,
      };
      reportOutcome(mutation, await runMutantInWorker(job, run));
    },
  );
  cache.save();
}

/** Exceeding the memory or CPU limit counts as a kill, because it would fail a submission. */
async function runMutantInWorker(
  job: MutantJob,
  run: JobRunner<MutantJob, MutantOutcome>,
): Promise<MutantOutcome> {
  const outcome = await run(job);
  if (outcome.type === 'result') return outcome.result;
  if (outcome.type === 'lost') return { verdict: 'undecided', reason: outcome.reason };
  // Earlier mutants may have used up the worker's memory. A new worker tries the runs one by one.
  let undecidedOutcome: MutantOutcome | undefined;
  for (const runId of job.runs) {
    const singleRunOutcome = await run({ ...job, runs: [runId] });
    if (singleRunOutcome.type === 'runaway') return { verdict: 'killed', killedBy: runId };
    if (singleRunOutcome.type !== 'result')
      undecidedOutcome ??= { verdict: 'undecided', reason: singleRunOutcome.reason };
    else if (singleRunOutcome.result.verdict === 'killed') return singleRunOutcome.result;
    else if (singleRunOutcome.result.verdict === 'undecided')
      undecidedOutcome ??= singleRunOutcome.result;
  }
  return undecidedOutcome ?? { verdict: 'survived' };
}

const wholeFileEdit = ({ name, replaces }: SourceFile, text: string) => ({
  file: replaces ?? name,
  find: '',
  replace: text,
});

/** The runs of `lab test`, without the scenarios that this program may fail. */
function runsOf(lab: SimulatedLab, { mayFail = {} }: CorrectProgram): RunId[] {
  return scenariosOf(lab)
    .filter(({ id }) => mayFail[id] === undefined)
    .flatMap((scenario) =>
      Array.from({ length: seedCounts(lab, scenario).test }, (_, i) => {
        return { scenario: scenario.id, seed: i + 1 };
      }),
    );
}

/** Runs the unmutated program to measure each run's cost and coverage. @throws {BaselineError} */
async function measureBaseline(
  { lab, program, mutations }: MutateOptions,
  runs: readonly RunId[],
): Promise<BaselineRun[]> {
  // Runs are deterministic, so a mutant needs only the runs that evaluate its changed code.
  const probes = program.files.map((file) => {
    const sites = mutations.map((mutation) =>
      mutation.file === file ? mutation.probeSite : undefined,
    );
    return wholeFileEdit(file, instrument(file.text, sites));
  });
  const shardCount = Math.min(runs.length, availableParallelism());
  const shards = Array.from({ length: shardCount }, (_, shard) =>
    runs.filter((_, i) => i % shardCount === shard),
  );
  const baseline: BaselineRun[] = [];
  const problems: string[] = [];
  await runInPool<RunId[], BaselineJob, BaselineRun[]>(shards, async (runs, run) => {
    const outcome = await run({
      type: 'baseline',
      lab: lab.slug,
      edit: program.edit,
      probes,
      runs,
    });
    if (outcome.type === 'result') baseline.push(...outcome.result);
    else problems.push(outcome.reason);
  });
  // The shards finish in any order.
  const orderedRuns = runs.flatMap((run) => baseline.filter((other) => isSameRun(run, other)));
  for (const run of orderedRuns)
    if (run.problem !== undefined) problems.push(`${formatRunId(run)}: ${run.problem}`);
  if (problems.length > 0)
    throw new BaselineError(`${program.name} does not pass unmutated: ${problems[0]}`);
  return orderedRuns;
}
