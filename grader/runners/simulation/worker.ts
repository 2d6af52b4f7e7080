/**
 * A worker process, which loads one submission and runs the seeds that it is sent. It holds no
 * state that matters: if it dies, the pool blames the current seed and starts another worker.
 */

import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { asSimulated, findScenario, type SimulatedLab } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import { makeSheet, type QuestionSheet } from '../../questions/sheet.ts';
import type { Realms } from '../../realm/realms.ts';
import { isCutOff, type SeedResult, type ShrinkResult } from '../../results/report.ts';
import { runTwice } from './determinism.ts';
import { SimulationSession } from './session.ts';
import { shrink } from './shrink.ts';

export interface OpenJob {
  readonly type: 'open';
  readonly lab: string;
  /** The path of the compiled definition, for a lab of a workspace. */
  readonly definition?: string;
  readonly loaded: LoadedBundle;
  readonly bootCode: string;
  readonly runTimeoutMs?: number;
  /** Runs each node in a separate process. */
  readonly remote?: boolean;
}

export interface RunJob {
  readonly type: 'run';
  readonly job: number;
  readonly scenario: string;
  readonly seeds: readonly number[];
  /** Reruns the first seed in new realms, to check determinism. */
  readonly checkTwice: boolean;
}

export interface ShrinkJob {
  readonly type: 'shrink';
  readonly job: number;
  readonly scenario: string;
  readonly seed: number;
  /** The budget in simulation events. */
  readonly budget?: number;
}

/** Builds the lab's questions about this submission. */
export interface ExplainJob {
  readonly type: 'explain';
  readonly job: number;
  /** The text of the student's write-up, to be checked. */
  readonly writeUp?: string;
}

export type WorkerJob = OpenJob | RunJob | ShrinkJob | ExplainJob;

export type WorkerAnswer =
  | { readonly type: 'ready' }
  | { readonly type: 'begin'; readonly job: number; readonly seed: number }
  /** Announces a run and its time limit. */
  | { readonly type: 'attempt'; readonly job: number; readonly allowedMs: number }
  | { readonly type: 'seed'; readonly job: number; readonly result: SeedResult }
  | { readonly type: 'done'; readonly job: number }
  | { readonly type: 'shrunk'; readonly job: number; readonly shrunk: ShrinkResult | undefined }
  | { readonly type: 'sheet'; readonly job: number; readonly sheet: QuestionSheet };

/** The CPU limit for one call into a remote node, which normally takes microseconds. */
const CALL_MS = 3000;

const ANNOUNCE_INTERVAL_MS = 500;

async function remoteRealmFactoryOf({ bootCode, runTimeoutMs = CALL_MS }: OpenJob) {
  const { RemoteRealms } = await import('../../realm/remote-realms.ts');
  return (code: string): Realms => new RemoteRealms({ bootCode, code }, runTimeoutMs);
}

async function serve(): Promise<void> {
  let session: SimulationSession | undefined;
  let lab: SimulatedLab | undefined;
  const answer = (message: WorkerAnswer) => process.send?.(message);
  let currentJobId = 0;
  let announcedAtMs = 0;
  let announcedLimitMs = 0;
  /** Announces runs to the pool. It is throttled, because a sweep has hundreds of short runs. */
  const onRun = (allowedMs: number) => {
    // In an official grading, this worker's watchdog supervises the node processes instead.
    if (allowedMs === Number.POSITIVE_INFINITY) return;
    if (allowedMs <= announcedLimitMs && Date.now() - announcedAtMs < ANNOUNCE_INTERVAL_MS) return;
    announcedLimitMs = allowedMs;
    announcedAtMs = Date.now();
    answer({ type: 'attempt', job: currentJobId, allowedMs: allowedMs + ANNOUNCE_INTERVAL_MS });
  };

  async function perform(job: WorkerJob): Promise<void> {
    if (job.type === 'open') {
      lab = asSimulated(await loadLab(job.lab, job.definition));
      const { loaded, bootCode, runTimeoutMs } = job;
      const createRemoteRealms = job.remote ? await remoteRealmFactoryOf(job) : undefined;
      session = new SimulationSession({
        lab,
        loaded,
        bootCode,
        onRun,
        ...(runTimeoutMs ? { runTimeoutMs } : {}),
        ...(createRemoteRealms ? { createRemoteRealms } : {}),
      });
      answer({ type: 'ready' });
      return;
    }
    currentJobId = job.job;
    announcedAtMs = 0;
    if (job.type === 'explain') {
      if (session === undefined || lab === undefined) throw new Error('no lab is open');
      answer({ type: 'begin', job: job.job, seed: 0 });
      answer({ type: 'sheet', job: job.job, sheet: await makeSheet(session, lab, job.writeUp) });
      return;
    }
    const scenario = lab && findScenario(lab, job.scenario);
    if (session === undefined || scenario === undefined) throw new Error(`no ${job.scenario}`);
    if (job.type === 'shrink') {
      answer({ type: 'begin', job: job.job, seed: job.seed });
      const shrunk = await shrink(session, scenario, job.seed, job.budget);
      answer({ type: 'shrunk', job: job.job, shrunk });
      return;
    }
    for (const seed of job.seeds) {
      answer({ type: 'begin', job: job.job, seed });
      const checksDeterminism = job.checkTwice && seed === job.seeds[0];
      const result = checksDeterminism
        ? await runTwice(session, scenario, seed)
        : (await session.run(scenario, seed, { locatesEndlessLoops: true })).result;
      answer({ type: 'seed', job: job.job, result });
      if (isCutOff(result)) break;
    }
    answer({ type: 'done', job: job.job });
  }

  let last = Promise.resolve();
  process.on('message', (job: WorkerJob) => {
    last = last
      .then(() => perform(job))
      .catch((error: Error) => {
        process.stderr.write(`${error.stack}\n`);
        process.exit(70);
      });
  });
  process.on('disconnect', () => process.exit(0));
  process.on('exit', () => session?.close());
}

await serve();
